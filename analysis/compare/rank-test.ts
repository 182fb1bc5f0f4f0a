import { median, sorted } from "../metrics/numbers.ts";

/** Values of both sides under the same conditions. */
export interface Stratum {
  readonly first: readonly number[];
  readonly second: readonly number[];
}

/** The rank test of two sides: does the second tend to larger values than the first? */
export interface RankTest {
  /** Pairs (x of the first, y of the second) with y above x, ties counted half. */
  readonly u: number;
  /** All such pairs. */
  readonly pairs: number;
  /** Probability, were both alike, of a `u` as large or larger; as small or smaller; as far from the middle or farther. */
  readonly greater: number;
  readonly less: number;
  readonly twoSided: number;
}

/** Up to so many values in all, the distribution is counted; beyond, the normal approximation is good to 1e-3 and better. */
const exactUpTo = 60;

/**
 * Mann and Whitney's test (Annals of Mathematical Statistics 18, 1947). Values are ranked within their own conditions, such as
 * the combinations of a study, so that differences between conditions do not count (van Elteren, Bulletin de l'Institut
 * International de Statistique 37, 1960).
 *
 * Exact, given the values: every way of sharing them out between the two sides is counted, so ties need no correction
 * and no shape of distribution is assumed. Larger samples take the normal approximation, with the variance corrected
 * for ties and half a pair for continuity. Infinite values are allowed; NaN is not.
 */
export function rankTest(strata: readonly Stratum[]): RankTest {
  const isExact = strata.every(({ first, second }) => first.length + second.length <= exactUpTo);
  let counts = Float64Array.of(1);
  let at = 0;
  let u = 0;
  let pairs = 0;
  let variance = 0;
  for (const { first, second } of strata) {
    const { ranks, ties } = midRanks([...first, ...second]);
    const rankSum = ranks.slice(first.length).reduce((sum, rank) => sum + rank, 0);
    const all = ranks.length;
    const tied = ties.reduce((sum, size) => sum + size ** 3 - size, 0);
    u += rankSum - (second.length * (second.length + 1)) / 2;
    pairs += first.length * second.length;
    variance += ((first.length * second.length) / 12) * (all + 1 - tied / Math.max(1, all * (all - 1)));
    if (isExact) {
      at += Math.round(2 * rankSum);
      counts = convolved(counts, rankSumCounts(ties, second.length));
    }
  }
  const beyond = (distance: number): number =>
    variance === 0 ? 1 : Math.min(1, normalCdf(-(distance - 0.5) / Math.sqrt(variance)));
  const { greater, less } = isExact
    ? exactTails(counts, at)
    : { greater: beyond(u - pairs / 2), less: beyond(pairs / 2 - u) };
  return { u, pairs, greater, less, twoSided: Math.min(1, 2 * Math.min(greater, less)) };
}

function exactTails(counts: Float64Array, at: number): { greater: number; less: number } {
  let below = 0;
  let above = 0;
  counts.forEach((count, sum) => {
    below += sum < at ? count : 0;
    above += sum > at ? count : 0;
  });
  const equal = counts[at] ?? 0;
  const all = below + equal + above;
  return { greater: (above + equal) / all, less: (below + equal) / all };
}

/** Distribution of the sum of two independent numbers; the first one's counts may have been scaled. */
function convolved(one: Float64Array, other: Float64Array): Float64Array<ArrayBuffer> {
  if (one.length === 1) return Float64Array.from(other); // whole counts stay whole
  const all = other.reduce((sum, count) => sum + count, 0);
  const sums = new Float64Array(one.length + other.length - 1);
  one.forEach((count, index) => {
    other.forEach((second, offset) => {
      sums[index + offset] = (sums[index + offset] ?? 0) + (count * second) / all;
    });
  });
  return sums;
}

/** Ranks from 1, equal values with the mean of theirs, and how many values are equal to each other, in rising order. */
function midRanks(values: readonly number[]): { ranks: number[]; ties: number[] } {
  const order = values.map((_, index) => index).sort((a, b) => compareNumbers(values[a] ?? 0, values[b] ?? 0));
  const ranks = new Array<number>(values.length).fill(0);
  const ties: number[] = [];
  for (let from = 0; from < order.length; ) {
    let to = from + 1;
    while (to < order.length && values[order[to] ?? 0] === values[order[from] ?? 0]) {
      to += 1;
    }
    for (const index of order.slice(from, to)) {
      ranks[index] = (from + 1 + to) / 2;
    }
    ties.push(to - from);
    from = to;
  }
  return { ranks, ties };
}

/** Unlike subtraction, right for two infinities. */
const compareNumbers = (a: number, b: number): number => (a < b ? -1 : a > b ? 1 : 0);

/** Counts for a few thousand tests of like shape are asked for in a row; the last ones are kept. */
const knownCounts = new Map<string, Float64Array>();
const knownCountsLimit = 64;

