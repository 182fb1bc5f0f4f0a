import type { Objective } from "../../schema/objectives/objectives.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { hasCrashDuring } from "../damage/crashes.ts";
import type { CompleteRun, MeasuredRun } from "../measured-run.ts";
import { parseLatencyMetric } from "../metrics/measured-operations.ts";
import { judgeObjectives } from "../objectives.ts";
import { formatRatio } from "../report/format.ts";
import { forEachOperation, type LoggedOperation } from "../results/events.ts";
import type { RunData, WorkerData } from "../results/read-run.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";

type CpuSample = NonNullable<WorkerData["result"]["health"]["supply"]>[number];

/**
 * Returns the indicators of a CPU shortage on a driver or its node, each as a getter for a ratio, a threshold and a
 * description.
 */
const shortageIndicators = (maxStolen: number): (readonly [(second: CpuSample) => number | null, number, string])[] => [
  [({ nodeStolen }) => nodeStolen, maxStolen, "the hypervisor withheld CPU time from the node"],
  [({ nodeBusy }) => nodeBusy, validityThresholds.maxNodeBusy, "the node had no CPU left"],
  [({ throttled }) => throttled, validityThresholds.maxThrottled, "the driver was throttled by its CPU limit"],
  [({ waited }) => waited, validityThresholds.maxCpuWait, "the driver had to wait for a CPU"],
  [({ loopBusy }) => loopBusy, validityThresholds.maxLoopBusy, "the driver's event loop was saturated"],
];

/** Maps each second since the start of the run to the description of its CPU shortage, or to null if there was none. */
type CpuShortages = ReadonlyMap<number, string | null>;

/**
 * Invalidates a run that missed an objective during a CPU shortage, because such a miss is no evidence against the
 * network. Only shortages that coincide with the failed or slow operations count, not those before or after them.
 */
export const cpuStarvationCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const shortages = run.workers.map((worker) =>
    shortagesOf(worker.result.health.supply ?? [], validityThresholds.maxNodeStolen),
  );
  const seconds = shortages.flatMap((known) => [...known.values()]);
  if (seconds.length === 0) {
    return null;
  }
  const results = judgeObjectives(run.objectives, run.metrics, run);
  const missed = run.objectives.filter(({ kind }, position) => kind !== "count" && !results[position]?.met);
  const short = seconds.filter((sign) => sign !== null).length / seconds.length;
  for (const objective of missed) checkObjective(run, objective, shortages, found);
  return `The machine lacked CPU for ${formatRatio(short)} of the measure phase${missed.length === 0 ? ", and no objective was missed" : ""}.`;
};

function shortagesOf(supply: readonly CpuSample[], maxStolen: number): CpuShortages {
  const signs = shortageIndicators(maxStolen);
  const known = new Map<number, string | null>();
  for (const second of supply) {
    const [, , sign = null] = signs.find(([share, bound]) => (share(second) ?? 0) > bound) ?? [];
    for (let at = Math.round(second.fromMs / 1000); at < Math.round(second.toMs / 1000); at += 1) {
      known.set(at, sign);
    }
  }
  return known;
}

/** A hypervisor that steals less than this fraction of the CPU time can slow a network down, but cannot halt it. */
export const haltingStolenShare = 0.5;

/**
 * Returns true if drivers or their nodes were short of CPU in at least half of a period. Times are in epoch
 * milliseconds.
 *
 * @param maxStolen The fraction of stolen CPU time above which a second counts as a shortage
 */
export function wasShortOfCpu(
  { workers, startAtMs }: Pick<MeasuredRun, "workers" | "startAtMs">,
  fromMs: number,
  toMs: number,
  maxStolen: number = validityThresholds.maxNodeStolen,
): boolean {
  const isInPeriod = (second: number) => second * 1000 >= fromMs - startAtMs - 1000 && second * 1000 < toMs - startAtMs;
  const seconds = samplesOf({ workers })
    .flatMap((own) => [...shortagesOf(own, maxStolen)])
    .filter(([at]) => isInPeriod(at));
  return seconds.length > 0 && 2 * seconds.filter(([, sign]) => sign !== null).length >= seconds.length;
}

const samplesOf = ({ workers }: Pick<RunData, "workers">): CpuSample[][] =>
  workers.map(({ result: { health, recovery } }) => [health.supply ?? [], recovery?.supply ?? []].flat());

