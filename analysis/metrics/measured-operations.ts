import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { type Metric, parseMetric } from "../../schema/objectives/metrics.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { type Stretch, stretchesOf } from "../../schema/workload/schedule.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { eachOperation, type LoggedOperation } from "../results/events.ts";

/** A percentile of the latency of an operation, of all writes, or of those that one member answered. */
export type LatencyMetric = Pick<Metric, "subject" | "member"> & { readonly percentile: PercentileName };

/** Takes the name of a latency percentile apart; undefined for other metrics. */
export function latencyMetric(
  name: string,
  { experiment }: Pick<MeasuredRun, "experiment">,
): LatencyMetric | undefined {
  const { subject = "", member, measure, percentile } = parseMetric(name, systemOf(experiment.network)) ?? {};
  return measure === "latency" && percentile !== undefined ? { subject, member, percentile } : undefined;
}

/** The stages of the load that have a name; ms since 1970. */
export function stagesCalled(name: string, { spec, startAtMs }: Pick<MeasuredRun, "spec" | "startAtMs">): Stretch[] {
  const { warmupMs: warmup, measureMs: measure } = spec.phases;
  return stretchesOf(name, spec.arrival.levels ?? [], { warmup, measure }).map(({ fromMs, toMs }) => ({
    fromMs: startAtMs + fromMs,
    toMs: startAtMs + toMs,
  }));
}

export const isWithin = (stretches: readonly Stretch[], atMs: number): boolean =>
  stretches.some(({ fromMs, toMs }) => atMs >= fromMs && atMs < toMs);

/**
 * Tells of every answered operation of the measure phase that a metric of an operation or of writes is computed from.
 *
 * @param take Gets when it was due, ms since 1970, and its latency; infinite when it failed, so that it ranks behind all that
 *   did not.
 * @returns their number
 */
export function measuredOperations(
  run: MeasuredRun,
  { subject, member, stage }: Pick<Metric, "subject" | "member" | "stage">,
  take: (dueMs: number, latencyMs: number) => void = () => {},
): number {
  const { workers, experiment, totals } = run;
  const names =
    subject === "writes"
      ? systemOf(experiment.network).writes
      : subject === "success_ratio"
        ? [...totals.keys()]
        : [subject];
  const stretches = stage === undefined ? undefined : stagesCalled(stage, run);
  let count = 0;
  const look = (one: LoggedOperation): void => {
    if (!one.measured || (member !== undefined && one.endpoint !== member)) return;
    if (stretches !== undefined && !isWithin(stretches, one.intendedMs)) return;
    take(one.intendedMs, one.ok ? one.latencyMs : Number.POSITIVE_INFINITY);
    count += 1;
  };
  eachOperation(workers, look, names);
  return count;
}
