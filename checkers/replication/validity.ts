import type { AnalyzedRun } from "../../analysis/checkers/recorded-run.ts";
import { Findings } from "../../analysis/checks/check.ts";
import { thresholds } from "../../analysis/checks/thresholds.ts";
import { formatCount, formatMs, formatRatio, plural } from "../../analysis/report/format.ts";
import { eachOperation, type LoggedOperation } from "../../analysis/results/events.ts";
import type { WorkerData } from "../../analysis/results/read.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { Objective } from "../../schema/objectives/objectives.ts";
import { operationsNeeded } from "../../schema/objectives/sample-requirements.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import { startOfFault } from "../../schema/run/spec.ts";
import { type AnySystem, systemOf } from "../../schema/systems/index.ts";
import type { FollowedWrites } from "./read.ts";
import { type Replication, replicationMetrics } from "./spread.ts";
import type { Writes } from "./writes.ts";

export const fixes = {
  watch:
    "`gaps` in worker.json says why members' messages were interrupted; run again, or use nodes with more free CPU.",
  report: "The driver lost events: report it with the run folder, and do not use this run.",
  more: "Measure longer, write more, or judge a lower percentile.",
  relieve: "Use nodes with more free CPU, or spread the load over more workers (workload.workers).",
  returned: "Read the member's log after its restart; a longer deadline shows whether it is only slow.",
} as const;

/** The maximum acceptable p99 delay of feed events within the feed and the driver. */
const mostFeedLagMs = 20;

type Run = AnalyzedRun<FollowedWrites | null>;

/**
 * Checks that every acknowledged write was tracked, and that no objective depends on writes that may have been missed.
 */
export function doubtsOf(run: Run, replication: Replication, writes: Writes | null) {
  const found = new Findings();
  const system = systemOf(run.experiment.network);
  const judged = run.objectives.filter(({ metric }) => parseMetric(metric, system)?.checker?.name === "replication");
  for (const worker of run.workers) checkFollowed(worker, run, found);
  checkDecided(judged, replication, writes, found);
  if (replication.all.unknown > 0) checkSeen(run, replication, found);
  checkReturned(run, replication, found);
  checkEnough(judged, replication, system, found);
  checkOwnLag(judged, replication, run.workers, found);
  const of = (wanted: string) =>
    found.all.flatMap(({ severity, text, fix }) => (severity === wanted ? { text, fix } : []));
  return { unknown: of("failure"), warnings: of("warning") };
}

/** Checks that the number of tracked writes matches the acknowledged writes in the independently recorded event log. */
function checkFollowed(worker: WorkerData, { experiment, observations }: Run, found: Findings): void {
  const { index, result } = worker;
  const { judged, writes } = systemOf(experiment.network);
  const names = judged?.replication ?? writes;
  let acknowledged = 0;
  const count = ({ ok }: LoggedOperation): void => {
    acknowledged += ok ? 1 : 0;
  };
  eachOperation([worker], count, names);
  const followed = observations[index]?.followed ?? 0;
  if (followed !== acknowledged || followed !== result.replication?.events) {
    const text = `worker ${index} tracked ${formatCount(followed)} writes, but ${formatCount(acknowledged)} were acknowledged.`;
    found.failure(text, fixes.report);
  }
}

/** Finds objectives whose result depends on writes with an unknown state. */
function checkDecided(
  judged: readonly Objective[],
  replication: Replication,
  writes: Writes | null,
  found: Findings,
): void {
  const worst = replicationMetrics(replication, writes);
  const best = replicationMetrics(replication, writes, true);
  const met = ({ metric, min, max }: Objective, values: Record<string, number>): boolean => {
    const value = values[metric];
    return value !== undefined && Number.isFinite(value) && value >= (min ?? value) && value <= (max ?? value);
  };
  for (const objective of judged.filter((one) => met(one, worst) !== met(one, best))) {
    const text = `the objective on ${objective.metric} depends on ${plural(replication.all.unknown, "write")} that may have been missed.`;
    found.failure(text, fixes.watch);
  }
}

