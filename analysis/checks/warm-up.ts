import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import type { CompleteRun } from "../measured-run.ts";
import { parseLatencyMetric, visitMeasuredOperations } from "../metrics/measured-operations.ts";
import { FloatList, nearestRank } from "../metrics/numbers.ts";
import { detectSteadyState, type SteadyState } from "../metrics/steady-state.ts";
import { formatCount, formatMs } from "../report/format.ts";
import { forEachOperation } from "../results/events.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

const fixes = reasons["warm-up"];

/** Checks that the warm-up served operations, and that latency had stabilized when the measure phase started. */
export const warmupCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const warm = countWarmupSuccesses(run);
  if (warm === 0) {
    const text = "no operation was answered in the warm-up, so connections and caches were cold when measuring began.";
    found.warning(text, fixes.begin);
  }
  const steady = detectSteadyState(run);
  if (steady !== null && steady.settledMs > 0) reportUnstableStart(run, steady, found);
  const settled =
    steady === null
      ? "too few operations came before the first fault to say whether latency had settled"
      : `latency was steady from the start of the ${formatMs(steady.lookedMs)} examined`;
  return `${formatCount(warm)} operations were answered in ${formatMs(run.spec.phases.warmupMs)} of warm-up; ${settled}.`;
};

function countWarmupSuccesses({ workers }: CompleteRun): number {
  let answered = 0;
  forEachOperation(workers, ({ measured, ok }) => {
    answered += !measured && ok ? 1 : 0;
  });
  return answered;
}

/**
 * Reports unstable latency at the start of the measure phase: as a failure if it changes the result of an objective,
 * and otherwise as a warning.
 */
function reportUnstableStart(
  run: CompleteRun,
  { settledMs, lookedMs, beforeMs, afterMs }: SteadyState,
  found: CheckFindings,
): void {
  const text = `the first ${formatMs(settledMs)} of the measure phase differed from the rest: latency was ${formatMs(beforeMs)} at the median, afterwards ${formatMs(afterMs)}`;
  const seconds = Math.ceil((run.spec.phases.warmupMs + settledMs) / 1000);
  const never = settledMs >= lookedMs / 2;
  const fix = `${fixes.longer} It needs at least ${seconds}s${never ? ", or more if latency is still changing then: the estimate is limited to half of the examined time" : ""}.`;
  const decided = objectivesDecidedByStart(run, settledMs);
  if (decided.length === 0) found.warning(`${text}.`, fix);
  for (const { metric, met } of decided) {
    found.failure(`${text}. Without them the objective on ${metric} would be ${met ? "missed" : "met"}.`, fix);
  }
}

/** Returns the latency objectives whose result changes if the first `settledMs` of the measure phase are excluded. */
function objectivesDecidedByStart(run: CompleteRun, settledMs: number): { metric: string; met: boolean }[] {
  const settledAtMs = run.measureFromMs + settledMs;
  return run.objectives.flatMap(({ metric, min = Number.NEGATIVE_INFINITY, max = Number.POSITIVE_INFINITY }) => {
    const wanted = parseLatencyMetric(metric, run);
    if (wanted === undefined) {
      return [];
    }
    const latencies = { all: new FloatList(), settled: new FloatList() };
    visitMeasuredOperations(run, wanted, (dueMs, latencyMs) => {
      latencies.all.push(latencyMs);
      if (dueMs >= settledAtMs) latencies.settled.push(latencyMs);
    });
    const share = quantiles[wanted.percentile];
    const all = nearestRank(latencies.all.all, share);
    const rest = nearestRank(latencies.settled.all, share);
    if (all === undefined || rest === undefined) {
      return [];
    }
    const met = all >= min && all <= max;
    return met === (rest >= min && rest <= max) ? [] : [{ metric, met }];
  });
}
