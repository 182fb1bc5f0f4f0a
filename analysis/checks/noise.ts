import type { Objective } from "../../schema/objectives/objectives.ts";
import type { CompleteRun } from "../measured-run.ts";
import { parseLatencyMetric } from "../metrics/measured-operations.ts";
import { formatMs } from "../report/format.ts";
import type { CheckFindings, ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { validityThresholds } from "./thresholds.ts";

const { longer, quieter } = reasons["noise-floor"];

/** Checks that random variation, in the run or on the machine, is too small to decide an objective. */
export const noiseCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const { noise, workers, objectives } = run;
  const idle = workers.flatMap(({ index, result }) => {
    const delay = result.health.idle?.eventLoopDelayMs;
    return delay === undefined ? [] : [{ index, delayMs: delay.p99 }];
  });
  const floors = Object.entries(noise);
  if (floors.length === 0 && idle.length === 0) {
    return null;
  }
  const worst = idle.reduce((most, { delayMs }) => Math.max(most, delayMs), 0);
  for (const objective of objectives) {
    checkNoise(run, objective, found);
    checkIdleDelay(run, objective, worst, found);
  }
  if (found.all.length === 0 && worst > validityThresholds.eventLoopDelayMs) {
    const text = `before the load began, a driver's p99 timer delay was ${formatMs(worst)}: the machine was busy.`;
    found.warning(text, quieter, "machine");
  }
  const floorsText = floors.map(([metric, floor]) => `${metric} ±${formatMs(floor)}`).join(", ");
  const machine = idle.length === 0 ? "" : ` On idle drivers, the p99 timer delay was ${formatMs(worst)}.`;
  return `${floorsText === "" ? "Too few operations to estimate the run's noise." : `Random variation (95 %): ${floorsText}.`}${machine}`;
};

/** Warns if a value is so close to its bound that random variation may have decided the result. */
function checkNoise({ noise, metrics }: CompleteRun, { metric, min, max }: Objective, found: CheckFindings): void {
  const floor = noise[metric];
  const value = metrics[metric];
  for (const bound of [min, max]) {
    if (floor === undefined || value === undefined || bound === undefined || Math.abs(value - bound) >= floor) continue;
    const text = `${metric} is ${formatMs(value)}, ${formatMs(Math.abs(value - bound))} from its bound of ${formatMs(bound)}, and its random variation is ${formatMs(floor)}: another run may give a different result.`;
    found.warning(text, longer);
  }
}

/**
 * Reports a missed latency bound that even the idle machine's timer delay exceeds. A miss by more than that delay is
 * not attributed to the machine.
 */
function checkIdleDelay(run: CompleteRun, { metric, max }: Objective, idleMs: number, found: CheckFindings): void {
  const value = parseLatencyMetric(metric, run) === undefined ? undefined : run.metrics[metric];
  if (max !== undefined && value !== undefined && value > max && value <= max + idleMs && idleMs >= max) {
    const text = `the objective on ${metric} is missed, but before the load began a driver's p99 timer delay was ${formatMs(idleMs)}, over the bound of ${formatMs(max)}: this machine cannot measure lower latencies.`;
    found.failure(text, quieter, "machine");
  }
}
