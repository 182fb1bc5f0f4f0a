/** Collects sums and counts of durations, and formats them for Prometheus under parsec's metric names. */
export class DurationMetrics {
  readonly #series = new Map<string, { seconds: number; count: number }>();

  add(
    type: string,
    scheduler: string,
    { durationMs, failure }: { readonly durationMs: number; readonly failure: string },
  ): void {
    const labels = { type, success: String(failure === ""), scheduler };
    const key = Object.entries(labels).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
    const series = this.#series.get(key.join()) ?? { seconds: 0, count: 0 };
    this.#series.set(key.join(), { seconds: series.seconds + durationMs / 1_000, count: series.count + 1 });
  }

  text(tableSize: number): string {
    const lines = [
      "# TYPE orrery_dht_routing_table_size gauge",
      `orrery_dht_routing_table_size ${tableSize}`,
      "# TYPE parsec_durations summary",
    ];
    for (const [labels, { seconds, count }] of this.#series) {
      lines.push(`parsec_durations_sum{${labels}} ${seconds}`, `parsec_durations_count{${labels}} ${count}`);
    }
    return `${lines.join("\n")}\n`;
  }
}
