import { quantiles } from "../schema/judged-operations.ts";
import { parseMetric } from "../schema/metrics.ts";
import type { Objective } from "../schema/objectives.ts";
import type { ObjectiveResult } from "../schema/summary.ts";
import { systemOf } from "../schema/systems/index.ts";
import type { WholeRun } from "./measured-run.ts";
import { excessiveLosses } from "./metrics/durability.ts";
import { worstValue } from "./metrics/expressions.ts";
import type { LatencyMetric } from "./metrics/measured.ts";
import { ownValue } from "./metrics/own.ts";
import { type Metrics, whyEmpty, whyNoRunValue } from "./metrics/run-metrics.ts";
import { formatMetric, formatMs, formatRatio } from "./report/format.ts";
import { lossText } from "./report/lost-writes.ts";

/** Judges each objective; one without a value is not met, and says why. `run` is null when results are damaged. */
export function judgeObjectives(
  objectives: readonly Objective[],
  metrics: Metrics,
  run: WholeRun | null,
): ObjectiveResult[] {
  return objectives.map((objective) => {
    const { metric, kind, min, max } = objective;
    const value = judgedValue(objective, metrics, run);
    const reason =
      value === null
        ? whyNoValue(objective, run)
        : (whyMissed(objective, value) ?? (run === null ? undefined : whyEmpty(metric, run)));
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

/** True if something was counted more often than its objective allows. A slow driver cannot cause that. */
export const isCountExceeded = ({ kind, value, max = Number.POSITIVE_INFINITY }: ObjectiveResult): boolean =>
  kind === "count" && value !== null && value > max;

/** Two objectives may judge one expression, each by its own worst value. */
function judgedValue(objective: Objective, metrics: Metrics, run: WholeRun | null): number | null {
  if (objective.promql === undefined || run === null) return metrics[objective.metric] ?? null;
  const value = worstValue(objective, run);
  return value !== undefined && Number.isFinite(value) ? value : null;
}

function whyMissed({ kind, min, max }: Objective, value: number): string | undefined {
  if (Number.isNaN(value)) {
    return "the value is no number";
  }
  if (min !== undefined && value < min) {
    return `${formatMetric(kind, value)} is less than ${formatMetric(kind, min)}`;
  }
  return max !== undefined && value > max
    ? `${formatMetric(kind, value)} is more than ${formatMetric(kind, max)}`
    : undefined;
}

/** Returns a missed objective for lost or missing writes that no written objective judges. */
export const impliedLosses = (run: WholeRun): ObjectiveResult[] =>
  excessiveLosses(run)
    .filter(({ isImplied }) => isImplied)
    .map(({ metric, value, found }) => {
      const reason = `${lossText(found)}; to allow that, add an objective on ${metric}`;
      return { metric, kind: "count", max: 0, value, met: false, implied: true, reason };
    });

function whyNoValue(objective: Objective, run: WholeRun | null): string {
  const { metric, promql, log } = objective;
  if (run === null) {
    return "the results are not whole";
  }
  if (promql !== undefined) return worstValue(objective, run) === undefined ? "it had no value" : "it was infinite";
  if (log !== undefined) return "no lines were kept";
  const why = whyNoRunValue(metric, run) ?? ownValue(metric, run);
  if (typeof why === "string") {
    return why;
  }
  const {
    subject = "",
    member,
    measure = "",
    percentile,
    isReplication,
    stage,
  } = parseMetric(metric, systemOf(run.experiment.network)) ?? {};
  if (stage !== undefined) {
    return run.unbounded.includes(metric)
      ? `too many operations failed during ${stage}`
      : `none was due during ${stage}`;
  }
  if (subject !== "replication" && percentile !== undefined && run.unbounded.includes(metric)) {
    return whyNoPercentile({ subject, member, percentile }, run);
  }
  if (isReplication) {
    return whyNotReplicated(subject, member, run);
  }
  if (!run.totals.has(subject)) {
    return "no such operation was sent";
  }
  return measure in systemOf(run.experiment.network).times
    ? `no ${subject} reached ${measure}`
    : "no operation was answered";
}

/** Says how many operations failed where a percentile falls among them. */
function whyNoPercentile({ subject, member, percentile }: LatencyMetric, { totals, writes }: WholeRun): string {
  const ofWrites = member === undefined ? writes : writes?.members[member];
  const total = totals.get(subject);
  const share =
    total === undefined
      ? (ofWrites?.failed ?? 0) / (ofWrites?.count ?? 1)
      : total.failed / (total.succeeded + total.failed);
  const allowed = percentile === "max" ? "none" : formatRatio(1 - quantiles[percentile]);
  const who = member === undefined ? subject : `${subject}.${member}`;
  return `${formatRatio(share)} of ${who} failed, and ${percentile} allows ${allowed}`;
}

function whyNotReplicated(subject: string, member: number | undefined, { replication }: WholeRun): string {
  if (replication === null) {
    return "replication was not observed";
  }
  if (subject === "writes") {
    return "no write was answered";
  }
  if (member !== undefined && !replication.members.some(({ endpoint }) => endpoint.ordinal === member)) {
    return `there is no member ${member}`;
  }
  return replication.all.events === 0
    ? "no write was acknowledged"
    : `it is over the deadline of ${formatMs(replication.deadlineMs)}`;
}
