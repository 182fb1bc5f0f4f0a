/** Finds transactions that no longer get into blocks, although the chain keeps growing. */

import { formatCount, formatTenths, plural } from "../../../analysis/report/format.ts";
import { chanceOfFailures, type Sample, significanceLevel } from "../../shared/failure-shares.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { ChainRun } from "./run.ts";
import { hasWaitedInFull, never, settleMidpointMs, whyWaitIsInconclusive } from "./settle-period.ts";
import { type OutstandingTransaction, sourcesOf, type TransactionLookup } from "./transaction-lookup.ts";

/** Fewer transactions may all have been rejected or dropped. */
export const minPendingTransactions = 3;

/** A transaction may miss the blocks that are made within this time after it was sent. */
const inclusionDelayMs = 1_000;

/** The last transactions of the load, or of one of its sources, that are in no block. */
export interface ShutOut {
  readonly fromMs: number;
  readonly cause: string;
  /** Set if the observations do not prove that the transactions will never be included. */
  readonly whyUnproved?: string;
  /** True if the transactions also failed, so that the probes of the operation can decide. */
  readonly haveFailed?: true;
}

/**
 * Looks at the transactions that were sent after the last fault.
 *
 * @param minSpanMs How long failed transactions must have been sent. They prove less than acknowledged ones, because a
 * member may have refused them for a short time.
 */
export function findShutOut(run: ChainRun, lookup: TransactionLookup, afterMs: number, minSpanMs: number) {
  if (!lookup.isAnyIncluded) return undefined;
  const missing = lookup.outstanding.filter(({ id, dueMs, isIncluded }) => id !== "" && dueMs > afterMs && !isIncluded);
  const lost = missing.filter(({ state }) => state === "lost");
  const failed = missing.filter(({ state }) => state === "failed");
  const found =
    lostStreak(run, lookup, lost) ??
    growingLoss(run, lookup, lost, afterMs) ??
    failedStreak(run, lookup, failed, minSpanMs) ??
    unreadStreak(run, lookup, missing);
  if (found === undefined || found.whyUnproved !== undefined) return found;
  const hasWaited = run.workers.some((worker) => hasWaitedInFull(run, worker));
  const isDraining = lookup.lastFinalMs > settleMidpointMs(run.all);
  const whyUnproved =
    whyWaitIsInconclusive(run) ??
    (isDraining
      ? "earlier ones were still being included"
      : hasWaited
        ? undefined
        : "the wait after the load ended early");
  return whyUnproved === undefined ? found : { ...found, whyUnproved };
}

const earliest = (some: readonly OutstandingTransaction[]): number =>
  some.reduce((first, { dueMs }) => Math.min(first, dueMs), never);
const latest = (some: readonly OutstandingTransaction[]): number =>
  some.reduce((last, { dueMs }) => Math.max(last, dueMs), -never);

/** Finds a source whose last acknowledged transactions were all lost. The entire load counts as a source too. */
function lostStreak(
  run: ChainRun,
  lookup: TransactionLookup,
  lost: readonly OutstandingTransaction[],
): ShutOut | undefined {
  const trailing = lost.flatMap((transaction) =>
    sourcesOf(transaction)
      .filter((source) => transaction.dueMs > (lookup.lastIncludedDueMs.get(source) ?? -never))
      .map((source) => ({ source, transaction })),
  );
  const allLost = lookup.outstanding.filter(({ state }) => state === "lost").length;
  const streaks = [...Map.groupBy(trailing, ({ source }) => source)].sort(
    ([, one], [, other]) => other.length - one.length,
  );
  for (const [source, streak] of streaks) {
    const count = streak.length;
    if (count < minPendingTransactions) break;
    const rest = { sent: lookup.acknowledged - count, failed: Math.max(0, allLost - count) };
    // With many sources, one of them has a streak by chance more often.
    const chance = chanceOfFailures(rest, { sent: count, failed: count }) * lookup.lastIncludedDueMs.size;
    if (chance >= significanceLevel) continue;
    const { terms } = run;
    const which = `${formatCount(count)} acknowledged ${terms.transactions}${describeSource(run, source)}`;
    const fromMs = earliest(streak.map(({ transaction }) => transaction));
    return { fromMs, cause: `none of the last ${which} reached the ${terms.chain}` };
  }
  return undefined;
}

