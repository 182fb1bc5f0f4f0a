import { sampleOf } from "../advice/field-advice.ts";
import { orMore, type ValidationFinding } from "../advice/fixes.ts";
import { rulesOfMetric } from "../checkers/experiment-rules.ts";
import type { Edit } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import { faultOccurrences } from "../faults/timing.ts";
import { schemaNodesAt, writtenJsonSchema } from "../json-schema.ts";
import { endpointGroups } from "../placement/endpoint-groups.ts";
import { scrapeIntervalMs } from "../results/telemetry-files.ts";
import type { AnySystem } from "../systems/index.ts";
import {
  type ExpectedOperations,
  expectedOperations,
  maxExpectedOperations,
  minExpectedOperations,
} from "../workload/expected-load.ts";
import { levelsOf, namedWindows, type TimeWindow, totalDurationMs } from "../workload/rate-over-time.ts";
import { type PercentileName, percentileNames } from "./metric-names.ts";
import { parseMetric } from "./metrics.ts";
import type { Objective } from "./objectives.ts";
import { failoverOperations, failoverRequirements, judgedOperations, operationsNeeded } from "./sample-requirements.ts";

type Advice = Pick<ValidationFinding, "rule" | "fix">;

/** An objective with its path in the experiment file. */
type ObjectiveWithPath = Objective & { readonly place: string };

/** Returns a problem for each objective that no run of this experiment could evaluate. */
export const objectiveProblems = (experiment: Experiment, system: AnySystem): ValidationFinding[] =>
  collectObjectiveFindings(experiment, (objective) => {
    const unknown = unknownStageProblems(experiment, objective);
    if (unknown.length > 0) return unknown;
    if (objective.promql !== undefined) return tooFewEvaluationsProblems(experiment, objective);
    if (objective.log !== undefined) return [];
    const missing = missingDataProblems(experiment, system, objective);
    if (missing.length > 0) return missing;
    const few = findOperationShortfall(experiment, system, objective);
    return [...(few?.isSure ? [few.advice] : []), ...undetectableOutageProblems(objective)];
  });

/** Returns the time windows of all load stages with the given name. */
const stageWindows = (name: string, { workload: { arrival, phases } }: Experiment): TimeWindow[] =>
  namedWindows(name, levelsOf(arrival, phases), phases);

/** Returns the time windows that an objective covers: those of its stage, or else the measure phase. */
const objectiveWindows = (experiment: Experiment, stage: string | undefined): readonly TimeWindow[] => {
  const { warmup, measure } = experiment.workload.phases;
  return stage === undefined ? [{ fromMs: warmup, toMs: warmup + measure }] : stageWindows(stage, experiment);
};

function unknownStageProblems(experiment: Experiment, { stage, place }: ObjectiveWithPath): ValidationFinding[] {
  if (stage === undefined || stageWindows(stage, experiment).length > 0) return [];
  const levels = levelsOf(experiment.workload.arrival, experiment.workload.phases);
  const names = new Set(typeof levels === "number" ? [] : levels.flatMap(({ name }) => name ?? []));
  const path = `${place}.during`;
  const fix = [...[...names].map((name) => ({ [path]: name })), { [path]: null }];
  return [{ path, rule: `no stage of the load is named ${JSON.stringify(stage)}.`, fix }];
}

function tooFewEvaluationsProblems(experiment: Experiment, { stage, place }: ObjectiveWithPath): Advice[] {
  const durationMs = totalDurationMs(objectiveWindows(experiment, stage));
  if (durationMs >= 2 * scrapeIntervalMs) return [];
  const what = stage === undefined ? "the measure phase has" : `${stage} lasts`;
  return [
    {
      rule: `expressions have a value every ${scrapeIntervalMs / 1000} s, and ${what} ${durationMs / 1000} s.`,
      fix:
        stage === undefined
          ? { "workload.phases.measure": orMore(`${(2 * scrapeIntervalMs) / 1000}s`) }
          : { [`${place}.during`]: null },
    },
  ];
}

