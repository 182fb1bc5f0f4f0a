/**
 * When the operations of a load are due, those of all workers together, or how many users there are. Whatever depends on a rate or a
 * number of users asks this, so what changes over time is a change of this file.
 */
export interface Schedule {
  /** When operation n is due, µs after the start. Random arrivals lie between whole numbers. */
  dueUs(n: number): number;
  /** Number of operations due in a span of the run, on average. */
  dueBetween(fromMs: number, toMs: number): number;
  /** The most that are due within so long a time, on average. */
  mostWithin(ms: number): number;
}

/** A level that changes evenly from one value to another: operations per second, or users. */
export interface Segment {
  readonly from: number;
  readonly to: number;
  readonly ms: number;
  /** Objectives may judge the parts of a run that have this name. */
  readonly name?: string | undefined;
}

/** A part of a run, ms after its start. */
export interface Stretch {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Levels one after the other, from the start of the run; the last value goes on. One number is the level of the whole run. */
export type Levels = number | readonly Segment[];

/** Name of the levels that {@link Peaks} come to. */
export const peaksName = "peaks";

/** Short stretches at another rate: the first begins after `every`. */
export interface Peaks {
  readonly every: number;
  readonly rate: number;
  readonly for: number;
}

/** The arrival of load, as an experiment says it: a rate or a number of users. Durations in ms. */
export interface ChangingArrival {
  readonly rate?: number;
  readonly users?: number;
  readonly stages?: readonly Segment[] | undefined;
  readonly peaks?: Peaks | undefined;
}

/** Lengths of phases, ms. */
interface Phases {
  readonly warmup: number;
  readonly measure: number;
}

/** The levels of a run: its warm-up has the first one, and stages and peaks count from the measure phase. */
export function levelsOf(
  { rate, users = 0, stages = [], peaks }: ChangingArrival,
  { warmup, measure }: Phases,
): Levels {
  const level = rate ?? users;
  const flat = (value: number, ms: number): Segment => ({ from: value, to: value, ms });
  const [first] = stages;
  if (first !== undefined) return [flat(first.from, warmup), ...stages];
  if (peaks === undefined) return level;
  const turns = Array.from({ length: Math.floor(measure / peaks.every) }, (_, turn) => [
    flat(level, turn === 0 ? peaks.every : peaks.every - peaks.for),
    { ...flat(peaks.rate, peaks.for), name: peaksName },
  ]);
  return [flat(level, warmup), ...turns.flat(), flat(level, measure)];
}

/** The parts of a run whose level has a name, as far as the measure phase goes. */
export function stretchesOf(name: string, levels: Levels, { warmup, measure }: Phases): Stretch[] {
  let fromMs = 0;
  return (typeof levels === "number" ? [] : levels).flatMap((level) => {
    const stretch = { fromMs, toMs: Math.min(fromMs + level.ms, warmup + measure) };
    fromMs += level.ms;
    return level.name === name && stretch.toMs > stretch.fromMs ? [stretch] : [];
  });
}

export const lengthOf = (stretches: readonly Stretch[]): number =>
  stretches.reduce((sum, { fromMs, toMs }) => sum + toMs - fromMs, 0);

export function scheduleOf(levels: Levels): Schedule {
  const parts = partsOf(levels);
  let current = 0; // operations are asked for in order
  const dueUs = (n: number): number => {
    while (n < (parts[current]?.count ?? 0)) current -= 1;
    while (n >= (parts[current + 1]?.count ?? Number.POSITIVE_INFINITY)) current += 1;
    const { from, slope, count, atMs } = parts[current] as Part;
    const more = n - count;
    // A rate that stays is divided by alone: its slots are exact, however long the run.
    const average = slope === 0 ? from : (from + Math.sqrt(from ** 2 + 2 * slope * more)) / 2;
    return atMs * 1000 + (more === 0 ? 0 : (more * 1e6) / average);
  };
  const dueBy = (ms: number): number => {
    const { from, slope, count, atMs } = parts.findLast((part) => part.atMs <= ms) ?? (parts[0] as Part);
    const seconds = (ms - atMs) / 1000;
    return count + from * seconds + (slope * seconds ** 2) / 2;
  };
  return {
    dueUs,
    dueBetween: (fromMs, toMs) => dueBy(toMs) - dueBy(fromMs),
    mostWithin: (ms) => (highest(levels) * ms) / 1000,
  };
}

/** The highest level that there ever is. */
export const highest = (levels: Levels): number =>
  typeof levels === "number" ? levels : Math.max(...levels.flatMap(({ from, to }) => [from, to]));

/** The first moment, from one on, at which a level is above a value; undefined where it never is again. ms after the start. */
export function nextAbove(levels: Levels, value: number, fromMs: number): number | undefined {
  if (typeof levels === "number") return levels > value ? fromMs : undefined;
  const parts = partsOf(levels);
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

/** A segment with what came before it. */
interface Part {
  readonly from: number;
  /** Change of the level in a second. */
  readonly slope: number;
  readonly atMs: number;
  /** Operations that are due before it. */
  readonly count: number;
}

function partsOf(levels: Levels): Part[] {
  if (typeof levels === "number") return [{ from: levels, slope: 0, atMs: 0, count: 0 }];
  const parts: Part[] = [];
  let atMs = 0;
  let count = 0;
  for (const { from, to, ms } of levels.filter((segment) => segment.ms > 0)) {
    parts.push({ from, slope: (1000 * (to - from)) / ms, atMs, count });
    count += ((from + to) / 2) * (ms / 1000);
    atMs += ms;
  }
  return [...parts, { from: levels.at(-1)?.to ?? 0, slope: 0, atMs, count }];
}
