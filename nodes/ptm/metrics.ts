/** Counters in the Prometheus text format. */
export class Metrics {
  readonly #counts = new Map<string, number>();

  /**
   * Increments a counter.
   *
   * @param family The event to count: HTTP requests, payloads pushed to other members, or payloads received from them.
   */
  count(family: "request" | "push" | "received", outcome: string): void {
    const name = `orrery_ptm_${family}_total{outcome="${outcome}"}`;
    this.#counts.set(name, (this.#counts.get(name) ?? 0) + 1);
  }

  /**
   * Formats all metrics for Prometheus.
   *
   * @param payloads The number of stored payloads.
   */
  text(payloads: number): string {
    const all = [...this.#counts, ["orrery_ptm_payloads", payloads]];
    return all.map(([name, value]) => `${name} ${value}\n`).join("");
  }
}
