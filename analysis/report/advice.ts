import { faultTraits } from "../../schema/faults/faults.ts";
import type { ObjectiveResult, Reason, Summary } from "../../schema/results/summary.ts";
import { isCountExceeded } from "../objectives.ts";
import { lowerFirst } from "./format.ts";
import { duplicatesProperty, firstViolation } from "./requirements.ts";

/** The kinds of metrics that depend on the drivers' timing, which a slow driver can distort. */
const timedKinds: readonly ObjectiveResult["kind"][] = ["duration", "rate", "ratio"];

/**
 * Returns advice for a failed run: whether the machine may be the cause, or what to inspect next. Empty if there is
 * none.
 */
export function failureAdvice(summary: Summary): string {
  const { verdict, experiment, run, warnings, objectives, members } = summary;
  if (verdict !== "fail") return "";
  if (firstViolation(summary) !== undefined) return `A busy machine cannot cause this.${howToAllow(summary)}`;
  const exceeded = objectives.filter(isCountExceeded).map(({ metric }) => metric);
  const crashed = members?.changes.find(({ by }) => by === "itself");
  if (crashed !== undefined && exceeded.includes("restarts")) {
    const record = members?.pods.find(({ pod, ends }) => pod === crashed.pod && ends.length > 0);
    // kubectl reads the first container by default.
    const other = record?.containers.slice(1).find(({ name }) => crashed.what.startsWith(`container ${name} `));
    const source = other === undefined ? crashed.pod : `${crashed.pod} -c ${other.name}`;
    return `\`kubectl logs ${source} --previous -n orrery-${experiment}\` shows the last log lines of the program that exited.`;
  }
  const unmet = objectives.filter(({ met }) => !met);
  if (unmet.some(({ metric }) => metric.startsWith("log /"))) {
    return `\`orrery logs ${experiment}/${run}\` prints the members' logs.`;
  }
  if (!unmet.every(({ kind }) => timedKinds.includes(kind))) return "";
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
  // A changed member or a failed upgrade usually causes the other reasons.
  const changed = reasons.find(({ check }) => check === "members" || (isStopped && check === "faults"));
  return changed ?? reasons.find(({ machine }) => !machine) ?? reasons[0];
}

/** Returns the reasons why a run is invalid, the main reason first. */
export function orderedReasons(summary: Summary): Reason[] {
  const main = mainReason(summary);
  return main === undefined ? [] : [main, ...summary.reasons.filter((reason) => reason !== main)];
}
