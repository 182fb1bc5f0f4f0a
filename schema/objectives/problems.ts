import { sampleOf } from "../advice/field-advice.ts";
import { type Finding, orMore } from "../advice/fixes.ts";
import { rulesOfMetric } from "../checkers/experiment-rules.ts";
import type { Edit } from "../errors.ts";
import type { Experiment } from "../experiment.ts";
import { occurrences } from "../faults/timing.ts";
import { nodesAt, writtenJsonSchema } from "../json-schema.ts";
import { evaluationMs } from "../results/telemetry-files.ts";
import type { AnySystem } from "../systems/index.ts";
import { type ExpectedOperations, expectedOperations, leastOf, mostOf } from "../workload/expected-load.ts";
import { lengthOf, levelsOf, type Stretch, stretchesOf } from "../workload/schedule.ts";
import { type PercentileName, percentileNames } from "./metric-names.ts";
import { parseMetric } from "./metrics.ts";
import type { Objective } from "./objectives.ts";
import { failoverNeeds, judgedOperations, operationsNeeded, servedOperations } from "./sample-requirements.ts";

type Advice = Pick<Finding, "rule" | "fix">;

/** An objective with its path in the experiment file. */
type Placed = Objective & { readonly place: string };

/** Returns a problem for each objective that no run of this experiment could evaluate. */
export const objectiveProblems = (experiment: Experiment, system: AnySystem): Finding[] =>
  placed(experiment, (objective) => {
    const unknown = unknownStage(experiment, objective);
    if (unknown.length > 0) return unknown;
    if (objective.promql !== undefined) return rareEvaluations(experiment, objective);
    if (objective.log !== undefined) return [];
    const missing = missingProblems(experiment, system, objective);
    if (missing.length > 0) return missing;
    const few = fewOperations(experiment, system, objective);
    return [...(few?.isSure ? [few.advice] : []), ...unseenOutages(objective)];
  });

/** Returns the time windows of all load stages with the given name. */
const stagesCalled = (name: string, { workload: { arrival, phases } }: Experiment): Stretch[] =>
  stretchesOf(name, levelsOf(arrival, phases), phases);

/** Returns the time windows that an objective covers: those of its stage, or else the measure phase. */
const timeJudged = (experiment: Experiment, stage: string | undefined): readonly Stretch[] => {
  const { warmup, measure } = experiment.workload.phases;
  return stage === undefined ? [{ fromMs: warmup, toMs: warmup + measure }] : stagesCalled(stage, experiment);
};

function unknownStage(experiment: Experiment, { stage, place }: Placed): Finding[] {
  if (stage === undefined || stagesCalled(stage, experiment).length > 0) return [];
  const levels = levelsOf(experiment.workload.arrival, experiment.workload.phases);
  const names = new Set(typeof levels === "number" ? [] : levels.flatMap(({ name }) => name ?? []));
  const path = `${place}.during`;
  const fix = [...[...names].map((name) => ({ [path]: name })), { [path]: null }];
  return [{ path, rule: `no stage of the load is named ${JSON.stringify(stage)}.`, fix }];
}

function rareEvaluations(experiment: Experiment, { stage, place }: Placed): Advice[] {
  const lastsMs = lengthOf(timeJudged(experiment, stage));
  if (lastsMs >= 2 * evaluationMs) return [];
  const what = stage === undefined ? "the measure phase has" : `${stage} lasts`;
  return [
    {
      rule: `expressions have a value every ${evaluationMs / 1000} s, and ${what} ${lastsMs / 1000} s.`,
      fix:
        stage === undefined
          ? { "workload.phases.measure": orMore(`${(2 * evaluationMs) / 1000}s`) }
          : { [`${place}.during`]: null },
    },
  ];
}

/** Returns warnings about objectives that a run may be unable to evaluate or meet. */
export const objectiveWarnings = (experiment: Experiment, system: AnySystem): Finding[] =>
  placed(experiment, (objective) => {
    const few = fewOperations(experiment, system, objective);
    return [
      ...(few === undefined || few.isSure ? [] : [few.advice]),
      ...lateFaults(experiment, objective),
      ...unreachableRate(experiment, system, objective),
    ];
  });

