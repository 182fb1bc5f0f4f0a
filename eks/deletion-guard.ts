import { log, ResourceHook, type ResourceHookArgs } from "@pulumi/pulumi";
import { hookRegistration } from "../pulumi-internals/runtime.ts";
import { requireNoVolumes } from "./aws.ts";

/** The gRPC status for a method that the server does not have. */
const unimplemented = 12;

/**
 * Registers the hook that protects volumes. Returns undefined with the Pulumi that Orrery builds from source, whose
 * language host predates hooks.
 */
export async function registerVolumeGuard(): Promise<ResourceHook | undefined> {
  const hook = new ResourceHook("no-volumes-left", refuseWhileVolumesExist);
  try {
    await hookRegistration(hook);
    return hook;
  } catch (error) {
    if (Object(error).code !== unimplemented) throw error;
    await log.warn(
      "This Pulumi has no resource hooks, so only `orrery eks` checks for volumes before it deletes a cluster.",
    );
    return undefined;
  }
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
