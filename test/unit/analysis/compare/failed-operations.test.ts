import fc from "fast-check";
import { describe, expect, onTestFinished, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { renderComparison } from "../../../../analysis/compare/render-comparison.ts";
import { readRunRecord, toLoadedRun as recordOfRun } from "../../../../analysis/compare/runs.ts";
import { addChecker } from "../../../../schema/checkers/registry.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import { analyseSimulatedRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import { makeRunFolder, type RunOptions } from "../../../support/results/results.ts";
import { noisyValues, runRecord } from "../../../support/results/run-records.ts";

/** Returns runs with the given success ratio of puts. If `isAllowed`, an objective permits the failures. */
const runs = (prefix: string, successRatio: number, count = 6, isAllowed = false): RunRecord[] =>
  noisyValues(count, count, 20, 0.01).map((value, index) =>
    runRecord(
      `${prefix}${index}`,
      {
        "put.latency.p50": successRatio < 0.5 ? null : value,
        "put.success_ratio": successRatio,
        success_ratio: successRatio,
        lost_writes: 0,
      },
      { failing: successRatio < 0.5 && !isAllowed ? ["put"] : [] },
    ),
  );

describe("comparing runs in which most operations fail", () => {
  test("never gives a pass, whichever metrics are compared, unless an objective allows the failures", () => {
    const ratio = fc.constantFrom(0, 0.1, 0.49, 0.5, 0.9, 1);
    const outcomes = new Map<string, number>();
    fc.assert(
      fc.property(
        ratio,
        ratio,
        fc.integer({ min: 1, max: 8 }),
        fc.boolean(),
        fc.subarray(["put.success_ratio", "success_ratio", "lost_writes", "put.latency.p50"]),
        (before, after, count, isAllowed, metrics) => {
          const { outcome } = compareRuns(
            { runs: runs("a", before, count, isAllowed) },
            { runs: runs("b", after, count, isAllowed) },
            { resamples: 200, ...(metrics.length === 0 ? {} : { metrics }) },
          );
          outcomes.set(outcome, (outcomes.get(outcome) ?? 0) + 1);
          expect(outcome === "pass" && Math.min(before, after) < 0.5 && !isAllowed).toBe(false);
        },
      ),
      { numRuns: 300, seed: 3 },
    );
    expect([...outcomes.keys()].sort()).toEqual(["inconclusive", "invalid", "pass", "regression"]);
  });

  test("is a regression even with one run per side if the baseline's operations succeeded", () => {
    const comparison = compareRuns(
      { runs: runs("a", 1, 1) },
      { runs: runs("b", 0.2, 1) },
      { metrics: ["lost_writes"] },
    );
    expect(comparison.outcome).toBe("regression");
    expect(renderComparison(comparison, { color: false, width: 200 })).toMatch(
      /REGRESSION {2}most operations failed.*In b0 most of put failed, and no objective allows that\./s,
    );
  });

  test("is invalid if most operations also failed in the baseline", () => {
    const comparison = compareRuns({ runs: runs("a", 0.2) }, { runs: runs("b", 0.2) });
    expect(comparison).toMatchObject({ outcome: "invalid", metrics: [] });
    expect(comparison.left_out[0]).toMatchObject({ run: "a0", side: "baseline", checks: ["operations-failed"] });
  });
});

test("violating a property that has no metric makes a candidate run a regression, and gets a baseline run excluded", () => {
  const violating = (prefix: string) => runs(prefix, 1).map((run) => ({ ...run, violated: ["recovery"] }));
  const comparison = compareRuns({ runs: runs("a", 1) }, { runs: violating("b") });
  expect(renderComparison(comparison, { color: false, width: 200 })).toMatch(
    /REGRESSION {2}the candidate violated a property.*Run b0 violated recovery\./s,
  );
  const reversed = compareRuns({ runs: violating("a") }, { runs: runs("b", 1) });
  expect(reversed.left_out[0]).toMatchObject({ side: "baseline", checks: ["property-violated"] });
});

test("the run record lists violated properties that have no metric", async () => {
  const judgement = { metrics: {}, coverage: "", violations: [{ kind: "halt", text: "it halted" }] };
  const violations = { halt: { description: "The chain halted." } };
  onTestFinished(addChecker({ name: "progress", title: "Progress", metrics: {}, violations, judge: () => judgement }));
  const analysis = await analyseSimulatedRun({ editSpec: (spec) => ({ ...spec, checkers: ["progress"] }) });
  expect(recordOfRun(analysis).record.violated).toEqual(["progress"]);
  expect(recordOfRun(await analyseSimulatedRun()).record).not.toHaveProperty("violated");
});

describe("the record of a run with failed operations", () => {
  const refused: RunOptions = {
    ratePerSecond: 100,
    warmupMs: 1_000,
    measureMs: 5_000,
    killAtMs: null,
    objectives: [],
    editOperations: (operations) =>
      operations.map((entry, index) =>
        entry.operation === "put" && index % 3 > 0
          ? { ...entry, outcome: "no_leader", completedMs: entry.sentMs + 1 }
          : entry,
      ),
  };
  const recordOf = async (options: RunOptions): Promise<RunRecord> => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, options);
    return (await readRunRecord(folder)).record;
  };

  test("stores null for a latency percentile that falls among the failed operations", async () => {
    const { values, failing } = await recordOf(refused);
    expect(values["put.latency.p50"]).toBeNull();
    expect(values["get.latency.p50"]).toBeGreaterThan(0);
    expect(failing).toEqual(["put"]);
  });

  test("does not list an operation as failing if an objective allows its success ratio", async () => {
    const { failing } = await recordOf({ ...refused, objectives: [{ metric: "put.success_ratio", min: 0.1 }] });
    expect(failing).toEqual([]);
  });
});
