/** The objectives of a standard scenario: those of the experiment that still apply, and the scenario's own. */
import { experimentRulesOf } from "../checkers/experiment-rules.ts";
import type { Experiment } from "../experiment.ts";
import { parseMetric } from "../objectives/metrics.ts";
import { minSuccessRatio } from "../objectives/sample-requirements.ts";
import { systemOf } from "../systems/index.ts";
import { faultIndependentObjectives, type WrittenObjective, writtenObjective } from "./fault-objectives.ts";
import type { StandardScenario } from "./standard-scenarios.ts";

/** The longest halt that a fault may cause if it leaves a quorum. It must be shorter than the faults that last. */
export const toleratedHaltMs = 20_000;

/** Returns the metric of the longest time without progress in a network with blocks. */
export const blockGapMetricOf = ({ network }: Experiment): string | undefined =>
  experimentRulesOf(systemOf(network)).find(({ stall }) => stall)?.stall?.metric;

/** Returns the metric of the longest time without progress. */
export const haltMetricOf = (experiment: Experiment): string => blockGapMetricOf(experiment) ?? "halt";

/**
 * Returns true if a scenario requires progress during its fault. Under a closed load, all users can wait for an isolated
 * member, so only blocks can show progress during a link fault.
 */
export function requiresProgress({ leavesQuorum, fault }: StandardScenario, experiment: Experiment): boolean {
  const canBlockUsers = fault !== undefined && "links" in fault && "users" in experiment.workload.arrival;
  return leavesQuorum === true && (!canBlockUsers || blockGapMetricOf(experiment) !== undefined);
}

/** Returns the bounds on a halt. A stricter objective of the experiment replaces the scenario's limit. */
export function haltObjectives({ fault }: StandardScenario, experiment: Experiment, scale: number): WrittenObjective[] {
  const metric = haltMetricOf(experiment);
  const own = experiment.objectives.flatMap((one) => (one.metric === metric ? (one.max ?? []) : []));
  const maxMs = Math.min(toleratedHaltMs * scale, ...own);
  const ofCheckers = experimentRulesOf(systemOf(experiment.network)).flatMap(
    (checker) => (fault && checker.scenarioObjectives?.(fault.kind, maxMs)) ?? [],
  );
  return [{ metric, max: `${maxMs / 1000}s` }, ...ofCheckers];
}

/**
 * Returns the experiment's objectives that apply to a scenario. They include the shares of writes that a checker requires
 * to reach the members, because some systems have no property for their data.
 *
 * @param measured The metrics of the checkers that can measure in this scenario
 */
export function keptObjectives(
  experiment: Experiment,
  measured: readonly string[],
  fault: StandardScenario["fault"],
): WrittenObjective[] {
  const hasFault = fault !== undefined;
  const independent = faultIndependentObjectives(experiment, hasFault ? [fault] : []);
  const needsFault = (metric: string) => parseMetric(metric, systemOf(experiment.network))?.definition?.ofFaults;
  const shares = experiment.objectives.filter(
    ({ kind, metric, min }) =>
      kind === "ratio" &&
      min !== undefined &&
      (measured.includes(metric) || (!hasFault && /^(?!writes\.).*success_ratio$/.test(metric))),
  );
  return experiment.objectives
    .filter((one) => (independent.includes(one) || shares.includes(one)) && (hasFault || !needsFault(one.metric)))
    .map(writtenObjective);
}

/** A short stage has too few operations for a higher bound. */
const highestStageRatio = 0.9;
const leastStageOperations = 10;

/**
 * Returns the success ratios that a stage needs in which the network has had time to replace a member. Without them, a
 * network would pass as long as some writes succeed, even if all reads or some keys are unavailable.
 *
 * @param operations The number of operations that are due in the stage
 */
export function stageObjectives(
  { workload, objectives }: Experiment,
  during: string,
  operations: number,
): WrittenObjective[] {
  const ownBound = (metric: string) => objectives.find((one) => one.metric === metric)?.min;
  const overall = ownBound("success_ratio") ?? minSuccessRatio;
  const weights = Object.entries<number | undefined>(workload.operations);
  const total = weights.reduce((sum, [, weight = 0]) => sum + weight, 0);
  const bounds = weights
    .filter(([, weight = 0]) => (operations * weight) / total >= leastStageOperations)
    .map(([name]) => `${name}.success_ratio`)
    .map((metric) => ({ metric, min: ownBound(metric) ?? Math.min(overall, minSuccessRatio) }));
  return [...bounds, ...(overall > minSuccessRatio ? [{ metric: "success_ratio", min: overall }] : [])].map(
    ({ metric, min }) => ({ metric, during, min: Math.min(min, highestStageRatio) }),
  );
}
