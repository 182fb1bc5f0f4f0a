/** A growing set of measurements that stays sorted, so that reading a quantile takes constant time. */
export class SortedSamples {
  readonly #values: number[] = [];

  add(value: number): void {
    let low = 0;
    let high = this.#values.length;
    while (low < high) {
      const middle = Math.floor((low + high) / 2);
      if ((this.#values[middle] as number) <= value) low = middle + 1;
      else high = middle;
    }
    this.#values.splice(low, 0, value);
  }

  /** Returns the smallest value that is at least as large as the given share of all values. */
  nearestRank(quantile: number): number | undefined {
    return this.#values[Math.ceil(quantile * this.#values.length) - 1];
  }

  get median(): number | undefined {
    const lower = this.nearestRank(0.5);
    const upper = this.#values[Math.floor(this.#values.length / 2)];
    return lower === undefined || upper === undefined ? undefined : (lower + upper) / 2;
  }
}
