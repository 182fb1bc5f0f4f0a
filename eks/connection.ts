import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { imagesNotLoadableError, requireImages } from "../targets/images.ts";
import { kubeConfigOf, serverVersion } from "../targets/kube-client.ts";
import type { TargetModule } from "../targets/module.ts";
import { clusterOptions } from "../targets/options.ts";
import { callerIdentity, updateKubeconfig } from "./aws.ts";
import { type ClusterState, clusterState } from "./cluster-state.ts";
import { eksPreflight } from "./doctor.ts";
import { type EksLocation, eksLocationOf } from "./location.ts";
import { requirePublishedImages, withPublishedImages } from "./published-images.ts";
import { regionSchema } from "./settings.ts";

/**
 * The CLI side of the `eks` target. The stack in this folder creates the cluster. It is never created on demand,
 * because it costs money and takes about 15 minutes.
 */
export const eksModule: TargetModule = {
  takesImages: false,
  options: z.strictObject({
    cluster: z
      .string()
      .regex(/^[0-9A-Za-z][\w-]{0,99}$/, "is not the name of an EKS cluster")
      .optional()
      .describe("cluster name (default: orrery)"),
    region: regionSchema.optional().describe("AWS region of the cluster (default: AWS_REGION or AWS_DEFAULT_REGION)"),
    ...clusterOptions,
  }),
  managesContext: true,
  missing: ({ options }) => {
    const fix = "Add --target-option region=<region>, or set AWS_REGION.";
    return options.region === undefined ? [{ path: "--target-option", rule: "eks needs a region.", fix }] : [];
  },
  complete: (settings) => {
    const region = settings.options.region ?? (process.env.AWS_REGION || process.env.AWS_DEFAULT_REGION || undefined);
    if (region === undefined) return settings;
    return withPublishedImages({ ...settings, options: { ...settings.options, region } });
  },
  find: async (settings) => {
    const location = eksLocationOf(settings);
    const { cluster, region, connection } = location;
    await callerIdentity(region);
    const state = await clusterState(cluster, region);
    if (state.kind === "broken") throw unusableClusterError(location, state);
    if (state.kind !== "usable") return undefined;
    await updateKubeconfig({ cluster, region, ...connection });
    return connection;
  },
  prepare: async (settings, deployment, { signal }) => {
    // Missing image references are reported before any AWS call.
    await requirePublishedImages(settings, deployment.images);
    await requireImages(eksModule, settings, deployment.images);
    const location = eksLocationOf(settings);
    const { cluster, region, connection } = location;
    await callerIdentity(region, signal);
    const state = await clusterState(cluster, region, signal);
    if (state.kind !== "usable") throw unusableClusterError(location, state);
    await updateKubeconfig({ cluster, region, ...connection }, signal);
    await serverVersion(kubeConfigOf(connection));
    return {
      connection,
      networkPolicyEnforced: true,
      versions: { eks: state.version },
      afterwards: `the cluster ${cluster} is still running and costs money; \`npx orrery eks down\` deletes it`,
    };
  },
  load: async (_settings, names) => {
    throw imagesNotLoadableError(names);
  },
  preflight: eksPreflight,
};

const unusableClusterError = (
  { cluster, region }: EksLocation,
  { text, fix }: Exclude<ClusterState, { readonly kind: "usable" }>,
): EnvironmentError => new EnvironmentError(`The EKS cluster ${cluster} in ${region} ${text}.`, fix);
