import { parseMetric, runMetricsOf } from "../../schema/objectives/metrics.ts";
import { systemOf } from "../../schema/systems/index.ts";
import type { CompleteRun } from "../measured-run.ts";
import { metricNotesOf, systemMetricValue } from "../metrics/system-metrics.ts";
import { formatMetric } from "../report/format.ts";
import type { ValidityCheck } from "./check.ts";
import { reasons } from "./check-texts.ts";

/**
 * Checks the system-specific metrics that the connector reported. Warns if a metric is below the minimum that the
 * system definition expects, or is not declared there.
 */
export const systemMetricsCheck: ValidityCheck<CompleteRun> = (run, found) => {
  const system = systemOf(run.experiment.network);
  const { define, logs } = reasons["own-metrics"];
  const names = [...new Set(run.workers.flatMap(({ result }) => Object.keys(result.own ?? {})))];
  if (names.length === 0) return null;
  for (const name of names.filter((one) => parseMetric(one, system)?.own === undefined)) {
    const text = `the connector measured ${name}, which the definition of the system ${run.experiment.network.system} does not have.`;
    found.warning(text, define);
  }
  const measured = Object.entries(runMetricsOf(system)).filter(
    ([name, { merge }]) => merge !== undefined && names.includes(name),
  );
  for (const [name, { kind, expected }] of measured) {
    const value = systemMetricValue(name, run);
    if (expected === undefined || value === undefined) continue;
    if (typeof value === "string") {
      found.warning(`${name} has no value: ${value}.`, logs);
    } else if (value < expected.min) {
      const less = `${name} is ${formatMetric(kind, value)}, less than ${formatMetric(kind, expected.min)}`;
      found.warning([less, ...metricNotesOf(name, run)].join(": "), expected.fix);
    }
  }
  const texts = measured.flatMap(([name, { kind }]) => {
    const value = run.metrics[name];
    return value === undefined
      ? []
      : [[`${name} ${formatMetric(kind, value)}`, ...metricNotesOf(name, run)].join(": ")];
  });
  return texts.join("; ");
};
