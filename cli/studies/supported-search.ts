import { baseExperiment } from "../../analysis/fault-search/base-experiment.ts";
import { type LoadedStudy, withoutFaults } from "../../schema/study/load.ts";
import { unsupportedFaults } from "../stages/check/fault-support.ts";
import { planFor } from "../stages/plan/plan.ts";
import { findCluster } from "../stages/prepare/find-cluster.ts";
import { startClusterAndBuildImages } from "../stages/prepare/target.ts";
import type { CommonOptions, Session } from "../terminal/session.ts";

/**
 * For a fault search that uses the default fault kinds, starts the cluster and removes the kinds that the cluster does
 * not support.
 */
export async function withSupportedFaults(
  study: LoadedStudy,
  options: CommonOptions,
  session: Session,
): Promise<LoadedStudy> {
  if (study.break?.hasDefaultKinds !== true) return study;
  const loaded = study.experimentWith({
    ...baseExperiment(study.base.experiment, study.break).settings,
    faults: "[]",
  });
  // Suppress info messages, because the first run prints the target anyway.
  const { chosen } = await findCluster(loaded, options, { ...session.console, info: () => {} });
  const { connection } = await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session);
  const kinds = [...new Set(study.break.choices.map(({ fault }) => fault.kind))];
  const unsupported = await unsupportedFaults(chosen, connection, loaded.experiment, kinds);
  // The preflight checks will reject the study and list every reason.
  if (unsupported.size === kinds.length) return study;
  for (const [reason, entries] of Map.groupBy(unsupported, ([, reason]) => reason)) {
    session.console.warn(`the search omits ${entries.map(([kind]) => kind).join(", ")} on this cluster: ${reason}`);
  }
  return withoutFaults(study, [...unsupported.keys()]);
}
