/**
 * The rule for recovery: after the last fault, every subject works as it did at the start, and keeps working. The
 * driver applies it to decide when the load can stop, and the judge applies it to the same observations.
 */
import { gapsOf, judgeGaps, usualGapsOf } from "./gaps.ts";
import { judgeLag, usualLagOf } from "./lags.ts";
import { never } from "./limits.ts";
import { judgeShare, usualCountsOf } from "./shares.ts";
import { held, type Judged, type Outcome, type Subject, totalOf } from "./subject.ts";
import { startOfEnd, type Timeline } from "./timeline.ts";

const severities = { held: 0, pending: 1, violated: 2 };

/** Sorts outcomes from the worst to the best. */
export const bySeverity = (one: Outcome, other: Outcome): number => severities[other.state] - severities[one.state];

/** Returns the outcome of each subject. */
export function judgeRecovery<One extends Subject>(subjects: readonly One[], timeline: Timeline): Judged<One>[] {
  const measured = subjects.map((subject) => {
    const gaps = subject.ignoredGaps === "all" ? [] : gapsOf(subject.events);
    return {
      subject,
      gaps,
      usualGaps: usualGapsOf(subject.hasNoUsualGaps ? [] : gaps, timeline),
      usualCounts: usualCountsOf(subject.events, timeline),
      usualLagMs: usualLagOf(subject.lags ?? [], timeline),
    };
  });
  return [...Map.groupBy(measured, ({ subject }) => subject.peers ?? subject).values()].flatMap((peers) => {
    const { usualGaps } = middleOf(peers, (peer) => peer.usualGaps.limitMs);
    const { usualLagMs } = middleOf(peers, (peer) => peer.usualLagMs);
    const all = totalOf(peers.map(({ usualCounts }) => usualCounts));
    return peers.map(({ subject, gaps, usualCounts }) => {
      const ofOthers = { good: all.good - usualCounts.good, bad: all.bad - usualCounts.bad };
      const [worst = held] = [
        ...judgeGaps(subject, gaps, usualGaps, timeline),
        judgeLag(subject, usualLagMs, timeline),
        judgeShare(subject, usualCounts, ofOthers, timeline),
        judgeEvidence(subject, timeline),
      ].sort(bySeverity);
      return { ...worst, subject };
    });
  });
}

export const middleOf = <Item>(items: readonly Item[], keyOf: (item: Item) => number): Item =>
  items.toSorted((one, other) => keyOf(one) - keyOf(other))[items.length >> 1] as Item;

/** The absence of bad events proves nothing, so work that was due at the end must have been done. */
function judgeEvidence({ events, mayBeIdle, deadlineMs }: Subject, timeline: Timeline): Outcome {
  const fromMs = startOfEnd(timeline);
  const lastDone = events.findLast(({ doneMs }) => doneMs < never);
  if (mayBeIdle || (lastDone !== undefined && lastDone.dueMs >= fromMs)) return held;
  const finding = { kind: "unseen", fromMs: Math.min(fromMs, timeline.nowMs), toMs: timeline.nowMs } as const;
  return { state: "pending", finding, untilMs: Math.max(fromMs, timeline.loadToMs) + deadlineMs };
}
