/** Finds the place in a series from which its values differ from the earlier ones. */

/** The least number of values before and after a change. */
const leastValues = { before: 5, after: 3 };
/** A standard deviation of this many values is doubled, because a few values say little about their spread. */
const fewValues = 10;
/** Losses have stopped once the time without one exceeds the longest pause between two of them by this factor. */
const stoppedFactor = 3;
/** The 95th percentile of the standard normal distribution. */
const quantile95 = 1.645;

const cautiously = (deviation: number, count: number): number => deviation * (1 + fewValues / count);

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
    return { mean, deviation, cautious: cautiously(deviation, count) };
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

export interface RiseLimits {
  /** The mean must rise by this amount, by this share of its new value, and by this many standard errors. */
  readonly amount: number;
  readonly share: number;
  readonly standardErrors: number;
}

/** The numbers of values on each side of a split. */
interface Sides {
  readonly before: number;
  readonly after: number;
}

const weightOf = ({ before, after }: Sides): number => Math.sqrt((before * after) / (before + after));

/** Returns the smallest rise of the mean that counts as a change. */
function leastRise(mean: number, deviation: number, sides: Sides, limits: RiseLimits): number {
  const byChance = (limits.standardErrors * cautiously(deviation, sides.before)) / weightOf(sides);
  return Math.max(byChance, limits.amount, (limits.share * mean) / (1 - limits.share));
}

/**
 * Returns the index from which the mean of a series is lastingly higher than before.
 *
 * @param first The earliest index of a rise
 */
export function findRise(values: readonly number[], first: number, limits: RiseLimits): number | undefined {
  const { length } = values;
  const sumOf = runningSums(values);
  const riseAt = (index: number) => (sumOf(length) - sumOf(index)) / (length - index) - sumOf(index) / index;
  const sidesAt = (index: number): Sides => ({ before: index, after: length - index });
  const split = bestSplit(length, (index) => riseAt(index) * weightOf(sidesAt(index)), first);
  if (split === undefined) return undefined;
  const { mean, deviation } = runningSpread(values)(split);
  const rise = riseAt(split);
  if (rise < leastRise(mean, deviation, sidesAt(split), limits)) return undefined;
  return isLasting(values.slice(split).map((value) => value > mean + rise / 2 + deviation)) ? split : undefined;
}

/**
 * Returns a function that predicts whether {@link findRise} would find a true rise in at least 19 of 20 series.
 *
 * @param usual A sample of the values before the rise
 */
export function riseDetector(usual: readonly number[], limits: RiseLimits): (rise: number, sides: Sides) => boolean {
  const { mean, deviation } = runningSpread(usual)(usual.length);
  return (rise, sides) => {
    if (sides.before < leastValues.before || sides.after < leastValues.after) return false;
    // The spread of waiting times can grow with their mean, so chance changes the ratio of the two means by a factor.
    const relativeError = deviation / Math.max(mean, limits.amount) / weightOf(sides);
    const observed = (mean + rise) * Math.exp(-quantile95 * relativeError) - mean;
    return observed >= leastRise(mean, deviation, sides, limits);
  };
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
