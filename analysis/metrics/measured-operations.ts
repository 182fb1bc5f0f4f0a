import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { type Metric, parseMetric } from "../../schema/objectives/metrics.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { namedWindows, type TimeWindow } from "../../schema/workload/rate-over-time.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { forEachOperation, type LoggedOperation } from "../results/events.ts";

/** A latency percentile of one operation, of all writes, or of the requests that one member served. */
export type LatencyMetric = Pick<Metric, "subject" | "member"> & { readonly percentile: PercentileName };

/** Parses the name of a latency percentile. Returns undefined for other metrics. */
export function parseLatencyMetric(
  name: string,
  { experiment }: Pick<MeasuredRun, "experiment">,
): LatencyMetric | undefined {
  const { subject = "", member, measure, percentile } = parseMetric(name, systemOf(experiment.network)) ?? {};
  return measure === "latency" && percentile !== undefined ? { subject, member, percentile } : undefined;
}

/** Returns the time ranges of the load stages with the given name, in epoch milliseconds. */
export function stageTimeRanges(
  name: string,
  { spec, startAtMs }: Pick<MeasuredRun, "spec" | "startAtMs">,
): TimeWindow[] {
  const { warmupMs: warmup, measureMs: measure } = spec.phases;
  return namedWindows(name, spec.arrival.levels ?? [], { warmup, measure }).map(({ fromMs, toMs }) => ({
    fromMs: startAtMs + fromMs,
    toMs: startAtMs + toMs,
  }));
}

export const isWithin = (stretches: readonly TimeWindow[], atMs: number): boolean =>
  stretches.some(({ fromMs, toMs }) => atMs >= fromMs && atMs < toMs);

/**
 * Visits every completed operation of the measure phase that contributes to a metric.
 *
 * @param visit Receives the scheduled time in epoch milliseconds, and the latency. Failed operations have an infinite
 * latency, so that they rank last.
 * @returns The number of operations
 */
export function visitMeasuredOperations(
  run: MeasuredRun,
  { subject, member, stage }: Pick<Metric, "subject" | "member" | "stage">,
  visit: (dueMs: number, latencyMs: number) => void = () => {},
): number {
  const { workers, experiment, totals } = run;
  const names =
    subject === "writes"
      ? systemOf(experiment.network).writes
      : subject === "success_ratio"
        ? [...totals.keys()]
        : [subject];
  const stretches = stage === undefined ? undefined : stageTimeRanges(stage, run);
  let count = 0;
  const visitIfSelected = (one: LoggedOperation): void => {
    if (!one.measured || (member !== undefined && one.endpoint !== member)) return;
    if (stretches !== undefined && !isWithin(stretches, one.intendedMs)) return;
    visit(one.intendedMs, one.ok ? one.latencyMs : Number.POSITIVE_INFINITY);
    count += 1;
  };
  forEachOperation(workers, visitIfSelected, names);
  return count;
}
