/** The subjects of `recovery` that concern blocks: the head, and the final height. */
import { median } from "../../../workloads/core/median.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import { doneEvent, type Subject, type WorkEvent, waitingEvent } from "../../shared/liveness/subject.ts";
import { firstIndex } from "../heights.ts";
import { type ChainContext, reportsFinality } from "./context.ts";

/** Returns no subject for a chain that may be idle, because it has made no block and the load sends no transactions. */
export function progressSubjects(context: ChainContext): Subject[] {
  const { chain, terms, settings, deadlineMs, observed, heads } = context;
  if (observed.chain_transactions.rows === 0 && chain.operations.length > 0 && heads.steps.length <= 2) return [];
  const common = {
    property: "recovery",
    absence: terms.noProgress,
    settings: { interruptions: "set `usualGap`", gap: "increase `recover` or `chain.settle`" },
    deadlineMs,
    recoverMs: settings.recoverMs,
    normalGapMs: settings.normal?.blockGapMs,
    boundsOneGap: settings.normal?.boundsOneGap,
  };
  const head = {
    ...common,
    name: `the ${terms.chain}`,
    takes: `${terms.blocks} take`,
    pace: { name: terms.blocks, heightAt: (atMs: number) => heads.at(atMs) },
    events: blockEvents(context),
  };
  if (!reportsFinality(context)) return [head];
  return [head, { ...common, name: `the ${terms.finalHeight}`, task: "to advance", ...finalitySeries(context) }];
}

/** A chain may make blocks only on demand, so a block is due once a transaction has been sent after the previous one. */
function blockEvents({ observed, heads, timeline, settings, spec }: ChainContext): WorkEvent[] {
  const { rows, data } = observed.chain_transactions;
  const sentMs = Float64Array.from(data.intended_us.subarray(0, rows), (us) => us / 1000).sort();
  const rounds = heads.steps.map(({ atMs: fromMs }, index) => {
    const first = firstIndex(rows, (row) => (sentMs[row] ?? 0) > fromMs);
    const toMs = heads.steps[index + 1]?.atMs ?? never;
    return { fromMs, toMs, askedMs: Math.min(toMs, sentMs[first] ?? never), laterTransactions: rows - first };
  });
  // If most blocks come without a transaction of this worker, a steady load makes every block due at once.
  const loaded = rounds.filter(({ laterTransactions }) => laterTransactions > 0);
  const comesUnasked =
    !spec.arrival.levels && 2 * loaded.filter((one) => one.askedMs === one.toMs).length > loaded.length;
  return rounds.flatMap(({ fromMs, toMs, askedMs, laterTransactions }) => {
    const isAlwaysDue =
      rows === 0 ? timeline.continuesLoad || fromMs < timeline.loadToMs : comesUnasked && laterTransactions > 0;
    const dueMs = isAlwaysDue ? fromMs : askedMs;
    if (toMs < never) return doneEvent(dueMs, toMs);
    // A few transactions may all have been rejected, and a chain that has made no block may only be slow.
    const hasWork = rows === 0 || laterTransactions >= limits.repeats;
    const isOverdue = hasWork && (rounds.length > 1 || settings.recoverMs !== undefined);
    // A transaction that has failed no longer waits for a block.
    const isWaiting = data.intended_us.some(
      (us, row) => row < rows && us / 1000 > fromMs && data.acknowledged[row] === 1,
    );
    const waitedToMs = isWaiting ? timeline.nowMs : (sentMs.at(-1) ?? timeline.nowMs);
    return dueMs === never ? [] : [dueMs, ...(isOverdue ? [waitedToMs] : [])].map(waitingEvent);
  });
}

/** The final height is due to advance once the head has grown by the smallest step that the final height takes. */
function finalitySeries({ heads, finals }: ChainContext) {
  const risesOf = ({ steps }: typeof heads) =>
    steps.slice(1).map(({ atMs, height }, index) => ({
      blocks: height - (steps[index]?.height ?? 0),
      ms: atMs - (steps[index]?.atMs ?? 0),
    }));
  const smallestStep = risesOf(finals).reduce((least, { blocks }) => Math.min(least, blocks), never);
  const lastHeadMs = heads.steps.at(-1)?.atMs ?? 0;
  const events = finals.steps.flatMap(({ atMs }, index) => {
    const dueMs = heads.reachedAtMs(heads.at(atMs) + (smallestStep === never ? 1 : smallestStep));
    const doneMs = finals.steps[index + 1]?.atMs;
    if (doneMs !== undefined) return doneEvent(Math.min(dueMs, doneMs), doneMs);
    // If the final height has never advanced, its epochs may only be long, or its request may be wrong.
    return dueMs === never ? [] : [dueMs, ...(index > 0 ? [lastHeadMs] : [])].map(waitingEvent);
  });
  // The distance is counted in blocks, which random block intervals do not affect.
  const lagStepMs = median(risesOf(heads).map(({ blocks, ms }) => ms / blocks)) || 0;
  const lags = finals.steps
    .slice(1)
    .map(({ atMs, height }) => ({ atMs, lagMs: lagStepMs * (heads.at(atMs) - height) }));
  return { events, lags, lagStepMs };
}
