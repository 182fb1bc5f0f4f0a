import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { parseThreshold } from "../../../../analysis/compare/metric-thresholds.ts";
import { minRunsForSignificance, noetherRuns } from "../../../../analysis/compare/runs-needed.ts";
import { InputError } from "../../../../schema/errors.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import { noisyValues, runRecord, runsOf } from "../../../support/results/run-records.ts";

const p99 = "get.latency.p99";
const side = (runs: readonly RunRecord[]) => ({ runs });
const scaled = (values: readonly number[], by: number): number[] => values.map((value) => value * by);
const compareValues = (first: readonly (number | null)[], second: readonly (number | null)[], metric = p99) =>
  compareRuns(side(runsOf(metric, first, "a")), side(runsOf(metric, second, "b")), { resamples: 500 });

describe("the outcome of a comparison", () => {
  const quiet = noisyValues(1, 10, 20, 0.02);
  const others = noisyValues(2, 10, 20, 0.02);

  test("is a regression if a latency rises by more than the threshold, and a pass otherwise", () => {
    expect(compareValues(quiet, scaled(others, 1.1)).outcome).toBe("regression");
    expect(compareValues(quiet, others).outcome).toBe("pass");
  });

  test("is a pass, with the metric marked as better, if a latency falls", () => {
    const comparison = compareValues(quiet, scaled(others, 0.9));
    expect(comparison.outcome).toBe("pass");
    expect(comparison.metrics[0]).toMatchObject({ finding: "better", better: "lower" });
    expect(comparison.metrics[0]?.change).toBeCloseTo(-0.1, 1);
  });

  test("is a regression if a rate falls, and an improvement if it rises", () => {
    expect(compareValues(quiet, scaled(others, 0.9), "get.rate").outcome).toBe("regression");
    expect(compareValues(quiet, scaled(others, 1.1), "get.rate").metrics[0]?.finding).toBe("better");
  });

  test.each([
    ["routing_table_size", 12, 20, "better"],
    ["routing_table_size.default", 20, 12, "worse"],
    ["hops", 1.5, 1.52, "no-worse"],
    ["hops", 1.5, 2, "worse"],
    ["peers_asked.default.js", 20, 14, "better"],
    ["resync_bytes_ratio", 0.4, 0.1, "better"],
    ["resync_bytes_ratio", 0.1, 0.4, "worse"],
    ["write_gap", 1_010, 1_200, "no-worse"],
    ["write_gap", 1_010, 3_100, "worse"],
    ["message_latency", 10, 20, "worse"],
    ["message_latency.0.7", 10, 20, "shown"],
    ["reference_ratio", 0.9, 0.89, "no-worse"],
    ["reference_ratio", 0.9, 0.7, "worse"],
    ["found_ratio", 0.9, 0.8, "worse"],
    ["bad_anchors", 0, 1, "worse"],
    ["halt", 0, 5_010, "no-worse"],
    ["halt", 0, 12_000, "worse"],
  ])("when the metric %s changes from %d to %d, the metric is marked as %s", (metric, from, to, finding) => {
    const around = (seed: number, value: number) => scaled(noisyValues(seed, 10, 1, 0.002), value);
    expect(compareValues(around(1, from), around(2, to), metric).metrics[0]?.finding).toBe(finding);
  });

  test("is a pass if a change is statistically significant but below the threshold", () => {
    const comparison = compareValues(noisyValues(3, 20, 20, 0.004), scaled(noisyValues(4, 20, 20, 0.004), 1.02));
    expect(comparison.metrics[0]?.p_corrected).toBeLessThan(0.001);
    expect(comparison.outcome).toBe("pass");
  });

  test("is inconclusive for noisy runs, with an estimate of the additional runs needed", () => {
    const comparison = compareValues(noisyValues(5, 6, 20, 0.15), noisyValues(6, 6, 20, 0.15));
    expect(comparison.outcome).toBe("inconclusive");
    expect(comparison.more_runs ?? 0).toBeGreaterThan(5);
  });

  test.each([1, 2])("is inconclusive with %d runs per side, however large the difference is", (runs) => {
    const comparison = compareValues(noisyValues(7, runs, 20, 0.01), noisyValues(8, runs, 80, 0.01));
    expect(comparison.outcome).toBe("inconclusive");
    expect(comparison.metrics[0]?.interval).toBeNull();
    expect(comparison.more_runs ?? 0).toBeGreaterThanOrEqual(minRunsForSignificance(0.025) - runs);
  });

  test("respects a custom threshold", () => {
    const first = runsOf(p99, quiet, "a");
    const second = runsOf(p99, scaled(others, 1.1), "b");
    const lenient = { thresholds: [parseThreshold("*.latency.p99=20%")] };
    expect(compareRuns(side(first), side(second), lenient).outcome).toBe("pass");
  });

  test("does not depend on the order of the runs or on the unit of the latencies", () => {
    fc.assert(
      fc.property(
        fc.shuffledSubarray(quiet, { minLength: 10 }),
        fc.double({ min: 0.5, max: 500, noNaN: true }),
        (shuffled, unit) => {
          const original = compareValues(quiet, scaled(others, 1.07)).metrics[0];
          const found = compareValues(scaled(shuffled, unit), scaled(others, 1.07 * unit)).metrics[0];
          expect(found?.finding).toBe(original?.finding);
          expect(found?.p).toBeCloseTo(original?.p ?? 0, 12);
          expect(found?.change).toBeCloseTo(original?.change ?? 0, 9);
        },
      ),
      { numRuns: 25 },
    );
  });
});

