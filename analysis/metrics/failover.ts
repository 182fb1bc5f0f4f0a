import { failoverNeeds } from "../../schema/objectives/sample-requirements.ts";
import { endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import { LoggedOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read.ts";
import { Numbers, nearestRank } from "./numbers.ts";
import { type Cut, type SentWrite, writesOfMajority } from "./partitioned-writes.ts";
import { dueFrom, type Rows, rowsOf, sortedBy } from "./rows.ts";

/**
 * Failover, from the client's side: how long after a fault acted until writes were served as before.
 *
 * A write is *disturbed* when it failed or took longer than a threshold taken from the writes before the first fault.
 * Disturbed writes form *stretches*; a stretch ends when writes go undisturbed for `quietMs`. A fault may be followed by
 * several that set in within `onsetMs` of the act and before the next fault, since a busy machine delays writes too. The
 * fault's own is one in which writes failed or that never ended, before one in which they were only late; of several, it
 * is the longest. Failover runs from the act to the first acknowledgement of an undisturbed write that began
 * after the last disturbed one of that stretch. Not to the end of the last disturbed write: one caught by the fault may
 * hang in its client for as long as its time-out while new ones are long being served, and one held back and answered
 * in the end is followed by others answered at the same moment.
 *
 * Two rules keep a latency spike from being reported as an outage. A single late write is ignored if other writes were served on
 * time before it, after the fault, and while it waited. Late writes that follow `quietMs` of normal service and wait less than `quietMs` in total count with the time
 * that they waited, not with the time since the fault.
 */
export const failoverRules = {
  /** Slower than this many times the p99 before the fault ... */
  p99Factor: 10,
  /** ... or than this many times the slowest write before the fault, whichever is less, is disturbed. */
  slowestFactor: 2,
  /** Undisturbed for this long, what comes next is another matter. */
  quietMs: 1_000,
} as const;

/** A write as failover sees it; ms on one clock. */
export interface Write {
  readonly intendedMs: number;
  readonly completedMs: number;
  readonly ok: boolean;
}

export interface Failover {
  /**
   * `none`: no write was disturbed. `recovered`: `failoverMs` says when. `not-recovered`: still disturbed when the
   * measure phase ended. `unknown`: the fault never acted, or too few writes came before it.
   */
  readonly state: "none" | "recovered" | "not-recovered" | "unknown";
  readonly failoverMs: number | null;
  /** Writes slower than this count as disturbed, so shorter outages are not seen. Null when unknown. */
  readonly thresholdMs: number | null;
  /** Writes of the stretch that failed, and that were answered late. */
  readonly failed: number;
  readonly delayed: number;
}

/** Failover of a fault in a run. */
export interface RunFailover extends Failover {
  /** The same over all writes, also those to members that a fault cut off from the majority; absent where none did. */
  readonly clients?: Failover;
}

export const unknownFailover: RunFailover = {
  state: "unknown",
  failoverMs: null,
  thresholdMs: null,
  failed: 0,
  delayed: 0,
};

/** A stretch of disturbed writes, and when the first undisturbed write after it was acknowledged. */
interface Stretch {
  readonly writes: readonly Write[];
  readonly wholeAtMs: number;
  /** A write that was due after the act was served on time before this stretch started. */
  readonly followsService: boolean;
}

/**
 * Failover of one fault.
 *
 * @param writes Ordered by intended time; those that were answered before the act may be left out.
 * @param actedAtMs When the fault acted.
 * @param nextActMs When the next fault acted; infinity when there is none. What sets in after it is not this fault's.
 * @param thresholdMs Latency above which a write counts as disturbed.
 * @param onsetMs Time after the act in which a disturbance has to start.
 */
export function failoverOf(
  writes: Iterable<Write>,
  actedAtMs: number,
  nextActMs: number,
  thresholdMs: number,
  onsetMs: number = failoverNeeds.onsetMs,
): Failover {
  const setInByMs = Math.min(actedAtMs + onsetMs, nextActMs);
  const all = stretchesOf(writes, actedAtMs, setInByMs, thresholdMs);
  const own = all.filter((stretch) => !isOutlier(stretch));
  const outages = own.filter(isOutage);
  const [longest] = (outages.length > 0 ? outages : own).sort((a, b) => lengthOf(b) - lengthOf(a));
  if (longest === undefined) {
    return { state: "none", failoverMs: null, thresholdMs, failed: 0, delayed: all.length };
  }
  const failed = longest.writes.filter((write) => !write.ok).length;
  const counts = { thresholdMs, failed, delayed: longest.writes.length - failed };
  return Number.isFinite(longest.wholeAtMs)
    ? { state: "recovered", failoverMs: toMicroseconds(durationOf(longest, actedAtMs)), ...counts }
    : { state: "not-recovered", failoverMs: null, ...counts };
}

const isOutage = ({ writes, wholeAtMs }: Stretch): boolean =>
  !Number.isFinite(wholeAtMs) || writes.some(({ ok }) => !ok);

/** True for a single late write between writes that were served on time: the network was serving while it waited. */
function isOutlier({ writes: [first, second], wholeAtMs, followsService }: Stretch): boolean {
  return followsService && first?.ok === true && second === undefined && wholeAtMs < first.completedMs;
}

/** Returns the time from the act to the end of a stretch, or only the waiting time if the stretch is a brief, separate spike. */
function durationOf(stretch: Stretch, actedAtMs: number): number {
  const sinceActMs = Math.max(0, stretch.wholeAtMs - actedAtMs);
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

/** Rounds what a difference of instants since 1970 leaves beyond µs. */
const toMicroseconds = (ms: number): number => Math.round(ms * 1000) / 1000;

function lengthOf(stretch: Stretch): number {
  return stretch.wholeAtMs - (stretch.writes[0]?.intendedMs ?? 0);
}

/** Stretches of the writes that were answered after an instant, as far as they set in by another. */
function stretchesOf(writes: Iterable<Write>, afterMs: number, setInByMs: number, thresholdMs: number): Stretch[] {
  const stretches: Stretch[] = [];
  let current: Write[] = [];
  let wholeAtMs = Number.POSITIVE_INFINITY;
  let followsService = false;
  for (const write of writes) {
    if (write.completedMs <= afterMs) continue;
    const last = current.at(-1);
    const isOver =
      last !== undefined && Number.isFinite(wholeAtMs) && write.intendedMs - last.intendedMs > failoverRules.quietMs;
    const isLate = write.intendedMs >= setInByMs;
    // A write is answered after it was due, so later ones cannot bring the end of the stretch forward.
    const isSettled = last === undefined || (isOver && write.intendedMs >= wholeAtMs);
    if (isLate && isSettled) break;
    const disturbed = !write.ok || write.completedMs - write.intendedMs > thresholdMs;
    if (disturbed) {
      if (isOver) {
        if (isLate) break;
        stretches.push({ writes: current, wholeAtMs, followsService });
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
  return current.length === 0 ? stretches : [...stretches, { writes: current, wholeAtMs, followsService }];
}

/** Makes a function that leaves out writes which were answered long before an instant: a fault needs no pass over all. */
export function openAt(writes: Rows<Write>): (atMs: number) => Rows<Write> {
  let longestMs = 0;
  for (const { intendedMs, completedMs } of writes) longestMs = Math.max(longestMs, completedMs - intendedMs);
  return (atMs) => dueFrom(writes, atMs - longestMs - 1);
}

/**
 * Latency above which a write counts as disturbed, from the acknowledged writes between two instants; undefined when
 * they are too few.
 */
export function disturbanceThreshold(writes: Rows<Write>, fromMs: number, toMs: number): number | undefined {
  const usual = new Numbers();
  let slowest = 0;
  for (const { ok, intendedMs, completedMs } of dueFrom(writes, fromMs)) {
    if (intendedMs > toMs) break;
    if (!ok || completedMs > toMs) continue;
    usual.push(completedMs - intendedMs);
    slowest = Math.max(slowest, completedMs - intendedMs);
  }
  const p99 = nearestRank(usual.all, 0.99);
  if (p99 === undefined || usual.all.length < failoverNeeds.writesBefore) return undefined;
  const { p99Factor, slowestFactor } = failoverRules;
  return Math.max(failoverNeeds.shortestMs, Math.min(p99Factor * p99, slowestFactor * slowest));
}

/** Every operation with one of these names, over workers and phases, in order of intended time. */
export function collectWrites(workers: readonly WorkerData[], operations: readonly string[]): Rows<SentWrite> {
  const logs = workers.map(({ events }) => events);
  const found = new Numbers(); // row and log in one number
  for (const [log, { rows, operation, operations: names }] of logs.entries()) {
    const isWanted = names.map((name) => operations.includes(name));
    for (let row = 0; row < rows; row += 1) if (isWanted[operation[row] ?? -1]) found.push(row * logs.length + log);
  }
  const { all } = found;
  const writes = rowsOf(all.length, (place) => {
    const row = Math.floor((all[place] ?? 0) / logs.length);
    const events = logs[(all[place] ?? 0) - row * logs.length];
    return events && new LoggedOperation(events, row);
  });
  return sortedBy(writes, ({ intendedMs }) => intendedMs);
}

/**
 * Failover of each fault, by its position in `faults`. What is usual is learnt in the second half of the time between the
 * start of the measure phase and the first fault, since a busy machine is slow at first; from the warm-up on when that is
 * too short.
 *
 * @param writes Every write of the run, ordered by intended time.
 * @param cuts Times in which members were cut off: it is told from what the majority served then.
 * @param halt The longest halt of the run. If it starts during a fault that caused no other disturbance, it is that fault's outage,
 *   however long after the act it starts.
 */
export function failovers(
  writes: Rows<SentWrite>,
  faults: readonly FaultEvidence[],
  measureFromMs: number,
  cuts: readonly Cut[],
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
  const all = openAt(writes);
  const served = cuts.length === 0 ? undefined : openAt(writesOfMajority(writes, cuts, thresholdMs));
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
