/** The latency below which a response counts as quick. It is half the resend delay, which leaves a safety margin. */
const quickMs = 500;
/**
 * The minimum count and time span of consecutive quick responses. Both are needed, because a blockchain acknowledges
 * many writes quickly at the end of each block, but not for a full second.
 */
const minQuickResponses = 10;
const minQuickSpanMs = 1_000;

/**
 * Learns from successful responses whether an operation is normally quick. Only then does a long wait indicate a stuck
 * member.
 */
export class LatencyTracker {
  #answers = 0;
  #firstMs = 0;
  #lastMs = 0;

  get isQuick(): boolean {
    return this.#answers >= minQuickResponses && this.#lastMs - this.#firstMs >= minQuickSpanMs;
  }

  succeeded(tookMs: number, nowMs = performance.now()): void {
    if (this.#answers === 0) this.#firstMs = nowMs;
    this.#lastMs = nowMs;
    this.#answers = tookMs < quickMs ? this.#answers + 1 : 0;
  }
}
