import { failoverRequirements } from "../../schema/objectives/sample-requirements.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { endOfFault, type FaultEvidence } from "../../schema/run/spec.ts";
import type { TimeWindow } from "../../schema/workload/rate-over-time.ts";
import { forEachOperation } from "../results/events.ts";
import type { WorkerData } from "../results/read-run.ts";
import { type Failover, failoverOf, indexPendingWrites, type TimedWrite, unknownFailover } from "./failover.ts";
import { acknowledgementGaps, type Halt } from "./longest-halt.ts";
import { concatFloats, FloatList, longestGap } from "./numbers.ts";
import type { Rows } from "./rows.ts";

/** The behavior of the network during a fault and after its end. */
export type FaultEffect = NonNullable<Summary["faults"][number]["meanwhile"]>;

/**
 * Measures the effect of each fault, in the order of `faults`. An entry is null if the fault was never injected or its
 * end was not observed.
 *
 * @param writes The writes that failover is measured on, ordered by scheduled time.
 */
export function faultEffects(
  faults: readonly FaultEvidence[],
  writes: Rows<TimedWrite>,
  workers: readonly WorkerData[],
  failovers: readonly Failover[],
): (FaultEffect | null)[] {
  const acts = faults.flatMap(({ actedAtMs }) => actedAtMs ?? []).sort((a, b) => a - b);
  const spans = faults.map((fault) => {
    const toMs = endOfFault(fault);
    // A request action returns within milliseconds, and the change that it triggers happens afterward.
    const afterMs = fault.answers === undefined ? 0 : failoverRequirements.onsetMs;
    return fault.actedAtMs === null || toMs === null ? null : { fromMs: fault.actedAtMs, toMs: toMs + afterMs };
  });
  const known = spans.filter((span) => span !== null);
  if (known.length === 0) return spans.map(() => null);
  const periods = periodsOf(workers, known);
  const open = indexPendingWrites(writes);
  const waits = acknowledgementGaps(writes);
  return spans.map((span, position) => {
    if (span === null) return null;
    const { fromMs, toMs } = span;
    const thresholdMs = failovers[position]?.thresholdMs ?? null;
    const nextMs = acts.find((atMs) => atMs > toMs) ?? Number.POSITIVE_INFINITY;
    const isWatched = thresholdMs !== null && (writes.at(-1)?.intendedMs ?? 0) > toMs;
    const recovery = isWatched ? failoverOf(open(toMs), toMs, nextMs, thresholdMs) : unknownFailover;
    return {
      lasted_ms: toMs - fromMs,
      ...measureDuringFault(periods, waits, span),
      recovery: { state: recovery.state, ms: recovery.failoverMs },
    };
  });
}

/** The operations between two consecutive fault boundaries (a start or an end). */
interface FaultPeriod extends TimeWindow {
  due: number;
  failed: number;
  /** The time of the first success. `lastMs` is the last one, and `answered` has all of them if a fault is active. */
  firstMs: number;
  lastMs: number;
  readonly answered: FloatList | undefined;
}

/**
 * Counts the operations during a fault, and finds the longest gap that overlaps the fault.
 *
 * @param waits Periods without an acknowledged write. They are gaps even if reads succeeded.
 */
function measureDuringFault(periods: readonly FaultPeriod[], waits: readonly Halt[], { fromMs, toMs }: TimeWindow) {
  const during = periods.filter((period) => period.fromMs >= fromMs && period.toMs <= toMs);
  const before = Math.max(...periods.filter((period) => period.toMs <= fromMs).map(({ lastMs }) => lastMs));
  const after = Math.min(...periods.filter((period) => period.fromMs >= toMs).map(({ firstMs }) => firstMs));
  const ends = new Float64Array([before, after].filter(Number.isFinite));
  const silentMs = longestGap(concatFloats([ends, ...during.flatMap(({ answered }) => answered?.all ?? [])]));
  const overlapping = waits.filter((wait) => wait.fromMs < toMs && wait.fromMs + wait.forMs > fromMs);
  return {
    operations: during.reduce((sum, { due }) => sum + due, 0),
    failed: during.reduce((sum, { failed }) => sum + failed, 0),
    gap_ms: overlapping.reduce((longest, { forMs }) => Math.max(longest, forMs), silentMs),
  };
}

/** Counts all operations in one pass, however many faults there are. */
function periodsOf(workers: readonly WorkerData[], faults: readonly TimeWindow[]): FaultPeriod[] {
  const earliest = Number.NEGATIVE_INFINITY;
  const latest = Number.POSITIVE_INFINITY;
  const bounds = [...new Set(faults.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort((a, b) => a - b);
  const periods = [earliest, ...bounds].map((fromMs, place): FaultPeriod => {
    const isFaulty = faults.some((fault) => fault.fromMs <= fromMs && fromMs < fault.toMs);
    const answered = isFaulty ? new FloatList() : undefined;
    return { fromMs, toMs: bounds[place] ?? latest, due: 0, failed: 0, firstMs: latest, lastMs: earliest, answered };
  });
  let place = 0; // The logs are almost in chronological order, so each lookup starts at the previous position.
  const periodAt = (atMs: number): FaultPeriod => {
    while (place < bounds.length && atMs >= (bounds[place] ?? latest)) place += 1;
    while (place > 0 && atMs < (bounds[place - 1] ?? earliest)) place -= 1;
    return periods[place] as FaultPeriod;
  };
  const answeredAt = (atMs: number): void => {
    const period = periodAt(atMs);
    if (atMs < period.firstMs) period.firstMs = atMs;
    if (atMs > period.lastMs) period.lastMs = atMs;
    period.answered?.push(atMs);
  };
  let endMs = earliest;
  forEachOperation(workers, ({ intendedMs, completedMs, ok }) => {
    const period = periodAt(intendedMs);
    period.due += 1;
    if (ok) answeredAt(completedMs);
    else period.failed += 1;
    if (completedMs > endMs) endMs = completedMs;
  });
  answeredAt(endMs); // If no later operation succeeded, the gap lasts until the last operation failed.
  return periods;
}
