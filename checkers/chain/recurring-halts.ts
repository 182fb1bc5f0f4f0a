import { type Episode, openRelapses } from "../shared/relapses.ts";

/** A shorter time without a final block is not a halt. */
const minGapMs = 5_000;
/** The length of a halt in usual intervals. Long intervals occur by chance with finality by depth. */
export const haltIntervals = { usual: 5, byDepth: 15 };

/**
 * Returns the halts that began after `afterMs` and ended again, unless the chain has run steadily since the last one.
 *
 * @param timesMs The times at which the final height increased
 */
export function recurringHalts(timesMs: readonly number[], depth: number, afterMs: number, untilMs: number): Episode[] {
  const gaps = timesMs.slice(1).map((toMs, index) => ({ fromMs: timesMs[index] ?? toMs, toMs }));
  const lengthsMs = Float64Array.from(gaps, ({ fromMs, toMs }) => toMs - fromMs).sort();
  const usualMs = lengthsMs[lengthsMs.length >> 1] ?? 0;
  const limitMs = Math.max(minGapMs, usualMs * (depth > 0 ? haltIntervals.byDepth : haltIntervals.usual));
  const halts = gaps.filter(({ fromMs, toMs }) => toMs - fromMs > limitMs);
  return openRelapses(halts, afterMs, untilMs);
}