/** Returns warnings about objectives that a run may be unable to evaluate or meet. */
export const objectiveWarnings = (experiment: Experiment, system: AnySystem): ValidationFinding[] =>
  collectObjectiveFindings(experiment, (objective) => {
    const few = findOperationShortfall(experiment, system, objective);
    return [
      ...(few === undefined || few.isSure ? [] : [few.advice]),
      ...lateFaultWarnings(experiment, objective),
      ...unreachableRateWarnings(experiment, system, objective),
    ];
  });

/** Returns a warning if an objective requires a higher rate than the load offers, which no network could reach. */
function unreachableRateWarnings(
  experiment: Experiment,
  system: AnySystem,
  { metric, min, stage, place }: ObjectiveWithPath,
): Advice[] {
  const { operations, arrival } = experiment.workload;
  if (!("rate" in arrival) || min === undefined || parseMetric(metric, system)?.measure !== "rate") return [];
  const names = judgedOperations(metric, system, Object.keys(operations));
  const time = objectiveWindows(experiment, stage);
  const expected = expectedOperations(experiment, system, names, time);
  const seconds = totalDurationMs(time) / 1000;
  if (expected === undefined || maxExpectedOperations(expected) / seconds >= min) return [];
  const offered = expected.count / seconds;
  return [
    {
      rule: `the load has ${formatCount(offered)}/s of these, so ${formatCount(min)}/s cannot be reached.`,
      fix: [
        ...(!("stages" in arrival)
          ? [{ "workload.arrival.rate": `${Math.ceil((1.1 * arrival.rate * min) / offered)}/s` }]
          : []),
        { [place]: null },
      ],
    },
  ];
}

const collectObjectiveFindings = (
  { objectives }: Experiment,
  adviceOn: (objective: ObjectiveWithPath) => readonly (Advice | ValidationFinding)[],
): ValidationFinding[] =>
  objectives.flatMap((objective, index) => {
    const place = `objectives[${index}]`;
    return adviceOn({ ...objective, place }).map((advice) => ({ path: `${place}.metric`, ...advice }));
  });

/** Returns the reasons why an objective would have no data, such as a missing operation, fault or measurement. */
function missingDataProblems(
  experiment: Experiment,
  system: AnySystem,
  { metric, place }: ObjectiveWithPath,
): Advice[] {
  const { network, workload, faults, actions } = experiment;
  const sent = Object.keys(workload.operations);
  const judged = judgedOperations(metric, system, sent);
  const drop = { [place]: null };
  const parsed = parseMetric(metric, system);
  const ofChecker = parsed && rulesOfMetric(parsed)?.objectiveProblem?.(parsed, place, experiment, system);
  if (ofChecker !== undefined) return [ofChecker];
  if (judged.length === 0) {
    return [{ rule: `${metric} cannot be measured in a ${system.title}.`, fix: drop }];
  }
  const { subject: name = "", scopes = [], member, own, definition } = parsed ?? {};
  if (definition?.ofFaults && faults.length + actions.length === 0) {
    const faults = [{ at: `${workload.phases.measure / 2}ms`, kind: "kill", target: { ordinals: [0] } }];
    return [{ rule: `no fault is planned, so ${metric} would have no value.`, fix: [{ faults }, drop] }];
  }
  const problems: Advice[] = [];
  const parameters: Readonly<Record<string, unknown>> = workload.parameters;
  if (own?.parameter !== undefined && parameters[own.parameter] === undefined) {
    const [schema = {}] = schemaNodesAt(writtenJsonSchema(system.parameters), [own.parameter]);
    problems.push({
      rule: `the experiment does not enable this measurement, so ${metric} would have no value.`,
      fix: [{ [`workload.parameters.${own.parameter}`]: sampleOf(schema) }, drop],
    });
  }
  if (!judged.some((name) => sent.includes(name))) {
    problems.push({
      rule: `the workload has no ${judged.map((name) => `"${name}"`).join(" or ")}, so ${metric} would have nothing to judge.`,
      fix: [...judged.map((name) => ({ [`workload.operations.${name}`]: 1 })), drop],
    });
  }
  const members = system.members(network);
  const compared = endpointGroups(experiment).flatMap(({ followsChain, ordinals }) => (followsChain ? ordinals : []));
  if (member !== undefined && member >= members && !compared.includes(member)) {
    problems.push({
      rule: `there is no member ${member} among ${members}, which are 0 to ${members - 1}.`,
      fix: { [`${place}.metric`]: metric.replace(/\d+/, "0") },
    });
  }
  const unmeasured = own && system.metricProblem?.({ name, scopes }, network, workload);
  if (unmeasured === undefined) return problems;
  const { rule, fix = { [`${place}.metric`]: name } } = unmeasured;
  return [...problems, { rule, fix: [fix, drop] }];
}