/** Finds a streak that may be in unread blocks. The last block does not count, because some members index it late. */
function unreadStreak(
  run: ChainRun,
  lookup: TransactionLookup,
  missing: readonly OutstandingTransaction[],
): ShutOut | undefined {
  const beforeLastBlockMs = run.heads.steps.at(-2)?.atMs ?? -never;
  const unread = missing.filter(
    ({ state, dueMs }) => state !== "failed" && dueMs < beforeLastBlockMs - inclusionDelayMs,
  );
  const streak = lostStreak(run, lookup, unread);
  return streak && { ...streak, whyUnproved: `some ${run.terms.blocks} could not be read` };
}

function describeSource(run: ChainRun, source: string): string {
  const [kind, name = ""] = source.split(/:(.*)/s);
  if (kind === "member") return ` sent to ${podNameOf(run, Number(name))}`;
  return kind === "all" ? "" : ` of the ${kind} ${name}`;
}

/** Finds a share of lost transactions that grew after the start and lasts to the end, unless an objective limits it. */
function growingLoss(
  run: ChainRun,
  lookup: TransactionLookup,
  lost: readonly OutstandingTransaction[],
  afterMs: number,
): ShutOut | undefined {
  if (run.objectives.some(({ metric }) => metric === "lost_transactions")) return undefined;
  const { warmupMs, measureMs } = run.spec.phases;
  const thirdMs = (warmupMs + measureMs) / 3;
  const startToMs = run.measureFromMs - warmupMs + thirdMs;
  const endFromMs = Math.max(afterMs, startToMs + thirdMs);
  const sampleOf = (fromMs: number, toMs: number): Sample => {
    const isWithin = (dueMs: number): boolean => dueMs > fromMs && dueMs <= toMs;
    const failed = lookup.outstanding.filter(({ state, dueMs }) => state === "lost" && isWithin(dueMs)).length;
    return { sent: failed + lookup.includedDueMs.all.filter(isWithin).length, failed };
  };
  const start = sampleOf(-never, startToMs);
  const end = sampleOf(endFromMs, never);
  const lasts = latest(lost) > (endFromMs + run.measureFromMs + measureMs) / 2;
  if (!lasts || chanceOfFailures(start, end) >= significanceLevel) return undefined;
  const share = ({ sent, failed }: Sample) => `${formatCount(failed)} of ${formatCount(sent)}`;
  const cause = `the ${run.terms.chain} lost ${share(end)} acknowledged ${run.terms.transactions} at the end, and ${share(start)} at the start`;
  return { fromMs: earliest(lost), cause };
}

/** Finds the transactions that failed after the last one that is in a block, as when every request times out. */
function failedStreak(
  { terms }: ChainRun,
  lookup: TransactionLookup,
  failed: readonly OutstandingTransaction[],
  minSpanMs: number,
): ShutOut | undefined {
  const streak = failed.filter(({ dueMs }) => dueMs > (lookup.lastIncludedDueMs.get("all") ?? -never));
  if (streak.length < minPendingTransactions) return undefined;
  const fromMs = earliest(streak);
  const spanMs = latest(streak) - fromMs;
  const cause = `none of the last ${plural(streak.length, terms.transaction, terms.transactions)}, sent over ${formatTenths(spanMs)}, reached the ${terms.chain}`;
  return { fromMs, cause, haveFailed: true, ...(spanMs < minSpanMs && { whyUnproved: "that is too short" }) };
}
