import { AppsV1Api, PatchStrategy, setHeaderOptions } from "@kubernetes/client-node";
import type { TargetConnection } from "../../../components/cluster-target.ts";
import { labelSelectorOf } from "../../../components/kubernetes/labels.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { isOfNetwork, upgradedLabels } from "../../../schema/network/member-pods.ts";
import { coreApi, kubeConfigOf, withClusterErrors } from "../../../targets/kube-client.ts";
import type { ClusterAccess } from "../../../targets/stack-location.ts";
import { createStuckPodFinder, watchDeletion } from "./deletion-watch.ts";
import { clusterAccessIn } from "./deployed-location.ts";
import { RunLock } from "./run-lock.ts";
import { namespacesToDelete } from "./stack-recovery.ts";

/** Marks the namespace of a network that belongs to a user. */
const keptAnnotation = "orrery.dev/kept";

/** Looks up a namespace by name. */
export async function findNamespace(cluster: TargetConnection, name: string) {
  const config = kubeConfigOf(cluster);
  const fieldSelector = `metadata.name=${name}`;
  const { items } = await withClusterErrors(config, () => coreApi(config).listNamespace({ fieldSelector }));
  const metadata = items[0]?.metadata;
  const isKept = metadata?.annotations?.[keptAnnotation] === "true";
  return metadata && { uid: metadata.uid, isTerminating: metadata.deletionTimestamp !== undefined, isKept };
}

/** Protects a network from the commands of another checkout or machine, whose stack settings may still claim it. */
export async function markAsKept(cluster: TargetConnection, name: string): Promise<void> {
  const config = kubeConfigOf(cluster);
  const body = { metadata: { annotations: { [keptAnnotation]: "true" } } };
  const asMergePatch = setHeaderOptions("Content-Type", PatchStrategy.MergePatch);
  await withClusterErrors(config, () => coreApi(config).patchNamespace({ name, body }, asMergePatch));
}

/** Returns true if a pod of one of the network's StatefulSets is ready, and can therefore have stored data. */
export async function hasReadyMembers(cluster: TargetConnection, namespace: string): Promise<boolean> {
  const config = kubeConfigOf(cluster);
  const api = config.makeApiClient(AppsV1Api);
  const { items } = await withClusterErrors(config, () => api.listNamespacedStatefulSet({ namespace }));
  return items.filter(isOfNetwork).some(({ status }) => (status?.readyReplicas ?? 0) > 0);
}

/** Returns true if a run has changed any members in the namespace to a version other than the deployed one. */
export async function hasUpgradedMembers(cluster: TargetConnection, namespace: string): Promise<boolean> {
  const config = kubeConfigOf(cluster);
  const labelSelector = labelSelectorOf(upgradedLabels);
  const api = config.makeApiClient(AppsV1Api);
  const { items } = await withClusterErrors(config, () => api.listNamespacedStatefulSet({ namespace, labelSelector }));
  return items.length > 0;
}

/** @throws RunFailure if another process is executing a run on the network in a namespace */
export async function requireNoRunIn(namespace: string, access: ClusterAccess): Promise<void> {
  try {
    await new RunLock(coreApi(kubeConfigOf({ name: "", ...access })), namespace).isAbandoned();
  } catch (error) {
    // Pulumi reports an inaccessible cluster, unless the user has chosen to forget the resources on it.
    if (error instanceof RunFailure) throw error;
  }
}

/**
 * Starts deleting a stack's namespaces, pods and volume claims while pulumi is still deleting the other objects.
 * Kubernetes waits 5 s before it processes a terminating namespace, and 8 s more if a volume is still in use at that
 * point.
 *
 * This only saves time, so errors are ignored: pulumi repeats the deletions and reports any failure.
 */
export async function startNamespaceDeletion(deployment: unknown): Promise<void> {
  const access = clusterAccessIn(deployment);
  if (access === undefined) return;
  const core = coreApi(kubeConfigOf({ name: "", ...access }));
  const deletions = namespacesToDelete(deployment).map(async ({ name, uid }) => {
    await core.deleteNamespace({ name, body: { preconditions: { uid } } });
    const inside = { namespace: name };
    await Promise.all([
      core.deleteCollectionNamespacedPod(inside),
      core.deleteCollectionNamespacedPersistentVolumeClaim(inside),
    ]);
  });
  await Promise.allSettled(deletions);
}

/**
 * Runs `destroy` and reports the pods and nodes that block the deletion.
 *
 * @throws RunFailure that names these pods, if the deletion fails while they remain
 */
export async function withDeletionDiagnostics(
  deployment: unknown,
  warn: (text: string) => void,
  destroy: () => Promise<void>,
): Promise<void> {
  const access = clusterAccessIn(deployment);
  if (access === undefined) return await destroy();
  const names = namespacesToDelete(deployment).map(({ name }) => name);
  const finished = new AbortController();
  const stuck = watchDeletion(
    createStuckPodFinder(coreApi(kubeConfigOf({ name: "", ...access })), names),
    warn,
    finished.signal,
  );
  await destroy()
    .finally(() => finished.abort())
    .catch(async (error: unknown) => {
      const reasons = (await stuck).join("\n");
      throw error instanceof RunFailure && reasons !== ""
        ? new RunFailure(`${error.message}\nIt was ${reasons}.`)
        : error;
    });
}