function checkSeen({ workers }: Run, { all }: Replication, found: Findings): void {
  const gaps = workers.flatMap((worker) => worker.result.replication?.members.flatMap((member) => member.gaps) ?? []);
  const why = [...new Set(gaps.map((gap) => gap.why))].slice(0, 3).join("; ");
  const text = `${plural(all.unknown, "write")} of ${formatCount(all.events)} (${formatRatio(all.unknown / all.events)}) may have been missed at a member${why === "" ? "" : `: ${why}`}.`;
  found.warning(text, fixes.watch);
}

function checkEnough(judged: readonly Objective[], { all }: Replication, system: AnySystem, found: Findings): void {
  for (const { metric } of judged) {
    const { subject, percentile } = parseMetric(metric, system) ?? {};
    const needed = subject !== "replication" || percentile === undefined ? 0 : operationsNeeded(percentile);
    if (all.events < needed) {
      found.failure(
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
function checkOwnLag(
  judged: readonly Objective[],
  replication: Replication,
  workers: readonly WorkerData[],
  found: Findings,
): void {
  const members = workers.flatMap((worker) => worker.result.replication?.members ?? []);
  const lagMs = Math.max(0, ...members.map((member) => member.lagMs?.p99 ?? 0));
  if (lagMs <= mostFeedLagMs) {
    return;
  }
  const values = replicationMetrics(replication, null);
  const spoilt = judged.filter(({ metric, max }) => {
    const value = values[metric];
    return value !== undefined && max !== undefined && value > max && lagMs > thresholds.maxOwnShare * value;
  });
  const text = `reports waited ${formatMs(lagMs)} (p99) in the feed or the driver`;
  if (spoilt.length === 0) found.warning(`${text}, which is included in the replication times.`, fixes.relieve);
  for (const { metric } of spoilt) {
    found.failure(`the objective on ${metric} is missed, but ${text}.`, fixes.relieve);
  }
}

/** A period in which a fault made a member unavailable, in Unix milliseconds on the conductor's clock. */
interface Absence {
  readonly kind: FaultEvidence["kind"];
  readonly fromMs: number;
  /** Infinity if the member was never observed to become ready again. */
  readonly toMs: number;
}

/**
 * Warns about members that a fault took down and that did not receive writes in time. The measured ratio is correct.
 * The warning explains it so that users do not mistake it for slow replication.
 */
function checkReturned(run: Run, { deadlineMs, members, writes }: Replication, found: Findings): void {
  const { catchUp } = systemOf(run.experiment.network);
  for (const [place, { endpoint, events }] of members.entries()) {
    const absences = absencesOf(run, endpoint.ordinal);
    const missed = writes.filter(({ times }) => times[place] === Number.POSITIVE_INFINITY);
    if (absences.length === 0 || missed.length === 0) continue;
    const meanwhile = missed.filter(({ atMs }) => absences.some(({ fromMs, toMs }) => fromMs <= atMs && atMs <= toMs));
    const away = absences.map((absence) => absenceText(absence, run)).join(", and ");
    const text = `${plural(missed.length, "write")} of ${events} did not appear at ${endpoint.pod} within ${formatMs(deadlineMs)}. It was ${away}; ${meanwhile.length} of them were acknowledged during that time.`;
    found.warning([text, catchUp?.text ?? []].flat().join(" "), catchUp?.fix ?? fixes.returned);
  }
}

function absencesOf({ conductor }: Run, ordinal: number): Absence[] {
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

function absenceText({ kind, fromMs, toMs }: Absence, { measureFromMs }: Run): string {
  const at = formatMs(Math.max(0, fromMs - measureFromMs));
  const away = Number.isFinite(toMs) ? `ready again ${formatMs(toMs - fromMs)} later` : "not seen to be ready again";
  if (faultTraits[kind].startsLate) return `down when the load began, ${away.replace(" again", "")}`;
  return `${faultTraits[kind].done} ${at} into the measure phase, ${away}`;
}
