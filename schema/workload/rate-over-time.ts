/**
 * The send schedule of a load, for all workers together. All code that depends on the rate or the number of users goes
 * through this module, so time-varying load is implemented only here.
 */
export interface Schedule {
  /** Returns when operation `n` is due, in µs after the start. Random arrivals use a fractional `n`. */
  dueUs(n: number): number;
  /** Returns the expected number of operations due in a time range of the run. */
  dueBetween(fromMs: number, toMs: number): number;
  /** Returns the expected number of operations due in a window of this length at the peak rate. */
  mostWithin(ms: number): number;
}

/** A period in which the load level (operations per second, or users) changes linearly from one value to another. */
export interface Segment {
  readonly from: number;
  readonly to: number;
  readonly ms: number;
  /** The stage name by which objectives can refer to this period. */
  readonly name?: string | undefined;
}

/** A time window of a run, in milliseconds after its start. */
export interface TimeWindow {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * The load level over a run: a constant, or consecutive segments from the start. The last value continues to the end.
 */
export type Levels = number | readonly Segment[];

/** The stage name of the segments that {@link Peaks} generate. */
export const peaksStageName = "peaks";

/** Short, periodic bursts at a different rate. The first burst starts after `every`. */
export interface Peaks {
  readonly every: number;
  readonly rate: number;
  readonly for: number;
}

/** The `arrival` section of an experiment: a rate or a number of users. Durations are in milliseconds. */
export interface ArrivalSettings {
  readonly rate?: number;
  readonly users?: number;
  readonly stages?: readonly Segment[] | undefined;
  readonly peaks?: Peaks | undefined;
}

/** The phase durations, in milliseconds. */
interface Phases {
  readonly warmup: number;
  readonly measure: number;
}

/**
 * Returns the load levels of a run. The warm-up uses the first level, and stages and peaks start with the measure
 * phase.
 */
export function levelsOf(
  { rate, users = 0, stages = [], peaks }: ArrivalSettings,
  { warmup, measure }: Phases,
): Levels {
  const level = rate ?? users;
  const flat = (value: number, ms: number): Segment => ({ from: value, to: value, ms });
  const [first] = stages;
  if (first !== undefined) return [flat(first.from, warmup), ...stages];
  if (peaks === undefined) return level;
  const turns = Array.from({ length: Math.floor(measure / peaks.every) }, (_, turn) => [
    flat(level, turn === 0 ? peaks.every : peaks.every - peaks.for),
    { ...flat(peaks.rate, peaks.for), name: peaksStageName },
  ]);
  return [flat(level, warmup), ...turns.flat(), flat(level, measure)];
}

/** Returns the time windows of all segments with the given name, clipped at the end of the measure phase. */
export function namedWindows(name: string, levels: Levels, { warmup, measure }: Phases): TimeWindow[] {
  let fromMs = 0;
  return (typeof levels === "number" ? [] : levels).flatMap((level) => {
    const stretch = { fromMs, toMs: Math.min(fromMs + level.ms, warmup + measure) };
    fromMs += level.ms;
    return level.name === name && stretch.toMs > stretch.fromMs ? [stretch] : [];
  });
}

export const totalDurationMs = (windows: readonly TimeWindow[]): number =>
  windows.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);

export function scheduleOf(levels: Levels): Schedule {
  const parts = cumulativeSegments(levels);
  let current = 0; // Cached because operations are usually requested in order.
  const dueUs = (n: number): number => {
    while (n < (parts[current]?.count ?? 0)) current -= 1;
    while (n >= (parts[current + 1]?.count ?? Number.POSITIVE_INFINITY)) current += 1;
    const { from, slope, count, atMs } = parts[current] as CumulativeSegment;
    const more = n - count;
    // A constant rate is used directly, so that its send times stay exact in a run of any length.
    const average = slope === 0 ? from : (from + Math.sqrt(from ** 2 + 2 * slope * more)) / 2;
    return atMs * 1000 + (more === 0 ? 0 : (more * 1e6) / average);
  };
  const dueBy = (ms: number): number => {
    const { from, slope, count, atMs } = parts.findLast((part) => part.atMs <= ms) ?? (parts[0] as CumulativeSegment);
    const seconds = (ms - atMs) / 1000;
    return count + from * seconds + (slope * seconds ** 2) / 2;
  };
  return {
    dueUs,
    dueBetween: (fromMs, toMs) => dueBy(toMs) - dueBy(fromMs),
    mostWithin: (ms) => (highestLevel(levels) * ms) / 1000,
  };
}

/** Returns the highest level at any time. */
export const highestLevel = (levels: Levels): number =>
  typeof levels === "number" ? levels : Math.max(...levels.flatMap(({ from, to }) => [from, to]));

/**
 * Returns the first time at or after `fromMs` when the level exceeds `value`, or undefined if it never does. Times are
 * milliseconds after the start.
 */
export function nextTimeAbove(levels: Levels, value: number, fromMs: number): number | undefined {
  if (typeof levels === "number") return levels > value ? fromMs : undefined;
  const parts = cumulativeSegments(levels);
  for (const [index, { from, slope, atMs }] of parts.entries()) {
    const endMs = parts[index + 1]?.atMs ?? Number.POSITIVE_INFINITY;
    const beginMs = Math.max(atMs, fromMs);
    if (beginMs >= endMs) continue;
    if (from + (slope * (beginMs - atMs)) / 1000 > value) return beginMs;
    const crossesAtMs = slope > 0 ? atMs + (1000 * (value - from)) / slope : Number.POSITIVE_INFINITY;
    if (crossesAtMs < endMs) return Math.max(beginMs, crossesAtMs + 1);
  }
  return undefined;
}

/** A segment with its start time and cumulative operation count. */
interface CumulativeSegment {
  readonly from: number;
  /** The change in the load (rate or users) per second. */
  readonly slope: number;
  readonly atMs: number;
  /** The number of operations due before this segment. */
  readonly count: number;
}

function cumulativeSegments(levels: Levels): CumulativeSegment[] {
  if (typeof levels === "number") return [{ from: levels, slope: 0, atMs: 0, count: 0 }];
  const parts: CumulativeSegment[] = [];
  let atMs = 0;
  let count = 0;
  for (const { from, to, ms } of levels.filter((segment) => segment.ms > 0)) {
    parts.push({ from, slope: (1000 * (to - from)) / ms, atMs, count });
    count += ((from + to) / 2) * (ms / 1000);
    atMs += ms;
  }
  return [...parts, { from: levels.at(-1)?.to ?? 0, slope: 0, atMs, count }];
}