/** Even a machine with enough CPU is fully used for a few seconds while pods start. */
const usualShortShare = 0.1;

/** Returns true if a run may have had another result with more CPU. It does not change the verdict. */
export function lackedCpu({ reasons: invalid }: Pick<Summary, "reasons">, run: Pick<RunData, "workers">): boolean {
  const seconds = samplesOf(run).flatMap((own) => [...shortagesOf(own, validityThresholds.maxNodeStolen).values()]);
  const short = seconds.filter((sign) => sign !== null);
  return invalid.some(({ machine }) => machine) || short.length > usualShortShare * seconds.length;
}

/** Returns the mean share of their CPU time in which the drivers' nodes were busy, or 0 if it is unknown. */
export function usualNodeBusyShare(run: Pick<RunData, "workers">): number {
  const shares = samplesOf(run).flatMap((own) => own.flatMap(({ nodeBusy }) => nodeBusy ?? []));
  return shares.reduce((sum, share) => sum + share / shares.length, 0);
}

/** Invalidates the run if most of the operations that count against an objective ran during a CPU shortage. */
function checkObjective(
  run: CompleteRun,
  objective: Objective,
  shortages: readonly CpuShortages[],
  found: CheckFindings,
): void {
  const counted = countByShortage(run, shortages, countsAgainstObjective(run, objective));
  // A missed rate cannot be attributed to individual operations, so all of them count.
  const signs = counted.size > 0 ? counted : countByShortage(run, shortages, () => true);
  const all = [...signs.values()].reduce((sum, count) => sum + count, 0);
  const excused = 1 - (signs.get(null) ?? 0) / all;
  const [main] = [...signs].filter(([sign]) => sign !== null).sort(([, a], [, b]) => b - a);
  if (main === undefined || excused < validityThresholds.minStarvedShare) {
    return;
  }
  const text = `the objective on ${objective.metric} is missed, but ${formatRatio(excused)} of the operations that count against it came when CPU was short: ${main[0]}.`;
  found.failure(text, reasons["machine-starved"].quieter, "machine");
}

/**
 * Counts the operations of the measure phase by the CPU shortage that they ran in. The key null means that there was no
 * shortage, or that a crash explains the operation.
 */
function countByShortage(
  run: CompleteRun,
  shortages: readonly CpuShortages[],
  counts: (operation: LoggedOperation) => boolean,
) {
  const signs = new Map<string | null, number>();
  run.workers.forEach((worker, position) => {
    forEachOperation([worker], (operation) => {
      if (operation.measured && counts(operation)) {
        const followsCrash = hasCrashDuring(run.certainCrashes, operation.intendedMs, operation.completedMs);
        const sign = followsCrash ? null : shortageDuring(operation, run.startAtMs, shortages[position]);
        signs.set(sign, (signs.get(sign) ?? 0) + 1);
      }
    });
  });
  return signs;
}

/**
 * Returns a predicate for the operations that count against an objective: those that failed or were slower than it
 * allows.
 */
function countsAgainstObjective(run: CompleteRun, { metric, max }: Objective): (operation: LoggedOperation) => boolean {
  const latency = parseLatencyMetric(metric, run);
  const names = latency?.subject === "writes" ? systemOf(run.experiment.network).writes : [latency?.subject];
  const disturbedMs = run.failovers.find(({ thresholdMs }) => thresholdMs !== null)?.thresholdMs;
  const allowedMs = (latency === undefined ? disturbedMs : max) ?? Number.POSITIVE_INFINITY;
  return ({ name, ok, latencyMs }) => (latency === undefined || names.includes(name)) && (!ok || latencyMs > allowedMs);
}

/**
 * Returns the description of a CPU shortage if there was one for at least half of the operation's duration, and
 * otherwise null.
 */
function shortageDuring(
  { intendedUs, completedUs }: LoggedOperation,
  startAtMs: number,
  shortages: CpuShortages | undefined,
): string | null {
  const second = (us: number): number => Math.floor((us / 1000 - startAtMs) / 1000);
  const found: (string | null)[] = [];
  for (let at = second(intendedUs); at <= second(completedUs); at += 1) {
    const sign = shortages?.get(at);
    if (sign !== undefined) found.push(sign);
  }
  const short = found.filter((sign) => sign !== null);
  return 2 * short.length >= found.length ? (short[0] ?? null) : null;
}
