/** Compares the share of good events. */
import { cautiousShare, chanceAtShare, chanceOfDecline } from "./chance.ts";
import { holdMsAfter, limits, never } from "./limits.ts";
import { type Counts, held, none, type Outcome, plus, type Subject, totalOf, type WorkEvent } from "./subject.ts";
import { deadlineOf, endOfStart, isUndisturbed, startOfEnd, type Timeline } from "./timeline.ts";

/** Returns the events of the start. The start extends past faults for as long as that shows a higher share. */
export function usualCountsOf(events: readonly WorkEvent[], timeline: Timeline): Counts {
  let usual = none;
  let counts = none;
  // Failures count only between two successes, so that neither a slow start nor a fault excuses failures at the end.
  let failures: number | undefined;
  for (const { dueMs, good, bad } of events) {
    if (!isUndisturbed(timeline, dueMs)) failures = undefined;
    else if (good > 0) {
      counts = plus(counts, { good, bad: bad + (failures ?? 0) });
      failures = 0;
      if (dueMs < endOfStart(timeline) || cautiousShare(counts) >= cautiousShare(usual)) usual = counts;
    } else if (failures !== undefined) failures += bad;
  }
  return usual;
}

/** Returns the least share of good events that is normal for a subject, and what it is derived from. */
function standardOf({ expectedShare, isStrict }: Subject, own: Counts, peers: Counts) {
  if (expectedShare !== undefined) {
    // A missed turn also shortens the series, so the tolerance applies to the odds.
    const least = (limits.keptShare * expectedShare) / (1 - (1 - limits.keptShare) * expectedShare);
    return { usual: expectedShare, least, start: none };
  }
  const usual = cautiousShare(own);
  const strictOf = (counts: Counts) => 1 - (counts.bad > 0 ? 2 : 1) * (1 - cautiousShare(counts)) - limits.strictShare;
  // One of several peers often has a lucky start, so it may fail as often as all of them together.
  const least = Math.max(limits.keptShare * usual, isStrict ? Math.min(strictOf(own), strictOf(plus(own, peers))) : 0);
  const ofPeers = { usual: cautiousShare(peers), least: limits.keptShare * cautiousShare(peers), start: peers };
  return ofPeers.least > least ? ofPeers : { usual, least, start: own };
}

/** A stretch with too few good events, up to its worst point, and the events since then. */
interface Shortfall {
  readonly fromMs: number;
  toMs: number;
  counts: Counts;
  since: Counts;
}

/** Finds the last stretch that later events have not made up for. This is Page's cumulative sum test. */
function lastShortfall(events: readonly WorkEvent[], least: number, timeline: Timeline) {
  const missingIn = ({ good, bad }: Counts): number => least * (good + bad) - good;
  const isOver = ({ fromMs, toMs, counts, since }: Shortfall, atMs: number): boolean => {
    if (missingIn(counts) + missingIn(since) <= 0) return true;
    const holdMs = Math.max(limits.minHoldMs, holdMsAfter(toMs - fromMs));
    if (atMs - toMs >= holdMs) return since.good >= limits.sampleSize;
    return atMs - toMs >= limits.maxHoldMs && since.good >= limits.repeats * limits.sampleSize;
  };
  let shortfall: Shortfall | undefined;
  let wasNormalAtEnd = false;
  // Without a recovery phase, a subject has no time to make up for a slow recovery.
  const { faultsToMs, continuesLoad } = timeline;
  const resumed = continuesLoad ? undefined : events.find(({ dueMs, good }) => dueMs > faultsToMs && good > 0);
  for (const event of events) {
    const { dueMs } = event;
    if (dueMs <= (resumed?.dueMs ?? faultsToMs) || event.good + event.bad === 0) continue;
    shortfall ??= { fromMs: dueMs, toMs: dueMs, counts: none, since: none };
    shortfall.since = plus(shortfall.since, event);
    if (missingIn(shortfall.since) > 0)
      Object.assign(shortfall, { toMs: dueMs, counts: plus(shortfall.counts, shortfall.since), since: none });
    else if (isOver(shortfall, dueMs)) shortfall = undefined;
    const isNormal = shortfall === undefined && dueMs >= startOfEnd(timeline);
    wasNormalAtEnd = isNormal || (wasNormalAtEnd && dueMs > timeline.loadToMs);
  }
  return { shortfall, wasNormalAtEnd };
}

/** Returns the probabilities that bad luck at the end, and good luck at the start, explain the difference. */
function chancesOf(end: Counts, usual: number, start: Counts) {
  const chance = chanceAtShare(end, usual);
  const luckAtStart = start === none || chance >= limits.suspicionLevel ? 0 : chanceOfDecline(start, end);
  return { chance, luckAtStart, isSuspect: Math.max(chance, luckAtStart) < limits.suspicionLevel };
}

/** @param own, peers The results of {@link usualCountsOf} for the subject, and their total for its peers */
export function judgeShare(subject: Subject, own: Counts, peers: Counts, timeline: Timeline): Outcome {
  const { usual, least, start } = standardOf(subject, own, peers);
  const { shortfall, wasNormalAtEnd } = lastShortfall(subject.events, least, timeline);
  if (shortfall === undefined) return held;
  const { fromMs, toMs, counts } = shortfall;
  const end = plus(counts, shortfall.since);
  const { chance, luckAtStart, isSuspect } = chancesOf(end, usual, start);
  // A lucky start easily explains a small decline, but hardly a large one.
  const isLarge = end.good < limits.keptShare * usual * (end.good + end.bad);
  const isProved = isSuspect && chance < limits.proofLevel && (isLarge || luckAtStart < limits.suspicionLevel ** 2);
  // Among many subjects, one is always behind by chance. One that was normal is therefore doubted only with a proof.
  if (wasNormalAtEnd && !isProved) return held;
  const waitedMs = timeline.nowMs - Math.max(timeline.loadToMs, timeline.faultsToMs);
  const hasAllEvidence =
    subject.mayBeIdle ||
    !timeline.continuesLoad ||
    waitedMs >= (limits.phaseDeadlines / 2) * Math.min(subject.deadlineMs, limits.settleMs);
  const isNew = start.bad === 0 && chance < limits.proofLevel && timeline.continuesLoad && !subject.mayBeIdle;
  if (hasAllEvidence && !isSuspect && !isNew) return held;
  const workedMs = subject.events.findLast(({ dueMs, good }) => dueMs < fromMs && good > 0)?.dueMs ?? -never;
  const untilMs = Math.max(fromMs + subject.deadlineMs, deadlineOf(timeline, workedMs, subject.deadlineMs));
  const finding = { kind: "share", fromMs, toMs, end: counts, start, isFromPeers: start === peers } as const;
  const lasts = toMs >= Math.max(untilMs, subject.mayBeIdle ? -never : timeline.loadToMs);
  if (!isProved || !lasts) return { state: "pending", finding, untilMs };
  // A few ordinary failures can prolong the shortfall of an outage that is over, but the outage proves nothing about them.
  const later = subject.events.filter(({ dueMs }) => dueMs > (fromMs + toMs) / 2);
  const recent = totalOf(later);
  const hasImproved =
    !chancesOf(recent, usual, start).isSuspect && chanceAtShare(end, cautiousShare(recent)) < limits.proofLevel;
  return hasImproved ? judgeShare({ ...subject, events: later }, own, peers, timeline) : { state: "violated", finding };
}
