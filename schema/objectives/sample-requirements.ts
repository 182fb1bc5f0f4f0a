import type { AnySystem } from "../systems/index.ts";
import type { PercentileName } from "./metric-names.ts";
import { parseMetric, restrictedOperations } from "./metrics.ts";

/** The least that a run must have for its objectives to be judged. It is asked of the file, and again of the run. */

/** Share of values that a percentile is not exceeded by. */
export const quantiles: Readonly<Record<PercentileName, number>> = {
  p50: 0.5,
  p90: 0.9,
  p95: 0.95,
  p99: 0.99,
  p999: 0.999,
  max: 1,
};

/** Operations beyond a judged percentile: with 10, the p99 of a run lies between the true p98.4 and p99.6 (95 %). */
export const minBeyondPercentile = 10;

/** Operations needed before an objective may judge a percentile; the largest value needs one. */
export function operationsNeeded(percentile: PercentileName): number {
  return percentile === "max" ? 1 : Math.round(minBeyondPercentile / (1 - quantiles[percentile]));
}

export const failoverNeeds = {
  /** Fewer writes than this before the fault say nothing about what is usual. */
  writesBefore: 20,
  /** Below this, slowness is not told from ordinary noise of a busy machine. */
  shortestMs: 100,
  /** Longest time until a fault shows in writes: a pod has up to 2 s to end, and elections follow. */
  onsetMs: 5_000,
} as const;

/** Operations whose service failover is measured by: the workload's writes, or all of them where it has none. */
export function servedOperations(sent: readonly string[], writes: readonly string[]): readonly string[] {
  const writing = sent.filter((name) => writes.includes(name));
  return writing.length > 0 ? writing : sent;
}

/**
 * The operations that a metric judges: a load without any of them gives it nothing to judge. None where the system cannot
 * measure it at all.
 *
 * @param sent Operations of the load.
 */
export function judgedOperations(metric: string, system: AnySystem, sent: readonly string[]): readonly string[] {
  if (metric === "halt" || metric === "failover") return servedOperations(sent, system.writes);
  const restricted = restrictedOperations(metric, system);
  if (restricted !== undefined) return restricted;
  const { subject = "", definition } = parseMetric(metric, system) ?? {};
  return definition?.operations ?? (system.operations.includes(subject) ? [subject] : sent);
}