/** The number of operations that an objective needs, and the number that the load is expected to send. */
interface SampleSize {
  readonly needed: number;
  readonly expected: ExpectedOperations | undefined;
  /** Returns edits that would increase the number of operations by the given factor. */
  readonly remedies: (factor: number) => readonly Edit[];
}

interface OperationShortfall {
  /** True if there will be too few operations regardless of random variation. */
  readonly isSure: boolean;
  readonly advice: Advice;
}

function findOperationShortfall(
  experiment: Experiment,
  system: AnySystem,
  objective: ObjectiveWithPath,
): OperationShortfall | undefined {
  const { metric } = objective;
  const neededOf = rulesOfMetric(parseMetric(metric, system))?.operationsNeeded;
  const { needed, expected, remedies } =
    (neededOf !== undefined
      ? checkerSampleSize(experiment, system, objective, neededOf)
      : metric === "failover"
        ? failoverSampleSize(experiment, system)
        : percentileSampleSize(experiment, system, objective)) ?? {};
  if (
    needed === undefined ||
    expected === undefined ||
    remedies === undefined ||
    minExpectedOperations(expected) >= needed
  ) {
    return undefined;
  }
  const isSure = maxExpectedOperations(expected) < needed && neededOf === undefined; // Older versions accepted such files.
  const isClosedLoad = "users" in experiment.workload.arrival; // A closed load has no predictable rate.
  if (isClosedLoad && !isSure) return undefined;
  const count = `${isClosedLoad ? "at most" : "about"} ${formatCount(expected.count)}`;
  const what = metric === "failover" ? "operations before the first fault" : neededOf ? "writes" : "operations";
  const rule = `it needs ${formatCount(needed)} ${what}, and the load has ${count}${isSure ? "" : ", which may be too few"}.`;
  const edits = remedies(expected.factorFor(needed));
  return { isSure, advice: { rule, fix: edits.length > 0 ? edits : { [objective.place]: null } } };
}

/** Returns the sample size for a checker that needs a minimum number of operations over the entire run. */
function checkerSampleSize(
  experiment: Experiment,
  system: AnySystem,
  { metric }: ObjectiveWithPath,
  neededOf: (expected: number, experiment: Experiment) => number,
): SampleSize {
  const { operations, phases } = experiment.workload;
  const names = judgedOperations(metric, system, Object.keys(operations));
  const durationMs = phases.warmup + phases.measure;
  const expected = expectedOperations(experiment, system, names, [{ fromMs: 0, toMs: durationMs }]);
  return {
    needed: neededOf(expected?.count ?? 0, experiment),
    expected,
    remedies: (factor) => [
      ...longerPhaseEdits("measure", factor * durationMs - phases.warmup),
      ...higherRateEdits(experiment, factor),
    ],
  };
}

