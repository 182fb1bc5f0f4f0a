import type { AnySystem } from "../systems/index.ts";
import type { PercentileName } from "./metric-names.ts";
import { parseMetric, restrictedOperations } from "./metrics.ts";

/**
 * The minimum data that a run needs to evaluate its objectives. It is checked for the file and again for the results.
 */

/** The quantile of each percentile name. */
export const quantiles: Readonly<Record<PercentileName, number>> = {
  p50: 0.5,
  p90: 0.9,
  p95: 0.95,
  p99: 0.99,
  p999: 0.999,
  max: 1,
};

/**
 * The minimum number of operations above an evaluated percentile. With 10, the p99 of a run lies between the true p98.4
 * and p99.6 with 95 % confidence.
 */
export const minBeyondPercentile = 10;

/** Returns the number of operations needed to evaluate a percentile. The maximum needs only one. */
export function operationsNeeded(percentile: PercentileName): number {
  return percentile === "max" ? 1 : Math.round(minBeyondPercentile / (1 - quantiles[percentile]));
}

/** The success ratio that each operation needs for a run to pass, unless an objective allows a lower one. */
export const minSuccessRatio = 0.5;

export const failoverRequirements = {
  /** The minimum number of writes before the fault that gives a usable baseline. */
  writesBefore: 20,
  /** The shortest outage that can be distinguished from the noise of a busy machine. */
  shortestMs: 100,
  /** The maximum time until a fault affects writes. A pod takes up to 2 s to terminate, and an election follows. */
  onsetMs: 5_000,
} as const;

/**
 * Returns the operations that failover is measured on: the workload's writes, or all operations if it has no writes.
 */
export function failoverOperations(sent: readonly string[], writes: readonly string[]): readonly string[] {
  const writing = sent.filter((name) => writes.includes(name));
  return writing.length > 0 ? writing : sent;
}

/**
 * Returns the operations that a metric is computed from. The metric has no value if the load includes none of them. The
 * result is empty if the system cannot measure the metric at all.
 *
 * @param sent The operations of the load
 */
export function judgedOperations(metric: string, system: AnySystem, sent: readonly string[]): readonly string[] {
  if (metric === "halt" || metric === "failover") return failoverOperations(sent, system.writes);
  const restricted = restrictedOperations(metric, system);
  if (restricted !== undefined) return restricted;
  const { subject = "", definition } = parseMetric(metric, system) ?? {};
  return definition?.operations ?? (system.operations.includes(subject) ? [subject] : sent);
}
