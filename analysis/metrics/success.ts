import type { Objective } from "../../schema/objectives/objectives.ts";
import type { ObjectiveResult } from "../../schema/results/summary.ts";
import { formatRatio } from "../report/format.ts";

/** A run passes only when at least this share of each operation succeeds, unless an objective takes less. */
export const leastSuccessRatio = 0.5;

/**
 * Operations of which most failed though no objective asks for that. An objective asks for it when it is on the success
 * ratio of the operation, or of the whole run, and takes less than {@link leastSuccessRatio}.
 *
 * @param metrics Of the run; `<operation>.success_ratio` is looked at.
 */
export function failingOperations(
  operations: Iterable<string>,
  objectives: readonly Pick<Objective, "metric" | "min">[],
  metrics: Readonly<Record<string, number>>,
): string[] {
  const asked = objectives.filter(({ min = 0 }) => min < leastSuccessRatio).map(({ metric }) => metric);
  return [...operations].filter(
    (operation) =>
      (metrics[`${operation}.success_ratio`] ?? 1) < leastSuccessRatio &&
      !asked.includes("success_ratio") &&
      !asked.includes(`${operation}.success_ratio`),
  );
}

/** A missed objective for each failing operation, though nobody wrote one. */
export function failingResults(
  operations: readonly string[],
  metrics: Readonly<Record<string, number>>,
): ObjectiveResult[] {
  return operations.map((operation) => {
    const metric = `${operation}.success_ratio`;
    const value = metrics[metric] ?? 0;
    return {
      metric,
      kind: "ratio",
      min: leastSuccessRatio,
      value,
      met: false,
      implied: true,
      reason: `only ${formatRatio(value)} of ${operation} succeeded; to allow that, add an objective on ${metric}`,
    };
  });
}