describe("comparing one metric", () => {
  test("matches the hand-computed difference, Cliff's delta and p-value", () => {
    const comparison = compareValues([10, 11, 12, 13], [20, 22, 24, 26]);
    expect(comparison.metrics[0]).toMatchObject({ cliffs_delta: 1, difference: 11.5 });
    expect(comparison.metrics[0]?.p).toBeCloseTo(2 / 70, 12);
    // The 8th and 9th of the 16 sorted ratios are both 2 (as in 22/11), which is a change of +100 %.
    expect(comparison.metrics[0]?.change).toBeCloseTo(1, 9);
  });

  test("treats a failover that never completes as worse, not as a missing value", () => {
    const comparison = compareValues(noisyValues(1, 6, 900, 0.05), [null, null, null, null, 5_000, null], "failover");
    expect(comparison.outcome).toBe("regression");
    expect(comparison.metrics[0]).toMatchObject({ finding: "worse", change: null, candidate: { median: null } });
  });

  test("does not judge a metric that some runs lack, and reports the number of those runs", () => {
    const runs = [...runsOf(p99, noisyValues(1, 5, 20, 0.01), "a"), runRecord("a9", { "get.rate": 5 })];
    const comparison = compareRuns(side(runs), side(runsOf(p99, noisyValues(2, 5, 20, 0.01), "b")));
    expect(comparison.metrics.find(({ metric }) => metric === p99)).toMatchObject({
      finding: "shown",
      why: "1 run of 11 had no value",
    });
  });

  test("does not judge a percentile if a run has too few operations to estimate it", () => {
    const few = { operations: { get: 999 } };
    const records = (prefix: string): RunRecord[] =>
      noisyValues(1, 6, 20, 0.01).map((value, index) =>
        runRecord(`${prefix}${index}`, { [p99]: value, "get.latency.p50": value / 3 }, few),
      );
    const comparison = compareRuns(side(records("a")), side(records("b")));
    expect(comparison.metrics.map(({ finding }) => finding)).toEqual(["shown", "no-worse"]);
  });

  test.each([
    ["replication.p99", 1_000, "regression"],
    ["replication.p99", 999, "pass"],
    ["replication.2.p99", 1_000, "pass"],
  ])("when %s triples with %i writes per run, the outcome is %s", (metric, replication, outcome) => {
    const records = (prefix: string, times: number): RunRecord[] =>
      noisyValues(1, 6, 20, 0.01).map((value, index) =>
        runRecord(`${prefix}${index}`, { [metric]: value * times }, { operations: { replication } }),
      );
    expect(compareRuns(side(records("a", 1)), side(records("b", 3))).outcome).toBe(outcome);
  });

  test("judges achieved_ratio by its relative change, and only if the workload sends operations at a configured rate", () => {
    const first = noisyValues(11, 8, 1, 0.004);
    const second = noisyValues(12, 8, 1, 0.004);
    const findings = [1, 0.9].map((by) => {
      const comparison = compareValues(first, scaled(second, by), "achieved_ratio");
      return comparison.metrics[0]?.finding;
    });
    // If the workload has no configured rate, achieved_ratio is only shown, and the operation rates are judged.
    expect(findings).toEqual(["shown", "shown"]);
    const open = { conditions: { "workload.arrival.rate": "300" } };
    const runs = (values: readonly number[], prefix: string): RunRecord[] =>
      values.map((value, index) => runRecord(`${prefix}${index}`, { achieved_ratio: value }, open));
    const outcome = (by: number) => compareRuns(side(runs(first, "a")), side(runs(scaled(second, by), "b"))).outcome;
    expect([outcome(1), outcome(0.9)]).toEqual(["pass", "regression"]);
  });

  test("treats failover times below the measurement resolution as equal", () => {
    const comparison = compareValues([0, 0, 20, 0, 3], [60, 90, 0, 80, 95], "failover");
    expect(comparison.metrics[0]).toMatchObject({ finding: "no-worse", change: 0 });
  });
});

