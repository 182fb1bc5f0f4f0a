import type { SearchRange } from "../../schema/study/quantities.ts";
import type { StudyRun } from "../../schema/study/record.ts";

/** Runs at one value: did all go well? */
export interface Trial {
  readonly value: number;
  /** False where an objective was missed, or where no run was valid in several attempts. */
  readonly passed: boolean;
}

/**
 * The result of a search. `found`: the limit is in the range. `all`: the highest value is no limit yet. `none`: the lowest
 * is too much. `searching`: more runs are needed; `open`: so many are not allowed.
 */
export interface SearchResult {
  readonly state: "found" | "all" | "none" | "searching" | "open";
  /** Range of the limit in the unit of the ends; it holds the limit with {@link confidence}. */
  readonly low: number;
  readonly high: number;
  /** Value to run next; absent when the search is over. */
  readonly next?: number;
}

/** Share of searches whose range holds the true limit. */
export const confidence = 0.9;

/** Invalid runs at one value that count as a limit: usually the drivers can offer no more. */
const invalidForLimit = 2;

/**
 * The limit is the value at which half of all runs meet their objectives. How steeply that share falls is unknown, so several
 * spreads are weighed: standard deviations of the limit from run to run, as shares of it. Large ones count more, since a range
 * that is too narrow is worse than a few runs too many.
 */
const spreads = [0.01, 0.03, 0.09, 0.25];
/** Chances that a run fails far below the limit, and passes far above it. */
const accident = { fail: 0.03, pass: 0.01 };
/** Steps of the grid of possible limits, in logarithms, and how far it reaches beyond the ends of the search. */
const step = 0.02;
const beyond = Math.log(2);

/** Runs of a search as trials, in order; single invalid runs say nothing. */
export function trialsOf(runs: readonly StudyRun[], { most }: Pick<SearchRange, "most">): Trial[] {
  const invalid = new Map<string, number>();
  return runs.flatMap(({ settings, verdict }): Trial[] => {
    const text = settings[most] ?? "";
    const value = Number.parseFloat(text);
    if (verdict !== "invalid") return [{ value, passed: verdict === "pass" }];
    const count = (invalid.get(text) ?? 0) + 1;
    invalid.set(text, count);
    return count % invalidForLimit === 0 ? [{ value, passed: false }] : [];
  });
}

/**
 * Finds the highest value with which all objectives are met: by doubling until a run fails, then by halving the range that
 * Bayes' rule leaves, then by runs at both of its ends. The range is that of the limit's posterior distribution, with an
 * even prior over the logarithm of the values; so it does not matter that each run was chosen by those before it.
 */
export function search(trials: readonly Trial[], range: SearchRange): SearchResult {
  const round = (value: number): number => Number.parseFloat(range.text(value));
  const inRange = (value: number): number => round(Math.min(range.to, Math.max(range.from, value)));
  const limits = posterior(trials, range);
  const at = (share: number): number => quantile(limits, share);
  const low = at((1 - confidence) / 2);
  const high = at((1 + confidence) / 2);
  const answer = { low: round(low), high: round(high) };
  const over = (state: SearchResult["state"]): SearchResult => ({ state, ...answer });
  const go = (value: number): SearchResult =>
    trials.length >= range.runs ? over("open") : { state: "searching", ...answer, next: inRange(value) };

  const highest = Math.max(0, ...trials.filter(({ passed }) => passed).map(({ value }) => value));
  if (trials.every(({ passed }) => passed)) {
    const atEnd = trials.filter(({ value }) => value >= range.to).length;
    return atEnd >= 2 ? over("all") : go(highest === 0 ? range.from : highest * 2);
  }
  if (low >= range.to) return over("all");
  if (high <= range.from) return over("none");
  if (high > low * (1 + range.precision)) return go(at(0.5));
  const near = (value: number, end: number): boolean =>
    Math.abs(Math.log(value / end)) <= Math.log1p(range.precision) / 2;
  const below = trials.some(({ value, passed }) => passed && value <= answer.low * 1.001 && near(value, answer.low));
  const above = trials.some(({ value, passed }) => !passed && value >= answer.high * 0.999 && near(value, answer.high));
  if (!below && answer.low >= range.from) return go(answer.low);
  if (!above && answer.high <= range.to) return go(answer.high);
  return over("found");
}

/** A possible limit and its probability. */
interface Limit {
  readonly value: number;
  readonly share: number;
}

function posterior(trials: readonly Trial[], { from, to }: SearchRange): Limit[] {
  const first = Math.log(from) - beyond;
  const count = Math.ceil((Math.log(to) + beyond - first) / step);
  const weights = Array.from({ length: count }, (_, index) => {
    const limit = first + (index + 0.5) * step;
    const weight = spreads.reduce((sum, spread) => sum + spread * likelihood(trials, limit, spread), 0);
    return { value: Math.exp(limit), share: weight };
  });
  const all = weights.reduce((sum, { share }) => sum + share, 0);
  return weights.map(({ value, share }) => ({ value, share: share / all }));
}

const likelihood = (trials: readonly Trial[], limit: number, spread: number): number =>
  trials.reduce((product, { value, passed }) => {
    const below = 1 / (1 + Math.exp((1.7 * (Math.log(value) - limit)) / spread)); // close to a normal distribution
    const pass = accident.pass + (1 - accident.pass - accident.fail) * below;
    return product * (passed ? pass : 1 - pass);
  }, 1);

function quantile(limits: readonly Limit[], share: number): number {
  let sum = 0;
  for (const limit of limits) {
    sum += limit.share;
    if (sum >= share) return limit.value;
  }
  return limits.at(-1)?.value ?? 0;
}
