/** Turns a standard scenario into overrides of the experiment's fields. */
import { yamlList, yamlText } from "../advice/format-fix.ts";
import { experimentRulesOf } from "../checkers/experiment-rules.ts";
import type { Experiment } from "../experiment.ts";
import { faultTraits } from "../faults/faults.ts";
import { systemOf } from "../systems/index.ts";
import { anySuccessRatio, minimalObserve } from "./fault-objectives.ts";
import type { Settings } from "./record.ts";
import {
  haltObjectives,
  keptObjectives,
  requiresProgress,
  stageObjectives,
  toleratedHaltMs,
} from "./scenario-objectives.ts";
import type { StandardScenario } from "./standard-scenarios.ts";
import { mayHaveActions } from "./written-actions.ts";

/** The times of a standard scenario that depend on the speed of the network. */
export interface ScenarioTiming {
  /** The factor for the duration of the fault, the load before it, and the longest halt that it may cause. */
  readonly scale: number;
  /** The duration of the load after the fault. */
  readonly afterMs: number;
  /** The longest time without progress in the run without a fault. */
  readonly usualGapMs?: number | undefined;
}

/** The load before the fault at scale 1. The end of the run is compared with it. */
const leadMs = 5_000;

const seconds = (ms: number): string => `${Math.ceil(ms / 1000)}s`;

/** Returns when the fault starts and ends, and the duration of the measure phase. */
export function scenarioTimes({ fault, forMs = 0 }: StandardScenario, experiment: Experiment, timing: ScenarioTiming) {
  const { workload, recover = 0 } = experiment;
  const startMs = leadMs * timing.scale;
  const endMs = startMs + forMs * timing.scale;
  const stagesMs = "stages" in workload.arrival ? workload.arrival.stages.reduce((sum, { ms }) => sum + ms, 0) : 0;
  // The load must outlast the experiment's own deadline to show whether it is met.
  return { startMs, endMs, measureMs: Math.max(stagesMs, endMs + timing.afterMs + (fault ? recover : 0)) };
}

export function standardSettings(scenario: StandardScenario, experiment: Experiment, timing: ScenarioTiming): Settings {
  const { fault } = scenario;
  const { network } = experiment;
  const system = systemOf(network);
  const { startMs, endMs, measureMs } = scenarioTimes(scenario, experiment, timing);
  const times =
    fault && faultTraits[fault.kind].startsLate
      ? { at: seconds(endMs) }
      : { at: seconds(startMs), ...(endMs > startMs && { for: seconds(endMs - startMs) }) };

  const checkers = experimentRulesOf(system).map((checker) => ({
    metrics: Object.keys(checker.metrics),
    settings: checker.scenarioSettings?.(experiment, fault?.kind, measureMs),
  }));
  const measured = checkers.flatMap(({ metrics, settings }) => (settings === null ? [] : metrics));
  const stage =
    scenario.requiresService && scenario.leavesQuorum
      ? downtimeStage(experiment, startMs + toleratedHaltMs * timing.scale, endMs)
      : undefined;
  const objectives = [
    ...keptObjectives(experiment, measured, fault),
    ...(requiresProgress(scenario, experiment) ? haltObjectives(scenario, experiment, timing.scale) : []),
    ...(stage?.objectives ?? []),
    ...(fault ? [anySuccessRatio] : []),
  ];
  // A group on neither side of a partition could bridge it.
  const undeclared = (system.groups?.(network) ?? []).filter(({ relays }) => relays === undefined);
  return Object.assign(
    {
      ...Object.fromEntries(undeclared.map(({ name }) => [`network.groups.${name}.relays`, "true"])),
      ...(stage && { "workload.arrival": yamlText(stage.arrival) }),
      "workload.phases.measure": seconds(measureMs),
      faults: yamlList(fault ? [{ ...times, ...fault }] : []),
      ...(mayHaveActions(experiment) && { actions: "[]" }),
      // Otherwise, the scenario's bound on a halt during its fault would declare such halts to be normal after it.
      ...(fault && timing.usualGapMs && experiment.usualGap === undefined && { usualGap: `${timing.usualGapMs}ms` }),
      objectives: yamlList(objectives),
      observe: yamlText(minimalObserve(experiment)),
    },
    ...checkers.map(({ settings }) => settings),
  );
}

/** Divides a constant rate into stages, so that objectives can judge a period of the downtime alone. */
function downtimeStage(experiment: Experiment, fromMs: number, toMs: number) {
  const { arrival } = experiment.workload;
  if (!("rate" in arrival) || "stages" in arrival || arrival.peaks !== undefined) return undefined;
  const name = "downtime";
  const rate = `${arrival.rate}/s`;
  const stages = [
    { rate, for: seconds(fromMs) },
    { name, rate, for: seconds(toMs - fromMs) },
    { rate, for: "1s" },
  ];
  const objectives = stageObjectives(experiment, name, (arrival.rate * (toMs - fromMs)) / 1000);
  return { arrival: { stages, process: arrival.process }, objectives };
}
