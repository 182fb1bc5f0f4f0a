/** Compares the gaps in which work was due, but none was done. */
import { median } from "../../../workloads/core/median.ts";
import { holdMsAfter, limits, never } from "./limits.ts";
import { held, type Outcome, type Subject, type WorkEvent } from "./subject.ts";
import { deadlineOf, endOfStart, isUndisturbed, type Timeline } from "./timeline.ts";

export interface Gap {
  /** The time of the last success before the gap. */
  readonly workedMs: number;
  readonly fromMs: number;
  /** Infinity if the gap is still open. */
  readonly toMs: number;
  /** The last time at which work is known to have waited or failed. */
  provedToMs: number;
}

export interface UsualGaps {
  /** The longest gap at the start, or undefined if no gap has ended. */
  readonly longestMs: number | undefined;
  /** A longer gap is an interruption. */
  readonly limitMs: number;
}

export function gapsOf(events: readonly WorkEvent[]): Gap[] {
  const nextDoneMs = new Float64Array(events.length);
  for (let index = events.length - 1; index >= 0; index -= 1)
    nextDoneMs[index] = Math.min(events[index]?.doneMs ?? never, nextDoneMs[index + 1] ?? never);
  const gaps: Gap[] = [];
  let failures = 0;
  events.forEach(({ dueMs, doneMs, bad }, index) => {
    const toMs = nextDoneMs[index] ?? never;
    const last = gaps.at(-1);
    if (last?.toMs === toMs) {
      failures += bad;
      if (doneMs === never && (failures === 0 || failures >= limits.repeats)) last.provedToMs = dueMs;
    } else {
      const fromMs = Math.max(dueMs, last?.toMs ?? dueMs);
      gaps.push({ workedMs: last?.toMs ?? -never, fromMs, toMs, provedToMs: doneMs === never ? fromMs : toMs });
      failures = bad;
    }
  });
  return gaps;
}

const lengthOf = ({ fromMs, toMs }: Gap): number => toMs - fromMs;
export const meanOf = (values: readonly number[]): number =>
  values.reduce((sum, value) => sum + value, 0) / values.length;

export function usualGapsOf(gaps: readonly Gap[], timeline: Timeline): UsualGaps {
  // A gap that has only just ended may be the damage itself, even if it began at the start.
  const calm = gaps.filter(
    ({ fromMs, toMs }) => timeline.nowMs - toMs >= toMs - fromMs && isUndisturbed(timeline, fromMs, toMs),
  );
  if (calm.length === 0) return { longestMs: undefined, limitMs: limits.minInterruptionMs };
  const first = calm.slice(0, limits.sampleSize);
  const typicalMs = median(first.map(lengthOf));
  const lengthsMs = calm.map(lengthOf);
  // One failure leaves a gap until the next event.
  const spacingMs = median(first.map(({ workedMs, toMs }) => (workedMs === -never ? 0 : toMs - workedMs)));
  // A few gaps say little about the spread, so each round adds the later gaps that the previous limit accepts.
  let spreadMs = Math.max(limits.usualGaps * typicalMs, 2 * spacingMs);
  for (let round = 0; round < limits.repeats; round += 1) {
    const usual = lengthsMs.filter((ms) => ms <= spreadMs);
    const meanMs = meanOf(usual);
    const deviationMs = Math.sqrt(meanOf(usual.map((ms) => (ms - meanMs) ** 2)));
    spreadMs = Math.max(spreadMs, meanMs + limits.gapDeviations * deviationMs);
  }
  const ordinaryMs = Math.max(limits.minInterruptionMs, spreadMs);
  const atStart = calm.filter(({ fromMs }) => fromMs + ordinaryMs / 2 < endOfStart(timeline));
  const longestMs = Math.max(typicalMs, ...[...atStart, ...pausesOfDesign(calm, ordinaryMs, timeline)].map(lengthOf));
  return { longestMs, limitMs: Math.max(ordinaryMs, limits.pauseMargin * longestMs) };
}

/**
 * The start can fall between two pauses of a rhythm. It did if the first pause came before any fault and no later than
 * the next ones follow each other, and if the subject works for most of the time.
 */
function pausesOfDesign(calm: readonly Gap[], ordinaryMs: number, { loadFromMs, faultsFromMs }: Timeline): Gap[] {
  const pauses = calm
    .filter(({ workedMs, toMs }) => workedMs > -never && toMs - workedMs > ordinaryMs)
    .slice(0, limits.repeats);
  const [first] = pauses;
  if (first === undefined || first.toMs > faultsFromMs || pauses.length < limits.repeats) return [];
  const neededMs = Math.max(
    first.workedMs - loadFromMs - ordinaryMs,
    ...pauses.map(({ workedMs, toMs }) => toMs - workedMs),
  );
  return pauses.slice(1).every(({ workedMs }, index) => workedMs - (pauses[index]?.toMs ?? never) > neededMs)
    ? pauses
    : [];
}

