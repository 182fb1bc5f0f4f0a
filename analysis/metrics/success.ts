import type { Objective } from "../../schema/objectives/objectives.ts";
import { minSuccessRatio } from "../../schema/objectives/sample-requirements.ts";
import type { ObjectiveResult } from "../../schema/results/summary.ts";
import { endOfFault, startOfFault } from "../../schema/run/spec.ts";
import { memberRecoveryMs } from "../../schema/run/time-limits.ts";
import type { MeasuredRun } from "../measured-run.ts";
import { formatCount, formatRatio, plural } from "../report/format.ts";
import { forEachOperation } from "../results/events.ts";

/** Failures are stated from this number and this share of an operation, which leaves its p95 without a value. */
const manyFailures = { count: 3, share: 0.05 };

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

/** Returns a clause for each operation that often failed in the measure phase, apart from the faults and their recovery. */
export function describeFailedOperations({
  conductor,
  workers,
  totals,
}: Pick<MeasuredRun, "conductor" | "workers" | "totals">): string[] {
  const disturbances = conductor.faults.flatMap((fault) => {
    const fromMs = startOfFault(fault);
    return fromMs === null ? [] : { fromMs, toMs: (endOfFault(fault) ?? Infinity) + memberRecoveryMs };
  });
  const when = disturbances.length === 0 ? "" : ` outside the faults and the ${memberRecoveryMs / 1000} s after each`;
  return [...totals].flatMap(([name, total]) => {
    if (total.failed < manyFailures.count) return [];
    let count = 0;
    let failed = 0;
    forEachOperation(
      workers,
      ({ measured, ok, intendedMs, completedMs }) => {
        if (!measured || disturbances.some(({ fromMs, toMs }) => completedMs >= fromMs && intendedMs <= toMs)) return;
        count += 1;
        if (!ok) failed += 1;
      },
      [name],
    );
    const isMany = failed >= manyFailures.count && failed > manyFailures.share * count;
    return isMany ? `${formatCount(failed)} of ${plural(count, `${name} operation`)} failed${when}` : [];
  });
}