/**
 * In how many ways `taken` of the ranked values have each sum of ranks; index is twice the sum, so that half ranks of
 * ties are whole. By adding one value after the other (Streitberg and Röhmel's shift algorithm, 1986).
 */
function rankSumCounts(ties: readonly number[], taken: number): Float64Array {
  const key = `${taken}:${ties.join()}`;
  const known = knownCounts.get(key);
  if (known !== undefined) {
    return known;
  }
  let rank = 0;
  const doubled = ties.flatMap((size) => {
    rank += size;
    return new Array<number>(size).fill(2 * rank - size + 1);
  });
  const largest = doubled.slice(doubled.length - taken).reduce((sum, value) => sum + value, 0);
  const counts = Array.from({ length: taken + 1 }, () => new Float64Array(largest + 1));
  (counts[0] as Float64Array)[0] = 1;
  for (const value of doubled) {
    for (let size = taken; size > 0; size -= 1) {
      const from = counts[size - 1] as Float64Array;
      const to = counts[size] as Float64Array;
      for (let sum = largest; sum >= value; sum -= 1) {
        to[sum] = (to[sum] ?? 0) + (from[sum - value] ?? 0);
      }
    }
  }
  const found = counts[taken] as Float64Array;
  if (knownCounts.size >= knownCountsLimit) {
    knownCounts.clear();
  }
  knownCounts.set(key, found);
  return found;
}

/** Differences of all pairs under the same conditions; two infinities do not differ. */
const differences = (strata: readonly Stratum[]): number[] =>
  strata.flatMap(({ first, second }) => first.flatMap((x) => second.map((y) => (x === y ? 0 : y - x))));

/** By how much the second side lies above the first: the median of all differences (Hodges and Lehmann, 1963). */
export const shiftOf = (strata: readonly Stratum[]): number => median(differences(strata));

/** The same test after the first side was moved. */
export const rankTestAfter = (strata: readonly Stratum[], shift: number): RankTest =>
  rankTest(strata.map(({ first, second }) => ({ first: first.map((value) => value + shift), second })));

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/**
 * The shifts that the test does not refuse: the true one is below the upper end, and above the lower one, with a probability of
 * `1 - alpha` each. Null where there are too few values to refuse any.
 */
export function shiftInterval(strata: readonly Stratum[], alpha: number): Interval | null {
  const shifts = sorted(differences(strata).filter(Number.isFinite));
  const low = shifts[firstWhere(shifts, (shift) => rankTestAfter(strata, shift).greater > alpha)];
  const high = shifts[firstWhere(shifts, (shift) => rankTestAfter(strata, shift).less <= alpha) - 1];
  const isBounded = rankTestAfter(strata, Number.MAX_VALUE).less <= alpha;
  return low === undefined || high === undefined || !isBounded ? null : { low, high };
}

/** Place of the first value for which something holds that holds for all larger ones, too; the length where there is none. */
function firstWhere(values: Float64Array, holds: (value: number) => boolean): number {
  let low = 0;
  let high = values.length;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(values[middle] ?? 0)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/**
 * p-values corrected for how many there are, so that one of all tests at most is wrong with the probability asked for
 * (Holm, Scandinavian Journal of Statistics 6, 1979). In the order given.
 */
export function holm(pValues: readonly number[]): number[] {
  const order = pValues.map((_, index) => index).sort((a, b) => (pValues[a] ?? 1) - (pValues[b] ?? 1));
  const corrected = new Array<number>(pValues.length).fill(1);
  let largest = 0;
  order.forEach((index, position) => {
    largest = Math.max(largest, Math.min(1, (pValues[index] ?? 1) * (pValues.length - position)));
    corrected[index] = largest;
  });
  return corrected;
}

/**
 * The standard normal distribution function, by Marsaglia's series (Journal of Statistical Software 11(4), 2004):
 * absolute error under 1e-15, which is more than a p-value or a bootstrap bound needs.
 */
export function normalCdf(x: number): number {
  if (Math.abs(x) > 8) {
    return x > 0 ? 1 : 0;
  }
  let sum = x;
  let term = x;
  for (let odd = 3; Math.abs(term) > 1e-17 * Math.abs(sum); odd += 2) {
    term *= (x * x) / odd;
    sum += term;
  }
  return 0.5 + sum * Math.exp(-0.5 * x * x - 0.5 * Math.log(2 * Math.PI));
}

/** The value a share `p` of a standard normal lies below, by halving; ±8 for shares that differ from 0 or 1 by less. */
export function normalQuantile(p: number): number {
  let low = -8;
  let high = 8;
  for (let step = 0; step < 60; step += 1) {
    const middle = (low + high) / 2;
    if (normalCdf(middle) < p) {
      low = middle;
    } else {
      high = middle;
    }
  }
  return (low + high) / 2;
}
