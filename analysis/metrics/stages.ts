import { type Metric, parseMetric } from "../../schema/objectives/metrics.ts";
import { quantiles } from "../../schema/objectives/sample-requirements.ts";
import { systemOf } from "../../schema/systems/index.ts";
import { totalDurationMs } from "../../schema/workload/rate-over-time.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { isWithin, stageTimeRanges, visitMeasuredOperations } from "./measured-operations.ts";
import { FloatList, nearestRank } from "./numbers.ts";

/**
 * Computes the metrics of objectives that apply to specific load stages. A value is infinite if too many operations
 * failed.
 */
export function stageMetrics(run: MeasuredRun): Record<string, number> {
  const system = systemOf(run.experiment.network);
  return Object.fromEntries(
    run.objectives.flatMap(({ metric: name, stage, promql }) => {
      const metric = stage === undefined || promql !== undefined ? undefined : parseMetric(name, system);
      const value = metric && stageMetricValue(metric, run);
      return value === undefined ? [] : [[name, value]];
    }),
  );
}

function stageMetricValue(metric: Metric, run: MeasuredRun): number | undefined {
  const { measure, percentile, stage = "" } = metric;
  if (measure === "rate") {
    const stretches = stageTimeRanges(stage, run);
    const { stage: _, ...whole } = metric;
    let answered = 0;
    visitMeasuredOperations(run, whole, (dueMs, latencyMs) => {
      answered += isWithin(stretches, dueMs + latencyMs) ? 1 : 0;
    });
    return (1000 * answered) / totalDurationMs(stretches);
  }
  const found = new FloatList();
  visitMeasuredOperations(run, metric, (_, latencyMs) => found.push(latencyMs));
  const latencies = found.all;
  if (latencies.length === 0) return undefined;
  if (percentile !== undefined) return nearestRank(latencies, quantiles[percentile]);
  // The scheduled times of dropped operations are not recorded, so all of them count against the stage.
  const dropped = [...run.totals.values()].reduce((sum, total) => sum + total.dropped, 0);
  return latencies.filter(Number.isFinite).length / (latencies.length + dropped);
}
