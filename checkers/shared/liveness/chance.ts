/** Tests whether chance explains a share of bad events. */
import type { Counts } from "./subject.ts";

/** Returns the share of good events, less one standard error. This is the lower end of Wilson's interval. */
export function cautiousShare({ good, bad }: Counts): number {
  const count = good + bad;
  return count === 0 ? 0 : (good + 1 / 2 - Math.sqrt((good * bad) / count + 1 / 4)) / (count + 1);
}

/** Returns Chernoff's bound on the probability of so few good events, if each is good with the probability `share`. */
export function chanceAtShare({ good, bad }: Counts, share: number): number {
  const count = good + bad;
  const term = (observed: number, expected: number) => (observed === 0 ? 0 : observed * Math.log(observed / expected));
  return good >= share * count ? 1 : Math.exp(-term(good, share * count) - term(bad, (1 - share) * count));
}

/**
 * Returns the probability that at least this many of all bad events fall into the end by chance. This is the one-sided
 * form of Fisher's exact test.
 */
export function chanceOfDecline(start: Counts, end: Counts): number {
  const good = start.good + end.good;
  const bad = start.bad + end.bad;
  const atEnd = end.good + end.bad;
  const fewest = Math.max(0, atEnd - good);
  // The weights are the logarithms of the hypergeometric probabilities, relative to that of the fewest bad events.
  const weights = [0];
  for (let count = fewest; count < Math.min(bad, atEnd); count += 1) {
    const ratio = ((bad - count) * (atEnd - count)) / ((count + 1) * (good - atEnd + count + 1));
    weights.push((weights.at(-1) ?? 0) + Math.log(ratio));
  }
  const largest = weights.reduce((most, weight) => Math.max(most, weight));
  const sumFrom = (index: number) => weights.slice(index).reduce((sum, weight) => sum + Math.exp(weight - largest), 0);
  return sumFrom(end.bad - fewest) / sumFrom(0);
}
