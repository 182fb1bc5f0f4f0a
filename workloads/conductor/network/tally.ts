import type { Link, LinkShape, MeasuredLink } from "../../../schema/links/links.ts";

/** The maximum number of delay samples per link and period. Newer samples overwrite the oldest. */
const maxDelaySamples = 4_096;
/** The maximum number of bandwidth samples per link and period. */
const maxRateSamples = 1_024;
/**
 * The number of recent sequence numbers kept to detect duplicates. It exceeds the probes in flight on the slowest link.
 */
const duplicateWindow = 4_096;

/** Accumulates the probe results of one link in one period from the agents' reports. */
export class LinkTally {
  readonly link: Link;
  readonly shape: LinkShape | undefined;
  /** The sequence numbers of recent probes. */
  readonly #seen = new Set<number>();
  /** A lower bound for the sequence numbers in {@link #seen}. */
  #smallest = 0;
  readonly #delaysUs: number[] = [];
  readonly #rates: number[] = [];
  #sent = 0;
  #duplicates = 0;
  #late = 0;
  #highest = -1;
  #count = 0;
  #trains = 0;
  #isCutShort = false;
  #final: MeasuredLink | undefined;

  constructor(link: Link, shape: LinkShape | undefined) {
    this.link = link;
    this.shape = shape;
  }

  /** @param count The number of probes sent since the period started */
  sent(count: number): void {
    this.#sent = Math.max(this.#sent, count);
  }

  received(sequence: readonly number[], delaysUs: readonly number[]): void {
    for (const [index, number] of sequence.entries()) {
      if (this.#seen.has(number)) {
        this.#duplicates += 1;
        continue;
      }
      this.#seen.add(number);
      if (number < this.#highest) this.#late += 1;
      this.#highest = Math.max(this.#highest, number);
      for (; this.#smallest < this.#highest - duplicateWindow; this.#smallest += 1) this.#seen.delete(this.#smallest);
      this.#delaysUs[this.#count % maxDelaySamples] = delaysUs[index] ?? 0;
      this.#count += 1;
    }
  }

  /** Records a bandwidth sample from a train of back-to-back packets. */
  train(bytes: number, us: number): void {
    if (us <= 0) return;
    this.#rates[this.#trains % maxRateSamples] = (bytes * 8 * 1e6) / us;
    this.#trains += 1;
  }

  /**
   * Records that the pod at one end terminated before the period ended. Probes sent after the last received one then do
   * not count as lost. On a cut link, where no probe should arrive, all probes still count.
   */
  cutShort(): void {
    this.#isCutShort = this.shape?.cut !== true;
  }

  /** Computes the final result and frees the samples. */
  finish(): void {
    this.#final = this.result();
    this.#seen.clear();
    this.#delaysUs.length = 0;
    this.#rates.length = 0;
  }

  result(): MeasuredLink {
    if (this.#final !== undefined) return this.#final;
    const delays = this.#delaysUs.toSorted((a, b) => a - b);
    const at = (share: number): number => (delays[Math.floor(share * (delays.length - 1))] ?? 0) / 1000;
    const rates = this.#rates.toSorted((a, b) => a - b);
    const { reorder = 0, reorderMs = 0, jitterMs = 0 } = this.shape ?? {};
    // The p5 delay approximates the lower end of the jitter range.
    const heldFromUs = (at(0.05) + 0.9 * jitterMs + reorderMs / 2) * 1000;
    return {
      ...this.link,
      ...(this.shape === undefined ? {} : { shape: this.shape }),
      sent: this.#isCutShort ? this.#highest + 1 : this.#sent,
      received: this.#count,
      duplicates: this.#duplicates,
      late: this.#late,
      ...(reorder > 0 && delays.length > 0
        ? { heldBack: delays.filter((us) => us >= heldFromUs).length / delays.length }
        : {}),
      delayMs: delays.length === 0 ? null : { p5: at(0.05), p50: at(0.5), p95: at(0.95) },
      bitsPerSecond: rates[Math.floor(rates.length / 2)] ?? null,
    };
  }
}
