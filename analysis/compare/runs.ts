import type { Histogram } from "hdr-histogram-js";
import type { RunRecord } from "../../schema/results/comparison.ts";
import type { Environment, WorkerResult } from "../../schema/results/run-files.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { WholeRun } from "../measured-run.ts";
import { failingOperations } from "../metrics/success.ts";
import { type Analysis, analyseRun } from "../summary.ts";
import { experimentConditions, flatten } from "./conditions.ts";

/** A run as read for a comparison. */
export interface ReadRun {
  readonly record: RunRecord;
  /** Checks that speak against it; an invalid run is never compared. */
  readonly against: readonly string[];
  /** Latency by operation, successes only; empty when results are damaged, as is `workers`. */
  readonly latency: ReadonlyMap<string, Histogram>;
  readonly workers: readonly WorkerResult[];
}

/**
 * Measures a run folder again from its raw results, so that every run of a comparison is measured by the same program.
 * Runs that were valid when they were made stay so.
 *
 * @throws InputError when there is no such folder
 */
export const readRunRecord = async (folder: string): Promise<ReadRun> => recordOf(await analyseRun(folder));

/** The same of a run that has just been measured. */
export function recordOf({ data, whole, summary: judged, anew: summary }: Analysis): ReadRun {
  const operations = Object.entries(summary.operations);
  const record = {
    experiment: summary.experiment,
    run: summary.run,
    started: summary.started,
    values: valuesOf(whole),
    operations: {
      ...Object.fromEntries(operations.map(([name, { count }]) => [name, count])),
      ...Object.assign({}, ...(whole?.checked ?? []).map(({ judgement }) => judgement.samples)),
    },
    failing: failingOperations(Object.keys(summary.operations), whole?.objectives ?? [], summary.metrics),
    ...(judged.verdict === "fail" && violatedWithoutMetric(whole)),
    ...expressionsOf(whole),
    conditions: {
      ...(data.experiment === null ? {} : experimentConditions(data.experiment)),
      ...environmentConditions(summary),
    },
    surroundings: surroundingsOf(summary.environment),
    images: Object.fromEntries(
      (summary.environment?.images ?? []).map(({ name, image, digest }) => [name, digest ?? image]),
    ),
  };
  const totals = [...(whole?.totals ?? [])];
  return {
    record,
    against: [...new Set((whole === null ? summary : judged).reasons.map(({ check }) => check))],
    latency: new Map(totals.map(([name, { successLatency }]) => [name, successLatency])),
    workers: whole === null ? [] : whole.workers.map(({ result }) => result),
  };
}

/** A comparison of metrics would not detect these violations. */
function violatedWithoutMetric(whole: WholeRun | null): Pick<RunRecord, "violated"> {
  const properties = (whole?.checked ?? [])
    .flatMap(({ violations }) => violations)
    .flatMap(({ isAllowed, rule, property }) => (isAllowed || rule.metric !== undefined ? [] : property));
  return properties.length === 0 ? {} : { violated: [...new Set(properties)] };
}

/** Objectives say which way is better where nobody else knows. */
function expressionsOf(whole: WholeRun | null): Pick<RunRecord, "expressions"> {
  const own = whole?.objectives.filter(({ promql, log }) => promql !== undefined || log !== undefined) ?? [];
  const better = own.map(({ metric, max }) => [metric, max === undefined ? "higher" : "lower"] as const);
  return better.length === 0 ? {} : { expressions: Object.fromEntries(better) };
}

/** The metrics, and null for those that were worse than could be measured. */
function valuesOf(whole: WholeRun | null): RunRecord["values"] {
  return { ...whole?.metrics, ...Object.fromEntries((whole?.unbounded ?? []).map((metric) => [metric, null])) };
}

function environmentConditions({ target, environment }: Summary): Record<string, string> {
  const sizes = (environment?.nodes ?? []).map(({ cpu, memory }) => `${cpu} CPU, ${roundedMemory(memory)}`).sort();
  return { target: JSON.stringify(target), ...(environment === null ? {} : { nodes: JSON.stringify(sizes) }) };
}

/** Nodes report what the kernel left them, some KiB more or less at each start: whole GiB say what size they are. */
function roundedMemory(memory: string): string {
  const kibibytes = /^(\d+)Ki$/.exec(memory)?.[1];
  return kibibytes === undefined ? memory : `${Math.round(Number(kibibytes) / 2 ** 20)}Gi`;
}

function surroundingsOf(environment: Environment | null): Record<string, string> {
  if (environment === null) {
    return {};
  }
  const { kubernetes, nodes, versions, networkPolicyEnforced } = environment;
  const different = (pick: (node: (typeof nodes)[number]) => string): string[] => [...new Set(nodes.map(pick))].sort();
  return flatten({
    kubernetes,
    kernel: different((node) => node.kernel),
    os: different((node) => node.os),
    runtime: different((node) => node.runtime),
    versions,
    networkPolicyEnforced,
  });
}
