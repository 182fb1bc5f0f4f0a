import type { PercentileName } from "../../schema/objectives/metric-names.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { Stretch } from "../../schema/workload/schedule.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { latencyMetric, measuredOperations } from "./measured-operations.ts";
import { Numbers, nearestRank } from "./numbers.ts";

/**
 * The noise floor of a metric: how far its value in this run may lie from that of endless measuring under the same
 * conditions, by chance alone (95 %).
 *
 * The measure phase is cut into windows of equal length; next to each other, undisturbed by faults, they are A and A of
 * a test of the same against the same. From their differences comes the variance of one window (von Neumann's mean
 * square successive difference, The Annals of Mathematical Statistics 12, 1941, which a slow drift hardly touches), and
 * by batch means (Law, Simulation Modeling and Analysis, ch. 9) the standard error of the whole.
 */
export const noiseRules = {
  /** As many windows as possible, within these. */
  leastWindows: 6,
  mostWindows: 30,
  /** A window must hold this many operations beyond the percentile that is taken of it. */
  minBeyond: 2,
  /** After a fault, and once writes are served again, this long still counts as disturbed. */
  settleMs: 1_000,
} as const;

/** Noise floors of every operation's latency, and of what else is judged, by metric; one with too little data is absent. */
export function noiseFloors(run: MeasuredRun): Record<string, number> {
  const { spec, measureFromMs: fromMs, totals } = run;
  const disturbed = disturbances(run, fromMs + spec.phases.measureMs);
  const floors: Record<string, number> = {};
  const judged = run.objectives.flatMap(({ metric }) => latencyMetric(metric, run) ?? []);
  const subjects = new Map(
    [...[...totals.keys()].map((subject) => ({ subject, member: undefined })), ...judged].map(({ subject, member }) => [
      member === undefined ? subject : `${subject}.${member}`,
      { subject, member },
    ]),
  );
  for (const [name, subject] of subjects) {
    const operations = measuredOperations(run, subject);
    const percentiles = (["p50", "p90", "p95", "p99", "p999"] as const).map((percentile) => {
      const perWindow = noiseRules.minBeyond / (1 - quantiles[percentile]);
      return { percentile, count: Math.min(noiseRules.mostWindows, Math.floor(operations / perWindow)) };
    });
    for (const [count, alike] of Map.groupBy(percentiles, ({ count }) => count)) {
      if (count < noiseRules.leastWindows) continue;
      const windows = windowsOf(run, subject, count, disturbed);
      for (const { percentile } of alike) {
        const floor = floorOf(windows.map((window) => percentileOf(window, percentile)));
        if (floor !== null) floors[`${name}.latency.${percentile}`] = floor;
      }
    }
  }
  return floors;
}

/** From each act until writes were served again and settled. */
function disturbances({ conductor, failovers }: MeasuredRun, endMs: number): Stretch[] {
  return conductor.faults.flatMap(({ actedAtMs }, position) => {
    if (actedAtMs === null) {
      return [];
    }
    const failover = failovers[position]?.clients ?? failovers[position];
    const lastedMs = failover?.state === "not-recovered" ? endMs - actedAtMs : (failover?.failoverMs ?? 0);
    return [{ fromMs: actedAtMs, toMs: actedAtMs + lastedMs + noiseRules.settleMs }];
  });
}

/** Latencies by windows of equal length; null for one that was disturbed. */
function windowsOf(
  run: MeasuredRun,
  subject: Parameters<typeof measuredOperations>[1],
  count: number,
  disturbed: readonly Stretch[],
): (Float64Array | null)[] {
  const { spec, measureFromMs } = run;
  const widthMs = spec.phases.measureMs / count;
  const windows = Array.from({ length: count }, () => new Numbers());
  measuredOperations(run, subject, (dueMs, latencyMs) => {
    windows[Math.min(count - 1, Math.max(0, Math.floor((dueMs - measureFromMs) / widthMs)))]?.push(latencyMs);
  });
  return windows.map(({ all }, index) => {
    const fromMs = measureFromMs + index * widthMs;
    return disturbed.some((one) => one.fromMs < fromMs + widthMs - 1e-6 && one.toMs > fromMs) ? null : all;
  });
}

/** A percentile of a window; null where it was disturbed, or so many operations failed. */
function percentileOf(window: Float64Array | null, percentile: PercentileName): number | null {
  const value = window === null ? undefined : nearestRank(window, quantiles[percentile]);
  return value !== undefined && Number.isFinite(value) ? value : null;
}

/**
 * Half the width of the 95 % interval of the mean of all windows; null where fewer than {@link noiseRules} asks for are
 * undisturbed.
 *
 * @param windows One value a window, in order of time; null where it was disturbed, or so many operations failed.
 */
export function floorOf(windows: readonly (number | null)[]): number | null {
  const known = windows.filter((value) => value !== null);
  const squares = windows.flatMap((value, index) => {
    const next = windows[index + 1] ?? null;
    return value === null || next === null ? [] : (next - value) ** 2;
  });
  if (known.length < noiseRules.leastWindows || squares.length < noiseRules.leastWindows - 1) {
    return null;
  }
  const variance = squares.reduce((sum, square) => sum + square, 0) / (2 * squares.length);
  // Differences of neighbours share windows: k of them know as much of a variance as some 2k/3 windows of their own.
  return studentQuantile975((2 * squares.length) / 3) * Math.sqrt(variance / known.length);
}

/** The 97.5 % quantile of Student's t: Abramowitz and Stegun, Handbook of Mathematical Functions, 26.7.5. */
function studentQuantile975(freedom: number): number {
  const z = 1.959964;
  const first = (z ** 3 + z) / 4;
  const second = (5 * z ** 5 + 16 * z ** 3 + 3 * z) / 96;
  const third = (3 * z ** 7 + 19 * z ** 5 + 17 * z ** 3 - 15 * z) / 384;
  return z + first / freedom + second / freedom ** 2 + third / freedom ** 3;
}
