/** A growable Float64Array. For millions of numbers, it needs less memory and garbage collection than a plain array. */
export class FloatList {
  #buffer = new Float64Array(16);
  #length = 0;

  push(value: number): void {
    if (this.#length === this.#buffer.length) {
      this.#buffer = new Float64Array(this.#buffer.buffer.transfer(2 * this.#buffer.byteLength));
    }
    this.#buffer[this.#length] = value;
    this.#length += 1;
  }

  /** A view of the values added so far, not a copy. */
  get all(): Float64Array {
    return this.#buffer.subarray(0, this.#length);
  }
}

/** Concatenates several arrays. */
export function concatFloats(lists: readonly Float64Array[]): Float64Array {
  const all = new Float64Array(lists.reduce((sum, { length }) => sum + length, 0));
  let from = 0;
  for (const list of lists) {
    all.set(list, from);
    from += list.length;
  }
  return all;
}

/** Returns a copy of the values in ascending order. */
export const sortedFloats = (values: ArrayLike<number>): Float64Array => new Float64Array(values).sort();

/**
 * Returns the nearest-rank quantile `share` of the values, or undefined if there are none. Uses quickselect, which is
 * about ten times faster than sorting and reorders `values` in place.
 */
export function nearestRank(values: Float64Array, share: number): number | undefined {
  const place = Math.ceil(values.length * share) - 1;
  let first = 0;
  let last = values.length - 1;
  while (first < last) {
    const pivot = values[(first + last) >> 1] ?? 0;
    let low = first;
    let high = last;
    while (low <= high) {
      while ((values[low] ?? pivot) < pivot) low += 1;
      while ((values[high] ?? pivot) > pivot) high -= 1;
      if (low > high) break;
      const value = values[low] ?? 0;
      values[low] = values[high] ?? 0;
      values[high] = value;
      low += 1;
      high -= 1;
    }
    if (place > high && place < low) break;
    if (place <= high) last = high;
    else first = low;
  }
  return values[place];
}

/** Sorts the values in place and returns the largest difference between adjacent ones. */
export function longestGap(values: Float64Array): number {
  const inOrder = values.sort();
  return inOrder.reduce((longest, value, index) => Math.max(longest, value - (inOrder[index - 1] ?? value)), 0);
}

/** Returns the median, or NaN for an empty list. */
export function median(values: readonly number[]): number {
  const inOrder = sortedFloats(values);
  const lower = inOrder[(inOrder.length - 1) >> 1] ?? Number.NaN;
  const upper = inOrder[inOrder.length >> 1] ?? Number.NaN;
  return lower === upper ? upper : (lower + upper) / 2;
}
