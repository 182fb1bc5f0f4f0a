import { baseExperiment } from "../../analysis/fault-search/base-experiment.ts";
import type { WrittenFaultKind } from "../../schema/faults/faults.ts";
import type { LoadedExperiment } from "../../schema/load.ts";
import { type LoadedStudy, withoutFaults, withScenarios } from "../../schema/study/load.ts";
import { faultKindsIn } from "../../schema/study/scenarios.ts";
import { unsupportedFaults } from "../run/check/fault-support.ts";
import { planFor } from "../run/plan/plan.ts";
import { findCluster } from "../run/prepare/find-cluster.ts";
import { startClusterAndBuildImages } from "../run/prepare/target.ts";
import type { Session, TargetOptions } from "../session.ts";

/** If Orrery chooses the faults of a study, starts the cluster and removes the faults that the cluster does not support. */
export async function withSupportedFaults(
  study: LoadedStudy,
  options: TargetOptions,
  session: Session,
): Promise<LoadedStudy> {
  const { scenarios = [], points } = study;
  const standardKinds = faultKindsIn(scenarios);
  if (standardKinds.length > 0) {
    const unsupported = await findUnsupported(points[0]?.loaded ?? study.base, standardKinds, options, session);
    const supported = scenarios.map((scenario) => {
      const [kind] = faultKindsIn([scenario]);
      const reason = kind && unsupported.get(kind);
      return reason ? { ...scenario, skipped: `this cluster does not support it: ${reason}` } : scenario;
    });
    return withScenarios(study, supported);
  }
  if (study.break?.hasDefaultKinds !== true) return study;
  const { settings } = baseExperiment(study.base.experiment, study.break);
  const kinds = [...new Set(study.break.choices.map(({ fault }) => fault.kind))];
  const loaded = study.experimentWith({ ...settings, faults: "[]" });
  const unsupported = await findUnsupported(loaded, kinds, options, session);
  // The preflight checks will reject the study and list every reason.
  if (unsupported.size === kinds.length) return study;
  for (const [reason, entries] of Map.groupBy(unsupported, ([, reason]) => reason)) {
    session.reporter.warn(`the search omits ${entries.map(([kind]) => kind).join(", ")} on this cluster: ${reason}`);
  }
  return withoutFaults(study, [...unsupported.keys()]);
}

async function findUnsupported(
  loaded: LoadedExperiment,
  kinds: readonly WrittenFaultKind[],
  options: TargetOptions,
  session: Session,
): Promise<Map<WrittenFaultKind, string>> {
  // Suppress info messages, because the first run prints the target anyway.
  const { chosen } = await findCluster(loaded, options, { ...session.reporter, info: () => {} });
  const { connection } = await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session);
  return await unsupportedFaults(chosen, connection, loaded.experiment, kinds);
}