/** Returns a warning if an objective requires a higher rate than the load offers, which no network could reach. */
function unreachableRate(experiment: Experiment, system: AnySystem, { metric, min, stage, place }: Placed): Advice[] {
  const { operations, arrival } = experiment.workload;
  if (!("rate" in arrival) || min === undefined || parseMetric(metric, system)?.measure !== "rate") return [];
  const names = judgedOperations(metric, system, Object.keys(operations));
  const time = timeJudged(experiment, stage);
  const expected = expectedOperations(experiment, system, names, time);
  const seconds = lengthOf(time) / 1000;
  if (expected === undefined || mostOf(expected) / seconds >= min) return [];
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

const placed = (
  { objectives }: Experiment,
  adviceOn: (objective: Placed) => readonly (Advice | Finding)[],
): Finding[] =>
  objectives.flatMap((objective, index) => {
    const place = `objectives[${index}]`;
    return adviceOn({ ...objective, place }).map((advice) => ({ path: `${place}.metric`, ...advice }));
  });

/** Returns the reasons why an objective would have no data, such as a missing operation, fault or measurement. */
function missingProblems(experiment: Experiment, system: AnySystem, { metric, place }: Placed): Advice[] {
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
    const [schema = {}] = nodesAt(writtenJsonSchema(system.parameters), [own.parameter]);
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
  if (member !== undefined && member >= members) {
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
interface Sample {
  readonly needed: number;
  readonly expected: ExpectedOperations | undefined;
  /** Returns edits that would increase the number of operations by the given factor. */
  readonly remedies: (factor: number) => readonly Edit[];
}

interface FewOperations {
  /** True if there will be too few operations regardless of random variation. */
  readonly isSure: boolean;
  readonly advice: Advice;
}

function fewOperations(experiment: Experiment, system: AnySystem, objective: Placed): FewOperations | undefined {
  const { metric } = objective;
  const neededOf = rulesOfMetric(parseMetric(metric, system))?.operationsNeeded;
  const { needed, expected, remedies } =
    (neededOf !== undefined
      ? overWholeRun(experiment, system, objective, neededOf)
      : metric === "failover"
        ? beforeFault(experiment, system)
        : underPercentile(experiment, system, objective)) ?? {};
  if (needed === undefined || expected === undefined || remedies === undefined || leastOf(expected) >= needed) {
    return undefined;
  }
  const isSure = mostOf(expected) < needed && neededOf === undefined; // Older versions accepted such files.
  const isAnswered = "users" in experiment.workload.arrival; // A closed load has no predictable rate.
  if (isAnswered && !isSure) return undefined;
  const count = `${isAnswered ? "at most" : "about"} ${formatCount(expected.count)}`;
  const what = metric === "failover" ? "operations before the first fault" : neededOf ? "writes" : "operations";
  const rule = `it needs ${formatCount(needed)} ${what}, and the load has ${count}${isSure ? "" : ", which may be too few"}.`;
  const edits = remedies(expected.factorFor(needed));
  return { isSure, advice: { rule, fix: edits.length > 0 ? edits : { [objective.place]: null } } };
}

/** Returns the sample size for a checker that needs a minimum number of operations over the entire run. */
function overWholeRun(
  experiment: Experiment,
  system: AnySystem,
  { metric }: Placed,
  neededOf: (expected: number, experiment: Experiment) => number,
): Sample {
  const { operations, phases } = experiment.workload;
  const names = judgedOperations(metric, system, Object.keys(operations));
  const lastsMs = phases.warmup + phases.measure;
  const expected = expectedOperations(experiment, system, names, [{ fromMs: 0, toMs: lastsMs }]);
  return {
    needed: neededOf(expected?.count ?? 0, experiment),
    expected,
    remedies: (factor) => [
      ...longerPhase("measure", factor * lastsMs - phases.warmup),
      ...higherRate(experiment, factor),
    ],
  };
}

/** Returns the sample size for a percentile objective. */
function underPercentile(
  experiment: Experiment,
  system: AnySystem,
  { metric, stage, place }: Placed,
): Sample | undefined {
  const { operations, phases } = experiment.workload;
  const percentile = parseMetric(metric, system)?.percentile;
  if (percentile === undefined) return undefined;
  const names = judgedOperations(metric, system, Object.keys(operations));
  const expected = expectedOperations(experiment, system, names, timeJudged(experiment, stage));
  const lower = expected === undefined ? undefined : lowerPercentile(percentile, leastOf(expected));
  return {
    needed: operationsNeeded(percentile),
    expected,
    remedies: (factor) => [
      ...(stage === undefined ? longerPhase("measure", factor * phases.measure) : []),
      ...higherRate(experiment, factor),
      ...(lower === undefined ? [] : [{ [`${place}.metric`]: metric.replace(/\w+( during .*)?$/, lower) }]),
    ],
  };
}

/** The maximum delay between the planned and the actual start of a fault. */
const lateFaultMs = 1_000;

/** Returns the sample size for `failover`, which uses the operations before the first fault as its baseline. */
function beforeFault(experiment: Experiment, system: AnySystem): Sample {
  const { workload, faults, actions } = experiment;
  const { warmup } = workload.phases;
  const firstMs = Math.min(...[...faults, ...actions].map(({ at }) => at));
  const beforeMs = warmup + firstMs + lateFaultMs;
  const names = servedOperations(Object.keys(workload.operations), system.writes);
  return {
    needed: failoverNeeds.writesBefore,
    expected: expectedOperations(experiment, system, names, [{ fromMs: 0, toMs: beforeMs }]),
    remedies: (factor) => [...longerPhase("warmup", factor * beforeMs - firstMs), ...higherRate(experiment, factor)],
  };
}

/** Returns the highest percentile below the given one for which there are enough operations. */
const lowerPercentile = (percentile: PercentileName, operations: number): PercentileName | undefined =>
  percentileNames
    .slice(0, percentileNames.indexOf(percentile))
    .findLast((name) => operationsNeeded(name) <= operations);

/** The maximum phase duration and the maximum rate of an experiment. */
const longestMs = 24 * 3_600_000;
const highestRate = 200_000;

const higherRate = ({ workload: { arrival } }: Experiment, factor: number): Edit[] =>
  "rate" in arrival && !("stages" in arrival) && arrival.rate * factor <= highestRate
    ? [{ "workload.arrival.rate": orMore(`${Math.ceil(arrival.rate * factor)}/s`) }]
    : [];

const longerPhase = (phase: "warmup" | "measure", ms: number): Edit[] =>
  ms <= longestMs ? [{ [`workload.phases.${phase}`]: orMore(`${Math.ceil(ms / 1000)}s`) }] : [];
const formatCount = (count: number): string => Math.round(count).toLocaleString("en-US");

/** Returns a warning if the measure phase ends too soon after the last fault to confirm that it caused no outage. */
function lateFaults({ workload: { phases }, faults, actions }: Experiment, { metric }: Objective): Advice[] {
  const leftMs = phases.measure - Math.max(...[...faults, ...actions].map((one) => occurrences(one).at(-1)?.at ?? 0));
  return metric !== "failover" || leftMs >= failoverNeeds.onsetMs
    ? []
    : [
        {
          rule: `the measure phase ends ${leftMs} ms after the last fault, which may be too soon to measure its effect.`,
          fix: { "workload.phases.measure": orMore(`${phases.measure - leftMs + failoverNeeds.onsetMs}ms`) },
        },
      ];
}

/** Returns a problem if a `failover` bound is shorter than the shortest outage that can be distinguished from noise. */
const unseenOutages = ({ metric, place, max = Number.POSITIVE_INFINITY }: Placed): Advice[] =>
  metric === "failover" && max < failoverNeeds.shortestMs
    ? [
        {
          rule: `outages under ${failoverNeeds.shortestMs} ms cannot be distinguished from noise, so no run could show that failover takes at most ${max} ms.`,
          fix: { [`${place}.max`]: orMore(`${failoverNeeds.shortestMs}ms`) },
        },
      ]
    : [];
