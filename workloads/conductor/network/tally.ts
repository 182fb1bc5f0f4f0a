import type { Link, LinkShape, MeasuredLink } from "../../../schema/links/links.ts";

/** Delays of this many probes of a link and period are kept; later ones take the place of the oldest. */
const keptDelays = 4_096;
/** The same for packets that measure a bandwidth. */
const keptRates = 1_024;
/** A probe is known again among so many before the newest: more than are under way on the slowest link. */
const keptNumbers = 4_096;

/** Probes of one link in one period, added up as agents report them. */
export class LinkTally {
  readonly link: Link;
  readonly shape: LinkShape | undefined;
  /** Numbers of recent probes. */
  readonly #seen = new Set<number>();
  /** No smaller number is in {@link #seen}. */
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

  /** @param count Probes sent since the period began. */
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
      for (; this.#smallest < this.#highest - keptNumbers; this.#smallest += 1) this.#seen.delete(this.#smallest);
      this.#delaysUs[this.#count % keptDelays] = delaysUs[index] ?? 0;
      this.#count += 1;
    }
  }

  /** Packets that were sent one right after the other. */
  train(bytes: number, us: number): void {
    if (us <= 0) return;
    this.#rates[this.#trains % keptRates] = (bytes * 8 * 1e6) / us;
    this.#trains += 1;
  }

  /**
   * The pod at one end was gone before the period ended: probes after the last that came say nothing of the link. Where
   * none was to come, all count.
   */
  cutShort(): void {
    this.#isCutShort = this.shape?.cut !== true;
  }

  /** Keeps the result alone; nothing more will come. */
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
    // The p5 is a delay at the lower end of the jitter.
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
