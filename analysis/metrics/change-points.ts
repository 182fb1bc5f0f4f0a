/** Finds the place in a series from which its values differ from the earlier ones. */

/** The least number of values before and after a change. */
const leastValues = { before: 5, after: 3 };
/** A standard deviation of this many values is doubled, because a few values say little about their spread. */
const fewValues = 10;
/** Losses have stopped once the time without one exceeds the longest pause between two of them by this factor. */
const stoppedFactor = 3;

/** Returns a function that gives the sum of the first `count` values. */
export function runningSums(values: readonly number[]): (count: number) => number {
  const sums = [0];
  for (const value of values) sums.push((sums.at(-1) ?? 0) + value);
  return (count) => sums[count] ?? 0;
}

/** Returns a function that gives the mean of the first `count` values, and a cautious estimate of their deviation. */
function runningSpread(values: readonly number[]) {
  const [sumOf, squaresOf] = [runningSums(values), runningSums(values.map((value) => value ** 2))];
  return (count: number) => {
    const mean = sumOf(count) / count;
    const deviation = Math.sqrt(Math.max(0, squaresOf(count) / count - mean ** 2));
    return { mean, deviation, cautious: deviation * (1 + fewValues / count) };
  };
}

/** Returns the index with the highest positive score, among those from `first` on that have enough values on each side. */
export function bestSplit(length: number, scoreAt: (index: number) => number, first = 0): number | undefined {
  let best: { index: number; score: number } | undefined;
  for (let index = Math.max(first, leastValues.before); index <= length - leastValues.after; index += 1) {
    const score = scoreAt(index);
    if (score > (best?.score ?? 0)) best = { index, score };
  }
  return best?.index;
}

/** Returns true if a series has several losses, and they recur until its end. */
export function isLasting(losses: readonly boolean[]): boolean {
  const places = losses.flatMap((isLoss, index) => (isLoss ? index : []));
  const longestPause = places.slice(1).reduce((most, place, index) => Math.max(most, place - (places[index] ?? 0)), 0);
  return places.length >= 2 && losses.length - 1 - (places.at(-1) ?? 0) <= stoppedFactor * longestPause;
}

interface RiseLimits {
  /** The earliest index of a rise. */
  readonly first: number;
  /** The mean must rise by this amount, by this share of its new value, and by this many standard errors. */
  readonly amount: number;
  readonly share: number;
  readonly standardErrors: number;
}

/** Returns the index from which the mean of a series is lastingly higher than before. */
export function findRise(values: readonly number[], limits: RiseLimits): number | undefined {
  const { length } = values;
  const sumOf = runningSums(values);
  const riseAt = (index: number) => (sumOf(length) - sumOf(index)) / (length - index) - sumOf(index) / index;
  const weightAt = (index: number) => Math.sqrt((index * (length - index)) / length);
  const split = bestSplit(length, (index) => riseAt(index) * weightAt(index), limits.first);
  if (split === undefined) return undefined;
  const { mean, deviation, cautious } = runningSpread(values)(split);
  const rise = riseAt(split);
  const byChance = (limits.standardErrors * cautious) / weightAt(split);
  if (rise < Math.max(byChance, limits.amount, limits.share * (mean + rise))) return undefined;
  return isLasting(values.slice(split).map((value) => value > mean + rise / 2 + deviation)) ? split : undefined;
}

interface OutlierLimits {
  readonly least: number;
  /** An outlier is compared with the values that it exceeds by this factor. */
  readonly margin: number;
  readonly deviations: number;
}

/** Returns the smallest outlier, which is infinity if there is none, or undefined if there are too few values to tell. */
export function smallestOutlier(values: readonly number[], limits: OutlierLimits): number | undefined {
  if (values.length < leastValues.before) return undefined;
  const sorted = values.toSorted((one, other) => one - other);
  const spreadOf = runningSpread(sorted);
  let smaller = 0;
  for (const value of sorted) {
    while ((sorted[smaller] ?? value) * limits.margin < value) smaller += 1;
    const { mean, cautious } = spreadOf(smaller);
    if (smaller >= leastValues.before && value > Math.max(limits.least, mean + limits.deviations * cautious))
      return value;
  }
  return Number.POSITIVE_INFINITY;
}
