import { parseMetric, runMetricsOf } from "../../schema/objectives/metrics.ts";
import type { Measurement } from "../../schema/results/run-files.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { MeasuredRun } from "../measured-run.ts";

type Run = Pick<MeasuredRun, "spec" | "experiment" | "workers">;

/** Returns the values of the system-specific metrics. Metrics without a value are absent. */
export function systemMetricValues(run: Run): Record<string, number> {
  const metrics = runMetricsOf(systemOf(run.experiment.network));
  const measured = run.workers.flatMap(({ result }) => Object.keys(result.own ?? {}));
  const names = new Set([...Object.keys(metrics), ...measured]);
  const values = [...names].map((name) => [name, systemMetricValue(name, run)] as const);
  return Object.fromEntries(values.filter((entry): entry is [string, number] => typeof entry[1] === "number"));
}

/**
 * Returns a system-specific metric merged over all workers, or the reason why it has no value. Returns undefined if the
 * system does not define the metric.
 */
export function systemMetricValue(name: string, run: Run): number | string | undefined {
  const merge = parseMetric(name, systemOf(run.experiment.network))?.own?.merge;
  if (merge === undefined) return undefined;
  const found = measurementsOf(name, run);
  const problem = found.find((one) => "problem" in one)?.problem;
  if (problem !== undefined || found.length === 0) return problem ?? "no worker measured it";
  switch (merge) {
    case "sum":
      return sum(valuesOf(found));
    case "smallest":
      return Math.min(...valuesOf(found));
    case "largest":
      return Math.max(...valuesOf(found));
    case "share": {
      const of = sum(found.map((one) => ("of" in one ? one.of : 0)));
      return of === 0 ? "there was no data to measure" : sum(found.map((one) => ("of" in one ? one.part : 0))) / of;
    }
    case "least-member":
      return lowestMemberTotal(found, run);
  }
}

/** Returns false if no worker measured the metric, or there was no data to measure. */
export const isMeasured = (name: string, run: Run): boolean =>
  measurementsOf(name, run).some((one) => !("of" in one) || one.of > 0);

const valuesOf = (found: readonly Measurement[]): number[] =>
  found.flatMap((one) => ("value" in one ? [one.value] : []));

/** Returns the connector's human-readable notes on a metric. */
export const metricNotesOf = (name: string, run: Run): string[] =>
  measurementsOf(name, run).flatMap((one) => ("note" in one && one.note !== undefined ? [one.note] : []));

/** Returns the connector's reference measurement with a raw sender, or undefined if there is none. */
export const referenceOf = ({ workers }: Pick<Run, "workers">): Summary["reference"] =>
  workers
    .flatMap(({ result }) => Object.values(result.own ?? {}))
    .flatMap((one) => ("reference" in one && one.reference) || [])[0];

const measurementsOf = (name: string, { workers }: Run): Measurement[] =>
  workers.flatMap(({ result }) => result.own?.[name] ?? []);

function lowestMemberTotal(found: readonly Measurement[], { spec }: Run): number | string {
  const totals: number[] = [];
  for (const { ordinal, pod } of spec.endpoints) {
    const own = found.flatMap((one) => ("members" in one ? (one.members[ordinal] ?? []) : []));
    if (own.length === 0) return `no worker measured it at ${pod}`;
    totals.push(sum(own));
  }
  return Math.min(...totals);
}

const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
