import type { Histogram } from "hdr-histogram-js";
import type { RunRecord } from "../../schema/results/comparison.ts";
import type { Environment } from "../../schema/results/environment.ts";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { CompleteRun } from "../measured-run.ts";
import { failingOperations } from "../metrics/success.ts";
import { type Analysis, analyseRun } from "../summary.ts";
import { isFailingProperty } from "../verdict.ts";
import { experimentConditions, flatten } from "./conditions.ts";

/** A run that has been loaded for a comparison. */
export interface LoadedRun {
  readonly record: RunRecord;
  /** The validity checks that the run failed. An invalid run is never compared. */
  readonly against: readonly string[];
  /** The latency of successful requests, by operation. This and `workers` are empty if the results are damaged. */
  readonly latency: ReadonlyMap<string, Histogram>;
  readonly workers: readonly WorkerResult[];
}

/**
 * Recomputes the metrics of a run from its raw results, so that all runs in a comparison are analyzed by the same code.
 * A run that was originally valid stays valid.
 *
 * @throws InputError if the folder does not exist
 */
export const readRunRecord = async (folder: string): Promise<LoadedRun> => toLoadedRun(await analyseRun(folder));

/** Converts the analysis of a run into the form that comparisons use. */
export function toLoadedRun({ data, completeRun, summary: judged, recomputed: summary }: Analysis): LoadedRun {
  const operations = Object.entries(summary.operations);
  const record = {
    experiment: summary.experiment,
    run: summary.run,
    started: summary.started,
    values: valuesOf(completeRun, summary),
    ...(completeRun?.unmeasured[0] !== undefined && { unmeasured: [...completeRun.unmeasured] }),
    operations: {
      ...Object.fromEntries(operations.map(([name, { count }]) => [name, count])),
      ...Object.assign({}, ...(completeRun?.checked ?? []).map(({ judgement }) => judgement.samples)),
    },
    failing: failingOperations(Object.keys(summary.operations), completeRun?.objectives ?? [], summary.metrics),
    ...(judged.verdict === "fail" && violatedWithoutMetric(completeRun, summary)),
    ...expressionsOf(completeRun),
    conditions: {
      ...(data.experiment === null ? {} : experimentConditions(data.experiment)),
      ...environmentConditions(summary),
    },
    surroundings: surroundingsOf(summary.environment),
    images: Object.fromEntries(
      (summary.environment?.images ?? []).map(({ name, image, digest }) => [name, digest ?? image]),
    ),
  };
  const totals = [...(completeRun?.totals ?? [])];
  return {
    record,
    against: [...new Set((completeRun === null ? summary : judged).reasons.map(({ check }) => check))],
    latency: new Map(totals.map(([name, { successLatency }]) => [name, successLatency])),
    workers: completeRun === null ? [] : completeRun.workers.map(({ result }) => result),
  };
}

/** Returns the violated properties that have no metric, because a comparison of metrics would not detect them. */
function violatedWithoutMetric(whole: CompleteRun | null, summary: Summary): Pick<RunRecord, "violated"> {
  const found = (whole?.checked ?? []).flatMap(({ violations }) => violations);
  // If redaction has removed the evidence for a violation, only the summary of the original files has it.
  const redacted = (summary.properties ?? [])
    .filter((one) => isFailingProperty(one) && !found.some(({ property }) => property === one.name))
    .map(({ name }) => name);
  const properties = [
    ...found.flatMap(({ isAllowed, rule, property }) => (isAllowed || rule.metric !== undefined ? [] : property)),
    ...redacted,
  ];
  return properties.length === 0 ? {} : { violated: [...new Set(properties)] };
}

/**
 * Derives whether higher or lower is better for PromQL and log metrics. Only their objectives provide this information.
 */
function expressionsOf(whole: CompleteRun | null): Pick<RunRecord, "expressions"> {
  const own = whole?.objectives.filter(({ promql, log }) => promql !== undefined || log !== undefined) ?? [];
  const better = own.map(({ metric, max }) => [metric, max === undefined ? "higher" : "lower"] as const);
  return better.length === 0 ? {} : { expressions: Object.fromEntries(better) };
}

/** Returns the metric values of the run's original files, with null for those that were too bad to be measured. */
function valuesOf(whole: CompleteRun | null, { metrics }: Summary): RunRecord["values"] {
  return whole === null ? {} : { ...metrics, ...Object.fromEntries(whole.unbounded.map((metric) => [metric, null])) };
}

function environmentConditions({ target, environment }: Summary): Record<string, string> {
  const sizes = (environment?.nodes ?? []).map(({ cpu, memory }) => `${cpu} CPU, ${roundedMemory(memory)}`).sort();
  return { target: JSON.stringify(target), ...(environment === null ? {} : { nodes: JSON.stringify(sizes) }) };
}

/** Rounds a node's memory to whole GiB, because the reported value varies by a few KiB between boots. */
function roundedMemory(memory: string): string {
  const kibibytes = /^(\d+)Ki$/.exec(memory)?.[1];
  return kibibytes === undefined ? memory : `${Math.round(Number(kibibytes) / 2 ** 20)}Gi`;
}

function surroundingsOf(environment: Environment | null): Record<string, string> {
  if (environment === null) {
    return {};
  }
  const { kubernetes, nodes, versions, networkPolicyEnforced, networksBeside } = environment;
  const different = (pick: (node: (typeof nodes)[number]) => string): string[] => [...new Set(nodes.map(pick))].sort();
  return flatten({
    kubernetes,
    kernel: different((node) => node.kernel),
    os: different((node) => node.os),
    runtime: different((node) => node.runtime),
    versions,
    networkPolicyEnforced,
    networksBeside,
  });
}
