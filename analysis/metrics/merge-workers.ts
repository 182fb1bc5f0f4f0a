import type { Histogram } from "hdr-histogram-js";
import type { Baseline } from "../../schema/results/comparison.ts";
import { type FailureGroup, mergeFailures } from "../../schema/results/failures.ts";
import type { OperationResult } from "../../schema/results/run-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import type { Segment } from "../../schema/workload/rate-over-time.ts";
import type { WorkerData } from "../results/read-run.ts";
import { mergeHistograms, percentilesMs } from "./histogram.ts";

/** The counters of one operation in the measure phase, summed over all workers. */
export interface OperationTotals {
  readonly offered: number;
  readonly sent: number;
  readonly succeeded: number;
  readonly failed: number;
  readonly dropped: number;
  readonly errorsByCode: Readonly<Record<string, number>>;
  /** The failures by cause, the largest group first. Empty for older results. */
  readonly failures: readonly FailureGroup[];
  /** The latency of all responses. `successLatency` covers only the successful ones. */
  readonly latency: Histogram;
  readonly successLatency: Histogram;
  readonly serviceTime: Histogram;
  /**
   * The times from the scheduled start to each system-specific state, by state name. Only successful operations are
   * included.
   */
  readonly times: Readonly<Record<string, Histogram>>;
}

const sum = (values: Iterable<number>): number => {
  let total = 0;
  for (const value of values) {
    total += value;
  }
  return total;
};

/** Returns the number of failed requests of an operation, over all error codes. */
export const failureCountOf = (operation: OperationResult): number => sum(Object.values(operation.errors));

/** Returns the totals of every operation that any worker reports, in order of first appearance. */
export function operationTotals(workers: readonly WorkerData[]): Map<string, OperationTotals> {
  const names = new Set(workers.flatMap((worker) => Object.keys(worker.result.operations)));
  const totals = new Map<string, OperationTotals>();
  for (const name of names) {
    const parts = workers.flatMap((worker) => worker.result.operations[name] ?? []);
    const timeNames = [...new Set(parts.flatMap((part) => Object.keys(part.times ?? {})))];
    const errorsByCode: Record<string, number> = {};
    for (const [code, count] of parts.flatMap((part) => Object.entries(part.errors))) {
      errorsByCode[code] = (errorsByCode[code] ?? 0) + count;
    }
    totals.set(name, {
      offered: sum(parts.map((part) => part.offered)),
      sent: sum(parts.map((part) => part.sent)),
      succeeded: sum(parts.map((part) => part.succeeded)),
      failed: sum(parts.map(failureCountOf)),
      dropped: sum(parts.map((part) => part.dropped)),
      errorsByCode,
      failures: mergeFailures(parts.flatMap((part) => part.failures ?? [])),
      latency: mergeHistograms(parts.map((part) => part.latency)),
      successLatency: mergeHistograms(parts.map((part) => part.successLatency)),
      serviceTime: mergeHistograms(parts.map((part) => part.serviceTime)),
      times: Object.fromEntries(
        timeNames.map((time) => [time, mergeHistograms(parts.flatMap((part) => part.times?.[time] ?? []))]),
      ),
    });
  }
  return totals;
}

/** One point of the timeline, aggregated over all workers and operations. */
export type TimePoint = Baseline["timeline"][number];

type Interval = OperationResult["intervals"][number];
const intervalMs = 1000;

/**
 * Merges the intervals of all workers into one time series. In runs longer than `maxPoints` seconds, each point covers
 * several seconds. Their histograms are merged, so percentiles are never averaged.
 */
export function mergeTimeline(
  workers: readonly Pick<WorkerData, "result">[],
  warmupMs: number,
  maxPoints = 600,
): TimePoint[] {
  const intervals = intervalsOf(workers);
  const lastMs = intervals.reduce((last, interval) => Math.max(last, interval.atMs), 0);
  const widthMs = intervalMs * Math.max(1, Math.ceil((lastMs / intervalMs + 1) / maxPoints));
  return [...Map.groupBy(intervals, ({ atMs }) => Math.floor(atMs / widthMs))]
    .sort(([a], [b]) => a - b)
    .map(([bucket, parts]) => pointOf(parts, bucket * widthMs - warmupMs));
}

/** Returns one aggregated point for each stage of a varying load, computed from the full seconds within the stage. */
export function aggregateByStage(spec: RunSpec, workers: readonly WorkerData[]): (readonly [Segment, TimePoint])[] {
  const intervals = intervalsOf(workers);
  const { levels = [] } = spec.arrival;
  const { warmupMs, measureMs } = spec.phases;
  let endMs = 0;
  return levels.flatMap((level) => {
    const fromMs = endMs;
    endMs = Math.min(fromMs + level.ms, warmupMs + measureMs);
    const parts = intervals.filter(({ atMs }) => atMs >= fromMs && atMs + intervalMs <= endMs);
    return fromMs < warmupMs || parts.length === 0 ? [] : [[level, pointOf(parts, fromMs - warmupMs)] as const];
  });
}

const intervalsOf = (workers: readonly Pick<WorkerData, "result">[]): Interval[] =>
  workers.flatMap(({ result }) => Object.values(result.operations).flatMap(({ intervals }) => intervals));

function pointOf(parts: readonly Interval[], startMs: number): TimePoint {
  const coveredMs = new Set(parts.map((part) => part.atMs)).size * intervalMs;
  const perSecond = (count: number): number => (count * 1000) / coveredMs;
  const failed = sum(parts.map((part) => part.failed));
  const percentiles = percentilesMs(mergeHistograms(parts.map((part) => part.latency)));
  return {
    startMs,
    widthMs: coveredMs,
    offeredRate: perSecond(sum(parts.map((part) => part.offered))),
    achievedRate: perSecond(sum(parts.map((part) => part.completed)) - failed),
    failedRate: perSecond(failed),
    p50Ms: percentiles?.p50 ?? null,
    p99Ms: percentiles?.p99 ?? null,
  };
}

/** Returns the time for which the load continued in the recovery phase. */
export const recoveryLoadMsOf = (workers: readonly Pick<WorkerData, "result">[]): number =>
  Math.max(
    0,
    ...workers.map(({ result: { recovery } }) => (recovery?.hasLoad ? recovery.checkedAtMs - recovery.fromMs : 0)),
  );
