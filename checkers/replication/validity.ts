import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { CheckFindings } from "../../analysis/checks/check.ts";
import { validityThresholds } from "../../analysis/checks/thresholds.ts";
import { formatCount, formatMs, formatRatio, plural } from "../../analysis/report/format.ts";
import { forEachOperation, type LoggedOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read-run.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import { operationsNeeded } from "../../schema/objectives/sample-requirements.ts";
import { endOfFault } from "../../schema/run/spec.ts";
import { type AnySystem, systemOf } from "../../schema/systems/index.ts";
import type { TrackedWrite, TrackedWrites } from "./read.ts";
import { type ReplicationStats, replicationMetrics } from "./replication-times.ts";
import type { NetworkWriteStats } from "./writes.ts";

export const fixes = {
  watch:
    "`gaps` in worker.json says why members' messages were interrupted; run again, or use nodes with more free CPU.",
  report: "The driver lost events: report it with the run folder, and do not use this run.",
  more: "Measure longer, write more, or judge a lower percentile.",
  relieve: "Use nodes with more free CPU, or spread the load over more workers (workload.workers).",
  returned: "Read the member's log; a longer deadline shows whether it is only slow.",
} as const;

/** The maximum acceptable p99 delay of feed events within the feed and the driver. */
const maxFeedLagMs = 20;
/** A delay below this fraction of a replication time does not distort that time. */
const minDistortingShare = 0.1;
/** The number of writes that a member must miss in a row to be suspected of no longer receiving any. */
const minMissedWrites = 10;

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
  if (judged.length === 0) checkStillReplicating(run, replication, findings);
  checkSampleSize(judged, replication, system, findings);
  checkObserverLag(judged, replication, run, findings);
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
  { all, members }: ReplicationStats,
  system: AnySystem,
  findings: CheckFindings,
): void {
  for (const { metric } of judged) {
    const { subject, member, percentile } = parseMetric(metric, system) ?? {};
    const needed = subject !== "replication" || percentile === undefined ? 0 : operationsNeeded(percentile);
    const { events } = members.find(({ endpoint }) => endpoint.ordinal === member) ?? all;
    if (events < needed) {
      findings.failure(
        `${metric} is judged on ${plural(events, "write")}; it needs ${formatCount(needed)}.`,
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
  run: Run,
  findings: CheckFindings,
): void {
  const members = run.workers.flatMap((worker) => worker.result.replication?.members ?? []);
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
  if (affected.length === 0) warnAboutInflatedTimes(replication, run, findings);
  for (const { metric } of affected) {
    findings.failure(`the objective on ${metric} is missed, but ${text}.`, fixes.relieve);
  }
}

/**
 * Warns if late reports may account for a notable part of a member's replication times. A time cannot include a delay
 * that is longer than itself: a driver that processes the backlog of a failover reads the acknowledgments late as well.
 */
function warnAboutInflatedTimes({ members }: ReplicationStats, { workers, spec }: Run, findings: CheckFindings): void {
  // The operations that waited during a fault complete in one burst, which delays their reports even on an idle machine.
  const examined = spec.faults.length === 0 ? (["p50", "p99"] as const) : (["p50"] as const);
  const feeds = workers.flatMap((worker) => worker.result.replication?.members ?? []);
  const inflated = members.flatMap(({ endpoint: { ordinal, pod }, percentiles }) =>
    examined.flatMap((percentile) => {
      const timeMs = percentiles[percentile] ?? Number.POSITIVE_INFINITY;
      const lagsMs = feeds.filter((feed) => feed.ordinal === ordinal).map(({ lagMs }) => lagMs?.[percentile] ?? 0);
      const lagMs = Math.max(0, ...lagsMs);
      const isInflated = Math.min(lagMs, timeMs) > Math.max(maxFeedLagMs, minDistortingShare * timeMs);
      return isInflated ? { pod, percentile, timeMs, lagMs } : [];
    }),
  );
  const [worst] = inflated.sort((one, other) => other.lagMs - one.lagMs);
  if (worst === undefined) return;
  const { pod, percentile, timeMs, lagMs } = worst;
  const text = `reports of ${pod} waited ${formatMs(lagMs)} (${percentile}) in the feed or the driver, which may have inflated its replication time of ${formatMs(timeMs)}.`;
  findings.warning(text, fixes.relieve);
}

/**
 * Finds a member that received the writes at the start of the run, and none of those at its end. They may only be late,
 * so this is no violation, and an objective on replication replaces the check.
 */
function checkStillReplicating(run: Run, { deadlineMs, members, writes }: ReplicationStats, findings: CheckFindings) {
  const thirdMs = run.spec.phases.measureMs / 3;
  const endFromMs = Math.max(
    run.measureFromMs + 2 * thirdMs,
    ...run.faults.flatMap((fault) => endOfFault(fault) ?? []),
  );
  const early = writes.filter(({ atMs }) => atMs < run.measureFromMs + thirdMs);
  const late = writes.filter(({ atMs }) => atMs >= endFromMs);
  for (const [memberIndex, { endpoint }] of members.entries()) {
    const timesOf = (some: readonly TrackedWrite[]) =>
      some.flatMap(({ acceptedBy, times }) =>
        acceptedBy === endpoint.ordinal ? [] : (times[memberIndex] ?? Number.NaN),
      );
    const atEnd = timesOf(late);
    if (atEnd.length < minMissedWrites || atEnd.some((ms) => ms !== Number.POSITIVE_INFINITY)) continue;
    if (!timesOf(early).some(Number.isFinite)) continue;
    const text = `none of the last ${plural(atEnd.length, "write")} of other members appeared at ${endpoint.pod} within ${formatMs(deadlineMs)}, although earlier ones did.`;
    findings.failure(text, fixes.returned);
  }
}
