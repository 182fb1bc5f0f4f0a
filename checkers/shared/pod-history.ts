import { type Sample, totalOf } from "./failure-shares.ts";
import { holdMs } from "./relapses.ts";

/** The results of one operation at one pod. Times are those at which the operations were due. */
export class PodHistory {
  servedAtMs = Number.NEGATIVE_INFINITY;
  /** The last time at which a failure followed a success. */
  relapsedAtMs = Number.NEGATIVE_INFINITY;
  /** The time at which the last failure was reported. */
  lastFailedMs = 0;
  readonly codes = new Set<string>();
  /** The results of the last {@link holdMs}, by the second in which they were due. */
  readonly #recent = new Map<number, { sent: number; failed: number }>();
  #latestSecond = 0;
  #hasJustServed = false;

  /** @param code The error code, or undefined for a success */
  add(code: string | undefined, intendedMs: number, completedMs: number): void {
    const second = Math.floor(intendedMs / 1000);
    const sample = this.#recent.get(second) ?? { sent: 0, failed: 0 };
    this.#recent.set(second, sample);
    sample.sent += 1;
    if (code === undefined) {
      this.servedAtMs = Math.max(this.servedAtMs, intendedMs);
    } else {
      sample.failed += 1;
      if (this.#hasJustServed) this.relapsedAtMs = Math.max(this.relapsedAtMs, intendedMs);
      this.lastFailedMs = Math.max(this.lastFailedMs, completedMs);
      this.codes.add(code);
    }
    this.#hasJustServed = code === undefined;
    if (second <= this.#latestSecond) return;
    this.#latestSecond = second;
    for (const earlier of this.#recent.keys()) if (earlier < second - holdMs / 1000) this.#recent.delete(earlier);
  }

  /** Returns the results of the last {@link holdMs} that were due after a time. */
  recent(afterMs: number): Sample {
    return totalOf([...this.#recent].flatMap(([second, sample]) => (1000 * second >= afterMs ? sample : [])));
  }
}
