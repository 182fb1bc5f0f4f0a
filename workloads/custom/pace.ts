/** Half the time after which a request is resent, so that an operation near that time does not count as quick. */
const quickMs = 500;
/** Both must be reached: a blockchain answers many writes quickly at the end of each block, but not for a whole second. */
const leastAnswers = 10;
const leastSpanMs = 1_000;

/** Learns from its successes whether an operation is normally quick. Only then does a long wait indicate a stuck member. */
export class Pace {
  #answers = 0;
  #firstMs = 0;
  #lastMs = 0;

  get isQuick(): boolean {
    return this.#answers >= leastAnswers && this.#lastMs - this.#firstMs >= leastSpanMs;
  }

  succeeded(tookMs: number, nowMs = performance.now()): void {
    if (this.#answers === 0) this.#firstMs = nowMs;
    this.#lastMs = nowMs;
    this.#answers = tookMs < quickMs ? this.#answers + 1 : 0;
  }
}
