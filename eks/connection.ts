import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { imagesNotLoadableError, requireImages } from "../targets/images.ts";
import { kubeConfigOf, serverVersion } from "../targets/kube-client.ts";
import type { TargetModule } from "../targets/module.ts";
import { clusterOptions } from "../targets/options.ts";
import { callerIdentity, clusterStatus, updateKubeconfig } from "./aws.ts";
import { eksPreflight } from "./doctor.ts";
import { eksLocationOf } from "./location.ts";

/**
 * The CLI side of the `eks` target. The stack in this folder creates the cluster. It is never created on demand,
 * because it costs money and takes about 15 minutes.
 */
export const eksModule: TargetModule = {
  takesImages: false,
  options: z.strictObject({
    cluster: z.string().optional().describe("cluster name (default: orrery)"),
    region: z.string().optional().describe("AWS region of the cluster (default: AWS_REGION)"),
    ...clusterOptions,
  }),
  managesContext: true,
  missing: ({ options }) => {
    const fix = "Add --target-option region=<region>, or set AWS_REGION.";
    return options.region === undefined ? [{ path: "--target-option", rule: "eks needs a region.", fix }] : [];
  },
  complete: (settings) => {
    const region = settings.options.region ?? process.env.AWS_REGION;
    return region === undefined ? settings : { ...settings, options: { ...settings.options, region } };
  },
  find: async (settings) => {
    const { cluster, region, connection } = eksLocationOf(settings);
    await callerIdentity();
    if ((await clusterStatus(cluster, region))?.status !== "ACTIVE") return undefined;
    await updateKubeconfig({ cluster, region, ...connection });
    return connection;
  },
  prepare: async (settings, deployment, { signal }) => {
    // Missing image references are reported before any AWS call.
    await requireImages(eksModule, settings, deployment.images);
    const { cluster, region, connection } = eksLocationOf(settings);
    await callerIdentity(signal);
    const version = await requireCluster(cluster, region, signal);
    await updateKubeconfig({ cluster, region, ...connection }, signal);
    await serverVersion(kubeConfigOf(connection));
    return {
      connection,
      networkPolicyEnforced: true,
      versions: { eks: version },
      afterwards: `the cluster ${cluster} is still running and costs money; \`pulumi -C eks destroy --run-program\` deletes it`,
    };
  },
  load: async (_settings, names) => {
    throw imagesNotLoadableError(names);
  },
  preflight: eksPreflight,
};

async function requireCluster(cluster: string, region: string, signal: AbortSignal): Promise<string> {
  const found = await clusterStatus(cluster, region, signal);
  if (found === undefined) {
    throw new EnvironmentError(
      `There is no EKS cluster ${cluster} in ${region}.`,
      "Review its cost, then create it: pulumi -C eks preview && pulumi -C eks up (eks/README.md)",
    );
  }
  if (found.status !== "ACTIVE") {
    throw new EnvironmentError(`The EKS cluster ${cluster} is ${found.status}.`, "Wait until it is ACTIVE.");
  }
  return found.version;
}
