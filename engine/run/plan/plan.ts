import type { TargetConnection } from "../../../components/cluster-target.ts";
import type { Deployed } from "../../../components/kubernetes/deployed.ts";
import { isOriginField, withDeployedClaimNames } from "../../../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../../../components/names.ts";
import { type DeploymentPlan, planDeployment } from "../../../components/plan.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import type { DataChange } from "../../../schema/results/preview.ts";
import { refuseDataLoss } from "../../../stacks/data-loss.ts";
import { kubeConfigOf } from "../../../targets/kube-client.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { dataChangesOnCluster, readDeployedObjects } from "../../../targets/volumes.ts";
import type { ChosenTarget } from "../prepare/target.ts";

/** Plans a deployment to the chosen target, by default a first deployment. Contacts no cluster. */
export const planFor = async (
  { name, settings }: Pick<ChosenTarget, "name" | "settings">,
  loaded: Pick<LoadedExperiment, "experiment" | "assumed">,
  deployed?: Deployed,
): Promise<DeploymentPlan> => planDeployment(loaded, await targetTraits(name, settings.options), deployed);

/**
 * Plans a deployment to a running cluster and determines its effect on stored data. Changes nothing.
 *
 * @param discard Allows data loss. A function is called only if the data would change.
 * @returns the plan, and whether any existing data is kept or discarded
 * @throws InputError if data would be lost and `discard` is false
 */
export async function planOnCluster(
  chosen: ChosenTarget,
  connection: TargetConnection,
  loaded: LoadedExperiment,
  discard: boolean | (() => Promise<boolean>) = false,
) {
  const place = { config: kubeConfigOf(connection), namespace: namespaceOf(loaded.experiment.name) };
  const deployed = await readDeployedObjects(place);
  const plan = await planFor(chosen, loaded, deployed);
  const changes = await dataChangesOnCluster(place, plan.known, withDeployedClaimNames(deployed, plan.wanted));
  const at = loaded.files[0] ?? "";
  const override = changes.some(({ field }) => isOriginField(field)) ? "--fresh" : "--discard-data";
  const isAllowed = typeof discard === "boolean" ? discard : changes.length > 0 && (await discard());
  const losesData = refuseDataLoss(changes, { override, isAllowed, at });
  const outcome = Object.keys(plan.known).length === 0 ? "none" : losesData ? "discarded" : "kept";
  return { plan, data: { outcome, changes } } as const;
}

/** Plans a deployment that replaces the deployed network, and so keeps neither its data nor its settings. */
export async function planFromScratch(chosen: ChosenTarget, loaded: LoadedExperiment) {
  return { plan: await planFor(chosen, loaded), data: { outcome: "discarded", changes: [] } } as const;
}

/** Describes the effect on stored data, one line per change. */
export function describeData({ outcome, changes }: { outcome: string; changes: readonly DataChange[] }): string[] {
  return outcome === "none"
    ? []
    : [`data is ${outcome}`, ...changes.map(({ field, reason }) => `  ${field}: ${reason}`)];
}
