/** Tells a lag that keeps growing from one that is larger than at the start, but constant. */
import { median } from "../../../workloads/core/median.ts";
import { limits } from "./limits.ts";
import { held, type Lag, type Outcome, type Subject } from "./subject.ts";
import { deadlineOf, endOfStart, type Timeline } from "./timeline.ts";

export function usualLagOf(lags: readonly Lag[], timeline: Timeline): number {
  const early = lags.filter(({ atMs }, index) => index === 0 || atMs < endOfStart(timeline));
  return early.length === 0 ? 0 : median(early.map(({ lagMs }) => lagMs));
}

const slackOf = ({ lagStepMs = 0 }: Subject): number => Math.max(limits.lagSlackMs, lagStepMs);

/** Returns the lags since the last one that was normal, or that a fault explains. */
export function unusualLagsOf(subject: Subject, usualMs: number, { faultsToMs }: Timeline): Lag[] {
  const { lags = [] } = subject;
  const limitMs = usualMs + slackOf(subject);
  return lags.slice(lags.findLastIndex(({ atMs, lagMs }) => lagMs <= limitMs || atMs < faultsToMs) + 1);
}

export function judgeLag(subject: Subject, usualMs: number, timeline: Timeline): Outcome {
  const slackMs = slackOf(subject);
  const unusual = unusualLagsOf(subject, usualMs, timeline);
  const [first, last] = [unusual[0], unusual.at(-1)];
  if (first === undefined || last === undefined) return held;
  const finding = { kind: "lag", fromMs: first.atMs, toMs: last.atMs, lagMs: last.lagMs, usualMs } as const;
  const untilMs = deadlineOf(timeline, first.atMs, subject.deadlineMs);
  const spanMs = last.atMs - first.atMs;
  // A lag may have reached its new level gradually, so the beginning does not show the trend.
  const watchedMs = Math.max(slackMs / limits.lagDrift, limits.keptShare * spanMs);
  const from = unusual.findLastIndex(({ atMs }) => atMs <= last.atMs - watchedMs);
  if (from < 0 || unusual.length < limits.repeats) return { state: "pending", finding, untilMs };
  const peaks = peaksOf(unusual.slice(Math.min(from, unusual.length - limits.repeats)));
  const driftMs = Math.max(slackMs, (limits.lagDrift * spanMs) / 2);
  if (Math.max(...peaks) - Math.min(...peaks) <= driftMs) return held;
  const isGrowing = peaks.slice(2).every((peak, index) => peak > (peaks[index] ?? peak)) && peaks.length > 2;
  const isRecord = unusual.every(({ lagMs }) => lagMs <= (peaks.at(-1) ?? 0));
  const lasts = last.atMs >= Math.max(untilMs, timeline.loadToMs);
  return isGrowing && isRecord && lasts ? { state: "violated", finding } : { state: "pending", finding, untilMs };
}

/** Divides the samples into consecutive parts, and returns the largest lag of each. */
function peaksOf(lags: readonly Lag[]): number[] {
  const parts = Map.groupBy(lags, (_, index) => Math.floor((2 * limits.repeats * index) / lags.length));
  return [...parts.values()].map((part) => part.reduce((most, { lagMs }) => Math.max(most, lagMs), 0));
}
