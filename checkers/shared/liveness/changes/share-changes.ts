/** Finds the subjects with a lower share of good events than before, or than their peers. */
import { bestSplit, isLasting, runningSums } from "../../../../analysis/metrics/change-points.ts";
import { chanceAtShare, chanceOfDecline } from "../chance.ts";
import { changeLimits, limits, never } from "../limits.ts";
import { type Counts, plus, type Subject, totalOf, type WorkEvent } from "../subject.ts";
import { isUndisturbed, type Timeline } from "../timeline.ts";
import type { Change } from "./change.ts";

export function shareChanges(peers: readonly Subject[], timeline: Timeline): Change[] {
  const measured = peers.map((subject) => {
    const events = calmEventsOf(subject, timeline);
    const turns = turnsOf(subject, events, timeline);
    return { subject, events, turns, late: turns.filter(({ due }) => due > limits.pauseMargin) };
  });
  const all = totalOf(measured.flatMap(({ events }) => events));
  // If all others take their turns on time, chance does not explain the turns that one has missed.
  const hasOrder =
    measured.filter(({ late }) => late.length > 0).length === 1 &&
    measured.flatMap(({ turns }) => turns).length >= 2 * limits.sampleSize;
  return measured.flatMap(({ subject, events, late }) => {
    const missesTurns = hasOrder && Math.round(late.reduce((missed, { due }) => missed + due - 1, 0)) >= 2;
    return changeOf(subject, events, minus(all, totalOf(events)), missesTurns ? late[0]?.index : undefined) ?? [];
  });
}

/** Returns the decided events, without those of the faults and of the subject's return from them. */
function calmEventsOf({ events, deadlineMs }: Subject, timeline: Timeline): WorkEvent[] {
  const { faultsToMs } = timeline;
  const resumedMs = events.find(({ dueMs, good, bad }) => dueMs > faultsToMs && good > 0 && bad === 0)?.dueMs ?? never;
  const untilResumed = { ...timeline, faultsToMs: Math.min(resumedMs, faultsToMs + deadlineMs) };
  return events.filter(({ dueMs, good, bad }) => good + bad > 0 && isUndisturbed(untilResumed, dueMs));
}

/** For a subject that takes turns, returns the stretch after each of them, and the number of turns that were due in it. */
function turnsOf({ expectedShare = 1 }: Subject, events: readonly WorkEvent[], { faultsToMs }: Timeline) {
  if (expectedShare >= limits.reliableShare) return [];
  const resumed = events.findIndex(({ dueMs }) => dueMs > faultsToMs);
  const starts = events.flatMap(({ good }, index) => (good > 0 || index + 1 === resumed ? index + 1 : []));
  return starts.map((index, turn) => ({
    index,
    due: (1 + totalOf(events.slice(index, starts[turn + 1])).bad) * expectedShare,
  }));
}

const minus = (all: Counts, part: Counts): Counts => ({ good: all.good - part.good, bad: all.bad - part.bad });
const shareOf = ({ good, bad }: Counts): number => good / (good + bad);
const logLikelihoodOf = ({ good, bad }: Counts): number =>
  [good, bad].reduce((sum, count) => sum + (count > 0 ? count * Math.log(count / (good + bad)) : 0), 0);

/** @param missedFrom The index from which the subject is already known to have missed turns */
function changeOf(subject: Subject, events: readonly WorkEvent[], ofPeers: Counts, missedFrom?: number) {
  const { expectedShare } = subject;
  const all = totalOf(events);
  if (all.bad === 0) return undefined;
  const goodUntil = runningSums(events.map(({ good }) => good));
  const badUntil = runningSums(events.map(({ bad }) => bad));
  const until = (index: number): Counts => ({ good: goodUntil(index), bad: badUntil(index) });
  const split = bestSplit(events.length, (index) => {
    const [before, end] = [until(index), minus(all, until(index))];
    return shareOf(end) < shareOf(before) ? logLikelihoodOf(before) + logLikelihoodOf(end) - logLikelihoodOf(all) : 0;
  });
  const isProved = (index: number): boolean => {
    const [before, end] = [until(index), minus(all, until(index))];
    if (!isLasting(events.slice(index).map(({ bad }) => bad > 0))) return false;
    if (expectedShare === undefined)
      return Math.min(chanceOfDecline(before, end), chanceOfDecline(plus(before, ofPeers), end)) < changeLimits.chance;
    // The best of many splits looks unusual by chance, but the whole run is a single test.
    return chanceAtShare(end, expectedShare) < (index === 0 ? limits.suspicionLevel : limits.proofLevel);
  };
  const index = [split ?? 0, 0].find(isProved) ?? missedFrom;
  if (index === undefined) return undefined;
  const isFromPeers = index === 0 && expectedShare === undefined;
  const [before, end] = [isFromPeers ? ofPeers : until(index), minus(all, until(index))];
  const keptShare = shareOf(end) / Math.min(before.good > 0 ? shareOf(before) : 1, expectedShare ?? 1);
  if (keptShare > 1 - changeLimits.lostShare) return undefined;
  const period = { fromMs: events[index]?.dueMs ?? 0, toMs: events.at(-1)?.dueMs ?? 0 };
  return { kind: "share", subject, ...period, keptShare, end, before, isFromPeers } as const;
}
