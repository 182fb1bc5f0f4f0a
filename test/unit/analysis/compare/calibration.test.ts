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

/** Returns true if the true rate is at most `p` with 95 % confidence. Failing to refute the bound is not enough. */
const isRateAtMost = (hits: number, trials: number, p: number): boolean => binomialAtMost(hits, trials, p) <= 0.05;
const isRateAtLeast = (hits: number, trials: number, p: number): boolean => isRateAtMost(trials - hits, trials, 1 - p);

/** Returns factors that multiply the given metrics (by default, all latencies) by `by`. */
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
    "would exceed 6 % false regressions without the correction for multiple comparisons",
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
    "pass in more than 80 of 100 trials with 2 % variation and ten runs per side",
    () => {
      const found = outcomes(100, (seed) => trial(simulatedRuns(0.02), seed, 10), { resamples: 200 });
      expect(count(found, "pass")).toBeGreaterThan(80);
    },
    timeoutMs,
  );
});

describe("a slowdown equal to the threshold", () => {
  // With five runs per side, the interval alone is too narrow, and the rank test is what limits the error rate.
  test.each([5, 10])(
    "wrongly passes in no more than about 5 % of 1,000 low-noise trials with %d runs per side",
    (runs) => {
      const trials = 1_000;
      const metric = "get.latency.p99";
      const maker = simulatedRuns(0.02, normal, [metric]);
      const found = outcomes(trials, (seed) => trial(maker, seed, runs, slower(1.05)), { resamples: 200 });
      const passed = count(found, "pass");
      // The exact test's level is 4.5 % here, so a 5 % bound cannot be refuted. A rate near 0 would be too strict.
      expect(1 - binomialAtMost(passed - 1, trials, 0.05), `${passed} passed wrongly`).toBeGreaterThan(0.05);
      expect(passed).toBeGreaterThan(10);
    },
    timeoutMs,
  );
});

describe("a 10 % regression with ten runs per side", () => {
  const power = (trials: number, maker: RunGenerator, factors: Factors): number =>
    count(
      outcomes(trials, (seed) => trial(maker, seed, 10, factors), withoutIntervals),
      "regression",
    );

  test.each<[string, number, Factors]>([
    ["in all latencies, with 5 % variation between runs", 0.05, slower(1.1)],
    ["in one of ten percentiles, with 4 % variation between runs", 0.04, slower(1.1, ["get.latency.p99"])],
  ])(
    "%s, is detected in at least 80 % of trials",
    (_, variation, factors) => {
      const found = power(200, simulatedRuns(variation), factors);
      expect(isRateAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "in every median and p90, with the variation of an idle machine, is detected in at least 80 % of trials",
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
    "in achieved_ratio, with the variation of a busy machine, is detected in at least 80 % of trials",
    () => {
      const found = power(200, runsLike(busyRuns), { achieved_ratio: 0.9 });
      expect(isRateAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    timeoutMs,
  );

  test(
    "in latencies, with the variation of a busy machine, is mostly inconclusive and never passes",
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