describe("lost writes", () => {
  test.each<[string, number[], number[], string]>([
    ["pass if neither side loses writes", [0], [0], "pass"],
    [
      "are a regression if the candidate loses one write and the baseline loses none",
      [0, 0, 0],
      [0, 1, 0],
      "regression",
    ],
    ["pass if the candidate loses fewer writes than the baseline", [3, 4, 5], [1, 0, 1], "pass"],
    ["are inconclusive if both sides lose about as many writes", [3, 4, 5], [5, 4, 3], "inconclusive"],
    ["are a regression if the candidate loses many more writes", [1, 2, 1, 2, 1, 2], [9, 8, 9, 8, 9, 8], "regression"],
  ])("%s", (_, first, second, outcome) => {
    expect(compareValues(first, second, "lost_writes").outcome).toBe(outcome);
  });
});

test("a single non-linearizable history is a regression if all baseline histories are linearizable", () => {
  expect(compareValues([1, 1], [1, 0.9999], "linearizable").outcome).toBe("regression");
  expect(compareValues([1], [1], "linearizable").outcome).toBe("pass");
});

describe("comparing several metrics", () => {
  test("corrects p-values for multiple comparisons, without counting constant metrics", () => {
    const run = (prefix: string, index: number, by: number): RunRecord =>
      runRecord(`${prefix}${index}`, {
        [p99]: (noisyValues(index + (prefix === "a" ? 0 : 50), 1, 20, 0.03)[0] ?? 0) * by,
        "get.latency.p50": noisyValues(index + 100 + (prefix === "a" ? 0 : 50), 1, 5, 0.03)[0] ?? 0,
        success_ratio: 1,
        lost_writes: 0,
      });
    const runs = (prefix: string, by: number): RunRecord[] =>
      Array.from({ length: 10 }, (_, index) => run(prefix, index, by));
    const comparison = compareRuns(side(runs("a", 1)), side(runs("b", 1.15)));
    expect(comparison.tests).toBe(2);
    const found = comparison.metrics.find(({ metric }) => metric === p99);
    expect(found?.p_corrected).toBeCloseTo(2 * (found?.p ?? 0), 9);
    expect(comparison.outcome).toBe("regression");
  });

  test("compares only the metrics that the `metrics` option selects", () => {
    const runs = (prefix: string, slow: number): RunRecord[] =>
      noisyValues(slow * 7, 8, 20, 0.02).map((value, index) =>
        runRecord(`${prefix}${index}`, { [p99]: value * slow, "put.latency.p50": value }),
      );
    const options = { metrics: ["put.*"] };
    expect(compareRuns(side(runs("a", 1)), side(runs("b", 2))).outcome).toBe("regression");
    expect(compareRuns(side(runs("a", 1)), side(runs("b", 2)), options).outcome).toBe("pass");
  });
});

