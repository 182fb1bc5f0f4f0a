import { failoverRequirements } from "../../schema/objectives/sample-requirements.ts";
import { endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import { LoggedOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read-run.ts";
import { FloatList, nearestRank } from "./numbers.ts";
import { type MinorityPartition, type SentWrite, writesOfMajority } from "./partitioned-writes.ts";
import { lazyRows, type Rows, rowsScheduledFrom, sortRowsBy } from "./rows.ts";

/**
 * The parameters for measuring failover as clients see it: the time from a fault until writes are served normally
 * again.
 *
 * A write is *disturbed* if it failed or exceeded a latency threshold, which is derived from the writes before the
 * first fault. Consecutive disturbed writes form a *disturbance*, which ends after `quietMs` of undisturbed writes.
 * Because a busy machine also delays writes, several disturbances may start within `onsetMs` of a fault and before the
 * next fault. The longest one is attributed to the fault, with priority for those that have failed writes or never
 * ended.
 *
 * Failover ends at the first acknowledgement of an undisturbed write that was scheduled after the last disturbed one.
 * The completion of the last disturbed write is not used, because that write may hang until its timeout while newer
 * writes are already being served.
 *
 * Two rules keep a latency spike from being reported as an outage. A single late write is ignored if other writes were
 * served on time both between the fault and that write, and while it waited. Late writes that follow `quietMs` of
 * normal service and wait less than `quietMs` in total count with their waiting time, not with the time since the
 * fault.
 */
export const failoverRules = {
  /** A write is disturbed if its latency exceeds this multiple of the p99 before the fault. */
  p99Factor: 10,
  /** Caps the threshold from `p99Factor` at this multiple of the slowest write before the fault. */
  slowestFactor: 2,
  /** A disturbance ends after writes have been undisturbed for this long. */
  quietMs: 1_000,
} as const;

/** The fields of a write that are needed to measure failover. Both times are in milliseconds on the same clock. */
export interface TimedWrite {
  readonly intendedMs: number;
  readonly completedMs: number;
  readonly ok: boolean;
}

export interface Failover {
  /**
   * `none`: no write was disturbed. `recovered`: writes recovered after `failoverMs`. `not-recovered`: writes were
   * still disturbed when the measure phase ended. `unknown`: the fault was never injected, or too few writes preceded
   * it.
   */
  readonly state: "none" | "recovered" | "not-recovered" | "unknown";
  readonly failoverMs: number | null;
  /** The latency above which a write counts as disturbed. Shorter outages are not detected. Null if unknown. */
  readonly thresholdMs: number | null;
  /** The number of failed writes in the disturbance. `delayed` counts those that succeeded late. */
  readonly failed: number;
  readonly delayed: number;
}

/** The failover of one fault in a run. */
export interface RunFailover extends Failover {
  /**
   * The failover over all writes, including those sent to members that were partitioned from the majority. Absent if
   * there was no such partition.
   */
  readonly clients?: Failover;
}

export const unknownFailover: RunFailover = {
  state: "unknown",
  failoverMs: null,
  thresholdMs: null,
  failed: 0,
  delayed: 0,
};

/** A sequence of disturbed writes, and the time at which the first undisturbed write after it was acknowledged. */
interface Disturbance {
  readonly writes: readonly TimedWrite[];
  readonly recoveredAtMs: number;
  /** True if a write that was scheduled after the fault was served on time before this disturbance started. */
  readonly followsService: boolean;
}

/**
 * Measures the failover of one fault.
 *
 * @param writes The writes, ordered by scheduled time. Those that completed before the fault may be omitted.
 * @param actedAtMs The time at which the fault was injected.
 * @param nextActMs The time of the next fault, or Infinity if there is none. Later disturbances are not attributed to
 * this fault.
 * @param thresholdMs The latency above which a write counts as disturbed.
 * @param onsetMs The time after the fault within which a disturbance must start.
 */
export function failoverOf(
  writes: Iterable<TimedWrite>,
  actedAtMs: number,
  nextActMs: number,
  thresholdMs: number,
  onsetMs: number = failoverRequirements.onsetMs,
): Failover {
  const onsetDeadlineMs = Math.min(actedAtMs + onsetMs, nextActMs);
  const all = findDisturbances(writes, actedAtMs, onsetDeadlineMs, thresholdMs);
  const own = all.filter((stretch) => !isOutlier(stretch));
  const outages = own.filter(isOutage);
  const [longest] = (outages.length > 0 ? outages : own).sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) {
    return { state: "none", failoverMs: null, thresholdMs, failed: 0, delayed: all.length };
  }
  const failed = longest.writes.filter((write) => !write.ok).length;
  const counts = { thresholdMs, failed, delayed: longest.writes.length - failed };
  return Number.isFinite(longest.recoveredAtMs)
    ? { state: "recovered", failoverMs: roundToMicroseconds(durationOf(longest, actedAtMs)), ...counts }
    : { state: "not-recovered", failoverMs: null, ...counts };
}

const isOutage = ({ writes, recoveredAtMs }: Disturbance): boolean =>
  !Number.isFinite(recoveredAtMs) || writes.some(({ ok }) => !ok);

/**
 * Returns true for a single late write between writes that were served on time, because the network was serving while
 * it waited.
 */
function isOutlier({ writes: [first, second], recoveredAtMs, followsService }: Disturbance): boolean {
  return followsService && first?.ok === true && second === undefined && recoveredAtMs < first.completedMs;
}

/**
 * Returns the time from the fault to the end of a disturbance, or only the waiting time if the disturbance is a brief,
 * separate spike.
 */
function durationOf(stretch: Disturbance, actedAtMs: number): number {
  const sinceActMs = Math.max(0, stretch.recoveredAtMs - actedAtMs);
  const [first] = stretch.writes;
  if (first === undefined || isOutage(stretch) || first.intendedMs - actedAtMs <= failoverRules.quietMs)
    return sinceActMs;
  let waitedMs = 0;
  let untilMs = first.intendedMs;
  for (const { intendedMs, completedMs } of stretch.writes) {
    waitedMs += Math.max(0, completedMs - Math.max(intendedMs, untilMs));
    untilMs = Math.max(untilMs, completedMs);
  }
  return waitedMs < failoverRules.quietMs ? waitedMs : sinceActMs;
}

/**
 * Rounds milliseconds to microsecond precision, which removes the floating-point error of subtracting epoch timestamps.
 */
const roundToMicroseconds = (ms: number): number => Math.round(ms * 1000) / 1000;

function lengthOf(stretch: Disturbance): number {
  return stretch.recoveredAtMs - (stretch.writes[0]?.intendedMs ?? 0);
}

/**
 * Finds the disturbances among the writes that completed after `afterMs`. Only those that start before
 * `onsetDeadlineMs` are returned.
 */
function findDisturbances(
  writes: Iterable<TimedWrite>,
  afterMs: number,
  onsetDeadlineMs: number,
  thresholdMs: number,
): Disturbance[] {
  const stretches: Disturbance[] = [];
  let current: TimedWrite[] = [];
  let wholeAtMs = Number.POSITIVE_INFINITY;
  let followsService = false;
  for (const write of writes) {
    if (write.completedMs <= afterMs) continue;
    const last = current.at(-1);
    const isOver =
      last !== undefined && Number.isFinite(wholeAtMs) && write.intendedMs - last.intendedMs > failoverRules.quietMs;
    const isLate = write.intendedMs >= onsetDeadlineMs;
    // A write completes after its scheduled time, so later writes cannot make the disturbance end earlier.
    const isSettled = last === undefined || (isOver && write.intendedMs >= wholeAtMs);
    if (isLate && isSettled) break;
    const disturbed = !write.ok || write.completedMs - write.intendedMs > thresholdMs;
    if (disturbed) {
      if (isOver) {
        if (isLate) break;
        stretches.push({ writes: current, recoveredAtMs: wholeAtMs, followsService });
        current = [];
        followsService = true;
      }
      current.push(write);
      wholeAtMs = Number.POSITIVE_INFINITY;
    } else if (last === undefined) {
      followsService ||= write.intendedMs >= afterMs;
    } else if (write.intendedMs > last.intendedMs) {
      wholeAtMs = Math.min(wholeAtMs, write.completedMs);
    }
  }
  return current.length === 0
    ? stretches
    : [...stretches, { writes: current, recoveredAtMs: wholeAtMs, followsService }];
}

/**
 * Returns a function that skips the writes that must have completed before a given time. This avoids scanning all
 * writes for each fault.
 */
export function indexPendingWrites(writes: Rows<TimedWrite>): (atMs: number) => Rows<TimedWrite> {
  let longestMs = 0;
  for (const { intendedMs, completedMs } of writes) longestMs = Math.max(longestMs, completedMs - intendedMs);
  return (atMs) => rowsScheduledFrom(writes, atMs - longestMs - 1);
}

/**
 * Derives the latency above which a write counts as disturbed from the acknowledged writes in a period. Returns
 * undefined if there are too few.
 */
export function disturbanceThreshold(writes: Rows<TimedWrite>, fromMs: number, toMs: number): number | undefined {
  const usual = new FloatList();
  let slowest = 0;
  for (const { ok, intendedMs, completedMs } of rowsScheduledFrom(writes, fromMs)) {
    if (intendedMs > toMs) break;
    if (!ok || completedMs > toMs) continue;
    usual.push(completedMs - intendedMs);
    slowest = Math.max(slowest, completedMs - intendedMs);
  }
  const p99 = nearestRank(usual.all, 0.99);
  if (p99 === undefined || usual.all.length < failoverRequirements.writesBefore) return undefined;
  const { p99Factor, slowestFactor } = failoverRules;
  return Math.max(failoverRequirements.shortestMs, Math.min(p99Factor * p99, slowestFactor * slowest));
}

/** Returns all operations with the given names from all workers and phases, ordered by scheduled time. */
export function collectWrites(workers: readonly WorkerData[], operations: readonly string[]): Rows<SentWrite> {
  const logs = workers.map(({ events }) => events);
  const found = new FloatList(); // Each number encodes both a row and the index of its event log.
  for (const [log, { rows, operation, operations: names }] of logs.entries()) {
    const isWanted = names.map((name) => operations.includes(name));
    for (let row = 0; row < rows; row += 1) if (isWanted[operation[row] ?? -1]) found.push(row * logs.length + log);
  }
  const { all } = found;
  const writes = lazyRows(all.length, (place) => {
    const row = Math.floor((all[place] ?? 0) / logs.length);
    const events = logs[(all[place] ?? 0) - row * logs.length];
    return events && new LoggedOperation(events, row);
  });
  return sortRowsBy(writes, ({ intendedMs }) => intendedMs);
}

/**
 * Measures the failover of each fault, in the order of `faults`. Normal latency is taken from the second half of the
 * time between the start of the measure phase and the first fault, because a busy machine is slow at first. If that
 * period has too few writes, all earlier writes are used, including the warm-up.
 *
 * @param writes Every write of the run, ordered by scheduled time.
 * @param cuts The periods in which members were partitioned from the majority. During these, only writes to the
 * majority count.
 * @param halt The longest halt of the run. If it starts during a fault that caused no other disturbance, it counts as
 * that fault's outage, however late it starts.
 */
export function measureFailovers(
  writes: Rows<SentWrite>,
  faults: readonly FaultEvidence[],
  measureFromMs: number,
  cuts: readonly MinorityPartition[],
  halt?: { readonly fromMs: number },
): RunFailover[] {
  const acts = faults.flatMap((fault) => fault.actedAtMs ?? []).sort((a, b) => a - b);
  const [firstAct] = acts;
  if (firstAct === undefined) {
    return faults.map(() => unknownFailover);
  }
  const thresholdMs =
    disturbanceThreshold(writes, (measureFromMs + firstAct) / 2, firstAct) ??
    disturbanceThreshold(writes, Number.NEGATIVE_INFINITY, firstAct);
  if (thresholdMs === undefined) return faults.map(() => unknownFailover);
  const all = indexPendingWrites(writes);
  const served = cuts.length === 0 ? undefined : indexPendingWrites(writesOfMajority(writes, cuts, thresholdMs));
  return faults.map((fault) => {
    const { actedAtMs } = fault;
    if (actedAtMs === null) return unknownFailover;
    const next = acts.find((act) => act > actedAtMs) ?? Number.POSITIVE_INFINITY;
    const of = (open: typeof all): Failover => {
      const found = failoverOf(open(actedAtMs), actedAtMs, next, thresholdMs);
      if (found.state !== "none" || halt === undefined || halt.fromMs < actedAtMs) return found;
      if (halt.fromMs > (endOfFault(fault) ?? Number.POSITIVE_INFINITY)) return found;
      return failoverOf(open(actedAtMs), actedAtMs, next, thresholdMs, halt.fromMs - actedAtMs + thresholdMs);
    };
    return served === undefined ? of(all) : { ...of(served), clients: of(all) };
  });
}
