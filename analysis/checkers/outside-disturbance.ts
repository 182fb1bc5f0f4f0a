import type { RegisteredChecker } from "../../schema/checkers/definition.ts";
import { violatedProperty } from "../../schema/checkers/definition.ts";
import { incidentText } from "../../schema/results/node-incidents.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import type { MeasuredRun } from "../measured-run.ts";
import type { BuiltInJudgement } from "./judgement.ts";

export const undisturbedFix =
  "Run again when the cluster is healthy and nothing else changes the network's pods or links.";

/** Describes a node failure or a pod change that the experiment did not cause, or returns undefined if there was none. */
export function findOutsideDisturbance(run: MeasuredRun): string | undefined {
  const [incident] = run.nodeIncidents;
  if (incident !== undefined) return incidentText(incident);
  const change = podChanges(run).find(({ by }) => by === "others");
  return change && `pod ${change.pod} was disturbed: ${change.what}`;
}

/**
 * Replaces each violation that a disturbance may have caused with an evidence gap. A violation would overrule the
 * validity check that reports the disturbance, and blame the network for a failure of the cluster.
 */
export function discountDisturbedViolations(
  checker: RegisteredChecker,
  judgement: BuiltInJudgement,
  disturbance: string | undefined,
): BuiltInJudgement {
  if (disturbance === undefined) return judgement;
  const violations = [];
  const unknown = [...(judgement.unknown ?? [])];
  for (const violation of judgement.violations ?? []) {
    const rule = checker.violations?.[violation.kind];
    const property = rule?.needsHealthyCluster && violatedProperty(checker, rule);
    if (property === undefined) violations.push(violation);
    else
      unknown.push({
        text: `${violation.cause ?? violation.text}, but ${disturbance}.`,
        fix: undisturbedFix,
        property,
      });
  }
  return { ...judgement, violations, unknown };
}
