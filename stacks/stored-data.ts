import type { KubeConfig } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { type Deployed, parseDeployedObjects } from "../components/kubernetes/deployed.ts";
import { type SizedVolume, type StoredData, withDeployedClaimNames } from "../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../components/names.ts";
import { type DeploymentPlan, planDeployment } from "../components/plan.ts";
import { storedData } from "../components/systems.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetSettings, TargetTraits } from "../targets/module.ts";
import { resourcesInState } from "../targets/providers.ts";
import type { TargetName } from "../targets/registry.ts";
import type { DataLocation } from "../targets/volumes.ts";
import { refuseDataLoss } from "./data-loss.ts";

/**
 * Plans a stack update that keeps the stored data usable. It changes nothing itself.
 *
 * @returns the plan, and a `prepare` function that makes volumes outlive their StatefulSets and expands those that the
 * plan enlarges
 * @throws InputError that lists every field whose change would lose data
 */
export async function planUpdate(
  loaded: LoadedExperiment,
  target: TargetTraits,
  settings: TargetSettings,
): Promise<{ readonly plan: DeploymentPlan; readonly prepare: () => Promise<void> }> {
  const place = async (): Promise<DataLocation> => ({
    config: await kubeConfigOf(target.name as TargetName, settings),
    namespace: namespaceOf(loaded.experiment.name),
  });
  const deployed = await readDeployed(storedData(loaded.experiment, target), place);
  const plan = planDeployment(loaded, target, deployed);
  const override = `pulumi destroy --stack ${pulumi.getStack()}`;
  refuseDataLoss(plan.changes, { override });
  if (plan.changes.length === 0 && !deployed.sets.some(({ deletesVolumes }) => deletesVolumes)) {
    return { plan, prepare: async () => undefined };
  }
  // Imported lazily, because it loads slowly.
  const { dataChangesOnCluster, growVolumes, retainVolumes } = await import("../targets/volumes.ts");
  const location = await place();
  const data = withDeployedClaimNames(deployed, plan.wanted);
  refuseDataLoss(await dataChangesOnCluster(location, plan.known, data), { override });
  return {
    plan,
    prepare: async () => {
      await retainVolumes(location);
      await growVolumes(location, data.volumes);
    },
  };
}

/**
 * Returns the stack's deployed objects from its Pulumi state. An interrupted update may have left volumes without their
 * StatefulSet, so in that case the claims are read from the cluster.
 */
async function readDeployed(wanted: StoredData, place: () => Promise<DataLocation>): Promise<Deployed> {
  const resources = await resourcesInState();
  const deployed = parseDeployedObjects(resources.map(({ outputs }) => outputs));
  const hasNamespace = resources.some(({ type }) => type === "kubernetes:core/v1:Namespace");
  const isKnown = ({ set }: SizedVolume) => set === undefined || deployed.sets.some(({ name }) => name === set);
  if (!hasNamespace || wanted.volumes.every(isKnown)) return deployed;
  const { readDeployedObjects } = await import("../targets/volumes.ts");
  const { claims } = await readDeployedObjects(await place());
  return { ...deployed, claims };
}

export async function kubeConfigOf(name: TargetName, settings: TargetSettings): Promise<KubeConfig> {
  const { KubeConfig } = await import("@kubernetes/client-node");
  const { kubeConfigOf } = await import("../targets/kube-client.ts");
  const { runningCluster } = await import("../targets/registry.ts");
  if (name !== "context" || settings.context !== undefined) return kubeConfigOf(await runningCluster(name, settings));
  const config = new KubeConfig(); // Without a context, use the cluster that this program runs in.
  config.loadFromCluster();
  return config;
}
