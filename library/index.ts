/** The package `orrery`: defines, deploys and runs experiments, and analyzes and compares results. All exports are stable. */

import { resolve } from "node:path";
import { type CompareNamedOptions, compareNamed } from "../analysis/compare/comparison-input.ts";
import { analyseRun } from "../analysis/summary.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import type { Comparison } from "../schema/results/comparison.ts";
import type { Summary } from "../schema/results/summary.ts";
import type {
  CheckOptions,
  CheckResult,
  DeployOptions,
  ExperimentSource,
  Network,
  RunResult,
} from "./network-types.ts";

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
  ConnectorContext,
  CustomClient,
  CustomConnector,
  CustomMember,
  CustomRequest,
} from "../schema/systems/custom-connector.ts";
export type {
  CheckOptions,
  CheckResult,
  DeployOptions,
  ExperimentSource,
  Network,
  OrreryEvent,
  RunChanges,
  RunResult,
} from "./network-types.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

/**
 * Deploys a new network. `await using` destroys it at the end of the block, and `orrery gc` does if the program is killed.
 *
 * @throws InputError if the experiment is invalid, or a network of its name is deployed or in use
 */
export async function deploy(experiment: ExperimentSource, options: DeployOptions = {}): Promise<Network> {
  return await (await import("./network.ts")).deployTemporaryNetwork(experiment, options);
}

/** Runs an experiment once on a new network, and destroys that network. Every verdict is returned, not thrown. */
export async function run(experiment: ExperimentSource, options: DeployOptions = {}): Promise<RunResult> {
  const network = await deploy(experiment, options);
  return await network.run().finally(network.destroy);
}

/** Runs the standard scenarios of `orrery check`, always from the start. */
export async function check(experiment: ExperimentSource, options: CheckOptions = {}): Promise<CheckResult> {
  return await (await import("./network.ts")).runReportCard(experiment, options);
}

/**
 * Computes the summary and verdict of a run without writing any files.
 *
 * @param runFolder `results/<experiment>/<run-id>`
 * @throws InputError if the folder does not exist. Damaged results make the run invalid instead.
 */
export const analyse = async (runFolder: string): Promise<Summary> => (await analyseRun(runFolder)).summary;

/** Options for {@link compare}: those of `orrery compare`, plus the folders that hold runs and baselines. */
export interface CompareOptions extends CompareNamedOptions {
  /** @default "results" */
  readonly results?: string;
  /** @default "baselines" */
  readonly baselines?: string;
}

/**
 * Compares runs with a baseline without writing any files.
 *
 * @param baseline Run folders, `<experiment>/<run-id>`, or the name of a stored baseline
 * @param candidate The runs to evaluate, in the same formats as `baseline`
 * @throws InputError if a run or baseline does not exist, or if the runs are not comparable
 */
export async function compare(
  baseline: readonly string[],
  candidate: readonly string[],
  { results = "results", baselines = "baselines", ...options }: CompareOptions = {},
): Promise<Comparison> {
  const places = { results: resolve(results), baselines: resolve(baselines) };
  return (await compareNamed(baseline, candidate, places, options)).comparison;
}
