import type { TimedWrite } from "./failover.ts";
import { FloatList, longestGap, nearestRank } from "./numbers.ts";
import { type Rows, sortRowsBy } from "./rows.ts";

/** A period in which writes were scheduled but none was acknowledged. `fromMs` uses the same clock as the writes. */
export interface Halt {
  readonly fromMs: number;
  readonly forMs: number;
}

const haltRules = {
  /** The minimum duration of a halt. Shorter interruptions are covered by the failover metric. */
  leastMs: 5_000,
  /**
   * A halt must also last this multiple of the typical wait, because some networks acknowledge writes in batches, such
   * as blocks.
   */
  usualFactor: 5,
  /** The quantile of the waits that is used as the typical wait. It is low, so that other halts do not affect it. */
  usualShare: 0.25,
  /** Acknowledgements that are closer together than this belong to the same batch. */
  batchMs: 100,
} as const;

/**
 * Lists, in chronological order, the periods in which writes were pending and none was acknowledged. A period starts
 * with an acknowledgement, or with the first write that was scheduled after it. It ends with the next acknowledgement,
 * or when the last write fails.
 */
export function acknowledgementGaps(writes: Rows<TimedWrite>): Halt[] {
  const latestFirst = sortRowsBy(writes, ({ completedMs }) => -completedMs);
  const waits: Halt[] = [];
  let endMs = latestFirst.at(0)?.completedMs ?? 0;
  let dueMs = Number.POSITIVE_INFINITY;
  const wait = (fromMs: number): void => {
    if (endMs - fromMs >= haltRules.batchMs) waits.push({ fromMs, forMs: endMs - fromMs });
  };
  for (const { intendedMs, completedMs, ok } of latestFirst) {
    if (ok) {
      wait(Math.max(completedMs, dueMs));
      endMs = completedMs;
    }
    dueMs = Math.min(dueMs, intendedMs);
  }
  wait(dueMs);
  return waits.reverse();
}

export const longestHalt = (halts: readonly Halt[]): Halt | undefined =>
  halts.reduce<Halt | undefined>((best, one) => (one.forMs > (best?.forMs ?? 0) ? one : best), undefined);

/**
 * Returns the periods without an acknowledged write that are long enough to be halts.
 *
 * @param writes The writes, ordered by scheduled time
 */
export function haltsOfWrites(writes: Rows<TimedWrite>): Halt[] {
  if (!mayHaveHalt(writes)) return [];
  const waits = acknowledgementGaps(writes);
  const longest = longestHalt(waits);
  if (longest === undefined) return [];
  const leastMs = Math.max(haltRules.leastMs, haltRules.usualFactor * typicalWaitMs(writes, waits, longest));
  return waits.filter(({ forMs }) => forMs >= leastMs);
}

/**
 * Returns false if writes were acknowledged too often for a halt. This quick check keeps one timestamp per batch, which
 * can only overestimate gaps.
 */
function mayHaveHalt(writes: Rows<TimedWrite>): boolean {
  const times = new FloatList();
  let lastMs = writes.at(0)?.intendedMs ?? 0;
  let batchMs = lastMs;
  times.push(lastMs);
  for (const { ok, completedMs } of writes) {
    if (ok && Math.abs(completedMs - batchMs) >= haltRules.batchMs) {
      batchMs = completedMs;
      times.push(completedMs);
    }
    lastMs = Math.max(lastMs, completedMs);
  }
  times.push(lastMs);
  return longestGap(times.all) >= haltRules.leastMs;
}

/**
 * Returns the typical wait of writes outside the longest gap. It is 0 if writes are mostly acknowledged individually.
 */
function typicalWaitMs(writes: Rows<TimedWrite>, waits: readonly Halt[], longest: Halt): number {
  let next = 0;
  const waited = new FloatList();
  for (const { intendedMs, completedMs } of writes) {
    let wait = waits[next];
    while (wait !== undefined && wait.fromMs + wait.forMs <= intendedMs) {
      next += 1;
      wait = waits[next];
    }
    if (wait === undefined || wait.fromMs >= completedMs)
      waited.push(0); // The write completed before that gap started.
    else if (wait !== longest) waited.push(wait.forMs);
  }
  return nearestRank(waited.all, haltRules.usualShare) ?? 0;
}
