import { describe, expect, test } from "vitest";
import { type CompareOptions, type ComparisonSide, compareRuns } from "../../../analysis/compare/compare.ts";
import type { Comparison } from "../../../schema/results/comparison.ts";
import {
  binomialAtMost,
  busyRuns,
  dealRecorded,
  heavyTailed,
  normal,
  quietRuns,
  type RunMaker,
  recordedVariation,
  runsLike,
  simulatedMedians,
  simulatedRuns,
  trial,
} from "../../support/results/variation.ts";

/** Counts wrong comparisons. Every trial is seeded, so the counts are the same each time. */

type Sides = { readonly baseline: ComparisonSide; readonly candidate: ComparisonSide };
type Factors = Readonly<Record<string, number>>;
const patience = 600_000; // some seconds of work, on a machine that may be doing much else

function outcomes(trials: number, sides: (seed: number) => Sides, options: CompareOptions): Comparison["outcome"][] {
  return Array.from({ length: trials }, (_, seed) => {
    const { baseline, candidate } = sides(1 + 7_919 * seed);
    return compareRuns(baseline, candidate, options).outcome;
  });
}

const count = (found: readonly Comparison["outcome"][], outcome: Comparison["outcome"]): number =>
  found.filter((one) => one === outcome).length;

/** True when the true rate is at most, or at least, `p` with 95 % confidence, not merely when that is not refuted. */
const surelyAtMost = (hits: number, trials: number, p: number): boolean => binomialAtMost(hits, trials, p) <= 0.05;
const surelyAtLeast = (hits: number, trials: number, p: number): boolean => surelyAtMost(trials - hits, trials, 1 - p);

/** Every latency, or one, this much longer. */
const slower = (by: number, metrics = Object.keys(simulatedMedians)): Factors =>
  Object.fromEntries(metrics.map((metric) => [metric, by]));

// Regressions are found without intervals, so none are made where only they are counted.
const withoutIntervals: CompareOptions = { resamples: 0 };

describe("two sides that are alike", () => {
  const trials = 1_000;
  test.each<[string, (seed: number) => Sides]>([
    ["simulated, varying by 5 %", (seed) => trial(simulatedRuns(0.05), seed, 10)],
    ["simulated, varying by 20 % with heavy tails", (seed) => trial(simulatedRuns(0.2, heavyTailed), seed, 10)],
    ["like those recorded on a quiet machine", (seed) => trial(runsLike(quietRuns), seed, 10)],
    ["runs recorded on a busy machine, dealt out at random", dealRecorded(busyRuns)],
  ])(
    "are called a regression in at most 5 % of 1,000 trials: %s",
    (_, sides) => {
      const found = outcomes(trials, sides, withoutIntervals);
      const alarms = count(found, "regression");
      expect(surelyAtMost(alarms, trials, 0.05), `${alarms} false alarms`).toBe(true);
    },
    patience,
  );

  test(
    "would be called a regression far more often without the correction",
    () => {
      const found = Array.from({ length: 300 }, (_, seed) => {
        const { baseline, candidate } = trial(simulatedRuns(0.2, heavyTailed), 1 + 7_919 * seed, 10);
        const { metrics } = compareRuns(baseline, candidate, withoutIntervals);
        return metrics.some(({ p, change }) => p <= 0.05 && (change ?? 0) > 0.05);
      });
      expect(found.filter(Boolean).length / found.length).toBeGreaterThan(0.06);
    },
    patience,
  );

  test(
    "pass in most of 100 trials when runs vary by 2 %, ten a side",
    () => {
      const found = outcomes(100, (seed) => trial(simulatedRuns(0.02), seed, 10), { resamples: 200 });
      expect(count(found, "pass")).toBeGreaterThan(80);
    },
    patience,
  );
});

describe("a worsening by the threshold", () => {
  // Five a side too: there the interval alone is too short, and it is the rank test that holds.
  test.each([5, 10])(
    "is passed in 5 % of 1,000 trials, however quiet the runs, %d a side",
    (runs) => {
      const trials = 1_000;
      const metric = "get.latency.p99";
      const maker = simulatedRuns(0.02, normal, [metric]);
      const found = outcomes(trials, (seed) => trial(maker, seed, runs, slower(1.05)), { resamples: 200 });
      const passed = count(found, "pass");
      // The exact test's own level is 4.5 % there, so that 5 % cannot be refuted; a bound that is never used is none.
      expect(1 - binomialAtMost(passed - 1, trials, 0.05), `${passed} passed wrongly`).toBeGreaterThan(0.05);
      expect(passed).toBeGreaterThan(10);
    },
    patience,
  );
});

describe("a shift of 10 %, ten runs a side", () => {
  const power = (trials: number, maker: RunMaker, factors: Factors): number =>
    count(
      outcomes(trials, (seed) => trial(maker, seed, 10, factors), withoutIntervals),
      "regression",
    );

  test.each<[string, number, Factors]>([
    ["of every latency, where runs vary by 5 %", 0.05, slower(1.1)],
    ["of one percentile of ten, where runs vary by 4 %", 0.04, slower(1.1, ["get.latency.p99"])],
  ])(
    "%s, is found in at least 80 % of trials",
    (_, variation, factors) => {
      const found = power(200, simulatedRuns(variation), factors);
      expect(surelyAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    patience,
  );

  test(
    "of every median and p90, at the variation recorded on a quiet machine, is found in at least 80 % of trials",
    () => {
      const metrics = ["put.latency.p50", "put.latency.p90", "get.latency.p50", "get.latency.p90"];
      for (const metric of metrics) expect(recordedVariation(quietRuns, metric)).toBeLessThan(0.05);
      const found = count(
        outcomes(200, (seed) => trial(runsLike(quietRuns), seed, 10, slower(1.1, metrics)), withoutIntervals),
        "regression",
      );
      expect(surelyAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    patience,
  );

  test(
    "of the served share, at the variation recorded on a busy machine, is found in at least 80 % of trials",
    () => {
      const found = power(200, runsLike(busyRuns), { achieved_ratio: 0.9 });
      expect(surelyAtLeast(found, 200, 0.8), `${found} of 200 found`).toBe(true);
    },
    patience,
  );

  test(
    "of latencies is out of reach at the variation recorded on a busy machine, and is not claimed: inconclusive, never a pass",
    () => {
      const latencies = Object.keys(simulatedMedians).filter((metric) => !metric.endsWith("p999"));
      expect(recordedVariation(busyRuns, "get.latency.p99")).toBeGreaterThan(0.3);
      const options = { resamples: 100, metrics: ["*.latency.*"] };
      const found = outcomes(100, (seed) => trial(runsLike(busyRuns), seed, 10, slower(1.1, latencies)), options);
      expect(count(found, "inconclusive")).toBeGreaterThan(80);
      expect(count(found, "pass")).toBe(0);
    },
    patience,
  );
});
