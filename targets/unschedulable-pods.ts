/** Decides when a wait for a pod without a node is pointless, and reports the scheduler's reason. */

import { ApiException, type CoreV1Api, type CoreV1Event, type V1Pod } from "@kubernetes/client-node";
import { orrerySelector } from "../components/kubernetes/labels.ts";
import { formatNameList, RunFailure } from "../schema/errors.ts";

/** An autoscaler reacts within this time, and most volumes are bound. */
const firstCheckMs = 45_000;
/** A pod must lack a prospect at two checks, because the scheduler needs time to retry after the cluster has changed. */
const checkIntervalMs = 15_000;
/** The Cluster Autoscaler itself gives up on a new node after this time. */
const nodeProvisioningMs = 900_000;
/** A pod that outlasts its grace period by this time is stuck, as on a failed node. */
const terminationSlackMs = 30_000;

/** The events with which the Cluster Autoscaler and Karpenter announce a node for a pod. */
const scaleUpReasons = ["TriggeredScaleUp", "Nominated"];
const noScaleUpReason = "NotTriggerScaleUp";
const provisioningReasons = ["Provisioning", "ExternalProvisioning"];
/** The scheduler's reasons that the removal of another pod can resolve. */
const occupiedPattern =
  /Insufficient|Too many pods|anti-affinity|topology spread|free ports|volume count|ReadWriteOncePod/;

type Api = Pick<
  CoreV1Api,
  "listNamespacedEvent" | "listEventForAllNamespaces" | "listNamespacedPod" | "listPodForAllNamespaces"
>;

/** No node accepts a pod. Other networks on the cluster may be the cause, so a run may succeed with fewer slots. */
export class SchedulingFailure extends RunFailure {}

/** Returns the scheduler's reason if it has found no node for a pod. A pod with a scheduling gate has not been tried. */
export function schedulerReasonOf({ metadata, status }: V1Pod): string | undefined {
  const scheduled = status?.conditions?.find(({ type }) => type === "PodScheduled");
  const isRefused = scheduled?.status === "False" && scheduled.reason === "Unschedulable";
  return isRefused && metadata?.deletionTimestamp === undefined ? (scheduled.message ?? "no node fits") : undefined;
}

/** Describes the pods that have no node, with a line for each reason. Returns undefined if there are none. */
function describeUnschedulable(pods: readonly V1Pod[]): string | undefined {
  const lines = [...Map.groupBy(pods, schedulerReasonOf)].flatMap(([reason, same]) => {
    const names = formatNameList(same.map(({ metadata }) => metadata?.name ?? ""));
    return reason === undefined ? [] : `${names} in ${same[0]?.metadata?.namespace} cannot be scheduled: ${reason}`;
  });
  if (lines.length === 0) return undefined;
  const fix =
    "Free or add capacity, lower the experiment's requests, or correct its `placement`, its volumes or the namespace's LimitRange. " +
    "Then run the command again.";
  return [...lines, fix].join("\n  ");
}

/**
 * Returns a function to call with the awaited pods at each poll. That function returns a failure once a pod has had no node for
 * a minute, unless the cluster is working on the cause.
 */
export function createSchedulingCheck(
  api: Api,
  namespace: string,
  now: () => number = Date.now,
): (pods: readonly V1Pod[]) => Promise<SchedulingFailure | undefined> {
  let waitingSinceMs = new Map<string, number>();
  let suspects = new Set<string>();
  let nextCheckMs = 0;
  return async (pods) => {
    const nowMs = now();
    const waiting = pods.filter((pod) => schedulerReasonOf(pod) !== undefined);
    waitingSinceMs = new Map(waiting.map(uidOf).map((uid) => [uid, waitingSinceMs.get(uid) ?? nowMs]));
    const overdue = waiting.filter((pod) => nowMs - (waitingSinceMs.get(uidOf(pod)) ?? nowMs) >= firstCheckMs);
    if (overdue.length === 0 || nowMs < nextCheckMs) return undefined;
    const activity = await readActivity(api, namespace, nowMs);
    const hopeless = overdue.filter((pod) => !hasProspect(pod, activity));
    const text = hopeless.some((pod) => suspects.has(uidOf(pod))) ? describeUnschedulable(hopeless) : undefined;
    suspects = new Set(hopeless.map(uidOf));
    nextCheckMs = nowMs + checkIntervalMs;
    return text === undefined ? undefined : new SchedulingFailure(text);
  };
}

