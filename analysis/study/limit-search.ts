import { attemptsIn, type StudyRun } from "../../schema/study/record.ts";
import type { SearchRange } from "../../schema/study/search-range.ts";

/** The outcome of testing one value of the searched field. */
export interface Trial {
  readonly value: number;
  /** False if an objective was missed, or if several runs at this value were invalid. */
  readonly passed: boolean;
}

/**
 * The state of a limit search. `found`: the limit is within the range. `all`: even the highest value passes. `none`:
 * even the lowest value fails. `searching`: more runs are needed. `open`: more runs are needed, but the run budget is
 * used up.
 */
export interface LimitSearchResult {
  readonly state: "found" | "all" | "none" | "searching" | "open";
  /**
   * The lower end of the range that contains the limit with the probability {@link limitConfidence}, in the unit of the
   * searched field.
   */
  readonly low: number;
  readonly high: number;
  /** The value to run next. Absent if the search is finished. */
  readonly next?: number;
}

/** The probability that the reported range contains the true limit. */
export const limitConfidence = 0.9;

/**
 * The number of invalid runs at one value that count as a failure, because usually the drivers cannot offer more load.
 */
const invalidRunsPerFailure = 2;

/**
 * The candidate run-to-run standard deviations of the limit, as fractions of it. The limit is the value at which half
 * of all runs meet their objectives, but the steepness of that transition is unknown, so the model averages over these.
 * Larger ones have more weight, because a range that is too narrow is worse than a few extra runs.
 */
const candidateSpreads = [0.01, 0.03, 0.09, 0.25];
/** The probabilities that a run fails far below the limit, and passes far above it. */
const outlierProbability = { fail: 0.03, pass: 0.01 };
/**
 * The grid of candidate limits on a logarithmic scale: its step, and its margin beyond the ends of the search range.
 */
const logGridStep = 0.02;
const logGridMargin = Math.log(2);

/** Converts the runs of a search into trials, in order. A single invalid run is ignored. */
export function trialsOf(runs: readonly StudyRun[], { most }: Pick<SearchRange, "most">): Trial[] {
  const invalid = new Map<string, number>();
  return attemptsIn(runs).flatMap(({ settings, verdict }): Trial[] => {
    const text = settings[most] ?? "";
    const value = Number.parseFloat(text);
    if (verdict !== "invalid") return [{ value, passed: verdict === "pass" }];
    const count = (invalid.get(text) ?? 0) + 1;
    invalid.set(text, count);
    return count % invalidRunsPerFailure === 0 ? [{ value, passed: false }] : [];
  });
}

/**
 * Advances the search for the highest value that meets all objectives. It doubles the value until a run fails, then
 * bisects the posterior distribution of the limit, and finally tests both ends of the range. The prior is uniform on a
 * logarithmic scale. Because the range is a Bayesian credible interval, choosing each run adaptively does not bias it.
 */
export function search(trials: readonly Trial[], range: SearchRange): LimitSearchResult {
  const round = (value: number): number => Number.parseFloat(range.text(value));
  const inRange = (value: number): number => round(Math.min(range.to, Math.max(range.from, value)));
  const limits = posterior(trials, range);
  const at = (share: number): number => quantile(limits, share);
  const low = at((1 - limitConfidence) / 2);
  const high = at((1 + limitConfidence) / 2);
  const answer = { low: round(low), high: round(high) };
  const finish = (state: LimitSearchResult["state"]): LimitSearchResult => ({ state, ...answer });
  const continueWith = (value: number): LimitSearchResult =>
    trials.length >= range.runs ? finish("open") : { state: "searching", ...answer, next: inRange(value) };

  const highest = Math.max(0, ...trials.filter(({ passed }) => passed).map(({ value }) => value));
  if (trials.every(({ passed }) => passed)) {
    const atEnd = trials.filter(({ value }) => value >= range.to).length;
    return atEnd >= 2 ? finish("all") : continueWith(highest === 0 ? range.from : highest * 2);
  }
  if (low >= range.to) return finish("all");
  if (high <= range.from) return finish("none");
  if (high > low * (1 + range.precision)) return continueWith(at(0.5));
  const near = (value: number, end: number): boolean =>
    Math.abs(Math.log(value / end)) <= Math.log1p(range.precision) / 2;
  const below = trials.some(({ value, passed }) => passed && value <= answer.low * 1.001 && near(value, answer.low));
  const above = trials.some(({ value, passed }) => !passed && value >= answer.high * 0.999 && near(value, answer.high));
  if (!below && answer.low >= range.from) return continueWith(answer.low);
  if (!above && answer.high <= range.to) return continueWith(answer.high);
  return finish("found");
}

/** A candidate limit and its probability. */
interface LimitCandidate {
  readonly value: number;
  readonly share: number;
}

function posterior(trials: readonly Trial[], { from, to }: SearchRange): LimitCandidate[] {
  const first = Math.log(from) - logGridMargin;
  const count = Math.ceil((Math.log(to) + logGridMargin - first) / logGridStep);
  const weights = Array.from({ length: count }, (_, index) => {
    const limit = first + (index + 0.5) * logGridStep;
    const weight = candidateSpreads.reduce((sum, spread) => sum + spread * likelihood(trials, limit, spread), 0);
    return { value: Math.exp(limit), share: weight };
  });
  const all = weights.reduce((sum, { share }) => sum + share, 0);
  return weights.map(({ value, share }) => ({ value, share: share / all }));
}

const likelihood = (trials: readonly Trial[], limit: number, spread: number): number =>
  trials.reduce((product, { value, passed }) => {
    // With the factor 1.7, the logistic function approximates the normal CDF.
    const below = 1 / (1 + Math.exp((1.7 * (Math.log(value) - limit)) / spread));
    const pass = outlierProbability.pass + (1 - outlierProbability.pass - outlierProbability.fail) * below;
    return product * (passed ? pass : 1 - pass);
  }, 1);

function quantile(limits: readonly LimitCandidate[], share: number): number {
  let sum = 0;
  for (const limit of limits) {
    sum += limit.share;
    if (sum >= share) return limit.value;
  }
  return limits.at(-1)?.value ?? 0;
}
