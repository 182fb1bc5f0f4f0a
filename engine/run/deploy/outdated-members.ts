import { ApiException, type AppsV1Api, type CoreV1Api, type CoreV1Event, type V1Pod } from "@kubernetes/client-node";
import { apiErrorText } from "../../../targets/kube-client.ts";
import { schedulerReasonOf } from "../../../targets/unschedulable-pods.ts";
import type { Reporter } from "../../events.ts";
import { type DeploymentSnapshot, programFailures } from "./failing-program.ts";
import { waitingContainer } from "./refused-image.ts";

interface Apis {
  readonly core: Pick<CoreV1Api, "deleteNamespacedPod">;
  readonly apps: Pick<AppsV1Api, "readNamespacedStatefulSet">;
}

/** These statuses mean that the pod or its StatefulSet was deleted or replaced after the pods were listed. */
const goneStatuses = [404, 409];

/**
 * Returns a function that deletes stuck member pods from an earlier revision, so that they restart with the new
 * settings. A rolling update would deadlock: it waits for each pod to be ready, but a member cannot become ready
 * without the others.
 *
 * The function reports each deletion, and warns once per pod if a request fails. It returns the remaining pods,
 * excluding those that are being deleted.
 */
export function createMemberReplacer(
  { core, apps }: Apis,
  namespace: string,
  reporter: Pick<Reporter, "info" | "warn">,
): (snapshot: Pick<DeploymentSnapshot, "pods" | "warnings">) => Promise<V1Pod[]> {
  const warnedUids = new Set<string>();

  const deleteIfOutdated = async ({ metadata }: V1Pod): Promise<boolean> => {
    const { name = "", uid = "", labels, ownerReferences } = metadata ?? {};
    const owner = ownerReferences?.find(({ kind }) => kind === "StatefulSet");
    if (owner === undefined) return false;
    try {
      const { status } = await apps.readNamespacedStatefulSet({ namespace, name: owner.name });
      if (status?.updateRevision === labels?.["controller-revision-hash"]) return false;
      await core.deleteNamespacedPod({ namespace, name, body: { preconditions: { uid } } });
      reporter.info(`replacing pod ${name}, which has the previous settings and does not start`);
      return true;
    } catch (error) {
      if (error instanceof ApiException && goneStatuses.includes(error.code)) return true;
      if (!warnedUids.has(uid)) {
        reporter.warn(
          `pod ${name} does not start, and Orrery cannot replace it: ${apiErrorText(error)}. ` +
            `If it has the previous settings, get permission to delete pods in ${namespace}, or discard the data with \`orrery run --fresh\`.`,
        );
      }
      warnedUids.add(uid);
      return false;
    }
  };

  return async ({ pods, warnings }) => {
    const remaining: V1Pod[] = [];
    for (const pod of pods.filter(({ metadata }) => metadata?.deletionTimestamp === undefined)) {
      const isDeleted = isStuck(pod, warnings) && (await deleteIfOutdated(pod));
      if (!isDeleted) remaining.push(pod);
    }
    return remaining;
  };
}

const isStuck = (pod: V1Pod, warnings: readonly CoreV1Event[]): boolean =>
  schedulerReasonOf(pod) !== undefined ||
  waitingContainer(pod) !== undefined ||
  programFailures(pod, warnings, 0).some(({ isFinal }) => isFinal);
