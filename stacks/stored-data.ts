import type { KubeConfig } from "@kubernetes/client-node";
import * as pulumi from "@pulumi/pulumi";
import { type Deployed, deployedOf } from "../components/kubernetes/deployed.ts";
import { asDeployed, type SizedVolume, type StoredData } from "../components/kubernetes/stored-data.ts";
import { namespaceOf } from "../components/names.ts";
import { type Plan, planDeployment } from "../components/plan.ts";
import { storedData } from "../components/systems.ts";
import type { LoadedExperiment } from "../schema/load.ts";
import type { TargetSettings, TargetTraits } from "../targets/module.ts";
import { resourcesInState } from "../targets/program-parts.ts";
import type { TargetName } from "../targets/registry.ts";
import type { DataPlace } from "../targets/volumes.ts";
import { refuseDataLoss } from "./data-loss.ts";

/**
 * Plans the update of a stack so that its data can still be used afterwards; changes nothing yet.
 *
 * @returns the plan, and what prepares volumes for it: they outlive their StatefulSets, and grow where it has larger ones
 * @throws InputError with every field that would cost data
 */
export async function planUpdate(
  loaded: LoadedExperiment,
  target: TargetTraits,
  settings: TargetSettings,
): Promise<{ readonly plan: Plan; readonly prepare: () => Promise<void> }> {
  const place = async (): Promise<DataPlace> => ({
    config: await kubeConfigOf(target.name as TargetName, settings),
    namespace: namespaceOf(loaded.experiment.name),
  });
  const deployed = await deployedNow(storedData(loaded.experiment, target), place);
  const plan = planDeployment(loaded, target, deployed);
  const override = `pulumi destroy --stack ${pulumi.getStack()}`;
  refuseDataLoss(plan.changes, { override });
  if (plan.changes.length === 0 && !deployed.sets.some(({ deletesVolumes }) => deletesVolumes)) {
    return { plan, prepare: async () => undefined };
  }
  const { changesOfData, growVolumes, retainVolumes } = await import("../targets/volumes.ts"); // loads slowly
  const there = await place();
  const data = asDeployed(deployed, plan.wanted);
  refuseDataLoss(await changesOfData(there, plan.known, data), { override });
  return {
    plan,
    prepare: async () => {
      await retainVolumes(there);
      await growVolumes(there, data.volumes);
    },
  };
}

/**
 * The stack's objects, from its own state. An update that ended early may have left volumes without their StatefulSet; only
 * the cluster knows of these.
 */
async function deployedNow(wanted: StoredData, place: () => Promise<DataPlace>): Promise<Deployed> {
  const resources = await resourcesInState();
  const deployed = deployedOf(resources.map(({ outputs }) => outputs));
  const hasNamespace = resources.some(({ type }) => type === "kubernetes:core/v1:Namespace");
  const isKnown = ({ set }: SizedVolume) => set === undefined || deployed.sets.some(({ name }) => name === set);
  if (!hasNamespace || wanted.volumes.every(isKnown)) return deployed;
  const { deployedIn } = await import("../targets/volumes.ts");
  const { claims } = await deployedIn(await place());
  return { ...deployed, claims };
}

async function kubeConfigOf(name: TargetName, settings: TargetSettings): Promise<KubeConfig> {
  const { KubeConfig } = await import("@kubernetes/client-node");
  const { kubeConfigOf } = await import("../targets/kube-client.ts");
  const { runningCluster } = await import("../targets/registry.ts");
  if (name !== "context" || settings.context !== undefined) return kubeConfigOf(await runningCluster(name, settings));
  const config = new KubeConfig(); // of the cluster this program runs in
  config.loadFromCluster();
  return config;
}
