import { median, sortedFloats } from "../metrics/numbers.ts";

/** The values of both sides that were measured under the same conditions. */
export interface Stratum {
  readonly first: readonly number[];
  readonly second: readonly number[];
}

/** The result of a rank test of whether the second side tends to have larger values than the first. */
export interface RankTest {
  /** The U statistic: the number of pairs (x from the first side, y from the second) with y > x. Ties count as half. */
  readonly u: number;
  /** The total number of pairs. */
  readonly pairs: number;
  /** The p-value for a `u` at least this large. `less` is the p-value for the other tail, and `twoSided` for both. */
  readonly greater: number;
  readonly less: number;
  readonly twoSided: number;
}

/**
 * The largest combined sample size for which the exact distribution is computed. Above it, the normal approximation is
 * accurate to 1e-3.
 */
const maxExactSampleSize = 60;

/**
 * Runs the Mann-Whitney U test (Annals of Mathematical Statistics 18, 1947). Values are ranked within their stratum,
 * such as one combination of a study, so that differences between strata have no effect (van Elteren, Bulletin de
 * l'Institut International de Statistique 37, 1960).
 *
 * For small samples, the test is exact: it counts every assignment of the values to the two sides, so it needs no tie
 * correction and assumes no distribution. Larger samples use the normal approximation with tie and continuity
 * corrections. Infinite values are allowed; NaN is not.
 */
export function rankTest(strata: readonly Stratum[]): RankTest {
  const isExact = strata.every(({ first, second }) => first.length + second.length <= maxExactSampleSize);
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
      counts = convolve(counts, rankSumCounts(ties, second.length));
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

/** Returns the distribution of the sum of two independent variables. The counts of the first one may be scaled. */
function convolve(one: Float64Array, other: Float64Array): Float64Array<ArrayBuffer> {
  if (one.length === 1) return Float64Array.from(other); // Skip the scaling, so that integer counts stay exact.
  const all = other.reduce((sum, count) => sum + count, 0);
  const sums = new Float64Array(one.length + other.length - 1);
  one.forEach((count, index) => {
    other.forEach((second, offset) => {
      sums[index + offset] = (sums[index + offset] ?? 0) + (count * second) / all;
    });
  });
  return sums;
}

/**
 * Returns the 1-based ranks, in which tied values get their mean rank, and the size of each group of equal values in
 * ascending order.
 */
function midRanks(values: readonly number[]): { ranks: number[]; ties: number[] } {
  const order = values.map((_, index) => index).sort((a, b) => compareNumbers(values[a] ?? 0, values[b] ?? 0));
  const ranks = new Array<number>(values.length).fill(0);
  const ties: number[] = [];
  for (let from = 0; from < order.length;) {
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

/** Compares two numbers. Unlike subtraction, this also works for two infinities. */
const compareNumbers = (a: number, b: number): number => (a < b ? -1 : a > b ? 1 : 0);

/**
 * Caches the results of `rankSumCounts`, because thousands of consecutive tests have the same sample sizes and ties.
 */
const rankSumCache = new Map<string, Float64Array>();
const maxRankSumCacheSize = 64;

/**
 * Counts the ways to choose `taken` ranked values for each rank sum. The index is twice the sum, so that the half ranks
 * of ties are integers. Uses the shift algorithm of Streitberg and Röhmel (1986).
 */
function rankSumCounts(ties: readonly number[], taken: number): Float64Array {
  const key = `${taken}:${ties.join()}`;
  const known = rankSumCache.get(key);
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
  if (rankSumCache.size >= maxRankSumCacheSize) {
    rankSumCache.clear();
  }
  rankSumCache.set(key, found);
  return found;
}

/** Returns the differences of all pairs within each stratum. The difference of two equal infinities is 0. */
const pairwiseDifferences = (strata: readonly Stratum[]): number[] =>
  strata.flatMap(({ first, second }) => first.flatMap((x) => second.map((y) => (x === y ? 0 : y - x))));

/**
 * Estimates how far the second side lies above the first, as the median of all pairwise differences (Hodges and
 * Lehmann, 1963).
 */
export const estimateShift = (strata: readonly Stratum[]): number => median(pairwiseDifferences(strata));

/** Runs the rank test after adding `shift` to the values of the first side. */
export const rankTestWithShift = (strata: readonly Stratum[], shift: number): RankTest =>
  rankTest(strata.map(({ first, second }) => ({ first: first.map((value) => value + shift), second })));

export interface Interval {
  readonly low: number;
  readonly high: number;
}

/**
 * Returns the confidence interval of the shift: the shifts that the rank test does not reject. Each end holds with a
 * probability of `1 - alpha`. Returns null if there are too few values to reject any shift.
 */
export function shiftInterval(strata: readonly Stratum[], alpha: number): Interval | null {
  const shifts = sortedFloats(pairwiseDifferences(strata).filter(Number.isFinite));
  const low = shifts[firstWhere(shifts, (shift) => rankTestWithShift(strata, shift).greater > alpha)];
  const high = shifts[firstWhere(shifts, (shift) => rankTestWithShift(strata, shift).less <= alpha) - 1];
  const isBounded = rankTestWithShift(strata, Number.MAX_VALUE).less <= alpha;
  return low === undefined || high === undefined || !isBounded ? null : { low, high };
}

/**
 * Uses binary search to find the index of the first value that satisfies a monotonic predicate. Returns the length if
 * there is none.
 */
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
 * Corrects p-values for multiple comparisons to control the family-wise error rate (Holm, Scandinavian Journal of
 * Statistics 6, 1979). The order is preserved.
 */
export function holmCorrection(pValues: readonly number[]): number[] {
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
 * Returns the standard normal CDF, using Marsaglia's series (Journal of Statistical Software 11(4), 2004). The absolute
 * error is below 1e-15, which is ample for a p-value.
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

/** Returns the `p` quantile of the standard normal distribution, found by bisection. The result is clamped to ±8. */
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
