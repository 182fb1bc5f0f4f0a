import TinyQueue from "tinyqueue";
import type { Clock } from "../../workloads/core/clock.ts";

interface Timer {
  readonly atUs: number;
  /** Timers for the same time run in the order in which they were scheduled. */
  readonly order: number;
  /** Undefined once the timer is canceled. */
  callback: (() => void) | undefined;
}

/** A clock that jumps from one timer to the next, which makes measured durations exact. */
export class VirtualClock implements Clock {
  #nowUs: number;
  #scheduled = 0;
  readonly #timers = new TinyQueue<Timer>([], (one, other) => one.atUs - other.atUs || one.order - other.order);

  constructor(nowUs = 0) {
    this.#nowUs = nowUs;
  }

  nowUs(): number {
    return this.#nowUs;
  }

  schedule(atUs: number, callback: () => void): () => void {
    this.#scheduled += 1;
    const timer: Timer = { atUs: Math.max(atUs, this.#nowUs), order: this.#scheduled, callback };
    this.#timers.push(timer);
    return () => {
      timer.callback = undefined;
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
      let timer = this.#timers.pop();
      while (timer !== undefined && timer.callback === undefined) timer = this.#timers.pop();
      if (timer?.callback === undefined) {
        throw new Error("the work is not done, but no timers remain");
      }
      this.#nowUs = timer.atUs;
      timer.callback();
    }
  }
}
