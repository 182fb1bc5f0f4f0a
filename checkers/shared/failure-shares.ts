/** Compares how often something failed at the start of a run and at its end. */

/** A number of attempts, and how many of them failed. */
export interface Sample {
  readonly sent: number;
  readonly failed: number;
}

/** A difference proves damage if its probability by chance is below this value. */
export const significanceLevel = 0.001;

export const totalOf = (samples: readonly Sample[]): Sample => ({
  sent: samples.reduce((sum, { sent }) => sum + sent, 0),
  failed: samples.reduce((sum, { failed }) => sum + failed, 0),
});

/**
 * Returns true if a sample has a success, and no more failures than the start of the run explains. If the start had
 * no failure, the next attempt might still have been the first one.
 */
export function isAsAtStart(start: Sample, { sent, failed }: Sample): boolean {
  if (failed === sent) return false;
  if (start.failed === 0) return failed <= sent / (start.sent + 1);
  const share = start.failed / start.sent;
  const deviation = Math.sqrt(sent * share * (1 - share) * (1 + sent / start.sent));
  return failed <= sent * share + 2 * deviation;
}

/**
 * Returns the probability that at least this many of all failures fall into the end by chance. This is the one-sided
 * form of Fisher's exact test.
 */
export function chanceOfFailures(start: Sample, end: Sample): number {
  const { sent, failed } = totalOf([start, end]);
  const fewest = Math.max(0, end.sent - (sent - failed));
  // The weights are the logarithms of the hypergeometric probabilities, relative to that of the fewest failures.
  const weights = [0];
  for (let count = fewest; count < Math.min(failed, end.sent); count += 1) {
    const ratio = ((failed - count) * (end.sent - count)) / ((count + 1) * (sent - failed - end.sent + count + 1));
    weights.push((weights.at(-1) ?? 0) + Math.log(ratio));
  }
  const largest = weights.reduce((most, weight) => Math.max(most, weight));
  const sumFrom = (index: number) => weights.slice(index).reduce((sum, weight) => sum + Math.exp(weight - largest), 0);
  return sumFrom(end.failed - fewest) / sumFrom(0);
}
