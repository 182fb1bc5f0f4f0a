import { type FaultEvidence, type PlannedUpgrade, plannedUpgrades, type RunSpec } from "../run/spec.ts";
import type { ConductorResult } from "./run-files.ts";

export interface ExecutedUpgrade {
  readonly planned: PlannedUpgrade;
  readonly evidence: FaultEvidence;
}

/** Returns the upgrades of a run with their evidence, in the order of their execution. */
export function executedUpgrades(
  spec: Pick<RunSpec, "faults" | "upgradesBeforeLoad">,
  { faults, upgradesBeforeLoad = [] }: Pick<ConductorResult, "faults" | "upgradesBeforeLoad">,
): ExecutedUpgrade[] {
  return plannedUpgrades(spec).flatMap((planned) => {
    const evidence = [...upgradesBeforeLoad, ...faults].find(({ index }) => index === planned.index);
    return evidence === undefined ? [] : { planned, evidence };
  });
}

/** Returns the height at which the rules of the new version begin, or undefined if the upgrade has none. */
export const upgradeHeightOf = ({ planned, evidence }: ExecutedUpgrade): number | undefined =>
  planned.switch === undefined ? planned.activatesAt : evidence.height?.wanted;

/**
 * Lists the members whose new version did not start. `startsElsewhere` is the proof that the version itself can start,
 * such as `on an empty volume`, and is undefined without such a proof.
 */
export function startFailuresOf(upgrades: readonly ExecutedUpgrade[]) {
  return upgrades.flatMap(({ planned, evidence }) => {
    const served = upgrades
      .filter((other) => JSON.stringify(other.planned.program) === JSON.stringify(planned.program))
      .flatMap((other) => other.evidence.members)
      .find(({ readyAtMs }) => readyAtMs !== null);
    const [proof] = [
      ...(evidence.members.some(({ startFailure }) => startFailure?.startsEmpty) ? ["on an empty volume"] : []),
      ...(planned.isOriginal ? ["before the upgrade"] : []),
      ...(served === undefined ? [] : [`at ${served.pod}`]),
    ];
    return evidence.members.flatMap((member) => {
      const { startFailure: failure } = member;
      return failure ? { planned, member, failure, startsElsewhere: failure.hasRun ? proof : undefined } : [];
    });
  });
}

/** Returns the periods in which the conductor restarted upgraded pods after the load. `toMs` is infinity while one lasts. */
export const secondStartsOf = (evidence: readonly FaultEvidence[]) =>
  evidence
    .flatMap(({ members }) => members)
    .flatMap(({ pod, ordinal, secondStart }) => {
      const restart = secondStart?.restart;
      return restart ? { pod, ordinal, ...restart, toMs: restart.toMs ?? Number.POSITIVE_INFINITY } : [];
    });
