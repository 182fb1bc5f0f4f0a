import type { RegisteredChecker } from "../checkers/definition.ts";
import type { MeasuredSystem } from "../checkers/measured-system.ts";
import { checkersOf, registeredBuiltInCheckers } from "../checkers/registry.ts";
import type { MetricDefinition, ParsedMetric, SystemMetric } from "./metric-definition.ts";
import { anyPercentile, splitMetric } from "./metric-names.ts";

/** The run-level metrics that every system has. analysis/metrics/run-metrics.ts computes them. */
const runMetrics: Readonly<Record<string, MetricDefinition>> = {
  success_ratio: { kind: "ratio", text: "operations that succeeded / operations that were due" },
  achieved_ratio: {
    kind: "ratio",
    text: "successful answers that came in the measure phase / operations that were due in it",
  },
  pace_ratio: {
    kind: "ratio",
    text: "pace at the end of the run / earlier pace, for whatever slowed down most; 1 without a lasting change, and no value if none could have been detected",
  },
  restarts: { kind: "count", text: "number of times that a member's program exited unexpectedly" },
  failover: {
    kind: "duration",
    text: "time from a fault until writes were back to normal; the longest over all faults",
    ofFaults: true,
    floor: 100, // Shorter outages cannot be detected.
  },
  gap: {
    kind: "duration",
    text: "longest time during a fault or an action in which no operation succeeded, or no write although some were due",
    ofFaults: true,
    floor: 100,
  },
  halt: {
    kind: "duration",
    text: "longest time in which writes were due and none was acknowledged; 0 if shorter than 5 s or than five times the usual wait",
    floor: 5_000,
  },
  memory_growth: {
    kind: "value",
    text: "growth of a member's memory that lasted through the measure phase, in MiB per minute; the largest over the members",
    floor: 1,
  },
};

/** Returns the description of each metric, for the documentation. */
export const metricTexts = (): Readonly<Record<string, string>> => ({
  "<operation>.latency": "time from when the operation was due until its answer",
  "<operation>.inclusion": "time from when the operation was due until the driver saw it in a block",
  "<operation>.rate": "successful answers that came in the measure phase, per second, whenever they were due",
  ...Object.assign({}, ...registeredBuiltInCheckers().map(({ metricFamily }) => metricFamily?.texts)),
  ...Object.fromEntries(
    [runMetrics, ...registeredBuiltInCheckers().map(({ metrics }) => metrics)].flatMap((metrics) =>
      Object.entries(metrics).map(([name, { text }]) => [name, text]),
    ),
  ),
});

/** A parsed metric with the checker that computes it, if any. */
export interface Metric extends ParsedMetric {
  readonly checker?: RegisteredChecker | undefined;
}

/** Returns the name of a metric or expression that is restricted to the load stages with the given name. */
export const stagedMetricName = (metric: string, stage: string): string => `${metric} during ${stage}`;

/** Parses the name of a metric. Returns undefined if the system has no such metric. */
export function parseMetric(name: string, system: MeasuredSystem, checkers = checkersOf(system)): Metric | undefined {
  const [whole = name, stage] = name.split(" during ");
  const metric =
    parseRunMetric(whole, system, checkers) ??
    parseFamilyMetric(whole, system, checkers) ??
    parseOperationMetric(whole, system);
  if (stage === undefined || metric === undefined) return metric;
  const { subject, measure = "", checker } = metric;
  const hasStages = subject === "success_ratio" || (checker === undefined && stagedMeasures.includes(measure));
  return hasStages ? { ...metric, stage } : undefined;
}

/** The measures that are recorded for each operation, and can therefore be restricted to a stage. */
const stagedMeasures = ["latency", "rate", "success_ratio"];

const entryOf = <Value>(record: Readonly<Record<string, Value>>, key: string): Value | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;

