/** Finds the subjects that halt, take longer or lag further behind than before. */
import { findRise, type RiseLimits, smallestOutlier } from "../../../../analysis/metrics/change-points.ts";
import { type Gap, gapsOf, meanOf, type UsualGaps, usualGapsOf } from "../gaps.ts";
import { unusualLagsOf, usualLagOf } from "../lags.ts";
import { changeLimits, limits, never } from "../limits.ts";
import { middleOf } from "../rule.ts";
import type { Subject } from "../subject.ts";
import { isUndisturbed, type Timeline } from "../timeline.ts";
import type { Change } from "./change.ts";

export function timeChanges(peers: readonly Subject[], timeline: Timeline): Change[] {
  const measured = peers.map((subject) => {
    const gaps = subject.ignoredGaps === undefined ? gapsOf(subject.events) : [];
    return { subject, gaps, usual: usualGapsOf(subject.hasNoUsualGaps ? [] : gaps, timeline) };
  });
  const { usual } = middleOf(measured, (peer) => peer.usual.longestMs ?? 0);
  return measured.flatMap(({ subject, gaps }) => {
    const declaredMs = subject.boundsOneGap ? 0 : (subject.normalGapMs ?? 0);
    const isDeclared = (gap: Gap) => provedMsOf(gap) > shortestHaltOf(usual) && provedMsOf(gap) <= declaredMs;
    const all = calmGapsOf(subject, gaps, timeline);
    const calm = all.filter((gap) => !isDeclared(gap));
    // Pauses that the start has too are normal, unless they take more time than the rule allows for new ones.
    const always = haltsOf(subject, calm, { ...usual, longestMs: 0 }, timeline);
    const isOften =
      declaredMs === 0 && always !== undefined && always.count >= limits.repeats && always.keptShare < limits.keptShare;
    const halts = haltsOf(subject, calm, usual, timeline) ?? (isOften ? always : undefined);
    // `usualGap` declares occasional long gaps. If most gaps have become that long, the subject has slowed down.
    const ofAll = calm.length < all.length ? slowdownOf(subject, all, timeline) : undefined;
    const slowed = all.filter(({ fromMs }) => fromMs >= (ofAll?.fromMs ?? never));
    const slowdown = 2 * slowed.filter(isDeclared).length > slowed.length ? ofAll : slowdownOf(subject, calm, timeline);
    // If most gaps have become halts, the subject is better described as slow.
    const isSlow = slowdown && (!halts || 2 * halts.count > calm.filter(({ fromMs }) => fromMs >= halts.fromMs).length);
    return (isSlow ? slowdown : halts) ?? lagOf(subject, timeline) ?? [];
  });
}

/** Returns the ended gaps, without those of the faults and of the subject's return from them. */
export function calmGapsOf({ hasNoUsualGaps }: Subject, gaps: readonly Gap[], timeline: Timeline): Gap[] {
  const { faultsToMs } = timeline;
  const firstMs = gaps.find(({ fromMs }) => fromMs > faultsToMs)?.fromMs ?? 0;
  const resumedMs = hasNoUsualGaps ? faultsToMs : Math.max(faultsToMs + limits.minInterruptionMs, firstMs);
  const untilResumed = { ...timeline, faultsToMs: faultsToMs === -never ? faultsToMs : resumedMs };
  return gaps.filter(({ fromMs, toMs }) => toMs < never && isUndisturbed(untilResumed, fromMs, toMs));
}

export const provedMsOf = ({ fromMs, provedToMs }: Gap): number => provedToMs - fromMs;
const shortestHaltOf = ({ longestMs = 0 }: UsualGaps): number =>
  Math.max(limits.minInterruptionMs, limits.pauseMargin * longestMs);

function haltsOf(subject: Subject, gaps: readonly Gap[], usual: UsualGaps, { loadFromMs, nowMs }: Timeline) {
  const beforeMs = usual.longestMs ?? 0;
  const outlierLimits = { least: shortestHaltOf(usual), margin: limits.pauseMargin, deviations: limits.gapDeviations };
  const outlierMs = subject.hasNoUsualGaps ? undefined : smallestOutlier(gaps.map(provedMsOf), outlierLimits);
  const halts = gaps.filter((gap) => provedMsOf(gap) >= (outlierMs ?? usual.limitMs));
  const [first, last, count] = [halts[0], halts.at(-1), halts.length];
  if (first === undefined || last === undefined) return undefined;
  const haltedMs = count * meanOf(halts.map(provedMsOf));
  if (count === 1 && haltedMs < changeLimits.lostShare * (nowMs - first.fromMs)) return undefined;
  // A single halt is spread over the whole run, because nothing shows how often it would recur.
  const keptShare = 1 - haltedMs / (nowMs - (count > 1 ? first.fromMs : loadFromMs));
  const longestMs = halts.reduce((most, gap) => Math.max(most, provedMsOf(gap)), 0);
  const period = { fromMs: first.fromMs, toMs: last.toMs };
  return { kind: "halts", subject, ...period, keptShare, count, longestMs, beforeMs } as const;
}

export const riseLimitsOf = ({ lags }: Subject): RiseLimits => ({
  amount: lags === undefined ? changeLimits.slowerMs : limits.lagSlackMs,
  share: changeLimits.lostShare,
  standardErrors: changeLimits.standardErrors,
});

function slowdownOf(subject: Subject, gaps: readonly Gap[], { loadFromMs }: Timeline): Change | undefined {
  const first = gaps.findIndex(({ fromMs }) => fromMs >= loadFromMs + limits.windowMs / 2);
  const split = findRise(gaps.map(provedMsOf), first, riseLimitsOf(subject));
  if (split === undefined) return undefined;
  const meansOf = (lengthOf: (gap: Gap) => number) =>
    [meanOf(gaps.slice(0, split).map(lengthOf)), meanOf(gaps.slice(split).map(lengthOf))] as const;
  // A gap begins only when work is due, but users know a chain by the time between its blocks.
  const intervalsMs = meansOf(({ workedMs, fromMs, toMs }) => toMs - (workedMs > -never ? workedMs : fromMs));
  const isRarer = subject.takes !== undefined && intervalsMs[0] < (1 - changeLimits.lostShare) * intervalsMs[1];
  const [beforeMs, nowMs] = isRarer ? intervalsMs : meansOf(provedMsOf);
  const period = { fromMs: gaps[split]?.fromMs ?? 0, toMs: gaps.at(-1)?.toMs ?? 0 };
  return { kind: "pace", subject, ...period, keptShare: beforeMs / nowMs, nowMs, beforeMs };
}

/** The rule has accepted an unusual lag as constant, so it costs no work. */
function lagOf(subject: Subject, timeline: Timeline): Change | undefined {
  const beforeMs = usualLagOf(subject.lags ?? [], timeline);
  const unusual = unusualLagsOf(subject, beforeMs, timeline);
  const [first, last] = [unusual[0], unusual.at(-1)];
  if (first === undefined || last === undefined) return undefined;
  return { kind: "lag", subject, fromMs: first.atMs, toMs: last.atMs, keptShare: 1, nowMs: last.lagMs, beforeMs };
}
