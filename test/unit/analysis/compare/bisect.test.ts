import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type BisectOptions, bisect, type VersionRunner } from "../../../../analysis/compare/bisect.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import { noisyValues, runsOf } from "../../../support/results/run-records.ts";

const metric = "get.latency.p99";
const names = (count: number): string[] => Array.from({ length: count }, (_, index) => `v${index}`);
const options: BisectOptions = { runs: 6, maxRuns: 20, resamples: 200 };

/** Simulates versions with the given median latencies and random variation, and counts the runs of each version. */
function simulateVersions(medians: readonly number[], variation: number) {
  const runCounts = new Map<string, number>();
  const runVersion: VersionRunner = async (version, count) => {
    const before = runCounts.get(version) ?? 0;
    runCounts.set(version, before + count);
    const index = Number(version.slice(1));
    const values = noisyValues(1_000 * index + before, count, medians[index] ?? 0, variation);
    return runsOf(metric, values, `${version}-${before}-`) satisfies RunRecord[];
  };
  return { runCounts, runVersion };
}

describe("bisect", () => {
  test("finds the first bad version at any position in a logarithmic number of steps", async () => {
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 2, max: 30 }), fc.nat(), async (count, at) => {
        const first = 1 + (at % (count - 1));
        const medians = names(count).map((_, index) => (index < first ? 20 : 30));
        const { runVersion } = simulateVersions(medians, 0.01);
        const result = await bisect(names(count), runVersion, options);
        expect(result).toMatchObject({ outcome: "found", among: [`v${first}`] });
        expect(result.steps.length).toBeLessThanOrEqual(1 + Math.ceil(Math.log2(count)));
      }),
      { numRuns: 25 },
    );
  });

  test("stops and reports no regression if the last version is no worse than the first", async () => {
    const { runVersion, runCounts } = simulateVersions([20, 20, 20, 20], 0.01);
    const result = await bisect(names(4), runVersion, options);
    expect(result).toMatchObject({ outcome: "none", among: [] });
    expect([...runCounts.keys()]).toEqual(["v0", "v3"]);
  });

  test("runs the two compared versions again, up to maxRuns times each, while their comparison is inconclusive", async () => {
    const { runVersion, runCounts } = simulateVersions([20, 20, 20], 0.3);
    const result = await bisect(names(3), runVersion, { ...options, maxRuns: 9 });
    expect(result.outcome).toBe("inconclusive");
    expect([runCounts.get("v0"), runCounts.get("v2"), runCounts.get("v1")]).toEqual([9, 9, undefined]);
  });

  test("skips a version whose comparison stays inconclusive, and lists the versions that could be the first bad one", async () => {
    // The slowdown of v2 is just below the regression threshold, so 8 runs cannot classify it as good or bad.
    const medians = [20, 20, 20.9, 30, 30];
    const { runVersion } = simulateVersions(medians, 0.015);
    const result = await bisect(names(5), runVersion, { ...options, maxRuns: 8 });
    expect(result).toMatchObject({ outcome: "narrowed", among: ["v2", "v3"] });
    expect(result.steps.find(({ version }) => version === "v2")?.outcome).toBe("inconclusive");
  });

  test("runs each version only the minimum number of times if there are just two versions", async () => {
    const { runVersion, runCounts } = simulateVersions([20, 30], 0.01);
    expect(await bisect(names(2), runVersion, options)).toMatchObject({ outcome: "found", among: ["v1"] });
    expect([...runCounts.values()]).toEqual([6, 6]);
  });
});
