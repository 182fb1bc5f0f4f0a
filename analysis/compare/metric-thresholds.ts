import { allCheckers, strictViolationOf } from "../../schema/checkers/registry.ts";
import { fileInputError } from "../../schema/errors.ts";
import type { MetricKind } from "../../schema/objectives/metric-names.ts";
import { type Metric, parseMetric } from "../../schema/objectives/metrics.ts";
import { operationsNeeded } from "../../schema/objectives/sample-requirements.ts";
import type { MetricComparison, RunRecord } from "../../schema/results/comparison.ts";
import { systems } from "../../schema/systems/index.ts";

/** Rules for comparing the values of a metric. */
export interface ComparisonRule {
  readonly metric: string;
  readonly kind: MetricKind;
  readonly better: "lower" | "higher";
  /** Whether changes are fractions of the baseline, or differences in the metric's unit. */
  readonly scale: "relative" | "absolute";
  /** The smallest deterioration that counts as a regression. */
  readonly threshold: number;
  /** The lower limit of the scale. Smaller values are treated as equal to it. */
  readonly floor: number;
  /**
   * The value of a correctness metric when there are no violations, such as 0 lost writes. Any deviation from it is
   * significant.
   */
  readonly flawless?: number;
}

/** A relative scale with a threshold of 5 %. */
const relativeScale = { scale: "relative", threshold: 0.05, floor: 0.001 } as const;

/**
 * The default rules by metric kind. The threshold is 5 % for a latency or rate, and 0.1 percentage points for a ratio,
 * because going from 0.1 % to 1 % of failures is ten times worse. For a count, which is typically of lost data, any
 * increase matters.
 */
const defaultRulesByKind: Readonly<Record<MetricKind, Omit<ComparisonRule, "metric" | "kind">>> = {
  duration: { better: "lower", ...relativeScale },
  rate: { better: "higher", ...relativeScale },
  ratio: { better: "higher", scale: "absolute", threshold: 0.001, floor: 0 },
  count: { better: "lower", scale: "absolute", threshold: 0, floor: 0, flawless: 0 },
  value: { better: "lower", ...relativeScale },
};

/**
 * Overrides by metric. `achieved_ratio` is compared like a rate, because a backlog from the warm-up shifts it by tenths
 * of a percent in either direction.
 */
const ruleOverrides: Readonly<Record<string, Partial<ComparisonRule>>> = {
  achieved_ratio: relativeScale,
  "writes.balance": relativeScale,
};

/**
 * A user-defined threshold for the metrics that match a pattern: a fraction of the baseline, a fraction of all
 * operations, or a count.
 */
export interface Threshold {
  /** A metric name, in which `*` matches any part. */
  readonly pattern: string;
  readonly value: number;
  readonly unit: "%" | "pp" | "";
}

/** The metrics of all systems. Compared runs always use the same system, so names are not ambiguous. */
const systemMetrics = {
  metrics: Object.assign({}, ...Object.values(systems).map(({ metrics }) => metrics)),
  times: Object.assign({}, ...Object.values(systems).map(({ times }) => times)),
} as const;

const parseComparedMetric = (metric: string, runs: readonly RunRecord[]): Metric | undefined => {
  const operations = runs.flatMap((run) => Object.keys(run.operations));
  return parseMetric(metric, { ...systemMetrics, operations, writes: operations }, allCheckers());
};

/** Returns the unit in which a change of a metric is written. */
const unitOf = ({ kind, scale }: Pick<ComparisonRule, "kind" | "scale">): Threshold["unit"] =>
  scale === "relative" ? "%" : kind === "ratio" ? "pp" : "";

/**
 * Parses a threshold such as `get.latency.p99=10%`, `success_ratio=0.5pp` or `lost_writes=2`.
 *
 * @throws InputError if the text has any other form
 */
export function parseThreshold(text: string): Threshold {
  const [, pattern, number, unit] = /^([^=]+)=(\d+(?:\.\d+)?)(%|pp|)$/.exec(text) ?? [];
  const value = Number(number);
  if (pattern === undefined || (unit !== "" && (value <= 0 || value >= 100))) {
    const fix = "Write metric=10% for latencies and rates, metric=0.5pp for ratios, metric=2 for counts.";
    throw fileInputError("--threshold", `"${text}" is not a valid threshold.`, fix);
  }
  return { pattern, unit: unit === "%" ? "%" : unit === "pp" ? "pp" : "", value: unit === "" ? value : value / 100 };
}

export const matchesPattern = (pattern: string, metric: string): boolean =>
  new RegExp(`^${pattern.split("*").map(escapeRegExp).join(".*")}$`).test(metric);

const escapeRegExp = (text: string): string => text.replaceAll(/[.*+?^${}()|[\]\\]/g, "\\$&");

