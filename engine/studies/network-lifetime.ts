/** Decides when a study keeps or destroys a network that it deployed. */

import { isValidApartFromFaults, violationFindings } from "../../analysis/fault-search/run-findings.ts";
import { runsLeft } from "../../analysis/study/next-run.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { hasTwins, type LoadedStudy, needsOwnNetwork } from "../../schema/study/load.ts";
import type { StudyRun } from "../../schema/study/record.ts";
import type { ParallelOptions } from "../session.ts";

export interface LifetimeOptions extends ParallelOptions {
  readonly budget?: number;
  readonly destroy?: boolean;
  /** Stops at the first failed run and keeps its network. */
  readonly keepFailed?: boolean;
}

/** Faults that Orrery chooses, and twins (duplicated members), can leave the network damaged. */
export const destroysAtEnd = (study: LoadedStudy, { destroy }: LifetimeOptions): boolean =>
  destroy === true || needsOwnNetwork(study) || hasTwins(study);

/** Returns true if `--keep-failed` stops at a run. A limit search misses objectives on purpose, so these do not count. */
export function isFailureToKeep(study: LoadedStudy, { verdict, violations, seen }: StudyRun): boolean {
  if (study.break !== undefined) return seen !== undefined && seen.broken.length > 0;
  return violations !== undefined || (verdict === "fail" && study.find === undefined);
}

/**
 * Returns true if it is certain that neither another run nor the user gets the network after a run with this result.
 *
 * @param earlier The runs before that run
 */
export function isDestroyedAfter(
  study: LoadedStudy,
  options: LifetimeOptions,
  earlier: readonly StudyRun[],
  summary: Summary,
): boolean {
  if (options.keepFailed === true) return false;
  const { verdict } = summary;
  if (study.scenarios !== undefined) return verdict !== "pass";
  const hasViolation = violationFindings(summary).length > 0;
  if (study.break !== undefined) return hasViolation || verdict === "fail" || !isValidApartFromFaults(summary);
  if (hasTwins(study) || (hasViolation && options.destroy === true)) return true;
  // The remaining cases depend on whether another run follows in the same slot.
  if ((options.parallel ?? 1) !== 1) return false;
  if (study.find !== undefined || options.budget !== undefined || verdict === "invalid") return false;
  const left = study.points.reduce((sum, { settings }) => sum + runsLeft(settings, earlier, study.repeat), 0);
  return left > 1 ? hasViolation : options.destroy === true;
}
