import { frameOf } from "../../analysis/fault-search/base-experiment.ts";
import { type LoadedStudy, withoutFaults } from "../../schema/study/load.ts";
import { unsupportedFaults } from "../stages/check/fault-support.ts";
import { planFor } from "../stages/plan/plan.ts";
import { findCluster } from "../stages/prepare/find-cluster.ts";
import { startClusterAndBuildImages } from "../stages/prepare/target.ts";
import type { CommonOptions, Session } from "../terminal/session.ts";

/** Starts the cluster of a search that names no fault kinds, and leaves out the kinds that this cluster does not support. */
export async function supportedSearch(
  study: LoadedStudy,
  options: CommonOptions,
  session: Session,
): Promise<LoadedStudy> {
  if (study.break?.hasDefaultKinds !== true) return study;
  const loaded = await study.experimentWith({ ...frameOf(study.base.experiment, study.break).settings, faults: "[]" });
  const { chosen } = await findCluster(loaded, options, { ...session.console, info: () => {} }); // The first run names the target.
  const { connection } = await startClusterAndBuildImages(chosen, await planFor(chosen, loaded), session);
  const kinds = [...new Set(study.break.choices.map(({ fault }) => fault.kind))];
  const unsupported = await unsupportedFaults(chosen, connection, loaded.experiment, kinds);
  if (unsupported.size === kinds.length) return study; // The preflight checks refuse it, with every reason.
  for (const [reason, entries] of Map.groupBy(unsupported, ([, reason]) => reason)) {
    session.console.warn(`the search omits ${entries.map(([kind]) => kind).join(", ")} on this cluster: ${reason}`);
  }
  return withoutFaults(study, [...unsupported.keys()]);
}