/**
 * Returns the comparison rules for every metric that has a value in any run, in order of first appearance.
 *
 * @throws InputError if a threshold has the wrong unit for its metric
 */
export function comparisonRulesOf(runs: readonly RunRecord[], thresholds: readonly Threshold[]): ComparisonRule[] {
  const names = [...new Set(runs.flatMap((run) => Object.keys(run.values)))];
  return names.flatMap((metric) => {
    const declaredDirection = runs.find(({ expressions }) => expressions?.[metric] !== undefined)?.expressions?.[
      metric
    ];
    const { kind = declaredDirection && "value", own, definition } = parseComparedMetric(metric, runs) ?? {};
    if (kind === undefined) {
      return [];
    }
    const { better = declaredDirection, threshold = relativeScale.threshold } = own ?? {};
    const rules = better === undefined ? defaultRulesByKind[kind] : { ...relativeScale, better, threshold };
    const { floor = rules.floor } = definition ?? {};
    const strict = strictViolationOf(metric);
    const flawless = strict?.min ?? strict?.max;
    const measure = {
      metric,
      kind,
      ...rules,
      floor,
      ...(flawless !== undefined && { threshold: 0, flawless }),
      ...ruleOverrides[metric],
    };
    const userThreshold = thresholds.findLast(({ pattern }) => matchesPattern(pattern, metric));
    if (userThreshold !== undefined && userThreshold.unit !== unitOf(measure)) {
      const rule = `changes of ${metric} are written "2${unitOf(measure)}", not "2${userThreshold.unit}".`;
      const fix = "Write 10% for shares of the baseline, 0.5pp for ratios, a whole number for counts.";
      throw fileInputError("--threshold", rule, fix);
    }
    return userThreshold === undefined ? measure : { ...measure, threshold: userThreshold.value };
  });
}

/**
 * Returns the reason why a metric is displayed but evaluated only on request, or undefined if it is evaluated by
 * default.
 */
export function displayOnlyReason(metric: string, runs: readonly RunRecord[]): string | undefined {
  const open = runs.every(({ conditions }) => conditions["workload.arrival.rate"] !== undefined);
  const found = parseComparedMetric(metric, runs);
  const ofChecker = found?.checker?.whyNotCompared?.(found);
  if (ofChecker !== undefined) return ofChecker;
  const { subject = "", member, measure, percentile, own, scopes = [], stage } = found ?? {};
  if (own !== undefined && scopes.some((scope) => /^\d/.test(scope))) {
    return `it covers one member; ${subject} covers all`;
  }
  if (stage !== undefined) {
    return `it covers one load stage; ${metric.replace(/ during .*/, "")} covers all`;
  }
  if (member !== undefined) {
    return subject === "writes"
      ? "it covers one member; writes.balance compares the members"
      : `it covers one member; ${subject}.${percentile} covers the slowest`;
  }
  if (measure === "rate" && open) {
    return "arrival is open, so the load sets it: achieved_ratio says how much of that was served";
  }
  if (metric === "pace_ratio") {
    return "it already compares the end of each run with its start";
  }
  if (metric === "memory_growth") {
    return "it depends on when the members collect garbage";
  }
  if (metric === "achieved_ratio" && !open) {
    return "arrival is closed, so the rates are compared instead";
  }
  return percentile === "max" ? "the maximum depends on a single operation" : undefined;
}

/** Returns the number of operations that a percentile needs in each run and the fewest that a run had, if that is less. */
export function lackOfOperations(metric: string, runs: readonly RunRecord[]): MetricComparison["operations"] {
  const { subject = "", percentile } = parseComparedMetric(metric, runs) ?? {};
  if (percentile === undefined) return undefined;
  const needed = operationsNeeded(percentile);
  const fewest = Math.min(...runs.map((run) => run.operations[subject] ?? 0));
  return fewest < needed ? { needed, fewest } : undefined;
}

/** Returns true if a metric has no value in a run because the run, or the metric's member, had nothing to measure. */
export function hasNoSamples(metric: string, run: RunRecord): boolean {
  const { subject, member } = parseComparedMetric(metric, [run]) ?? {};
  return run.unmeasured?.includes(metric) === true || run.operations[`${subject}.${member}`] === 0;
}

/** Explains how an earlier version defined a metric, if some runs have its value from that version and others do not. */
export function mixedDefinitionReason(metric: string, runs: readonly RunRecord[]): string | undefined {
  const found = parseComparedMetric(metric, runs);
  const reasons = runs.map(({ operations }) => found?.checker?.whyOutdated?.(found, operations));
  const reason = reasons.find((one, index) => one !== undefined && runs[index]?.values[metric] !== undefined);
  return reasons.includes(undefined) ? reason : undefined;
}
