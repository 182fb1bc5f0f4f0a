import type { Write } from "./failover.ts";
import { longestGap, Numbers, nearestRank } from "./numbers.ts";
import { type Rows, sortedBy } from "./rows.ts";

/** A stretch in which no write got through though some were due; ms, `fromMs` on the clock of the writes. */
export interface Halt {
  readonly fromMs: number;
  readonly forMs: number;
}

const haltRules = {
  /** Shorter ones are hiccups, and what failover is about. */
  leastMs: 5_000,
  /** Some networks take writes in batches, as with blocks; there a halt is this many times the usual wait. */
  usualFactor: 5,
  /** This share of the writes waits for the usual time or less. A low share, so that other halts are not the usual. */
  usualShare: 0.25,
  /** Acknowledgements nearer to each other than this are of one batch. */
  batchMs: 100,
} as const;

/**
 * Lists, in order of time, the periods in which writes were due and none was acknowledged. A period starts with an acknowledgement, or
 * with the first write that was due after it. It ends with the next acknowledgement, or when the last write is given up.
 */
export function waitsOf(writes: Rows<Write>): Halt[] {
  const latestFirst = sortedBy(writes, ({ completedMs }) => -completedMs);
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

/**
 * Returns the longest of these periods, or undefined if it is too short to be a halt.
 *
 * @param writes ordered by intended time
 */
export function longestHalt(writes: Rows<Write>): Halt | undefined {
  if (!hasPause(writes)) return undefined;
  const waits = waitsOf(writes);
  const longest = waits.reduce<Halt | undefined>(
    (best, one) => (one.forMs > (best?.forMs ?? 0) ? one : best),
    undefined,
  );
  return longest !== undefined &&
    longest.forMs >= Math.max(haltRules.leastMs, haltRules.usualFactor * usualMs(writes, waits, longest))
    ? longest
    : undefined;
}

/** False where writes were acknowledged too often for a halt. It keeps one time of each batch, which can only widen gaps. */
function hasPause(writes: Rows<Write>): boolean {
  const times = new Numbers();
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

/** The usual wait of writes outside the longest one; 0 where most are answered one by one. */
function usualMs(writes: Rows<Write>, waits: readonly Halt[], longest: Halt): number {
  let next = 0;
  const waited = new Numbers();
  for (const { intendedMs, completedMs } of writes) {
    let wait = waits[next];
    while (wait !== undefined && wait.fromMs + wait.forMs <= intendedMs) {
      next += 1;
      wait = waits[next];
    }
    if (wait === undefined || wait.fromMs >= completedMs)
      waited.push(0); // answered before that wait began
    else if (wait !== longest) waited.push(wait.forMs);
  }
  return nearestRank(waited.all, haltRules.usualShare) ?? 0;
}
