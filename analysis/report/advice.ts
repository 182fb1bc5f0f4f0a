import { faultTraits } from "../../schema/faults/faults.ts";
import type { ObjectiveResult, Reason, Summary } from "../../schema/results/summary.ts";
import { describeLongDowntime, downtimeFix } from "../checks/downtime.ts";
import { measureStartOf } from "../timeline/anchors.ts";
import { lowerFirst, upperFirst } from "./format.ts";
import { duplicatesProperty, firstViolation } from "./requirements.ts";

/** The kinds of metrics that depend on the drivers' timing, which a slow driver can distort. */
const timedKinds: readonly ObjectiveResult["kind"][] = ["duration", "rate", "ratio"];

/**
 * Returns advice for a failed run: whether the machine may be the cause, or how to allow the failure. Empty if there is
 * none.
 */
export function failureAdvice(summary: Summary): string {
  const { verdict, warnings, objectives, members, faults, phases } = summary;
  if (verdict !== "fail") return "";
  const [first, ...later] = summary.damage ?? [];
  if (first?.kind === "crash")
    return later.length === 0 ? "" : `Start with the crash of ${first.pod}, which may have caused the other damage.`;
  if (firstViolation(summary) !== undefined) return `A busy machine cannot cause this.${howToAllow(summary)}`;
  const unmet = objectives.filter(({ met }) => !met);
  if (!unmet.every(({ kind }) => timedKinds.includes(kind))) return "";
  const pods = members?.pods.map(({ pod }) => pod) ?? [];
  const downtime = describeLongDowntime(faults, pods, measureStartOf(summary), phases?.measure_ms ?? 0);
  if (downtime !== undefined) return `${upperFirst(downtime)}. ${downtimeFix}`;
  const busy = warnings.find(({ machine }) => machine);
  return busy === undefined
    ? "The machine was not the cause: the drivers kept up."
    : `The machine may be the cause: ${lowerFirst(busy.text)} Run it again on a less busy machine.`;
}

/**
 * Returns a hint on which objectives would allow the violations. An implied objective's reason differs from the
 * violation text only if an objective can allow that violation.
 */
function howToAllow({ objectives, properties = [] }: Summary): string {
  const metrics = objectives
    .filter((objective) =>
      properties.some((one) => duplicatesProperty(objective, one) && objective.reason !== one.text),
    )
    .map(({ metric }) => metric);
  return metrics.length === 0 ? "" : ` To allow it, add an objective on ${metrics.join(" and ")}.`;
}

/**
 * Returns the reason for an invalid run that should be fixed first. A busy machine has the lowest priority, because any
 * other reason would also invalidate the run on an idle machine.
 */
export function mainReason({ reasons, faults }: Summary): Reason | undefined {
  const isStopped = faults.some(({ kind, applied }) => faultTraits[kind].changes === "version" && !applied);
  // An outage of the cluster, a changed member or a failed upgrade usually causes the other reasons.
  const outage = reasons.find(({ check }) => check === "cluster-outage");
  const changed = reasons.find(({ check }) => check === "members" || (isStopped && check === "faults"));
  return outage ?? changed ?? reasons.find(({ machine }) => !machine) ?? reasons[0];
}

/** Returns the reasons why a run is invalid, the main reason first. */
export function orderedReasons(summary: Summary): Reason[] {
  const main = mainReason(summary);
  return main === undefined ? [] : [main, ...summary.reasons.filter((reason) => reason !== main)];
}
