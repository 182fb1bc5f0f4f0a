/** The objectives and observations of an experiment that still apply when a study replaces its faults. */
import { rulesOfMetric } from "../checkers/experiment-rules.ts";
import { checkersOf, strictViolationOf } from "../checkers/registry.ts";
import type { Experiment } from "../experiment.ts";
import type { FaultKind } from "../faults/faults.ts";
import { parseMetric } from "../objectives/metrics.ts";
import type { Objective } from "../objectives/objectives.ts";
import { systemOf } from "../systems/index.ts";

/** Logs explain a failure that may not occur again. The other features would only slow down the runs. */
export const minimalObserve = ({ observe }: Experiment) => (observe.logs === undefined ? {} : { logs: observe.logs });

/** An objective in the form in which it is written in an experiment file. */
export type WrittenObjective = Readonly<Record<string, string | number>>;

/** Without this objective, a run in which most requests were sent during a fault would fail. */
export const anySuccessRatio: WrittenObjective = { metric: "success_ratio", min: 0 };

/**
 * Returns the objectives that must hold despite faults. Any fault worsens latencies, rates and success ratios.
 *
 * @param faults The faults that every run is certain to have
 */
export function faultIndependentObjectives(
  experiment: Experiment,
  faults: readonly { readonly kind: FaultKind }[] = [],
): Objective[] {
  const isMeasured = (metric: string): boolean =>
    rulesOfMetric(parseMetric(metric, systemOf(experiment.network)))?.measuresWith?.(metric, faults) ?? true;
  const isStrict = (metric: string): boolean =>
    strictViolationOf(metric, checkersOf(systemOf(experiment.network))) !== undefined;
  return experiment.objectives.filter(
    ({ kind, metric }) =>
      isMeasured(metric) && (/count|value/.test(kind) || isStrict(metric) || holdsDuringFaults(metric, experiment)),
  );
}

export const holdsDuringFaults = (metric: string, { network }: Experiment): boolean =>
  checkersOf(systemOf(network)).some(({ metrics }) => metrics?.[metric]?.holdsDuringFaults);

/** Converts an objective on a count, a value, a ratio or a duration back to its written form. */
export function writtenObjective({ metric, kind, min, max, ...source }: Objective): WrittenObjective {
  const { promql, log, during } = source as Readonly<Record<string, string | undefined>>;
  const judged =
    promql !== undefined ? { promql, ...(during && { during }) } : log !== undefined ? { log } : { metric };
  const written = (bound: number) => (kind === "duration" ? `${bound}ms` : bound);
  return {
    ...judged,
    ...(min !== undefined && { min: written(min) }),
    ...(max !== undefined && { max: written(max) }),
  };
}
