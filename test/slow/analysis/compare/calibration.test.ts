import { describe, expect, test } from "vitest";
import { type CompareOptions, type ComparisonSide, compareRuns } from "../../../../analysis/compare/compare.ts";
import type { Comparison } from "../../../../schema/results/comparison.ts";
import {
  binomialAtMost,
  busyRuns,
  heavyTailed,
  normal,
  quietRuns,
  type RunGenerator,
  recordedVariation,
  runsLike,
  simulatedMedians,
  simulatedRuns,
  splitRecorded,
  trial,
} from "../../../support/results/variation.ts";

/** Measures the error rates of comparisons. Every trial is seeded, so the counts are deterministic. */

type Sides = { readonly baseline: ComparisonSide; readonly candidate: ComparisonSide };
type Factors = Readonly<Record<string, number>>;
const timeoutMs = 600_000; // The tests take seconds, but the machine may be heavily loaded.

function outcomes(trials: number, sides: (seed: number) => Sides, options: CompareOptions): Comparison["outcome"][] {
  return Array.from({ length: trials }, (_, seed) => {
    const { baseline, candidate } = sides(1 + 7_919 * seed);
    return compareRuns(baseline, candidate, options).outcome;
  });
}

const count = (found: readonly Comparison["outcome"][], outcome: Comparison["outcome"]): number =>
  found.filter((one) => one === outcome).length;

/** Returns true if `hits` in `trials` shows, with 95 % confidence, that the underlying rate is at most `p`. */
const isRateAtMost = (hits: number, trials: number, p: number): boolean => binomialAtMost(hits, trials, p) <= 0.05;
const isRateAtLeast = (hits: number, trials: number, p: number): boolean => isRateAtMost(trials - hits, trials, 1 - p);

/** Returns a map that assigns `factor` to each of the given metrics (by default, all latencies). */
const slower = (factor: number, metrics = Object.keys(simulatedMedians)): Factors =>
  Object.fromEntries(metrics.map((metric) => [metric, factor]));

// Detecting a regression does not need confidence intervals, so tests that only count regressions skip them.
const withoutIntervals: CompareOptions = { resamples: 0 };

describe("two sets of runs from the same distribution", () => {
  const trials = 1_000;
  test.each<[string, (seed: number) => Sides]>([
    ["simulated, varying by 5 %", (seed) => trial(simulatedRuns(0.05), seed, 10)],
    ["simulated, varying by 20 % with heavy tails", (seed) => trial(simulatedRuns(0.2, heavyTailed), seed, 10)],
    ["simulated from runs recorded on an idle machine", (seed) => trial(runsLike(quietRuns), seed, 10)],
    ["runs recorded on a busy machine, split at random", splitRecorded(busyRuns)],
  ])(
    "are reported as a regression in at most 5 % of 1,000 trials: %s",
    (_, sides) => {
      const found = outcomes(trials, sides, withoutIntervals);
      const alarms = count(found, "regression");
      expect(isRateAtMost(alarms, trials, 0.05), `${alarms} false alarms`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "would be reported as a regression in over 6 % of trials without the correction for multiple comparisons",
    () => {
      const found = Array.from({ length: 300 }, (_, seed) => {
        const { baseline, candidate } = trial(simulatedRuns(0.2, heavyTailed), 1 + 7_919 * seed, 10);
        const { metrics } = compareRuns(baseline, candidate, withoutIntervals);
        return metrics.some(({ p, change }) => p <= 0.05 && (change ?? 0) > 0.05);
      });
      expect(found.filter(Boolean).length / found.length).toBeGreaterThan(0.06);
    },
    timeoutMs,
  );

  test(
    "pass the comparison in more than 80 of 100 trials if each set has ten runs that vary by 2 %",
    () => {
      const found = outcomes(100, (seed) => trial(simulatedRuns(0.02), seed, 10), { resamples: 200 });
      expect(count(found, "pass")).toBeGreaterThan(80);
    },
    timeoutMs,
  );
});

describe("a slowdown that is exactly at the regression threshold", () => {
  // With five runs in each set, the confidence interval is too narrow, so only the rank test limits the error rate.
  test.each([5, 10])(
    "wrongly passes the comparison in at most about 5 % of 1,000 low-noise trials, with %d runs in each set",
    (runs) => {
      const trials = 1_000;
      const metric = "get.latency.p99";
      const maker = simulatedRuns(0.02, normal, [metric]);
      const found = outcomes(trials, (seed) => trial(maker, seed, runs, slower(1.05)), { resamples: 200 });
      const passed = count(found, "pass");
      // In theory, 4.5 % of these trials pass wrongly, so the count must not be significantly above 5 %. A count near 0
      // would mean that the comparison is too strict.
      expect(1 - binomialAtMost(passed - 1, trials, 0.05), `${passed} passed wrongly`).toBeGreaterThan(0.05);
      expect(passed).toBeGreaterThan(10);
    },
    timeoutMs,
  );
});

describe("a 10 % regression, with ten baseline runs and ten candidate runs,", () => {
  const power = (trials: number, maker: RunGenerator, factors: Factors): number =>
    count(
      outcomes(trials, (seed) => trial(maker, seed, 10, factors), withoutIntervals),
      "regression",
    );

  test.each<[string, number, Factors]>([
    ["if it affects all latencies and runs vary by 5 %", 0.05, slower(1.1)],
    ["if it affects one of ten percentiles and runs vary by 4 %", 0.04, slower(1.1, ["get.latency.p99"])],
  ])(
    "is detected in at least 80 % of trials %s",
    (_, variation, factors) => {
      const found = power(200, simulatedRuns(variation), factors);
      expect(isRateAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "is detected in at least 80 % of trials if it affects every median and p90 and runs vary as on an idle machine",
    () => {
      const metrics = ["put.latency.p50", "put.latency.p90", "get.latency.p50", "get.latency.p90"];
      for (const metric of metrics) expect(recordedVariation(quietRuns, metric)).toBeLessThan(0.05);
      const found = count(
        outcomes(200, (seed) => trial(runsLike(quietRuns), seed, 10, slower(1.1, metrics)), withoutIntervals),
        "regression",
      );
      expect(isRateAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "is detected in at least 80 % of trials if it affects achieved_ratio and runs vary as on a busy machine",
    () => {
      const found = power(200, runsLike(busyRuns), { achieved_ratio: 0.9 });
      expect(isRateAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "is mostly inconclusive and never passes if it affects latencies and runs vary as on a busy machine",
    () => {
      const latencies = Object.keys(simulatedMedians).filter((metric) => !metric.endsWith("p999"));
      expect(recordedVariation(busyRuns, "get.latency.p99")).toBeGreaterThan(0.3);
      const options = { resamples: 100, metrics: ["*.latency.*"] };
      const found = outcomes(100, (seed) => trial(runsLike(busyRuns), seed, 10, slower(1.1, latencies)), options);
      expect(count(found, "inconclusive")).toBeGreaterThan(80);
      expect(count(found, "pass")).toBe(0);
    },
    timeoutMs,
  );
});
