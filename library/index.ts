/** The package `orrery`: experiments as values, results as data. All that is exported here is a promise to its users. */

import { resolve } from "node:path";
import { type CompareNamedOptions, compareNamed } from "../analysis/compare/comparison-input.ts";
import { analyseRun } from "../analysis/summary.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import type { Comparison } from "../schema/results/comparison.ts";
import type { Summary } from "../schema/results/summary.ts";

export { InputError, type Problem } from "../schema/errors.ts";
export type { Experiment, WrittenExperiment } from "../schema/experiment.ts";
export {
  type Changes,
  defineExperiment,
  type LoadedExperiment,
  loadExperiment as readExperiment,
} from "../schema/load.ts";
export type { Comparison } from "../schema/results/comparison.ts";
export type { Summary } from "../schema/results/summary.ts";
export type {
  CustomClient,
  CustomConnector,
  CustomMember,
  CustomRequest,
} from "../schema/systems/custom-connector.ts";

registerBuiltInCheckers();

/**
 * Judges the results of a run, and writes nothing.
 *
 * @param runFolder `results/<experiment>/<run-id>`
 * @throws InputError when there is no such folder; damaged results make the run invalid
 */
export const analyse = async (runFolder: string): Promise<Summary> => (await analyseRun(runFolder)).summary;

/** Settings of {@link compare}: what `orrery compare` takes, and where runs and baselines are. */
export interface CompareOptions extends CompareNamedOptions {
  /** @default "results" */
  readonly results?: string;
  /** @default "baselines" */
  readonly baselines?: string;
}

/**
 * Compares runs with a baseline, and writes nothing.
 *
 * @param baseline Run folders, `<experiment>/<run-id>`, or the name of a stored baseline
 * @param candidate The same
 * @throws InputError when one of them is not there, or they cannot be compared
 */
export async function compare(
  baseline: readonly string[],
  candidate: readonly string[],
  { results = "results", baselines = "baselines", ...options }: CompareOptions = {},
): Promise<Comparison> {
  const places = { results: resolve(results), baselines: resolve(baselines) };
  return (await compareNamed(baseline, candidate, places, options)).comparison;
}
