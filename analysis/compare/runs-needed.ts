import { normalQuantile, rankTestWithShift, type Stratum } from "./rank-test.ts";

/** The statistical power: the probability that a comparison with the recommended number of runs is conclusive. */
const power = 0.8;
/** The largest number of additional runs per side that is worth recommending. */
const maxAdditionalRuns = 100;

/**
 * Returns the runs per side that a one-sided rank test needs to be significant at `alpha` with 80 % power.
 * `superiority` is the probability that a value of one side exceeds a value of the other. Uses the formula for equal
 * sample sizes by Noether (JASA 82, 1987).
 */
export function noetherRuns(superiority: number, alpha: number): number {
  const z = normalQuantile(1 - alpha) + normalQuantile(power);
  return z ** 2 / (6 * (superiority - 0.5) ** 2);
}

/**
 * Returns the minimum number of runs per side at which a rank test can be significant, which requires that the two
 * sides do not overlap.
 */
export function minRunsForSignificance(alpha: number): number {
  let runs = 1;
  let ways = 2; // The number of ways to choose one side's values from all values.
  while (1 / ways > alpha) {
    runs += 1;
    ways *= (2 * (2 * runs - 1)) / runs;
  }
  return runs;
}

/**
 * Estimates the additional runs per side that would decide an unclear metric, assuming that the observed change is the
 * true one. If the change reaches the margin, the goal is to show that it is significant. Otherwise, the goal is to
 * rule out a change as large as the margin. Returns null if more than 100 runs would be needed.
 */
export function estimateAdditionalRuns(
  { strata, margin }: { readonly strata: readonly Stratum[]; readonly margin: number },
  shift: number,
  { alpha, tests }: { readonly alpha: number; readonly tests: number },
): number | null {
  const matters = Math.abs(shift) >= margin;
  const level = matters ? alpha / (2 * tests) : alpha;
  const { u, pairs } = rankTestWithShift(strata, matters ? 0 : margin);
  const needed = Math.max(minRunsForSignificance(level), noetherRuns(u / pairs, level));
  const runsOf = (side: keyof Stratum): number => strata.reduce((sum, stratum) => sum + stratum[side].length, 0);
  const more = Math.ceil(needed) - Math.min(runsOf("first"), runsOf("second"));
  return more > maxAdditionalRuns ? null : Math.max(1, more);
}
