import { existsSync, readFileSync } from "node:fs";
import { sep } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { ApiException, type KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import type { TargetConnection } from "../components/cluster-target.ts";
import { EnvironmentError, InputError } from "../schema/errors.ts";
import { yamlValue } from "../schema/files/parse-yaml.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { coreApi, kubeConfigOf, namespaceUid, readKubeconfig, withClusterErrors } from "./kube-client.ts";
import { isKubeconfigText } from "./kubeconfig.ts";

/** A kubeconfig and a context in it, which together select a cluster. */
export type ClusterAccess = Pick<TargetConnection, "kubeconfig" | "context">;

/** The cluster and namespace to which a stack was deployed, according to its Pulumi state. */
export interface StackLocation {
  readonly stack: string;
  readonly namespace: { readonly name: string; readonly uid: string };
  readonly access: ClusterAccess;
  /** True for a network in a user's own program, whose stack can contain much more than the network. */
  readonly isInOwnProgram?: boolean;
}

/**
 * Returns true if Pulumi's provider treats both as the same cluster. The contexts must match, and so must the
 * kubeconfig paths or the inline cluster settings.
 */
export const isSameAccess = (one: ClusterAccess, other: ClusterAccess): boolean =>
  one.context === other.context &&
  (one.kubeconfig === other.kubeconfig ||
    (isKubeconfigText(one.kubeconfig) && isDeepStrictEqual(clusterEntryOf(one), clusterEntryOf(other))));

/**
 * Returns true if a stack was deployed to a cluster other than the chosen one and no longer exists there, because
 * Orrery deleted that cluster or the namespace is gone.
 *
 * Pulumi moves a stack by recreating everything on the new cluster and then deleting the old resources, including all
 * data.
 *
 * @throws InputError if the stack is still deployed on the other cluster
 * @throws EnvironmentError if the other cluster does not respond
 */
export async function isPreviousDeploymentGone(place: StackLocation, chosen: ClusterAccess): Promise<boolean> {
  const { stack, namespace, access, isInOwnProgram } = place;
  if (isSameAccess(access, chosen)) return false;
  const here = configOf(chosen);
  if ((await namespaceUid(here, namespace.name)) === namespace.uid) return false;
  if (isClusterDeleted(access)) return true;
  try {
    const there = configOf(access);
    if ((await namespaceUid(there, namespace.name)) !== namespace.uid) return true;
    throw deployedElsewhereError(place, describeAccess(access, there), describeAccess(chosen, here));
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    throw new EnvironmentError(
      `Stack ${stack} is deployed to another cluster, which cannot be queried. ${error.what}`,
      `Restore access to that cluster. ${isInOwnProgram ? refreshUnreachableHint : deleteUnreachableHint(stack)}`,
      { cause: error },
    );
  }
}

/** Returns true if Orrery has deleted the cluster, which also deletes the kubeconfig that Orrery stores for it. */
const isClusterDeleted = ({ kubeconfig }: ClusterAccess): boolean =>
  kubeconfig.startsWith(OrreryHome.fromEnvironment().root + sep) && !existsSync(kubeconfig);

/**
 * Checks with a dry run that the stack's namespace, if any, can be deleted, before anything is destroyed.
 *
 * @returns false if nothing of the stack remains, because its cluster was deleted or the namespace now belongs to
 * another stack
 * @throws EnvironmentError if the cluster is stopped, does not respond, or denies the request
 */
export async function requireDeletable({
  stack,
  namespace,
  access,
}: Omit<StackLocation, "namespace"> & Partial<StackLocation>): Promise<boolean> {
  if (isClusterDeleted(access)) return false;
  try {
    const config = configOf(access);
    const { name = "default", uid } = namespace ?? {};
    const found = await namespaceUid(config, name);
    if (uid === undefined) return true; // There is no namespace to check, and the cluster has responded.
    if (found === uid) await withClusterErrors(config, () => coreApi(config).deleteNamespace({ name, dryRun: "All" }));
    return found === undefined || found === uid;
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    const hasResponded = error.cause instanceof ApiException;
    if (!hasResponded && process.env.PULUMI_K8S_DELETE_UNREACHABLE === "true") return false;
    throw new EnvironmentError(
      `Stack ${stack} cannot be destroyed now, and nothing was changed. ${error.what}`,
      hasResponded ? error.fix : `${error.fix} ${deleteUnreachableHint(stack)}`,
      { cause: error },
    );
  }
}

const deleteUnreachableHint = (stack: string): string =>
  `If the cluster no longer exists: PULUMI_K8S_DELETE_UNREACHABLE=true npx orrery destroy ${stack}`;

const refreshUnreachableHint = "If the cluster no longer exists: PULUMI_K8S_DELETE_UNREACHABLE=true pulumi refresh";

function deployedElsewhereError({ stack, isInOwnProgram }: StackLocation, there: string, here: string): InputError {
  const rule = `stack ${stack} is deployed to another cluster: ${there}. You selected ${here}.`;
  const fix = isInOwnProgram
    ? "Select the original cluster again, or use another stack for this one. To move the network without its data, first remove it from the program."
    : `Destroy it there first, with its data: \`orrery destroy ${stack}\`. Or keep it, and give the experiment another \`name:\` for this cluster.`;
  return new InputError([{ path: "", rule, fix }]);
}

/**
 * Rejects an update in which Pulumi would move a stack to another cluster, or mistake the same cluster for another.
 *
 * @throws InputError or EnvironmentError if the update would delete deployed resources
 */
export async function requireSameCluster(place: StackLocation, chosen: ClusterAccess): Promise<void> {
  const { kubeconfig } = place.access;
  if (isSameAccess(place.access, chosen) || !(isKubeconfigText(kubeconfig) || existsSync(kubeconfig))) return;
  const before = readKubeconfig(place.access.kubeconfig);
  const now = configOf(chosen);
  before.setCurrentContext(place.access.context);
  if (
    isDeepStrictEqual(clusterEntryOf(place.access), clusterEntryOf(chosen)) ||
    (await isPreviousDeploymentGone(place, chosen))
  )
    return;
  throw new EnvironmentError(
    `Stack ${place.stack} was deployed with ${describeAccess(place.access, before)}. Pulumi would treat ${describeAccess(chosen, now)} as another cluster and delete the deployed resources.`,
    `Use the original context${place.isInOwnProgram ? "" : ", or run `npx orrery up`, which can update the connection settings"}.`,
  );
}

const configOf = (access: ClusterAccess): KubeConfig => kubeConfigOf({ name: "", ...access });

const describeAccess = ({ kubeconfig, context }: ClusterAccess, config: KubeConfig): string =>
  `context ${context} in ${isKubeconfigText(kubeconfig) ? "the stack's state" : kubeconfig} (${config.getCurrentCluster()?.server})`;

const kubeconfigSchema = z.object({
  contexts: z.array(z.object({ name: z.string(), context: z.object({ cluster: z.string() }) })),
  clusters: z.array(z.object({ name: z.string(), cluster: z.unknown() })),
});

/**
 * Returns the context's raw cluster entry from the kubeconfig. Pulumi's provider treats different entries as different
 * clusters.
 */
function clusterEntryOf({ kubeconfig, context }: ClusterAccess): unknown {
  const text = isKubeconfigText(kubeconfig) ? kubeconfig : readFileSync(kubeconfig, "utf8");
  const { contexts, clusters } = kubeconfigSchema.parse(
    yamlValue(text, isKubeconfigText(kubeconfig) ? "kubeconfig" : kubeconfig),
  );
  const name = contexts.find((one) => one.name === context)?.context.cluster;
  return clusters.find((one) => one.name === name)?.cluster;
}
