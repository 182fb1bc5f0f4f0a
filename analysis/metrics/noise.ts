import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { TimeWindow } from "../../schema/workload/rate-over-time.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { parseLatencyMetric, visitMeasuredOperations } from "./measured-operations.ts";
import { FloatList, nearestRank } from "./numbers.ts";

/**
 * The parameters for estimating the noise floor of a metric: the 95 % bound on how far its value in one run may
 * randomly differ from its long-run value under the same conditions.
 *
 * The measure phase is split into windows of equal length. Adjacent windows without a fault act as an A/A test. Their
 * differences give the variance of one window (von Neumann's mean square successive difference, The Annals of
 * Mathematical Statistics 12, 1941), which is insensitive to slow drift. The method of batch means (Law, Simulation
 * Modeling and Analysis, ch. 9) then gives the standard error of the entire run.
 */
export const noiseRules = {
  /** The limits on the number of windows. As many windows as possible are used. */
  leastWindows: 6,
  mostWindows: 30,
  /** The minimum number of operations that a window must have above the percentile. */
  minBeyond: 2,
  /** How long the network still counts as disturbed after writes have recovered from a fault. */
  settleMs: 1_000,
} as const;

/**
 * Estimates the noise floors of each operation's latency and of other latencies with objectives, by metric. Metrics
 * with too little data are omitted.
 */
export function noiseFloors(run: MeasuredRun): Record<string, number> {
  const { spec, measureFromMs: fromMs, totals } = run;
  const disturbed = disturbances(run, fromMs + spec.phases.measureMs);
  const floors: Record<string, number> = {};
  const judged = run.objectives.flatMap(({ metric }) => parseLatencyMetric(metric, run) ?? []);
  const subjects = new Map(
    [...[...totals.keys()].map((subject) => ({ subject, member: undefined })), ...judged].map(({ subject, member }) => [
      member === undefined ? subject : `${subject}.${member}`,
      { subject, member },
    ]),
  );
  for (const [name, subject] of subjects) {
    const operations = visitMeasuredOperations(run, subject);
    const percentiles = (["p50", "p90", "p95", "p99", "p999"] as const).map((percentile) => {
      const perWindow = noiseRules.minBeyond / (1 - quantiles[percentile]);
      return { percentile, count: Math.min(noiseRules.mostWindows, Math.floor(operations / perWindow)) };
    });
    for (const [count, alike] of Map.groupBy(percentiles, ({ count }) => count)) {
      if (count < noiseRules.leastWindows) continue;
      const windows = windowsOf(run, subject, count, disturbed);
      for (const { percentile } of alike) {
        const floor = noiseFloorOf(windows.map((window) => percentileOf(window, percentile)));
        if (floor !== null) floors[`${name}.latency.${percentile}`] = floor;
      }
    }
  }
  return floors;
}

/** Returns the periods from each fault until writes had recovered and settled. */
function disturbances({ conductor, failovers }: MeasuredRun, endMs: number): TimeWindow[] {
  return conductor.faults.flatMap(({ actedAtMs }, position) => {
    if (actedAtMs === null) {
      return [];
    }
    const failover = failovers[position]?.clients ?? failovers[position];
    const lastedMs = failover?.state === "not-recovered" ? endMs - actedAtMs : (failover?.failoverMs ?? 0);
    return [{ fromMs: actedAtMs, toMs: actedAtMs + lastedMs + noiseRules.settleMs }];
  });
}

/** Splits the latencies into windows of equal length. A window that a fault disturbed is null. */
function windowsOf(
  run: MeasuredRun,
  subject: Parameters<typeof visitMeasuredOperations>[1],
  count: number,
  disturbed: readonly TimeWindow[],
): (Float64Array | null)[] {
  const { spec, measureFromMs } = run;
  const widthMs = spec.phases.measureMs / count;
  const windows = Array.from({ length: count }, () => new FloatList());
  visitMeasuredOperations(run, subject, (dueMs, latencyMs) => {
    windows[Math.min(count - 1, Math.max(0, Math.floor((dueMs - measureFromMs) / widthMs)))]?.push(latencyMs);
  });
  return windows.map(({ all }, index) => {
    const fromMs = measureFromMs + index * widthMs;
    return disturbed.some((one) => one.fromMs < fromMs + widthMs - 1e-6 && one.toMs > fromMs) ? null : all;
  });
}

/**
 * Returns a percentile of a window, or null if the window was disturbed or the percentile falls among failed
 * operations.
 */
function percentileOf(window: Float64Array | null, percentile: PercentileName): number | null {
  const value = window === null ? undefined : nearestRank(window, quantiles[percentile]);
  return value !== undefined && Number.isFinite(value) ? value : null;
}

/**
 * Returns the half-width of the 95 % confidence interval of the mean of all windows. Returns null if there are fewer
 * undisturbed windows than {@link noiseRules} requires.
 *
 * @param windows One value per window in chronological order, or null if the window has no usable value.
 */
export function noiseFloorOf(windows: readonly (number | null)[]): number | null {
  const known = windows.filter((value) => value !== null);
  const squares = windows.flatMap((value, index) => {
    const next = windows[index + 1] ?? null;
    return value === null || next === null ? [] : (next - value) ** 2;
  });
  if (known.length < noiseRules.leastWindows || squares.length < noiseRules.leastWindows - 1) {
    return null;
  }
  const variance = squares.reduce((sum, square) => sum + square, 0) / (2 * squares.length);
  // Successive differences are correlated, so k of them have only about 2k/3 degrees of freedom.
  return studentQuantile975((2 * squares.length) / 3) * Math.sqrt(variance / known.length);
}

/**
 * Returns the 97.5 % quantile of Student's t distribution (Abramowitz and Stegun, Handbook of Mathematical Functions,
 * 26.7.5).
 */
function studentQuantile975(freedom: number): number {
  const z = 1.959964;
  const first = (z ** 3 + z) / 4;
  const second = (5 * z ** 5 + 16 * z ** 3 + 3 * z) / 96;
  const third = (3 * z ** 7 + 19 * z ** 5 + 17 * z ** 3 - 15 * z) / 384;
  return z + first / freedom + second / freedom ** 2 + third / freedom ** 3;
}
