import type { PercentileName } from "../schema/objectives/metric-names.ts";
import { parseMetric } from "../schema/objectives/metrics.ts";
import type { Objective } from "../schema/objectives/objectives.ts";
import { quantiles } from "../schema/objectives/sample-requirements.ts";
import type { ObjectiveResult } from "../schema/results/summary.ts";
import { systemOf } from "../schema/systems/index.ts";
import { paceDoubtOf } from "./checks/pace.ts";
import type { CompleteRun } from "./measured-run.ts";
import { worstValue } from "./metrics/promql.ts";
import { emptyMetricReason, type Metrics, missingRunMetricReason } from "./metrics/run-metrics.ts";
import { systemMetricValue } from "./metrics/system-metrics.ts";
import { formatMetric, formatRatio } from "./report/format.ts";

/**
 * Evaluates each objective. An objective without a value is not met, and its result gives the reason. `run` is null if
 * the results are damaged.
 */
export function judgeObjectives(
  objectives: readonly Objective[],
  metrics: Metrics,
  run: CompleteRun | null,
): ObjectiveResult[] {
  return objectives.map((objective) => {
    const { metric, kind, min, max } = objective;
    const value = objectiveValue(objective, metrics, run);
    const doubt = run === null ? undefined : paceDoubtOf(objective, run)?.text;
    const reason =
      doubt ??
      (value === null
        ? missingValueReason(objective, run)
        : (missReason(objective, value) ?? (run === null ? undefined : emptyMetricReason(metric, run))));
    return {
      metric,
      kind,
      ...(min === undefined ? {} : { min }),
      ...(max === undefined ? {} : { max }),
      value,
      met: reason === undefined,
      ...(reason === undefined ? {} : { reason }),
    };
  });
}

/** Returns true if a count exceeds the maximum of its objective. A slow driver cannot cause this. */
export const isCountExceeded = ({ kind, value, max = Number.POSITIVE_INFINITY }: ObjectiveResult): boolean =>
  kind === "count" && value !== null && value > max;

/**
 * Returns true if a fault that never started may explain why an objective was missed: its metric has no value, or the
 * objective expects the fault to produce log lines or to raise a member's metric.
 */
export function mayNeedFault(
  { metric, value, max = Number.POSITIVE_INFINITY }: ObjectiveResult,
  run: CompleteRun,
): boolean {
  if (value === null) return !run.unbounded.includes(metric);
  const isOfMembers = run.objectives.some((one) => one.metric === metric && (one.log ?? one.promql) !== undefined);
  return isOfMembers && value <= max;
}

/**
 * Returns the value to compare with the bounds. Two objectives on the same PromQL expression each use their own worst
 * value.
 */
function objectiveValue(objective: Objective, metrics: Metrics, run: CompleteRun | null): number | null {
  if (objective.promql === undefined || run === null) return metrics[objective.metric] ?? null;
  const value = worstValue(objective, run);
  return value !== undefined && Number.isFinite(value) ? value : null;
}

function missReason({ kind, min, max }: Objective, value: number): string | undefined {
  if (Number.isNaN(value)) {
    return "the value is not a number";
  }
  if (min !== undefined && value < min) {
    return `${formatMetric(kind, value)} is less than ${formatMetric(kind, min)}`;
  }
  return max !== undefined && value > max
    ? `${formatMetric(kind, value)} is more than ${formatMetric(kind, max)}`
    : undefined;
}

function missingValueReason(objective: Objective, run: CompleteRun | null): string {
  const { metric, promql, log } = objective;
  if (run === null) {
    return "the results are incomplete";
  }
  if (promql !== undefined) return worstValue(objective, run) === undefined ? "it had no value" : "it was infinite";
  if (log !== undefined) return "no log lines were collected";
  const why = missingRunMetricReason(metric, run) ?? systemMetricValue(metric, run);
  if (typeof why === "string") {
    return why;
  }
  const {
    subject = "",
    measure = "",
    percentile,
    checker,
    stage,
  } = parseMetric(metric, systemOf(run.experiment.network)) ?? {};
  if (stage !== undefined) {
    return run.unbounded.includes(metric)
      ? `too many operations failed during ${stage}`
      : `none was due during ${stage}`;
  }
  if (checker !== undefined) return `the checker ${checker.name} returned no value`;
  const total = run.totals.get(subject);
  if (total !== undefined && percentile !== undefined && run.unbounded.includes(metric)) {
    return failedShareText(total.failed / (total.succeeded + total.failed), subject, percentile);
  }
  if (total === undefined) {
    return "no such operation was sent";
  }
  return measure in systemOf(run.experiment.network).times
    ? `no ${subject} reached ${measure}`
    : "no operation was answered";
}

/** Explains that a percentile has no value because it falls among failed operations. */
export function failedShareText(share: number, subject: string, percentile: PercentileName): string {
  const allowed = percentile === "max" ? "none" : formatRatio(1 - quantiles[percentile]);
  return `${formatRatio(share)} of ${subject} failed, and ${percentile} allows ${allowed}`;
}
