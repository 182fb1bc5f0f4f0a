import type { Objective } from "../../schema/objectives/objectives.ts";
import { minSuccessRatio } from "../../schema/objectives/sample-requirements.ts";
import type { ObjectiveResult } from "../../schema/results/summary.ts";
import { formatRatio } from "../report/format.ts";

/**
 * Returns the operations that mostly failed without an objective that allows it. Such an objective is on the success
 * ratio of the operation or of the entire run, and has a minimum below {@link minSuccessRatio}.
 *
 * @param metrics The metrics of the run, of which `<operation>.success_ratio` is used.
 */
export function failingOperations(
  operations: Iterable<string>,
  objectives: readonly Pick<Objective, "metric" | "min">[],
  metrics: Readonly<Record<string, number>>,
): string[] {
  const relaxedMetrics = objectives.filter(({ min = 0 }) => min < minSuccessRatio).map(({ metric }) => metric);
  return [...operations].filter(
    (operation) =>
      (metrics[`${operation}.success_ratio`] ?? 1) < minSuccessRatio &&
      !relaxedMetrics.includes("success_ratio") &&
      !relaxedMetrics.includes(`${operation}.success_ratio`),
  );
}

/** Returns an implicit missed objective for each failing operation. */
export function impliedSuccessObjectives(
  operations: readonly string[],
  metrics: Readonly<Record<string, number>>,
): ObjectiveResult[] {
  return operations.map((operation) => {
    const metric = `${operation}.success_ratio`;
    const value = metrics[metric] ?? 0;
    return {
      metric,
      kind: "ratio",
      min: minSuccessRatio,
      value,
      met: false,
      implied: true,
      reason: `only ${formatRatio(value)} of ${operation} succeeded; to allow that, add an objective on ${metric}`,
    };
  });
}