export function judgeGaps(subject: Subject, all: readonly Gap[], usual: UsualGaps, timeline: Timeline): Outcome[] {
  const gaps = all.filter(({ toMs }) => toMs > timeline.faultsToMs);
  const allowed = { ...usual, limitMs: Math.max(usual.limitMs, subject.normalGapMs ?? 0) };
  const { keptShare, boundedShare } = limits;
  const interruptions = () => [
    judgeInterruptions(subject, gaps, allowed, keptShare, timeline),
    ...(subject.boundsOneGap && allowed.limitMs > usual.limitMs
      ? [judgeInterruptions(subject, gaps, usual, boundedShare, timeline)]
      : []),
  ];
  return [
    ...gaps.filter(({ toMs }) => toMs > timeline.loadToMs).map((gap) => judgeLastGap(subject, gap, usual, timeline)),
    judgeFirstGap(subject, gaps[0], usual, timeline),
    ...(subject.ignoredGaps === "ended" ? [] : interruptions()),
  ];
}

/** A gap at the end of the run must close before its deadline. */
function judgeLastGap(subject: Subject, gap: Gap, usual: UsualGaps, timeline: Timeline): Outcome {
  const fromMs = Math.max(gap.fromMs, timeline.faultsToMs);
  const toMs = Math.max(fromMs, gap.provedToMs);
  const finding = { kind: "gap", fromMs, toMs, usualMs: usual.longestMs } as const;
  const waitMs = Math.max(subject.deadlineMs, subject.normalGapMs ?? 0, limits.repeats * usual.limitMs);
  const untilMs = Math.max(fromMs + waitMs, deadlineOf(timeline, gap.workedMs, waitMs));
  if (toMs >= untilMs) return { state: "violated", finding };
  const isUnusual =
    (timeline.continuesLoad && !subject.mayBeIdle ? timeline.nowMs : gap.provedToMs) - gap.fromMs > usual.limitMs;
  return gap.toMs === never && isUnusual ? { state: "pending", finding, untilMs } : held;
}

/** The first gap after the faults must close within `recover`. */
function judgeFirstGap({ recoverMs }: Subject, gap: Gap | undefined, usual: UsualGaps, timeline: Timeline): Outcome {
  if (gap === undefined || recoverMs === undefined || timeline.faultsFromMs === never) return held;
  const fromMs = Math.max(gap.fromMs, timeline.faultsToMs);
  if (gap.provedToMs - fromMs <= Math.max(recoverMs, usual.limitMs)) return held;
  return { state: "violated", finding: { kind: "late", fromMs, toMs: gap.provedToMs, usualMs: usual.longestMs } };
}

/**
 * Damage that comes and goes looks healthy in between, so a subject must keep working after each interruption.
 *
 * @param share The part of the time for which the subject must work
 */
function judgeInterruptions(
  subject: Subject,
  gaps: readonly Gap[],
  usual: UsualGaps,
  share: number,
  timeline: Timeline,
): Outcome {
  const { faultsToMs, loadToMs, continuesLoad } = timeline;
  const minHoldMs = subject.isStrict ? limits.minHoldMs : 0;
  let streak: { readonly fromMs: number; readonly toMs: number }[] = [];
  let untilMs = -never;
  let followsRelapse = false;
  for (const gap of gaps) {
    const fromMs = Math.max(gap.fromMs, faultsToMs);
    const toMs = gap.toMs === never ? gap.provedToMs : gap.toMs;
    const isRelapse = fromMs > faultsToMs + usual.limitMs;
    if (toMs - fromMs <= usual.limitMs || !(isRelapse || continuesLoad)) continue;
    if (fromMs > untilMs) streak = [];
    streak.push({ fromMs, toMs });
    // The faults explain a slow return, so its length does not count against later pauses.
    const owedMs = (followsRelapse ? Math.max(0, untilMs - fromMs) : 0) + holdMsAfter(toMs - fromMs, share);
    followsRelapse = isRelapse;
    untilMs = toMs + Math.min(limits.maxHoldMs, Math.max(owedMs, isRelapse ? minHoldMs : 0));
  }
  const [first, last] = [streak[0], streak.at(-1)];
  const workedMs = gaps.findLast(({ toMs }) => toMs < never)?.toMs ?? -never;
  if (first === undefined || last === undefined || workedMs >= untilMs) return held;
  const longestMs = Math.max(...streak.map(({ fromMs, toMs }) => toMs - fromMs));
  const period = { fromMs: first.fromMs, toMs: last.toMs };
  const finding = {
    kind: "interruptions",
    ...period,
    count: streak.length,
    longestMs,
    usualMs: usual.longestMs,
  } as const;
  const lasts = last.toMs >= Math.max(loadToMs, first.fromMs + subject.deadlineMs);
  return lasts && streak.length >= limits.repeats + Number(last.toMs > workedMs)
    ? { state: "violated", finding }
    : { state: "pending", finding, untilMs };
}
