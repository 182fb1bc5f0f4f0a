import type { Comparison, RunRecord } from "../../schema/results/comparison.ts";
import { allFinished } from "../all-finished.ts";
import { type CompareOptions, compareRuns } from "./compare.ts";
import { defaultSignificanceOptions } from "./significance.ts";

/** Executes the given number of valid runs of a version and returns their records. */
export type VersionRunner = (version: string, runs: number) => Promise<readonly RunRecord[]>;

/** Settings of a bisection. */
export interface BisectOptions extends CompareOptions {
  /** The initial number of runs per version. It can grow to `maxRuns`. */
  readonly runs: number;
  readonly maxRuns: number;
  /** Called after each comparison. */
  readonly onStep?: (step: BisectStep) => void;
}

/** The comparison of one version with the known good version. */
export interface BisectStep {
  readonly version: string;
  readonly outcome: Comparison["outcome"];
  /** The number of runs of this version that the outcome is based on. */
  readonly runs: number;
  readonly comparison: Comparison;
}

export interface BisectResult<Step = BisectStep> {
  /**
   * `found`: the first bad version is known. `narrowed`: it is one of several versions that could not be classified.
   * `none`: the bad version is no worse than the good one. `inconclusive`: the comparison of the bad version with the
   * good one was inconclusive.
   */
  readonly outcome: "found" | "narrowed" | "none" | "inconclusive";
  /** The candidates for the first bad version, in order. It has one entry for `found` and is empty for `none`. */
  readonly among: readonly string[];
  readonly steps: readonly Step[];
}

/** The maximum number of comparisons per version: the initial one, and two more with additional runs. */
const maxComparisonsPerVersion = 3;

/**
 * Finds the first version whose metrics are worse than those of the first in the list.
 *
 * @param versions At least two versions in order, the good one first and the bad one last
 */
export async function bisect(
  versions: readonly string[],
  runVersion: VersionRunner,
  options: BisectOptions,
): Promise<BisectResult> {
  const steps: BisectStep[] = [];
  const judgeVersion = createVersionComparer(versions[0] ?? "", runVersion, options);
  const outcomeOf = async (version: string): Promise<Comparison["outcome"]> => {
    const step = await judgeVersion(version);
    steps.push(step);
    options.onStep?.(step);
    return step.outcome;
  };
  return { ...(await searchVersions(versions, outcomeOf)), steps };
}

/**
 * Uses binary search to find the first version with a regression. The last version is judged first, because there is
 * nothing to find if it passes. A version without a clear outcome is skipped in favor of its nearest neighbor.
 *
 * @param atOnce Returns the number of versions to judge side by side. They divide the remaining range evenly.
 */
export async function searchVersions(
  versions: readonly string[],
  outcomeOf: (version: string) => Promise<Comparison["outcome"]>,
  atOnce = () => 1,
): Promise<Omit<BisectResult, "steps">> {
  const last = await outcomeOf(versions.at(-1) ?? "");
  if (last !== "regression") {
    return {
      outcome: last === "pass" ? "none" : "inconclusive",
      among: last === "pass" ? [] : versions.slice(1),
    };
  }
  let good = 0;
  let bad = versions.length - 1;
  const unclear = new Set<number>();
  for (;;) {
    const next = nextVersions(good, bad, unclear, atOnce());
    if (next.length === 0) break;
    const judged = await allFinished(
      next.map(async (index) => [index, await outcomeOf(versions[index] ?? "")] as const),
    );
    for (const [index, outcome] of judged) {
      if (outcome === "regression") {
        bad = index;
        break; // The later versions cannot be the first bad one.
      }
      if (outcome === "pass") good = index;
      else unclear.add(index);
    }
  }
  const among = versions.slice(good + 1, bad + 1);
  return { outcome: among.length === 1 ? "found" : "narrowed", among };
}

/** Returns up to `count` ascending indices that divide the range from `good` to `bad` evenly, skipping inconclusive versions. */
function nextVersions(good: number, bad: number, unclear: ReadonlySet<number>, count: number): number[] {
  const open = Array.from({ length: bad - good - 1 }, (_, index) => good + 1 + index).filter(
    (index) => !unclear.has(index),
  );
  const nearest = Array.from({ length: count }, (_, part) => {
    const place = good + ((bad - good) * (part + 1)) / (count + 1);
    return open.toSorted((a, b) => Math.abs(a - place) - Math.abs(b - place))[0];
  });
  return open.filter((index) => nearest.includes(index));
}

/**
 * Returns a function that compares a version with the good one, adding runs of both while the result is inconclusive.
 * Repeated testing increases the false positive rate, so alpha is divided among the comparisons (Bonferroni
 * correction).
 */
function createVersionComparer(
  good: string,
  runVersion: VersionRunner,
  options: BisectOptions,
): (version: string) => Promise<BisectStep> {
  const known = new Map<string, readonly RunRecord[]>();
  const alpha = (options.alpha ?? defaultSignificanceOptions.alpha) / maxComparisonsPerVersion;
  const runsOf = async (version: string, wanted: number): Promise<readonly RunRecord[]> => {
    const before = known.get(version) ?? [];
    const runs = before.length < wanted ? [...before, ...(await runVersion(version, wanted - before.length))] : before;
    known.set(version, runs);
    return runs;
  };
  return async (version) => {
    let wanted = options.runs;
    for (let attempt = 1; ; attempt += 1) {
      const baseline = { runs: await runsOf(good, wanted) };
      const candidate = { runs: await runsOf(version, wanted) };
      const comparison = compareRuns(baseline, candidate, { ...options, alpha });
      const { outcome } = comparison;
      if (outcome !== "inconclusive" || attempt === maxComparisonsPerVersion || wanted >= options.maxRuns) {
        return { version, outcome, runs: candidate.runs.length, comparison };
      }
      wanted = Math.min(options.maxRuns, wanted + (comparison.more_runs ?? wanted));
    }
  };
}
