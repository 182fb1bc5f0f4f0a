/** The times and the events at which a damaged subject does not work. */
import type { Damage } from "./timeline.ts";

export interface Interruption {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Returns irregular but evenly spread numbers in [0, 1), so that a short run has the share that was drawn. */
export const spread = (index: number): number => ((index * (Math.sqrt(5) - 1)) / 2) % 1;

/** Returns true if the damage makes its subject fall behind at a steady rate. */
export const isGrowingLag = ({ pattern, subject }: Damage): boolean =>
  pattern === "growing" && (subject === "member" || subject === "finality");

/** Returns true if the damage hits single events, such as requests or votes, instead of stretches of time. */
export const hitsSingleEvents = ({ pattern, subject }: Damage): boolean =>
  (pattern === "share" || pattern === "growing") && !["progress", "finality", "member", "container"].includes(subject);

const lostShareAt = ({ pattern, kept, fromMs, periodMs }: Damage, atMs: number): number =>
  1 - (pattern === "growing" ? kept ** ((atMs - fromMs) / periodMs) : kept);

/** Returns the length of a typical interruption. */
export const interruptionMs = ({ pattern, kept, periodMs }: Damage): number =>
  pattern === "share" ? periodMs / 2 : (1 - kept) * periodMs;

/** Returns the interruptions that began until the given time, for damage that hits stretches of time. */
export function interruptionsUntil(damage: Damage, untilMs: number): Interruption[] {
  const { pattern, periodMs } = damage;
  if (untilMs < damage.fromMs) return [];
  if (pattern === "permanent") return [{ fromMs: damage.fromMs, toMs: Number.POSITIVE_INFINITY }];
  const stepMs = pattern === "share" ? interruptionMs(damage) : periodMs;
  const found: { fromMs: number; toMs: number }[] = [];
  for (let step = 0; damage.fromMs + step * stepMs <= untilMs; step += 1) {
    const fromMs = damage.fromMs + step * stepMs;
    const lost = lostShareAt(damage, fromMs);
    const toMs = fromMs + stepMs * (pattern === "share" ? Number(spread(step) < lost) : lost);
    const last = found.at(-1);
    if (last?.toMs === fromMs) last.toMs = toMs;
    else if (toMs > fromMs) found.push({ fromMs, toMs });
  }
  return found;
}

/** Returns the time up to which the subject has done its work. */
export function workedUntilMs(damage: Damage, atMs: number): number {
  if (isGrowingLag(damage)) return Math.min(atMs, damage.fromMs + damage.kept * (atMs - damage.fromMs));
  const last = interruptionsUntil(damage, atMs).at(-1);
  return last !== undefined && atMs < last.toMs ? last.fromMs - 1 : atMs;
}

/** Returns true if an event of the subject fails. `index` counts the subject's events since the onset. */
export const failsEvent = (damage: Damage, atMs: number, index: number): boolean =>
  hitsSingleEvents(damage) ? spread(index) < lostShareAt(damage, atMs) : workedUntilMs(damage, atMs) < atMs;