/** The changes in progress that can make a pod schedulable. */
interface ClusterActivity {
  /** The recent events of the namespace, oldest first. */
  readonly events: readonly CoreV1Event[];
  readonly isAddingNodes: boolean;
  readonly isRemovingPods: boolean;
}

/** The networks of other slots share the nodes, so their namespaces count if the user may read them. */
async function readActivity(api: Api, namespace: string, nowMs: number): Promise<ClusterActivity> {
  const unlessForbidden = (error: unknown) => {
    if (error instanceof ApiException && error.code === 403) return undefined;
    throw error;
  };
  const [events, scaleUps, pods] = await Promise.all([
    api.listNamespacedEvent({ namespace }),
    api.listEventForAllNamespaces({ fieldSelector: "reason=TriggeredScaleUp" }).catch(unlessForbidden),
    api.listPodForAllNamespaces({ labelSelector: orrerySelector }).catch(unlessForbidden),
  ]);
  const isRecent = (event: CoreV1Event) => nowMs - seenAtMs(event) < nodeProvisioningMs;
  const isLeaving = ({ metadata }: V1Pod) =>
    nowMs < new Date(metadata?.deletionTimestamp ?? 0).getTime() + terminationSlackMs;
  return {
    events: events.items.filter(isRecent).sort((one, other) => seenAtMs(one) - seenAtMs(other)),
    isAddingNodes: (scaleUps ?? events).items.some((event) => event.reason === "TriggeredScaleUp" && isRecent(event)),
    isRemovingPods: (pods ?? (await api.listNamespacedPod({ namespace }))).items.some(isLeaving),
  };
}

function hasProspect(pod: V1Pod, { events, isAddingNodes, isRemovingPods }: ClusterActivity): boolean {
  const reason = schedulerReasonOf(pod) ?? "";
  if (pod.status?.nominatedNodeName) return true; // The scheduler is evicting other pods for it.
  if (isRemovingPods && occupiedPattern.test(reason)) return true;
  if (/unbound .*PersistentVolumeClaims/.test(reason)) {
    const claims = pod.spec?.volumes?.map(({ persistentVolumeClaim }) => persistentVolumeClaim?.claimName) ?? [];
    return events.some(
      ({ involvedObject: { name = "" }, reason = "" }) => claims.includes(name) && provisioningReasons.includes(reason),
    );
  }
  const decision = events.findLast(
    ({ involvedObject, reason = "" }) =>
      involvedObject.uid === uidOf(pod) && [...scaleUpReasons, noScaleUpReason].includes(reason),
  );
  // The Cluster Autoscaler records no event for a pod that fits on a node that it is already adding.
  return decision === undefined ? isAddingNodes : decision.reason !== noScaleUpReason;
}

const uidOf = ({ metadata }: V1Pod): string => metadata?.uid ?? "";

/** Returns the time at which an event last occurred. */
export const seenAtMs = ({ series, lastTimestamp, eventTime, metadata }: CoreV1Event): number =>
  new Date(series?.lastObservedTime ?? lastTimestamp ?? eventTime ?? metadata.creationTimestamp ?? 0).getTime();

/** Adds the scheduler's reasons to an error that ended a wait for pods, such as a timeout, which does not name its cause. */
export async function addSchedulerReasons(error: unknown, api: Api, namespace: string): Promise<void> {
  if (!(error instanceof RunFailure) || error instanceof SchedulingFailure) return;
  // The original error matters more than a failure to explain it.
  const { items } = await api.listNamespacedPod({ namespace }).catch(() => ({ items: [] }));
  const text = describeUnschedulable(items);
  if (text !== undefined && !error.message.includes(text)) error.message += `\n  ${text}`;
}
