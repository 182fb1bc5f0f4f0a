import type { RegisteredChecker } from "../../schema/checkers/definition.ts";
import { violatedProperty } from "../../schema/checkers/definition.ts";
import { incidentText } from "../../schema/results/node-incidents.ts";
import { podChanges } from "../../schema/results/pod-changes.ts";
import { describeOutages, outagesExplaining } from "../checks/cluster-outage.ts";
import type { MeasuredRun } from "../measured-run.ts";
import type { BuiltInJudgement, EvidenceGap, Violation } from "./judgement.ts";

export const undisturbedFix =
  "Run again when the cluster is healthy and nothing else changes the network's pods or links.";

/** The parts of a run that show whether its cluster was healthy. */
type ClusterRecord = Pick<MeasuredRun, "spec" | "conductor" | "nodeIncidents" | "measureFromMs">;

/** Describes a node failure or a pod change that the experiment did not cause, or returns undefined if there was none. */
function findOutsideDisturbance(run: ClusterRecord): string | undefined {
  const [incident] = run.nodeIncidents;
  if (incident !== undefined) return incidentText(incident);
  const change = podChanges(run).find(({ by }) => by === "others");
  return change && `pod ${change.pod} was disturbed: ${change.what}`;
}

/** Returns the evidence gap that replaces a violation, if trouble of the cluster may have caused the violation. */
function doubtAbout({ cause, text, atMs = -Infinity }: Violation, run: ClusterRecord): EvidenceGap | undefined {
  const because = (trouble: string) => ({ text: `${cause ?? text}, but ${trouble}.`, fix: undisturbedFix });
  const disturbance = findOutsideDisturbance(run);
  if (disturbance !== undefined) return because(disturbance);
  const [outage] = describeOutages(run, outagesExplaining(run, run.measureFromMs + atMs));
  return outage === undefined ? undefined : { ...because(outage), machine: true };
}

/**
 * Replaces each violation that a disturbance may have caused with an evidence gap. A violation would overrule the
 * validity check that reports the disturbance, and blame the network for a failure of the cluster.
 */
export function discountDisturbedViolations(
  checker: RegisteredChecker,
  judgement: BuiltInJudgement,
  run: ClusterRecord,
): BuiltInJudgement {
  if (judgement.violations === undefined) return judgement;
  const violations = [];
  const unknown = [...(judgement.unknown ?? [])];
  for (const violation of judgement.violations) {
    const rule = checker.violations?.[violation.kind];
    const property = rule?.needsHealthyCluster && violatedProperty(checker, rule);
    const doubt = property === undefined ? undefined : doubtAbout(violation, run);
    if (property === undefined || doubt === undefined) violations.push(violation);
    else unknown.push({ ...doubt, property });
  }
  return { ...judgement, violations, unknown };
}
