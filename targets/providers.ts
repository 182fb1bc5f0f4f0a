import { readFile } from "node:fs/promises";
import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { z } from "zod";
import type { ClusterTarget, TargetConnection } from "../components/cluster-target.ts";
import { resourcesInState } from "../pulumi-internals/stack-state.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { defaultKubeconfig } from "./kubeconfig.ts";
import type { StackLocation } from "./stack-location.ts";

export const providerSettings = {
  /**
   * Updates ConfigMaps in place, so that a longer peer list replaces no resources. Pull request previews rely on this
   * (pulumi-internals/force-new.ts).
   */
  enableConfigMapMutable: true,
  /** Plugins since 4.29 create objects by server-side apply only with this setting. Older plugins always do, and ignore it. */
  upsertExistingObjects: true,
} as const;

/** Distinguishes the providers of several networks in one program. */
export interface ProviderScope {
  readonly name: string;
  readonly namespace: string;
  readonly parent: pulumi.Resource;
}

/** Creates the Pulumi Kubernetes provider for a cluster. */
export function clusterProvider(context: string, kubeconfig: string, scope?: ProviderScope): k8s.Provider {
  return new k8s.Provider(
    scope?.name ?? "cluster",
    { kubeconfig, context, ...providerSettings },
    scope && { parent: scope.parent },
  );
}

/**
 * Like {@link clusterProvider}, but first checks that an already deployed stack stays on its cluster. Defaults to the
 * effective kubeconfig.
 *
 * @throws InputError or EnvironmentError if the stack is deployed on another cluster, from which Pulumi would delete it
 * with its data
 */
export async function checkedProvider(
  context: string,
  scope?: ProviderScope,
  kubeconfig: string = defaultKubeconfig(),
): Promise<k8s.Provider> {
  const place = await stackLocationInState(scope);
  if (place !== undefined && !(place.access.kubeconfig === kubeconfig && place.access.context === context)) {
    // The import is lazy because the Kubernetes client is slow to load.
    const { requireSameCluster } = await import("./stack-location.ts");
    await requireSameCluster(place, { kubeconfig, context });
  }
  return clusterProvider(context, kubeconfig, scope);
}

/** Queries a context's cluster for the properties that cannot be derived from the settings. */
export async function queryClusterTraits(
  context: string,
): Promise<Pick<ClusterTarget, "apiServerPort" | "forbidsLogs">> {
  // The import is lazy because the Kubernetes client is slow to load.
  const { apiServerPort, logAccess } = await import("./api-server.ts");
  const connection = { name: "context", kubeconfig: defaultKubeconfig(), context };
  return { ...(await apiServerPort(connection)), ...(await logAccess(connection)) };
}

const stackLocationSchema = z.object({
  namespace: z.object({ metadata: z.object({ name: z.string(), uid: z.string() }) }),
  access: z.object({ kubeconfig: z.string(), context: z.string() }),
});

/** Returns the cluster and namespace of this stack, according to its Pulumi state. */
async function stackLocationInState(scope?: ProviderScope): Promise<StackLocation | undefined> {
  const resources = (await resourcesInState()).filter(
    ({ name, outputs }) =>
      scope === undefined || name === scope.name || Object(outputs).metadata?.name === scope.namespace,
  );
  const outputsOf = (type: string) => resources.find((resource) => resource.type === type)?.outputs;
  const [namespace, access] = ["kubernetes:core/v1:Namespace", "pulumi:providers:kubernetes"].map(outputsOf);
  const { data } = stackLocationSchema.safeParse({ namespace, access });
  const isInOwnProgram = scope !== undefined;
  return data && { stack: pulumi.getStack(), namespace: data.namespace.metadata, access: data.access, isInOwnProgram };
}

/**
 * Creates the provider for a cluster whose kubeconfig is managed by the Orrery CLI.
 *
 * @param toState Converts the kubeconfig content to the value stored in the stack state, for stacks shared between
 * machines. By default, the path is stored.
 * @throws EnvironmentError if the CLI has not written the kubeconfig yet
 */
export async function managedKubeconfigProvider(
  { name, kubeconfig, context }: TargetConnection,
  scope?: ProviderScope,
  toState?: (text: string) => string,
): Promise<k8s.Provider> {
  const text = await readFile(kubeconfig, "utf8").catch((error: unknown) => {
    throw new EnvironmentError(
      `The kubeconfig of the ${name} cluster does not exist: ${kubeconfig}.`,
      `\`npx orrery up <experiment> --target ${name}\` writes it.`,
      { cause: error },
    );
  });
  return await checkedProvider(context, scope, toState?.(text) ?? kubeconfig);
}

/** Creates the provider for the cluster in which this program runs as a pod. */
export const inClusterProvider = (scope?: ProviderScope): k8s.Provider =>
  new k8s.Provider(scope?.name ?? "cluster", providerSettings, scope && { parent: scope.parent });
