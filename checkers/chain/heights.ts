import type { ChainTable } from "./read-observations.ts";

/** The state and heights of one member, valid from `atMs` until the next sample. */
export interface HeightSample {
  readonly atMs: number;
  readonly state: string;
  readonly head: number;
  readonly final: number;
  readonly problem: string;
}

/** Returns the first index for which the predicate holds, using binary search, or `length` if there is none. */
export function firstIndex(length: number, predicate: (index: number) => boolean): number {
  let low = 0;
  let high = length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (predicate(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** An increase of the network's greatest height. */
export interface HeightStep {
  readonly atMs: number;
  readonly height: number;
}

/** The greatest height that any member has reported, as a function of time. */
export class PeakHeight {
  readonly steps: HeightStep[] = [];

  constructor(tables: readonly ChainTable<"chain_heads">[], column: "head" | "final") {
    const rises = tables.flatMap(({ rows, data }) => {
      const workerSteps: PeakHeight["steps"] = [];
      for (let row = 0; row < rows; row += 1) {
        const height = data[column][row] ?? -1;
        const atMs = (data.time_us[row] ?? 0) / 1000;
        if (height > (workerSteps.at(-1)?.height ?? -1)) workerSteps.push({ atMs, height });
      }
      return workerSteps;
    });
    for (const step of rises.sort((one, other) => one.atMs - other.atMs))
      if (step.height > (this.steps.at(-1)?.height ?? -1)) this.steps.push(step);
  }

  /**
   * The intervals between consecutive steps. The first step is skipped because it is only the height at which
   * monitoring started.
   */
  get intervalsMs(): number[] {
    return this.steps.slice(2).map(({ atMs }, index) => atMs - (this.steps[index + 1]?.atMs ?? 0));
  }

  at(atMs: number): number {
    return (
      this.steps[firstIndex(this.steps.length, (index) => (this.steps[index]?.atMs ?? 0) > atMs) - 1]?.height ?? -1
    );
  }

  /** Returns the time at which a height was first reported, or infinity if it was never reached. */
  reachedAtMs(height: number): number {
    const index = firstIndex(this.steps.length, (one) => (this.steps[one]?.height ?? 0) >= height);
    return this.steps[index]?.atMs ?? Number.POSITIVE_INFINITY;
  }
}

/** The heights of one member over time. */
export class HeightTimeline {
  readonly #table: ChainTable<"chain_heads">;
  readonly #rows: number[] = [];

  /** Splits one worker's rows by member, and returns a function that looks up a timeline by ordinal. */
  static of(table: ChainTable<"chain_heads">): (ordinal: number) => HeightTimeline {
    const timelines: HeightTimeline[] = [];
    const timelineOf = (ordinal: number): HeightTimeline => (timelines[ordinal] ??= new HeightTimeline(table));
    for (let row = 0; row < table.rows; row += 1) timelineOf(table.data.member[row] ?? 0).#rows.push(row);
    return timelineOf;
  }

  private constructor(table: ChainTable<"chain_heads">) {
    this.#table = table;
  }

  get length(): number {
    return this.#rows.length;
  }

  *[Symbol.iterator](): Iterator<HeightSample> {
    for (let index = 0; index < this.length; index += 1) yield this.sampleAt(index);
  }

  /** Returns the sample at an index. A member counts as `silent` (unresponsive) before its first sample. */
  sampleAt(index: number): HeightSample {
    const { data, texts } = this.#table;
    const row = this.#rows[index] ?? -1;
    return {
      atMs: (data.time_us[row] ?? 0) / 1000,
      state: texts.state[data.state[row] ?? -1] ?? "silent",
      head: data.head[row] ?? -1,
      final: data.final[row] ?? -1,
      problem: texts.problem[data.problem[row] ?? -1] ?? "",
    };
  }

  at(atMs = Number.POSITIVE_INFINITY): HeightSample {
    return this.sampleAt(this.#indexAt(atMs));
  }

  #indexAt(atMs: number): number {
    const { time_us } = this.#table.data;
    return firstIndex(this.length, (index) => (time_us[this.#rows[index] ?? 0] ?? 0) > atMs * 1000) - 1;
  }
}
