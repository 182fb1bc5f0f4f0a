import type { SlotPool } from "./slot-pool.ts";

interface Waiting {
  start(slot: number): Promise<void>;
  reject(error: unknown): void;
}

/** Lets independent callers wait for a free slot, in the order of their calls. */
export class SlotQueue<Result> {
  readonly #pool: SlotPool;
  readonly #isInvalidForLackOfCpu: (result: Result) => boolean;
  readonly #waiting: Waiting[] = [];
  #isDraining = false;

  constructor(pool: SlotPool, isInvalidForLackOfCpu: (result: Result) => boolean) {
    this.#pool = pool;
    this.#isInvalidForLackOfCpu = isInvalidForLackOfCpu;
  }

  /** Executes a run in the next free slot, and again if the pool blames the other slots for its result. */
  submit(run: (slot: number) => Promise<Result>): Promise<Result> {
    const { promise, resolve, reject } = Promise.withResolvers<Result>();
    const start = async (slot: number): Promise<void> => {
      try {
        const result = await run(slot);
        if (!this.#pool.discountsRun(slot, this.#isInvalidForLackOfCpu(result))) return resolve(result);
      } catch (error) {
        if (!this.#pool.discountsError(slot, error)) return reject(error);
      }
      this.#waiting.unshift({ start, reject });
    };
    this.#waiting.push({ start, reject });
    if (this.#isDraining) this.#pool.wake();
    else void this.#drain();
    return promise;
  }

  async #drain(): Promise<void> {
    this.#isDraining = true;
    try {
      while (this.#waiting.length > 0) {
        await this.#pool.drain((slot) => {
          const next = this.#waiting.shift();
          return next && (() => next.start(slot));
        });
      }
    } catch (error) {
      for (const { reject } of this.#waiting.splice(0)) reject(error);
    }
    this.#isDraining = false;
  }
}
