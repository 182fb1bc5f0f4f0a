import { describe, expect, test } from "vitest";
import { rankTest } from "../../../../analysis/compare/rank-test.ts";
import { compareStudies } from "../../../../analysis/study/compare.ts";
import { simulatedStudy } from "../../../support/results/studies.ts";

const metrics = { metrics: ["get.latency.p50"] };
const network = { capacity: 2_000, noise: 0.02 };

describe("compareStudies", () => {
  test("with only two runs per combination of settings, reports a regression for a slower network but not for an identical one", async () => {
    const before = await simulatedStudy("study-kv.yaml", network, 1);
    const same = compareStudies(before, await simulatedStudy("study-kv.yaml", network, 2), metrics);
    expect(same.outcome).not.toBe("regression");
    const slower = await simulatedStudy("study-kv.yaml", { ...network, latencyFactor: 1.15 }, 3);
    const comparison = compareStudies(before, slower, metrics);
    expect(comparison.outcome).toBe("regression");
    expect(comparison.metrics.find(({ metric }) => metric === "get.latency.p50")?.change).toBeCloseTo(0.15, 1);
  });

  test("compares two searches for the maximum load by the ranges that they estimated for that maximum", async () => {
    const search = (capacity: number, seed: number) =>
      simulatedStudy("capacity-kv.yaml", { capacity, noise: 0.02 }, seed);
    const before = await search(4_000, 1);
    expect(compareStudies(before, await search(4_000, 2)).outcome).toBe("pass");
    expect(compareStudies(before, await search(2_000, 3)).outcome).toBe("regression");
  });

  test("throws if the studies have no settings in common", async () => {
    const one = await simulatedStudy("study-kv.yaml", network);
    const other = await simulatedStudy("capacity-kv.yaml", network);
    expect(() => compareStudies(one, other)).toThrow("no settings in common");
  });
});

describe("the stratified rank test", () => {
  test("combines several small groups of runs (strata) into one p-value", () => {
    const strata = Array.from({ length: 4 }, (_, index) => ({
      first: [100 ** index, 100 ** index + 0.1],
      second: [100 ** index + 0.2, 100 ** index + 0.3],
    }));
    expect(rankTest(strata).greater).toBeCloseTo(6 ** -4, 12);
  });
});
