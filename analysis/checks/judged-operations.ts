import { parseMetric } from "../../schema/objectives/metrics.ts";
import { judgedOperations } from "../../schema/objectives/sample-requirements.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CompleteRun } from "../measured-run.ts";
import { visitMeasuredOperations } from "../metrics/measured-operations.ts";
import { emptyMetricReason } from "../metrics/run-metrics.ts";
import { isMeasured } from "../metrics/system-metrics.ts";
import { plural } from "../report/format.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";
import { paceDoubtOf } from "./pace.ts";

const fixes = reasons["nothing-judged"];

/**
 * Checks that the load produced data for every objective. Operations that the network failed count as data, so they do
 * not invalidate the run.
 */
export const objectiveDataCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const metrics = [...new Set(run.objectives.map(({ metric }) => metric))];
  for (const metric of metrics) {
    const why = missingDataReason(metric, run);
    if (why !== undefined) found.failure(`the objective on ${metric} judged nothing: ${why}.`, fixes.more);
  }
  for (const objective of run.objectives) {
    const doubt = paceDoubtOf(objective, run);
    if (doubt === undefined) continue;
    const text = `the objective on pace_ratio lacks evidence: ${doubt.text}.`;
    // As the missing evidence of a property, this finding does not hide another objective that was missed.
    found.all.push({ severity: "failure", text, fix: doubt.fix, property: "recovery" });
  }
  return metrics.length === 0 ? null : `The run has data for ${plural(metrics.length, "metric")} with objectives.`;
};

function missingDataReason(metric: string, run: CompleteRun): string | undefined {
  const { experiment, spec, totals } = run;
  const system = systemOf(experiment.network);
  const empty = emptyMetricReason(metric, run);
  if (metric === "gap") return isGapTooLong(run) ? undefined : empty;
  const isOffered = (names: readonly string[]): boolean => names.some((name) => (totals.get(name)?.offered ?? 0) > 0);
  const judged = judgedOperations(metric, system, Object.keys(spec.operations));
  const parsed = parseMetric(metric, system);
  if (!isOffered(judged) && (!parsed?.definition?.includesWarmup || empty !== undefined)) {
    const names = judged.length === 0 ? `operation of ${system.title}` : judged.join(" or ");
    return `no ${names} was due in the measure phase`;
  }
  if (parsed?.stage !== undefined && visitMeasuredOperations(run, parsed) === 0) {
    return `no operation was due during ${parsed.stage}`;
  }
  const own = parsed?.own;
  return own !== undefined && own.operations === undefined && !isMeasured(metric, run)
    ? "it was not measured"
    : undefined;
}

/**
 * Returns true if the `gap` objective is missed. This counts even if nothing was sent during the gap, because
 * closed-model users may have been waiting for responses.
 */
const isGapTooLong = ({ objectives, metrics: { gap = 0 } }: CompleteRun): boolean =>
  objectives.some(({ metric, max = Number.POSITIVE_INFINITY }) => metric === "gap" && gap > max);
