import type { BuiltInChecker } from "../../checkers/checker.ts";
import { builtInCheckers, type CheckedSystem, checkersOf } from "../../checkers/index.ts";
import type { MetricKind, PercentileName } from "./metric-names.ts";
import { anyPercentile, splitMetric } from "./metric-names.ts";

/** A metric of the whole run. */
export interface MetricDefinition extends Omit<SystemMetric, "merge">, Partial<Pick<SystemMetric, "merge">> {
  /** The meaning of the metric, for the documentation. */
  readonly text: string;
  /** A comparison of runs cannot distinguish smaller values from this one. */
  readonly floor?: number;
  /** The metric includes the warm-up. */
  readonly includesWarmup?: true;
  /** The metric is one of the key figures of a run, under this name. */
  readonly keyFigure?: { readonly name: string; readonly hidesZero?: true };
}

/** Metrics of the whole run, whatever the system; analysis/metrics/run-metrics.ts says how each gets its value. */
const runMetrics: Readonly<Record<string, MetricDefinition>> = {
  success_ratio: { kind: "ratio", text: "operations that succeeded / operations that were due" },
  achieved_ratio: {
    kind: "ratio",
    text: "successful answers that came in the measure phase / operations that were due in it",
  },
  restarts: { kind: "count", text: "number of times that a member's program exited unexpectedly" },
  failover: {
    kind: "duration",
    text: "time from a fault until writes were back to normal; the longest over all faults",
    ofFaults: true,
    floor: 100, // shorter outages are not seen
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
};

/** Metrics and what they are, for docs/results.md. */
export const metricTexts: Readonly<Record<string, string>> = {
  "<operation>.latency": "time from when the operation was due until its answer",
  "<operation>.inclusion": "time from when the operation was due until the driver saw it in a block",
  "<operation>.rate": "successful answers that came in the measure phase, per second, whenever they were due",
  ...Object.assign({}, ...builtInCheckers.map(({ metricFamily }) => metricFamily?.texts)),
  ...Object.fromEntries(
    [runMetrics, ...builtInCheckers.map(({ metrics }) => metrics)].flatMap((metrics) =>
      Object.entries(metrics).map(([name, { text }]) => [name, text]),
    ),
  ),
};

/** A metric of the whole run that one system has and others have not. */
export interface SystemMetric {
  readonly kind: MetricKind;
  /** The key of `workload.parameters` that asks for it, where one does. */
  readonly parameter?: string;
  /** It has a value only where the load has one of these operations; always when absent. */
  readonly operations?: readonly string[];
  /** It has a value only where there is a fault or an action. */
  readonly ofFaults?: true;
  /**
   * Way to make one value of the measurements of all workers: their sum, the smallest or the largest; the parts of all by
   * the wholes of all; or the sum for each member, and of these the least.
   */
  readonly merge: "sum" | "smallest" | "largest" | "share" | "least-member";
  /** Parts of the network it is measured for as well, `<name>.<scope>`, and pairs of them, `<name>.<scope>.<scope>`. */
  readonly scopes?: readonly string[];
  /** The parts that the first and the second scope of a pair have, as verbs; the report then draws pairs as a matrix. */
  readonly pairs?: readonly [by: string, to: string];
  /**
   * The way that is better in a comparison of runs, where its kind does not say: a count is not of things lost, or a ratio
   * is better when lower. Changes are then shares of the baseline.
   */
  readonly better?: "lower" | "higher";
  /** Smallest change that matters in a comparison, as a share of the baseline; only with `better`. @default 0.05 */
  readonly threshold?: number;
  /** A run below this is warned about, with the remedy. */
  readonly expected?: { readonly min: number; readonly fix: string };
}

/** The parts of a system's definition that its metrics follow from. */
export interface MeasuredSystem extends CheckedSystem {
  /** Operations its connector offers; none where experiments describe their own. */
  readonly operations: readonly string[];
  /** The operations that change state. */
  readonly writes?: readonly string[];
  /** Metrics of the whole run that only this system has, by name. */
  readonly metrics: Readonly<Record<string, SystemMetric>>;
  /**
   * Times of an operation besides its latency, by name, with the operations that have them: `inclusion` stands for the
   * metrics `<operation>.inclusion.<percentile>`.
   */
  readonly times: Readonly<Record<string, readonly string[]>>;
}

/** A metric's name, taken apart. */
export interface Metric {
  readonly kind: MetricKind;
  /** An operation, the subject of a checker's family of metrics, or the name of a metric of the whole run. */
  readonly subject: string;
  /** The checker that computes the metric. */
  readonly checker?: BuiltInChecker | undefined;
  /** The definition of a metric of the whole run. */
  readonly definition?: Partial<MetricDefinition> | undefined;
  /** Ordinal of the one member that it is of. */
  readonly member?: number | undefined;
  /** The quantity that is measured of an operation or of writes: `rate`, `success_ratio`, `latency`, or another time. */
  readonly measure?: string | undefined;
  readonly percentile?: PercentileName | undefined;
  /** The same definition if connectors measure the metric. */
  readonly own?: (Partial<MetricDefinition> & Pick<SystemMetric, "kind">) | undefined;
  /** Parts of the network that a metric of the system's own is of. */
  readonly scopes: readonly string[];
  /** Name of the stages of the load that it is of. */
  readonly stage?: string;
}

/** Name of a metric, or of an expression, where only the stages of this name are judged. */
export const inStage = (metric: string, stage: string): string => `${metric} during ${stage}`;

/** Parses the name of a metric. Returns undefined if the system has no such metric. */
export function parseMetric(name: string, system: MeasuredSystem, checkers = checkersOf(system)): Metric | undefined {
  const [whole = name, stage] = name.split(" during ");
  const metric =
    runMetric(whole, system, checkers) ?? familyMetric(whole, system, checkers) ?? operationMetric(whole, system);
  if (stage === undefined || metric === undefined) return metric;
  const { subject, measure = "", checker } = metric;
  const hasStages = subject === "success_ratio" || (checker === undefined && stagedMeasures.includes(measure));
  return hasStages ? { ...metric, stage } : undefined;
}

/** Measures of an operation that are known of each single one. */
const stagedMeasures = ["latency", "rate", "success_ratio"];

const entryOf = <Value>(record: Readonly<Record<string, Value>>, key: string): Value | undefined =>
  Object.hasOwn(record, key) ? record[key] : undefined;

/** Parses a metric of the whole run, which may be restricted to parts of the network. */
function runMetric(name: string, system: MeasuredSystem, checkers: readonly BuiltInChecker[]): Metric | undefined {
  const [subject = "", ...scopes] = name.split(".");
  const ofSystem = entryOf(system.metrics, subject);
  const checker = ofSystem === undefined ? checkers.find(({ metrics }) => Object.hasOwn(metrics, subject)) : undefined;
  const definition = ofSystem ?? entryOf(checker?.metrics ?? runMetrics, subject);
  if (definition === undefined || scopes.length > 2 || !scopes.every((scope) => definition.scopes?.includes(scope)))
    return undefined;
  return { kind: definition.kind, subject, checker, definition, own: definition.merge && definition, scopes };
}

function familyMetric(name: string, system: MeasuredSystem, checkers: readonly BuiltInChecker[]): Metric | undefined {
  return checkers.flatMap((checker) => {
    const metric = checker.metricFamily?.parse(name, system);
    return metric === undefined ? [] : { ...metric, checker };
  })[0];
}

/** Parses `<operation>.rate`, `<operation>.success_ratio` and `<operation>.<latency or another time>.<percentile>`. */
function operationMetric(name: string, { operations, times }: MeasuredSystem): Metric | undefined {
  const metric = splitMetric(name);
  const { subject, member, measure, percentile } = metric;
  const measures = percentile === undefined ? ["rate", "success_ratio"] : ["latency", ...timesOf(subject, times)];
  return member === undefined && operations.includes(subject) && measures.includes(measure) ? metric : undefined;
}

/** Names of the times that an operation has besides its latency. */
const timesOf = (operation: string, times: MeasuredSystem["times"]): string[] =>
  Object.keys(times).filter((time) => times[time]?.includes(operation));

/** Returns all metrics of the whole run that a system can have, by name. */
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
