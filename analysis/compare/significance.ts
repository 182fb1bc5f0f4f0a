import type { MetricComparison, MetricOutcome } from "../../schema/results/comparison.ts";
import { median } from "../metrics/numbers.ts";
import type { ComparisonRule } from "./metric-thresholds.ts";
import {
  estimateShift,
  holmCorrection,
  type Interval,
  rankTest,
  rankTestWithShift,
  type Stratum,
  shiftInterval,
} from "./rank-test.ts";
import { estimateAdditionalRuns } from "./runs-needed.ts";

/** The values of one metric, one per run. Infinity means that the value was too bad to be measured. */
export interface MetricSample extends ComparisonRule {
  readonly baseline: readonly number[];
  readonly candidate: readonly number[];
  /** The reason why the metric is displayed but not evaluated. */
  readonly onlyShown?: string | undefined;
  /** Present if the reason is that the runs have too few operations. */
  readonly operations?: MetricComparison["operations"];
  /** The same values, grouped by the conditions of their runs. Values are compared only within a group. */
  readonly strata: readonly Stratum[];
}

/** Error rates that a comparison accepts. */
export interface SignificanceOptions {
  /**
   * The probability of reporting a change when no metric changed, and of passing a metric that is worse by its
   * threshold.
   */
  readonly alpha: number;
  /**
   * 0 disables confidence intervals, so that no metric can pass the test. All other values are equivalent, because the
   * intervals use no resampling.
   */
  readonly resamples: number;
}

export const defaultSignificanceOptions: SignificanceOptions = { alpha: 0.05, resamples: 4_000 };

/** Runs the statistical tests on a sample, without the correction for multiple comparisons. */
function testSample(sample: MetricSample) {
  const { better, scale, threshold, floor, onlyShown } = sample;
  const sign = better === "lower" ? 1 : -1;
  // Transform the values so that a change is an additive shift, and a positive shift is a deterioration.
  const transform = (value: number): number => sign * (scale === "relative" ? Math.log(Math.max(value, floor)) : value);
  const margin = scale === "relative" ? sign * Math.log(1 + sign * threshold) : threshold;
  const strata = sample.strata.map(({ first, second }) => ({
    first: first.map(transform),
    second: second.map(transform),
  }));
  const withoutTest =
    onlyShown === undefined ? classifyWithoutTest(sample) : { finding: "shown" as const, why: onlyShown };
  return { sample, strata, margin, withoutTest, test: rankTest(strata), shift: estimateShift(strata) };
}
type TestedSample = ReturnType<typeof testSample>;

/**
 * Classifies every metric. A metric is *worse* (or *better*) if its corrected p-value is at most alpha and its change
 * reaches the threshold. It is *no worse* if the rank test rules out a change as large as the threshold. Everything
 * else is *unclear*.
 */
export function compareSamples(
  samples: readonly MetricSample[],
  options: SignificanceOptions,
): { metrics: MetricComparison[]; tests: number } {
  const all = samples.map(testSample);
  const family = all.filter(countsAsTest);
  const corrected = holmCorrection(family.map(({ test }) => test.twoSided));
  const metrics = all.map((one) =>
    toMetricComparison(one, corrected[family.indexOf(one)] ?? 1, { ...options, tests: Math.max(1, family.length) }),
  );
  return { metrics, tests: family.length };
}

/**
 * Returns true if a metric counts toward the multiple-comparison correction. A metric with the same value in every run
 * can never be significant, so it is excluded (Tarone, Biometrics 46, 1990).
 */
const countsAsTest = ({ sample: { baseline, candidate }, withoutTest }: TestedSample): boolean =>
  withoutTest === undefined && new Set([...baseline, ...candidate]).size > 1;

/** Converts a shift back into a fraction of the baseline, or into the metric's unit. */
function changeOf({ better, scale }: ComparisonRule, shift: number): number {
  const signed = better === "lower" ? shift : -shift;
  return scale === "relative" ? Math.expm1(signed) : signed;
}

/** Classifies a correctness metric, such as lost writes, without a statistical test if one side had no violations. */
function classifyWithoutTest({
  flawless,
  baseline,
  candidate,
}: MetricSample): { finding: MetricOutcome; why: string } | undefined {
  if (flawless === undefined) {
    return undefined;
  }
  if (candidate.every((value) => value === flawless)) {
    return { finding: "no-worse", why: "nothing went wrong" };
  }
  return baseline.every((value) => value === flawless)
    ? { finding: "worse", why: "the baseline had none, so no statistical test is needed" }
    : undefined;
}

function toMetricComparison(
  one: TestedSample,
  corrected: number,
  options: SignificanceOptions & { readonly tests: number },
): MetricComparison {
  const { sample, strata, withoutTest, test, shift } = one;
  const { metric, kind, better, scale, threshold } = sample;
  const interval = options.resamples === 0 ? null : shiftInterval(strata, options.alpha);
  const finding = withoutTest?.finding ?? findingOf(one, corrected, interval, options.alpha);
  const sign = better === "lower" ? 1 : -1;
  return {
    metric,
    kind,
    better,
    finding,
    ...(withoutTest === undefined ? {} : { why: withoutTest.why }),
    ...(sample.operations && { operations: sample.operations }),
    baseline: summarizeValues(sample.baseline),
    candidate: summarizeValues(sample.candidate),
    difference: finiteOrNull(estimateShift(sample.strata)),
    scale,
    change: finiteOrNull(changeOf(sample, shift)),
    interval: intervalOf(sample, interval),
    threshold,
    cliffs_delta: sign * ((2 * test.u) / test.pairs - 1) + 0,
    p: test.twoSided,
    p_corrected: corrected,
    more_runs: finding === "unclear" ? estimateAdditionalRuns(one, shift, options) : null,
  };
}

function findingOf(
  { strata, margin, shift }: TestedSample,
  corrected: number,
  interval: Interval | null,
  alpha: number,
): MetricOutcome {
  if (corrected <= alpha && Math.abs(shift) >= margin) {
    return shift > 0 ? "worse" : "better";
  }
  return interval !== null && rankTestWithShift(strata, margin).less <= alpha ? "no-worse" : "unclear";
}

function intervalOf(sample: MetricSample, interval: Interval | null): MetricComparison["interval"] {
  if (interval === null) {
    return null;
  }
  const ends = [changeOf(sample, interval.low), changeOf(sample, interval.high)].sort((a, b) => a - b);
  return { low: finiteOrNull(ends[0]), high: finiteOrNull(ends[1]) };
}

function summarizeValues(values: readonly number[]): MetricComparison["baseline"] {
  return {
    runs: values.length,
    median: finiteOrNull(median(values)),
    min: finiteOrNull(Math.min(...values)),
    max: finiteOrNull(Math.max(...values)),
  };
}

const finiteOrNull = (value: number | undefined): number | null =>
  value !== undefined && Number.isFinite(value) ? value + 0 : null;
