import { yamlList, yamlText } from "../../schema/advice/format-fix.ts";
import type { ViolationKind } from "../../schema/checkers/definition.ts";
import { experimentRulesOf } from "../../schema/checkers/experiment-rules.ts";
import { checkersOf, violationKinds } from "../../schema/checkers/registry.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { crossFieldProblems } from "../../schema/experiment-problems.ts";
import { lateStartKinds } from "../../schema/faults/faults.ts";
import { parseMetric } from "../../schema/objectives/metrics.ts";
import type { WrittenFault } from "../../schema/study/fault-choices.ts";
import {
  anySuccessRatio,
  faultIndependentObjectives,
  holdsDuringFaults,
  minimalObserve,
  type WrittenObjective,
  writtenObjective,
} from "../../schema/study/fault-objectives.ts";
import type { FaultSearchRange } from "../../schema/study/load.ts";
import { mayHaveActions } from "../../schema/study/written-actions.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { metricSlug } from "./run-findings.ts";
import { type BaseExperiment, toSecondsString } from "./schedule.ts";

/** Returns the objective that a violation misses, as a user would write it. */
function objectiveOf(
  { metric, min, max }: Omit<ViolationKind, "description">,
  experiment: Experiment,
): WrittenObjective {
  const unit = { duration: "ms", rate: "/s" }[String(parseMetric(metric, systemOf(experiment.network))?.kind)];
  const written = (bound: number) => (unit === undefined ? bound : `${bound}${unit}`);
  return { metric, ...(min !== undefined && { min: written(min) }), ...(max !== undefined && { max: written(max) }) };
}

/** The lowest `recover` that an experiment accepts. The search's default comes from a checker, and can be shorter. */
const shortestRecoverMs = 5_000;

/**
 * Returns the base experiment of a fault search. It keeps only the objectives that must hold despite faults.
 */
export function baseExperiment(
  experiment: Experiment,
  search?: Pick<FaultSearchRange, "choices" | "recover" | "crashPoints">,
): BaseExperiment {
  const { arrival, phases } = experiment.workload;
  const { choices = [], recover } = search ?? {};
  const load =
    "users" in arrival
      ? { path: "workload.arrival.users", amount: arrival.users, unit: "" }
      : "stages" in arrival
        ? undefined
        : { path: "workload.arrival.rate", amount: arrival.rate, unit: "/s" };
  const kinds = choices.flatMap(({ fault, mayLast }) => (mayLast ? [fault.kind, ...lateStartKinds] : [fault.kind]));
  if (search?.crashPoints) kinds.push("disk");
  return {
    settings: {
      ...(kinds.length > 0 && { prepareFor: yamlText([...new Set(kinds)]) }),
      "workload.phases.warmup": toSecondsString(Math.min(phases.warmup, 3_000)),
      ...(mayHaveActions(experiment) && { actions: "[]" }),
      observe: yamlText(minimalObserve(experiment)),
      stopOnViolation: "true",
      ...(recover !== undefined && { recover: `${Math.max(recover, shortestRecoverMs) / 1000}s` }),
      objectives: yamlList([...faultIndependentObjectives(experiment).map(writtenObjective), anySuccessRatio]),
    },
    ...(load && { load }),
    ...waivers(experiment),
    ...smallerNetwork(experiment),
  };
}

/**
 * Some properties can only be checked with a specific fault. Runs with other faults waive them, or these runs would all
 * be inconclusive.
 */
function waivers({ network, waive = [] }: Experiment): Pick<BaseExperiment, "waive"> {
  const system = systemOf(network);
  const waivedWith = (faults: readonly WrittenFault[]) =>
    experimentRulesOf(system).flatMap((checker) => checker.waivedInSearch?.(system, faults) ?? []);
  return waivedWith([]).length === 0 ? {} : { waive: (faults) => [...new Set([...waive, ...waivedWith(faults)])] };
}

/** The smallest network in which a majority remains while one member is down. */
const minMembers = 3;

/**
 * Returns a smaller variant of the network, if one field sets the member count and no other setting requires all
 * members.
 */
function smallerNetwork(experiment: Experiment): Pick<BaseExperiment, "smaller"> {
  const { network } = experiment;
  const { members, validators } = systemOf(network);
  if (validators?.twins.length) return {}; // With fewer members, the twins would have a larger share of the weight.
  const all = members(network);
  const withMinMembers = (field: string) => ({ ...network, [field]: minMembers });
  const setsMembers = ([field, value]: [string, unknown]) =>
    value === all && members(withMinMembers(field)) === minMembers;
  const field = Object.entries(network).find(setsMembers)?.[0];
  if (field === undefined || all <= minMembers) return {};
  const smaller = { ...experiment, network: withMinMembers(field) } as Experiment;
  // Problems in faults, actions and objectives are ignored, because the search replaces these sections.
  const needsAll = crossFieldProblems(smaller).some(({ path }) => !/^(faults|actions|objectives)/.test(path));
  return needsAll ? {} : { smaller: { path: `network.${field}`, members: minMembers } };
}

/** The time by which a halt should exceed its objective, because the search can only estimate when it begins. */
const quietMarginMs = 4_000;

/** Returns how long a halt during a fault must last to miss an objective, or undefined if no objective limits it. */
export function quietMsOf(experiment: Experiment): number | undefined {
  const limits = experiment.objectives.flatMap(({ metric, max }) =>
    holdsDuringFaults(metric, experiment) ? (max ?? []) : [],
  );
  return limits.length === 0 ? undefined : Math.max(...limits) + quietMarginMs;
}

/** Returns the objectives of the experiment that reproduces a finding: the one that it misses, if the finding has a metric. */
export function reproducerObjectives(what: string, experiment: Experiment): string {
  const kinds = violationKinds(checkersOf(systemOf(experiment.network)));
  const kind = what === "crash" ? { metric: "restarts", max: 0 } : kinds.get(what);
  const name = metricSlug(kind?.metric ?? what);
  const own = faultIndependentObjectives(experiment).filter(({ metric }) => metricSlug(metric) === name);
  if (own.length > 0 || kind?.metric === undefined) return yamlList(own.map(writtenObjective));
  return yamlList([objectiveOf({ ...kind, metric: kind.metric }, experiment)]);
}