describe("invalid comparison input", () => {
  const good = runsOf(p99, [1, 2, 3], "a");
  const errorMessageOf = (action: () => unknown): string => {
    try {
      action();
    } catch (error) {
      expect(error).toBeInstanceOf(InputError);
      return (error as InputError).message;
    }
    throw new Error("the comparison was not rejected");
  };

  test("rejects runs with different replica counts unless the difference is explicitly allowed", () => {
    const other = runsOf(p99, [1, 2, 3], "b").map((run) => ({
      ...run,
      conditions: { ...run.conditions, "network.replicas": "5" },
    }));
    const message = errorMessageOf(() => compareRuns(side(good), side(other)));
    expect(message).toMatch(
      /network\.replicas: the runs differ in this setting: 3 in a0 and 2 more, 5 in b0 and 2 more/,
    );
    const allowed = compareRuns(side(good), side(other), { allow: ["network.*"] });
    expect(allowed.warnings.map(({ check }) => check)).toEqual(["conditions-differ"]);
  });

  test("rejects a run that is listed twice", () => {
    expect(errorMessageOf(() => compareRuns(side(good), side(good)))).toMatch(/named twice/);
  });

  test("rejects a metric that no run measured, and lists the available metrics", () => {
    const message = errorMessageOf(() =>
      compareRuns(side(good), side(runsOf(p99, [1], "b")), { metrics: ["get.latency.p98"] }),
    );
    expect(message).toMatch(/no run has a value for this metric\. There are get\.latency\.p99\./);
  });

  test("rejects a threshold that is malformed or has the wrong unit for its metric", () => {
    const thresholds = [parseThreshold("get.latency.p99=2pp")];
    expect(errorMessageOf(() => compareRuns(side(good), side(runsOf(p99, [1], "b")), { thresholds }))).toMatch(
      /written "2%", not "2pp"/,
    );
    expect(errorMessageOf(() => parseThreshold("p99:5"))).toMatch(/not a valid threshold/);
    expect(errorMessageOf(() => parseThreshold("p99=100%"))).toMatch(/not a valid threshold/);
  });
});

describe("warnings", () => {
  test("report different Kubernetes versions, mixed images, and sides whose runs were not interleaved", () => {
    const records = (prefix: string, minute: number, images: string[]): RunRecord[] =>
      noisyValues(minute, 4, 20, 0.01).map((value, index) =>
        runRecord(
          `${prefix}${index}`,
          { [p99]: value },
          {
            started: `2026-01-15T12:${minute + index}:00.000Z`,
            images: { kv: images[index % images.length] ?? "" },
            surroundings: { kubernetes: prefix },
          },
        ),
      );
    const checks = (first: RunRecord[], second: RunRecord[]): string[] =>
      compareRuns(side(first), side(second)).warnings.map(({ check }) => check);
    expect(checks(records("a", 10, ["x"]), records("b", 20, ["y", "z"]))).toEqual([
      "surroundings-differ",
      "images-differ",
      "one-after-the-other",
    ]);
    expect(checks(records("a", 10, ["x"]), records("b", 12, ["y"]))).toEqual(["surroundings-differ"]);
  });
});

describe("the estimate of how many runs a comparison needs", () => {
  test("follows Noether's sample size formula, and is at least the fewest runs that can give a significant result", () => {
    // Worked by hand: (1.6449 + 0.8416)² / (6 · 0.25²) = 6.1826 / 0.375
    expect(noetherRuns(0.75, 0.05)).toBeCloseTo(16.49, 1);
    expect(minRunsForSignificance(0.05)).toBe(3); // With 3 runs per side, the smallest p-value is 1/20.
    expect(minRunsForSignificance(0.025)).toBe(4); // With 4 runs per side, the smallest p-value is 1/70.
  });

  test("is enough runs to reach a conclusive outcome in more than half of the simulated comparisons", () => {
    let resolved = 0;
    const trials = 60;
    for (let trial = 0; trial < trials; trial += 1) {
      const seed = 1_000 * trial;
      const first = compareValues(noisyValues(seed, 5, 20, 0.08), noisyValues(seed + 1, 5, 20, 0.08));
      const runs = 5 + (first.more_runs ?? 0);
      const outcome =
        first.outcome === "inconclusive" && first.more_runs !== null
          ? compareValues(noisyValues(seed + 2, runs, 20, 0.08), noisyValues(seed + 3, runs, 20, 0.08)).outcome
          : first.outcome;
      resolved += outcome === "inconclusive" ? 0 : 1;
    }
    // The estimate is based on only five runs per side, so it is accurate on average but not in every trial.
    expect(resolved / trials).toBeGreaterThan(0.5);
  });
});
