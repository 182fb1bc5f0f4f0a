import type { Clock } from "../../workloads/core/clock.ts";

interface Timer {
  readonly atUs: number;
  readonly callback: () => void;
}

/** A clock that jumps from one timer to the next, which makes measured durations exact. */
export class VirtualClock implements Clock {
  #nowUs: number;
  /** The next timer is last, because most timers are added and removed near it. */
  readonly #timers: Timer[] = [];

  constructor(nowUs = 0) {
    this.#nowUs = nowUs;
  }

  nowUs(): number {
    return this.#nowUs;
  }

  schedule(atUs: number, callback: () => void): () => void {
    const timer = { atUs: Math.max(atUs, this.#nowUs), callback };
    const later = this.#timers.findLastIndex((other) => other.atUs > timer.atUs);
    if (later === this.#timers.length - 1) this.#timers.push(timer);
    else this.#timers.splice(later + 1, 0, timer);
    return () => {
      const index = this.#timers.indexOf(timer);
      if (index >= 0) this.#timers.splice(index, 1);
    };
  }

  /**
   * Runs timers in order until the work is done. The microtasks of each timer finish before the next timer runs.
   *
   * @param defer Yields between two timers. `process.nextTick` is faster than the default, but lets no I/O complete.
   */
  async runUntil(work: Promise<unknown>, defer: (resume: () => void) => void = setImmediate): Promise<void> {
    let done = false;
    const end = work.finally(() => {
      done = true;
    });
    end.catch(() => undefined);
    for (;;) {
      await new Promise<void>((resume) => defer(resume));
      if (done) {
        await end;
        return;
      }
      const timer = this.#timers.pop();
      if (timer === undefined) {
        throw new Error("the work is not done, but no timers remain");
      }
      this.#nowUs = timer.atUs;
      timer.callback();
    }
  }
}
