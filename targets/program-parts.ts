import { readFile } from "node:fs/promises";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { ClusterTarget, TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError } from "../schema/errors.ts";
import type { DeployedPlace } from "./deployed-place.ts";
import { defaultKubeconfig } from "./kubeconfig.ts";

const providerSettings = {
  /** A longer peer list must replace nothing, and previews of pull requests rely on that (ci/force-new.ts). */
  enableConfigMapMutable: true,
  /** Plugins since 4.29 create objects by server-side apply only with this setting. Older plugins always do, and ignore it. */
  upsertExistingObjects: true,
} as const;

/** The provider of a cluster. */
export function clusterProvider(context: string, kubeconfig: string): k8s.Provider {
  return new k8s.Provider("cluster", { kubeconfig, context, ...providerSettings });
}

/**
 * {@link clusterProvider} of a stack that may be deployed already, by default for the kubeconfig in use.
 *
 * @throws InputError or EnvironmentError when that is on another cluster, where Pulumi would delete it with its data
 */
export async function checkedProvider(
  context: string,
  kubeconfig: string = defaultKubeconfig(),
): Promise<k8s.Provider> {
  const place = await placeInState();
  if (place !== undefined && !(place.access.kubeconfig === kubeconfig && place.access.context === context)) {
    const { requireSameCluster } = await import("./deployed-place.ts"); // the Kubernetes client loads slowly
    await requireSameCluster(place, { kubeconfig, context });
  }
  return clusterProvider(context, kubeconfig);
}

/** What only the cluster of a context itself can tell. */
export async function factsOf(context: string): Promise<Pick<ClusterTarget, "apiServerPort">> {
  const { apiServerPort } = await import("./api-server.ts"); // the Kubernetes client loads slowly
  return await apiServerPort({ name: "context", kubeconfig: defaultKubeconfig(), context });
}

const placeSchema = z.object({
  namespace: z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) }),
  access: z.object({ kubeconfig: z.string(), context: z.string() }),
});

/** The place of this stack, by its own state. */
async function placeInState(): Promise<DeployedPlace | undefined> {
  const resources = await resourcesInState();
  const outputsOf = (type: string) => resources.find((resource) => resource.type === type)?.outputs;
  const [namespace, access] = ["kubernetes:core/v1:Namespace", "pulumi:providers:kubernetes"].map(outputsOf);
  const { data } = placeSchema.safeParse({ namespace, access });
  return data && { stack: pulumi.getStack(), namespace: data.namespace.metadata, access: data.access };
}

const stateSchema = z.object({
  outputs: z.record(z.string(), z.object({ type: z.string(), outputs: z.unknown() })),
});

/** Type and outputs of each resource of this stack, as of its last update. The engine answers as it does for a StackReference. */
export async function resourcesInState(): Promise<{ readonly type: string; readonly outputs?: unknown }[]> {
  const stackName = [pulumi.getOrganization(), pulumi.getProject(), pulumi.getStack()].join("/");
  const state = await pulumi.runtime.invoke("pulumi:pulumi:readStackResourceOutputs", { stackName });
  return Object.values(stateSchema.parse(state).outputs);
}

/**
 * The provider of a cluster whose kubeconfig the command line keeps.
 *
 * @param toState What the stack's state has of the file's text, for stacks that other machines use as well; else its path
 * @throws EnvironmentError when it has not written one yet
 */
export async function keptProvider(
  { name, kubeconfig, context }: TargetConnection,
  toState?: (text: string) => string,
): Promise<k8s.Provider> {
  const text = await readFile(kubeconfig, "utf8").catch((error: unknown) => {
    throw new EnvironmentError(
      `The kubeconfig of the ${name} cluster does not exist: ${kubeconfig}.`,
      `\`npx orrery up <experiment> --target ${name}\` writes it.`,
      { cause: error },
    );
  });
  return await checkedProvider(context, toState?.(text) ?? kubeconfig);
}

/** The provider of the cluster whose pod this program runs in. */
export const ownCluster = (): k8s.Provider => new k8s.Provider("cluster", providerSettings);
