import { log, type ResourceHook, type ResourceHookArgs } from "@pulumi/pulumi";
import { registerHook } from "../pulumi-internals/runtime.ts";
import { requireNoVolumes } from "./aws.ts";

/** Registers the hook that protects volumes. Returns undefined with a Pulumi that has no hooks. */
export async function registerVolumeGuard(): Promise<ResourceHook | undefined> {
  const hook = await registerHook("no-volumes-left", refuseWhileVolumesExist);
  if (hook === undefined)
    await log.warn(
      "This Pulumi has no resource hooks, so only `orrery eks` checks for volumes before it deletes a cluster.",
    );
  return hook;
}

/**
 * The hook that runs before the EBS CSI driver is deleted. It reads the cluster from the state of that add-on, because
 * the settings name another one if a change replaces the cluster.
 *
 * @throws EnvironmentError if the add-on's cluster still has volumes
 */
export async function refuseWhileVolumesExist({ name, oldOutputs }: ResourceHookArgs): Promise<void> {
  const [, region, cluster] = /^arn:[^:]+:eks:([^:]+):\d+:addon\/([^/]+)\//.exec(String(oldOutputs?.arn)) ?? [];
  if (region === undefined || cluster === undefined)
    throw new Error(`The state of ${name} has no ARN, so its volumes cannot be checked. Run pulumi refresh first.`);
  await requireNoVolumes(cluster, region);
}
