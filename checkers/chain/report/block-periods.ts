/** Assigns a period to each block, so that a chart over time does not stretch one block across a halt. */
import type { TimeWindow } from "../../../schema/workload/rate-over-time.ts";
import { never } from "../../shared/liveness/limits.ts";
import { firstIndex, type PeakHeight } from "../heights.ts";
import { usualInterval } from "../judge/finality-gaps.ts";

/** An interval between blocks contains a pause if it exceeds this multiple of the usual one, and the delays of polling. */
const pauseRule = { factor: 3, leastMs: 1_000 };

/**
 * Returns the period before each block was seen, and the pauses that belong to no block. Blocks that were seen together
 * divide their period.
 *
 * @param heights The heights of the blocks, in ascending order
 */
export function blockPeriods(heads: PeakHeight, heights: readonly number[], endMs: number) {
  const { steps } = heads;
  const measuredMs = usualInterval(heads.intervalsMs);
  const usualMs = measuredMs === never ? pauseRule.leastMs : measuredMs;
  const limitMs = Math.max(pauseRule.leastMs, pauseRule.factor * usualMs);
  const heightsByStep = Map.groupBy(heights, (height) =>
    firstIndex(steps.length - 1, (index) => (steps[index]?.height ?? 0) >= height),
  );
  const periods: TimeWindow[] = [];
  const pauses: TimeWindow[] = [];
  for (const [index, { atMs }] of steps.entries()) {
    const previousMs = steps[index - 1]?.atMs ?? atMs;
    const fromMs = atMs - previousMs > limitMs ? atMs - usualMs : previousMs;
    if (fromMs > previousMs) pauses.push({ fromMs: previousMs, toMs: fromMs });
    const count = heightsByStep.get(index)?.length ?? 0;
    const boundary = (part: number) => (part === count ? atMs : fromMs + ((atMs - fromMs) * part) / count);
    for (let part = 0; part < count; part += 1) periods.push({ fromMs: boundary(part), toMs: boundary(part + 1) });
  }
  const lastMs = steps.at(-1)?.atMs ?? endMs;
  if (endMs - lastMs > limitMs) pauses.push({ fromMs: lastMs, toMs: endMs });
  return { periods, pauses };
}

/** Joins adjacent periods, which keeps the drawing of a long run small. */
export function joinPeriods(periods: readonly TimeWindow[]): TimeWindow[] {
  const starts = periods.filter(({ fromMs }, place) => periods[place - 1]?.toMs !== fromMs);
  const ends = periods.filter(({ toMs }, place) => periods[place + 1]?.fromMs !== toMs);
  return starts.map(({ fromMs, toMs }, place) => ({ fromMs, toMs: ends[place]?.toMs ?? toMs }));
}
