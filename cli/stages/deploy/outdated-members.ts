import type { AppsV1Api, CoreV1Api, CoreV1Event, V1Pod } from "@kubernetes/client-node";
import { programFailures } from "./failing-program.ts";
import { waitingContainer } from "./refused-image.ts";

/**
 * Deletes stuck member pods from an earlier revision, so that they restart with the new settings. A rolling update
 * would deadlock: it waits for each pod to be ready, but a member cannot become ready without the others.
 *
 * @param warnings The warning events since the deployment started
 * @returns the remaining pods, excluding those that are being deleted
 */
export async function replaceOutdated(
  core: Pick<CoreV1Api, "deleteNamespacedPod">,
  apps: Pick<AppsV1Api, "readNamespacedStatefulSet">,
  namespace: string,
  pods: readonly V1Pod[],
  warnings: readonly CoreV1Event[],
): Promise<V1Pod[]> {
  const others: V1Pod[] = [];
  for (const pod of pods) {
    const { metadata: { name, uid = "", labels, ownerReferences, deletionTimestamp } = {} } = pod;
    if (deletionTimestamp !== undefined) continue;
    const owner = ownerReferences?.find(({ kind }) => kind === "StatefulSet");
    const isStuck =
      waitingContainer(pod) !== undefined || programFailures(pod, warnings, 0).some(({ isFinal }) => isFinal);
    const set = owner && isStuck ? await apps.readNamespacedStatefulSet({ namespace, name: owner.name }) : undefined;
    if (
      name === undefined ||
      set === undefined ||
      set.status?.updateRevision === labels?.["controller-revision-hash"]
    ) {
      others.push(pod);
    } else {
      await core.deleteNamespacedPod({ namespace, name, body: { preconditions: { uid } } });
    }
  }
  return others;
}