/** Parses a run-level metric, which may be restricted to parts of the network. */
function parseRunMetric(
  name: string,
  system: MeasuredSystem,
  checkers: readonly RegisteredChecker[],
): Metric | undefined {
  const [subject = "", ...scopes] = name.split(".");
  const ofSystem = entryOf(system.metrics, subject);
  // A custom checker comes last, and may use the names of a built-in checker that the experiment does not enable.
  const checker =
    ofSystem === undefined ? checkers.findLast(({ metrics }) => Object.hasOwn(metrics, subject)) : undefined;
  const definition = ofSystem ?? entryOf(checker?.metrics ?? runMetrics, subject);
  if (definition === undefined || scopes.length > 2 || !scopes.every((scope) => definition.scopes?.includes(scope)))
    return undefined;
  return { kind: definition.kind, subject, checker, definition, own: definition.merge && definition, scopes };
}

function parseFamilyMetric(
  name: string,
  system: MeasuredSystem,
  checkers: readonly RegisteredChecker[],
): Metric | undefined {
  return checkers.flatMap((checker) => {
    const metric = checker.metricFamily?.parse(name, system);
    return metric === undefined ? [] : { ...metric, checker };
  })[0];
}

/** Parses `<operation>.rate`, `<operation>.success_ratio` and `<operation>.<latency or another time>.<percentile>`. */
function parseOperationMetric(name: string, { operations, times }: MeasuredSystem): Metric | undefined {
  const metric = splitMetric(name);
  const { subject, member, measure, percentile } = metric;
  const measures = percentile === undefined ? ["rate", "success_ratio"] : ["latency", ...timesOf(subject, times)];
  return member === undefined && operations.includes(subject) && measures.includes(measure) ? metric : undefined;
}

/** Returns the names of the durations that are measured for an operation in addition to its latency. */
const timesOf = (operation: string, times: MeasuredSystem["times"]): string[] =>
  Object.keys(times).filter((time) => times[time]?.includes(operation));

/** Returns all run-level metrics that a system can have, by name. */
export const runMetricsOf = (
  system: MeasuredSystem,
  checkers = checkersOf(system),
): Readonly<Record<string, SystemMetric | MetricDefinition>> =>
  Object.assign({}, runMetrics, ...checkers.map(({ metrics }) => metrics), system.metrics);

/** Returns the operations that a system lets a metric judge, or undefined if nothing restricts them. */
export function restrictedOperations(name: string, system: MeasuredSystem): readonly string[] | undefined {
  const metric = parseMetric(name, system);
  const judged: Readonly<Record<string, readonly string[]>> = system.judged ?? {};
  return metric?.checker?.judgedOperations?.(metric, system) ?? entryOf(judged, name);
}

/** Returns the names that {@link metricForms} stands for, without those of single members. */
export function metricNames(system: MeasuredSystem): string[] {
  const expand = (form: string): string[] => {
    const [choice, alternatives = ""] = /<([^>]*)>/.exec(form) ?? [];
    if (choice === undefined) return [form];
    const words = alternatives === "transaction" ? system.operations : alternatives.split("|");
    return words.flatMap((word) => expand(form.replace(choice, word)));
  };
  const names = metricForms(system).flatMap((form) => expand(form.replace(/\[.*/, "")));
  return [...new Set(names)].filter((name) => parseMetric(name, system) !== undefined);
}

/** Returns the short forms of all metrics that a system can have, for messages. */
export function metricForms(system: MeasuredSystem): string[] {
  const { operations } = system;
  const isPossible = (name: string): boolean => restrictedOperations(name, system)?.length !== 0;
  const checkers = checkersOf(system).filter(({ name }) => isPossible(name));
  const operation = `<${operations.join("|")}>`;
  const times = { latency: operations, ...system.times };
  return [
    ...Object.entries(runMetricsOf(system, checkers))
      .filter(([name]) => isPossible(name))
      .map(([name, { scopes }]) => {
        const scope = scopes?.every((one) => /^\d+$/.test(one)) ? "ordinal" : scopes?.join("|");
        return scope === undefined ? name : `${name}[.<${scope}>[.<${scope}>]]`;
      }),
    `${operation}.success_ratio`,
    `${operation}.rate`,
    ...Object.entries(times).map(([name, of]) => `<${of.join("|")}>.${name}.${anyPercentile}`),
    ...checkers.flatMap(({ metricFamily }) => metricFamily?.forms ?? []),
  ];
}