/** Returns the sample size for a percentile objective. */
function percentileSampleSize(
  experiment: Experiment,
  system: AnySystem,
  { metric, stage, place }: ObjectiveWithPath,
): SampleSize | undefined {
  const { operations, phases } = experiment.workload;
  const percentile = parseMetric(metric, system)?.percentile;
  if (percentile === undefined) return undefined;
  const names = judgedOperations(metric, system, Object.keys(operations));
  const expected = expectedOperations(experiment, system, names, objectiveWindows(experiment, stage));
  const lower = expected === undefined ? undefined : lowerPercentile(percentile, minExpectedOperations(expected));
  return {
    needed: operationsNeeded(percentile),
    expected,
    remedies: (factor) => [
      ...(stage === undefined ? longerPhaseEdits("measure", factor * phases.measure) : []),
      ...higherRateEdits(experiment, factor),
      ...(lower === undefined ? [] : [{ [`${place}.metric`]: metric.replace(/\w+( during .*)?$/, lower) }]),
    ],
  };
}

/** The maximum delay between the planned and the actual start of a fault. */
const maxFaultDelayMs = 1_000;

/** Returns the sample size for `failover`, which uses the operations before the first fault as its baseline. */
function failoverSampleSize(experiment: Experiment, system: AnySystem): SampleSize {
  const { workload, faults, actions } = experiment;
  const { warmup } = workload.phases;
  const firstMs = Math.min(...[...faults, ...actions].map(({ at }) => at));
  const beforeMs = warmup + firstMs + maxFaultDelayMs;
  const names = failoverOperations(Object.keys(workload.operations), system.writes);
  return {
    needed: failoverRequirements.writesBefore,
    expected: expectedOperations(experiment, system, names, [{ fromMs: 0, toMs: beforeMs }]),
    remedies: (factor) => [
      ...longerPhaseEdits("warmup", factor * beforeMs - firstMs),
      ...higherRateEdits(experiment, factor),
    ],
  };
}

/** Returns the highest percentile below the given one for which there are enough operations. */
const lowerPercentile = (percentile: PercentileName, operations: number): PercentileName | undefined =>
  percentileNames
    .slice(0, percentileNames.indexOf(percentile))
    .findLast((name) => operationsNeeded(name) <= operations);

/** The maximum phase duration and the maximum rate of an experiment. */
const maxPhaseMs = 24 * 3_600_000;
const maxRate = 200_000;

const higherRateEdits = ({ workload: { arrival } }: Experiment, factor: number): Edit[] =>
  "rate" in arrival && !("stages" in arrival) && arrival.rate * factor <= maxRate
    ? [{ "workload.arrival.rate": orMore(`${Math.ceil(arrival.rate * factor)}/s`) }]
    : [];

const longerPhaseEdits = (phase: "warmup" | "measure", ms: number): Edit[] =>
  ms <= maxPhaseMs ? [{ [`workload.phases.${phase}`]: orMore(`${Math.ceil(ms / 1000)}s`) }] : [];
const formatCount = (count: number): string => Math.round(count).toLocaleString("en-US");

/** Returns a warning if the measure phase ends too soon after the last fault to confirm that it caused no outage. */
function lateFaultWarnings({ workload: { phases }, faults, actions }: Experiment, { metric }: Objective): Advice[] {
  const leftMs =
    phases.measure - Math.max(...[...faults, ...actions].map((one) => faultOccurrences(one).at(-1)?.at ?? 0));
  return metric !== "failover" || leftMs >= failoverRequirements.onsetMs
    ? []
    : [
        {
          rule: `the measure phase ends ${leftMs} ms after the last fault, which may be too soon to measure its effect.`,
          fix: { "workload.phases.measure": orMore(`${phases.measure - leftMs + failoverRequirements.onsetMs}ms`) },
        },
      ];
}

/** Returns a problem if a `failover` bound is shorter than the shortest outage that can be distinguished from noise. */
const undetectableOutageProblems = ({ metric, place, max = Number.POSITIVE_INFINITY }: ObjectiveWithPath): Advice[] =>
  metric === "failover" && max < failoverRequirements.shortestMs
    ? [
        {
          rule: `outages under ${failoverRequirements.shortestMs} ms cannot be distinguished from noise, so no run could show that failover takes at most ${max} ms.`,
          fix: { [`${place}.max`]: orMore(`${failoverRequirements.shortestMs}ms`) },
        },
      ]
    : [];
