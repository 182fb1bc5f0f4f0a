import type { CompleteRun } from "../measured-run.ts";
import { forEachOperation } from "../results/events.ts";
import { FloatList, nearestRank } from "./numbers.ts";

/** The parameters for detecting the steady state of a run. */
export const steadyStateRules = {
  /** The number of bins per batch, which is five in MSER-5. */
  binsPerBatch: 5,
  /** The minimum number of operations per bin for a meaningful median. */
  minPerBin: 8,
  leastBatches: 10,
  mostBatches: 60,
  /** The start counts as unsteady only if its mean differs from the rest by this many standard errors. */
  sigmas: 4,
  /** The start must also differ from the rest by this fraction of the steady-state mean. */
  minShift: 0.25,
} as const;

/** The result of the steady-state detection. */
export interface SteadyState {
  /** The time into the measure phase from which latency is steady. 0 if it is steady from the start. */
  readonly settledMs: number;
  /** The duration of the examined period, from the start of the measure phase to the first fault or the end. */
  readonly lookedMs: number;
  /** The mean of the median latencies before `settledMs`. `afterMs` is the same for the time after it. */
  readonly beforeMs: number;
  readonly afterMs: number;
}

/**
 * Detects an initial transient in the measure phase, which means that the warm-up was too short. Uses MSER-5: the
 * median latencies of time bins are averaged in batches of five, and the series is truncated where the standard error
 * of the rest is smallest (White, An effective truncation heuristic for bias reduction in simulation output, SIMULATION
 * 69, 1997; White, Cobb and Spratt, A comparison of five steady-state truncation heuristics, WSC 2000). MSER always
 * picks a truncation point, so it counts only if the difference is both significant and large. Only the time before the
 * first fault is examined, because faults disturb the network on purpose.
 *
 * @returns Null if that time has too few operations.
 */
export function detectSteadyState(run: CompleteRun): SteadyState | null {
  const { spec, measureFromMs: fromMs, conductor } = run;
  const acts = conductor.faults.flatMap(({ actedAtMs }) => actedAtMs ?? []);
  const lookedMs = Math.min(spec.phases.measureMs, ...acts.map((atMs) => atMs - fromMs));
  const operations = operationsWithin(run, lookedMs);
  const perBatch = steadyStateRules.binsPerBatch * steadyStateRules.minPerBin;
  const count = Math.min(steadyStateRules.mostBatches, Math.floor(operations / perBatch));
  if (count < steadyStateRules.leastBatches) {
    return null;
  }
  const batches = batchMeans(run, lookedMs, count);
  const cut = mserCut(batches);
  const before = batches.slice(0, cut);
  const after = batches.slice(cut);
  const beforeMs = mean(before);
  const afterMs = mean(after);
  const error = Math.sqrt(variance(after) * (1 / Math.max(1, before.length) + 1 / after.length));
  const shift = Math.abs(beforeMs - afterMs);
  const differs = cut > 0 && shift > steadyStateRules.sigmas * error && shift > steadyStateRules.minShift * afterMs;
  return {
    settledMs: differs ? (cut / count) * lookedMs : 0,
    lookedMs,
    beforeMs: cut === 0 ? afterMs : beforeMs,
    afterMs,
  };
}

/**
 * Returns the MSER truncation point: the number of leading values, at most half, whose removal minimizes the standard
 * error of the mean.
 */
export function mserCut(values: readonly number[]): number {
  let best = 0;
  let least = Number.POSITIVE_INFINITY;
  for (let cut = 0; cut <= values.length / 2; cut += 1) {
    const rest = values.slice(cut);
    const centre = mean(rest);
    const squared = rest.reduce((sum, value) => sum + (value - centre) ** 2, 0) / rest.length ** 2;
    if (squared < least) {
      least = squared;
      best = cut;
    }
  }
  return best;
}

/**
 * Calls `visit` with the relative scheduled time and the latency of each operation in the first `forMs` of the measure
 * phase. Returns their number.
 */
function operationsWithin(
  { workers, measureFromMs }: CompleteRun,
  forMs: number,
  visit: (dueMs: number, latencyMs: number) => void = () => {},
): number {
  let count = 0;
  forEachOperation(workers, ({ intendedMs, latencyMs }) => {
    const dueMs = intendedMs - measureFromMs;
    if (dueMs >= 0 && dueMs < forMs) {
      visit(dueMs, latencyMs);
      count += 1;
    }
  });
  return count;
}

/**
 * Returns the mean of the bin medians of each batch. Empty bins are skipped, and an empty batch repeats the previous
 * value.
 */
function batchMeans(run: CompleteRun, lookedMs: number, count: number): number[] {
  const bins = Array.from({ length: count * steadyStateRules.binsPerBatch }, () => new FloatList());
  operationsWithin(run, lookedMs, (dueMs, latencyMs) => {
    bins[Math.min(bins.length - 1, Math.floor((dueMs / lookedMs) * bins.length))]?.push(latencyMs);
  });
  const batches: number[] = [];
  for (let batch = 0; batch < count; batch += 1) {
    const own = bins.slice(batch * steadyStateRules.binsPerBatch, (batch + 1) * steadyStateRules.binsPerBatch);
    const medians = own.flatMap((bin) => nearestRank(bin.all, 0.5) ?? []);
    batches.push(medians.length > 0 ? mean(medians) : (batches.at(-1) ?? 0));
  }
  return batches;
}

const mean = (values: readonly number[]): number =>
  values.length === 0 ? 0 : values.reduce((sum, value) => sum + value, 0) / values.length;

function variance(values: readonly number[]): number {
  const centre = mean(values);
  return values.reduce((sum, value) => sum + (value - centre) ** 2, 0) / Math.max(1, values.length - 1);
}
