import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { type ComparisonRule, comparisonRulesOf } from "../compare/metric-thresholds.ts";

/** The maximum number of metrics in the tables and the main charts. */
const maxKeyMetrics = 6;

/** Matches per-member metrics, and percentiles other than p50 and p99. They appear only in the study's data files. */
const detailMetricPattern = /\.(\d+|p90|p95|p999|max)(\.|$)/;

/**
 * Returns the metrics that differ between runs. `key` has those with objectives and the standard latencies and rates,
 * and `others` has the rest.
 */
export function varyingMetrics({ runs }: StudyRecord): {
  readonly key: readonly ComparisonRule[];
  readonly others: readonly ComparisonRule[];
} {
  const judged = new Set(runs.flatMap(({ objectives }) => objectives.map(({ metric }) => metric)));
  const isKey = ({ metric }: ComparisonRule): boolean =>
    judged.has(metric) || /^\w+\.(latency\.(p50|p99)|rate)$/.test(metric);
  const records = runs.map(({ record }) => record);
  const changing = comparisonRulesOf(records, [])
    .filter((measure) => new Set(validRunValues(runs, measure)).size > 1)
    .filter(({ metric }) => judged.has(metric) || !detailMetricPattern.test(metric))
    .sort((a, b) => Number(judged.has(b.metric)) - Number(judged.has(a.metric)));
  const key = changing.filter(isKey).slice(0, maxKeyMetrics);
  return { key, others: changing.filter((measure) => !key.includes(measure)) };
}

/** Returns the measurable values of a metric in the valid runs. */
export const validRunValues = (runs: readonly StudyRun[], { metric }: ComparisonRule): number[] =>
  runs.filter(({ verdict }) => verdict !== "invalid").flatMap(({ record }) => record.values[metric] ?? []);
