import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { CheckFindings } from "../../analysis/checks/check.ts";
import { validityThresholds } from "../../analysis/checks/thresholds.ts";
import { formatCount, formatMs, formatRatio, plural } from "../../analysis/report/format.ts";
import { forEachOperation, type LoggedOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import { operationsNeeded } from "../../schema/objectives/sample-requirements.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { startOfFault } from "../../schema/run/spec.ts";
import { type AnySystem, systemOf } from "../../schema/systems/index.ts";
import type { TrackedWrites } from "./read.ts";
import { type ReplicationStats, replicationMetrics } from "./replication-times.ts";
import type { NetworkWriteStats } from "./writes.ts";

export const fixes = {
  watch:
    "`gaps` in worker.json says why members' messages were interrupted; run again, or use nodes with more free CPU.",
  report: "The driver lost events: report it with the run folder, and do not use this run.",
  more: "Measure longer, write more, or judge a lower percentile.",
  relieve: "Use nodes with more free CPU, or spread the load over more workers (workload.workers).",
  returned: "Read the member's log after its restart; a longer deadline shows whether it is only slow.",
} as const;

/** The maximum acceptable p99 delay of feed events within the feed and the driver. */
const maxFeedLagMs = 20;

type Run = AnalyzedRun<TrackedWrites | null>;

/**
 * Checks that every acknowledged write was tracked, and that no objective depends on writes that may have been missed.
 */
export function checkReplicationValidity(run: Run, replication: ReplicationStats, writes: NetworkWriteStats | null) {
  const findings = new CheckFindings();
  const system = systemOf(run.experiment.network);
  const judged = run.objectives.filter(({ metric }) => parseMetric(metric, system)?.checker?.name === "replication");
  for (const worker of run.workers) checkAllTracked(worker, run, findings);
  checkObjectivesDecidable(judged, replication, writes, findings);
  if (replication.all.unknown > 0) warnAboutMissedWrites(run, replication, findings);
  warnAboutDowntime(run, replication, findings);
  checkSampleSize(judged, replication, system, findings);
  checkObserverLag(judged, replication, run.workers, findings);
  const of = (wanted: string) =>
    findings.all.flatMap(({ severity, text, fix }) => (severity === wanted ? { text, fix } : []));
  return { unknown: of("failure"), warnings: of("warning") };
}

/** Checks that the number of tracked writes matches the acknowledged writes in the independently recorded event log. */
function checkAllTracked(worker: WorkerData, { experiment, observations }: Run, findings: CheckFindings): void {
  const { index, result } = worker;
  const { judged, writes } = systemOf(experiment.network);
  const names = judged?.replication ?? writes;
  let acknowledged = 0;
  const count = ({ ok }: LoggedOperation): void => {
    acknowledged += ok ? 1 : 0;
  };
  forEachOperation([worker], count, names);
  const followed = observations[index]?.followed ?? 0;
  if (followed !== acknowledged || followed !== result.replication?.events) {
    const text = `worker ${index} tracked ${formatCount(followed)} writes, but ${formatCount(acknowledged)} were acknowledged.`;
    findings.failure(text, fixes.report);
  }
}

/** Finds objectives whose result depends on writes with an unknown state. */
function checkObjectivesDecidable(
  judged: readonly Objective[],
  replication: ReplicationStats,
  writes: NetworkWriteStats | null,
  findings: CheckFindings,
): void {
  const worst = replicationMetrics(replication, writes);
  const best = replicationMetrics(replication, writes, true);
  const met = ({ metric, min, max }: Objective, values: Record<string, number>): boolean => {
    const value = values[metric];
    return value !== undefined && Number.isFinite(value) && value >= (min ?? value) && value <= (max ?? value);
  };
  for (const objective of judged.filter((one) => met(one, worst) !== met(one, best))) {
    const text = `the objective on ${objective.metric} depends on ${plural(replication.all.unknown, "write")} that may have been missed.`;
    findings.failure(text, fixes.watch);
  }
}

function warnAboutMissedWrites({ workers }: Run, { all }: ReplicationStats, findings: CheckFindings): void {
  const gaps = workers.flatMap((worker) => worker.result.replication?.members.flatMap((member) => member.gaps) ?? []);
  const why = [...new Set(gaps.map((gap) => gap.why))].slice(0, 3).join("; ");
  const text = `${plural(all.unknown, "write")} of ${formatCount(all.events)} (${formatRatio(all.unknown / all.events)}) may have been missed at a member${why === "" ? "" : `: ${why}`}.`;
  findings.warning(text, fixes.watch);
}

function checkSampleSize(
  judged: readonly Objective[],
  { all }: ReplicationStats,
  system: AnySystem,
  findings: CheckFindings,
): void {
  for (const { metric } of judged) {
    const { subject, percentile } = parseMetric(metric, system) ?? {};
    const needed = subject !== "replication" || percentile === undefined ? 0 : operationsNeeded(percentile);
    if (all.events < needed) {
      findings.failure(
        `${metric} is judged on ${plural(all.events, "write")}; it needs ${formatCount(needed)}.`,
        fixes.more,
      );
    }
  }
}

/**
 * Checks the delay that the worker or the feed added to events. It only lengthens replication times, so it can
 * invalidate a missed objective but not a met one.
 */
function checkObserverLag(
  judged: readonly Objective[],
  replication: ReplicationStats,
  workers: readonly WorkerData[],
  findings: CheckFindings,
): void {
  const members = workers.flatMap((worker) => worker.result.replication?.members ?? []);
  const lagMs = Math.max(0, ...members.map((member) => member.lagMs?.p99 ?? 0));
  if (lagMs <= maxFeedLagMs) {
    return;
  }
  const values = replicationMetrics(replication, null);
  const affected = judged.filter(({ metric, max }) => {
    const value = values[metric];
    return value !== undefined && max !== undefined && value > max && lagMs > validityThresholds.maxOwnShare * value;
  });
  const text = `reports waited ${formatMs(lagMs)} (p99) in the feed or the driver`;
  if (affected.length === 0) findings.warning(`${text}, which is included in the replication times.`, fixes.relieve);
  for (const { metric } of affected) {
    findings.failure(`the objective on ${metric} is missed, but ${text}.`, fixes.relieve);
  }
}

/** A period in which a fault made a member unavailable, in Unix milliseconds on the conductor's clock. */
interface Downtime {
  readonly kind: FaultEvidence["kind"];
  readonly fromMs: number;
  /** Infinity if the member was never observed to become ready again. */
  readonly toMs: number;
}

/**
 * Warns about members that a fault took down and that did not receive writes in time. The measured ratio is correct.
 * The warning explains it so that users do not mistake it for slow replication.
 */
function warnAboutDowntime(run: Run, { deadlineMs, members, writes }: ReplicationStats, findings: CheckFindings): void {
  const { catchUp } = systemOf(run.experiment.network);
  for (const [memberIndex, { endpoint, events }] of members.entries()) {
    const absences = downtimesOf(run, endpoint.ordinal);
    const missed = writes.filter(({ times }) => times[memberIndex] === Number.POSITIVE_INFINITY);
    if (absences.length === 0 || missed.length === 0) continue;
    const duringDowntime = missed.filter(({ atMs }) =>
      absences.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs),
    );
    const description = absences.map((absence) => formatDowntime(absence, run)).join(", and ");
    const text = `${plural(missed.length, "write")} of ${events} did not appear at ${endpoint.pod} within ${formatMs(deadlineMs)}. It was ${description}; ${duringDowntime.length} of them were acknowledged during that time.`;
    findings.warning([text, catchUp?.text ?? []].flat().join(" "), catchUp?.fix ?? fixes.returned);
  }
}

function downtimesOf({ conductor }: Run, ordinal: number): Downtime[] {
  return conductor.faults.flatMap(({ kind, applied, actedAtMs, members }) =>
    members
      .filter((member) => applied && member.ordinal === ordinal)
      .map(({ readyAtMs }) => ({
        kind,
        fromMs: startOfFault({ actedAtMs, members }) ?? Number.NEGATIVE_INFINITY,
        toMs: readyAtMs ?? Number.POSITIVE_INFINITY,
      })),
  );
}

function formatDowntime({ kind, fromMs, toMs }: Downtime, { measureFromMs }: Run): string {
  const at = formatMs(Math.max(0, fromMs - measureFromMs));
  const description = Number.isFinite(toMs)
    ? `ready again ${formatMs(toMs - fromMs)} later`
    : "not seen to be ready again";
  if (faultTraits[kind].startsLate) return `down when the load began, ${description.replace(" again", "")}`;
  return `${faultTraits[kind].done} ${at} into the measure phase, ${description}`;
}
