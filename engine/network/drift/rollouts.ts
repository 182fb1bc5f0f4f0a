/** Replaces the pods of a network one at a time, so that members without volumes can copy their data from the others. */

import { setTimeout as delay } from "node:timers/promises";
import type { V1Deployment, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import { ApiException, AppsV1Api } from "@kubernetes/client-node";
import { RunFailure } from "../../../schema/errors.ts";
import { coreApi } from "../../../targets/kube-client.ts";
import type { Session } from "../../session.ts";
import { isReady } from "../cluster/pods.ts";
import type { RunPlace } from "../cluster/run-objects.ts";
import type { AppliedResource } from "./live-objects.ts";
import { identityOf } from "./live-objects.ts";

const pollMs = 500;
/** The time limit for one pod or workload. */
const waitLimitMs = 600_000;
/** A pod that was already unready may depend on one that is still to be restored, so it delays the others only this long. */
const recoveryLimitMs = 60_000;

interface Rollout {
  readonly sets: readonly AppliedResource[];
  /** Changes one of the StatefulSets, whose controller then replaces its pods one at a time. */
  readonly change: (set: AppliedResource) => Promise<void>;
  /** Selects the pods that must restart even if their template stays the same. */
  readonly isStale: (pod: V1Pod) => boolean;
}

type Workloads = Awaited<ReturnType<typeof readWorkloads>>;

/** Changes StatefulSets and restarts pods. Each step begins when the pods of the previous one are ready. */
export async function rollOut(place: RunPlace, { sets, change, isStale }: Rollout, session: Session): Promise<void> {
  const before = await readWorkloads(place);
  const stale = new Set(before.pods.filter(isStale).map(uidOf));
  const unready = before.pods.filter((pod) => isAwaited(pod) && !isReady(pod));
  const isWhole = (name: string) =>
    before.sets.some(
      (set) => nameOf(set) === name && podsOf(set, before).filter(isReady).length === set.spec?.replicas,
    );
  // The other members may be unable to become ready until the broken StatefulSets are restored.
  const queue = sets.filter((set) => isWhole(identityOf(set).name));
  for (const set of sets.filter((one) => !queue.includes(one))) await change(set);
  const recoveryEndMs = performance.now() + recoveryLimitMs;

  await poll(place, session, async (now) => {
    const outdated = now.pods.filter(
      (pod) => !isTerminating(pod) && (stale.has(uidOf(pod)) || hasOldTemplate(pod, now)),
    );
    // A pod that has just become unready may only be waiting for the restarted one, and still holds its data.
    const broken = outdated.filter(
      (pod) => !isReady(pod) && (unready.map(uidOf).includes(uidOf(pod)) || isCrashing(pod)),
    );
    for (const pod of broken) await restart(place, pod, session);
    if (broken[0] !== undefined) return podText(broken[0]);

    const next = outdated.find((pod) => !isReady(pod)) ?? outdated[0];
    const awaitsRecovery = (queue.length > 0 || next !== undefined) && performance.now() < recoveryEndMs;
    const isExcused = (pod: V1Pod) =>
      outdated.includes(pod) || (!awaitsRecovery && unready.map(nameOf).includes(nameOf(pod)));
    const pending = pendingIn(now, isExcused);
    if (pending !== undefined) return pending;

    const set = queue.shift();
    if (set !== undefined) {
      await change(set);
      return `StatefulSet ${identityOf(set).name}`;
    }
    if (next !== undefined) await restart(place, next, session);
    return next && podText(next);
  });
}

/** Waits until all pods run their current templates and are ready. Pulumi waits only for the objects that it changes. */
export const waitForRollouts = (place: RunPlace, session: Session): Promise<void> =>
  poll(place, session, async (now) => pendingIn(now, () => false));

/** Repeats a step until it no longer returns something to wait for. */
async function poll(
  place: RunPlace,
  { reporter, signals }: Session,
  step: (now: Workloads) => Promise<string | undefined>,
): Promise<void> {
  const signal = AbortSignal.any([signals.command, signals.children]);
  const firstSeenMs = new Map<string, number>();
  try {
    for (; ; await delay(pollMs, undefined, { signal })) {
      const awaited = await step(await readWorkloads(place));
      if (awaited === undefined) return;
      // Each pod that the controller replaces is progress, so the time of its StatefulSet starts again.
      if (!firstSeenMs.has(awaited)) {
        for (const other of firstSeenMs.keys()) if (!other.startsWith("pod ")) firstSeenMs.delete(other);
        firstSeenMs.set(awaited, performance.now());
      }
      const waitedMs = performance.now() - (firstSeenMs.get(awaited) ?? 0);
      if (waitedMs > waitLimitMs)
        throw new RunFailure(
          `${awaited} in ${place.namespace} is not ready ten minutes after its restoration; see \`orrery pods\``,
        );
      reporter.live(`waiting for ${awaited} to be ready (${Math.round(waitedMs / 1000)} s)`);
    }
  } finally {
    reporter.settle();
  }
}

/** The pods are read last, so that they are at least as recent as the status of their controllers. */
async function readWorkloads({ config, namespace }: RunPlace) {
  const apps = config.makeApiClient(AppsV1Api);
  const [sets, deployments] = await Promise.all([
    apps.listNamespacedStatefulSet({ namespace }),
    apps.listNamespacedDeployment({ namespace }),
  ]);
  const { items } = await coreApi(config).listNamespacedPod({ namespace });
  const isLasting = (pod: V1Pod) =>
    ["StatefulSet", "ReplicaSet", "DaemonSet"].includes(ownerOf(pod)?.kind ?? "") && pod.status?.phase !== "Failed";
  return { sets: sets.items, deployments: deployments.items, pods: items.filter(isLasting) };
}

/** Names a pod or a workload that is not ready. */
function pendingIn(now: Workloads, isExcused: (pod: V1Pod) => boolean): string | undefined {
  const pod = now.pods.find((one) => isTerminating(one) || (isAwaited(one) && !isReady(one) && !isExcused(one)));
  if (pod !== undefined) return podText(pod);
  const set = now.sets.find((one) => {
    const pods = podsOf(one, now);
    return !isObserved(one) || pods.length !== one.spec?.replicas || pods.some((member) => hasOldTemplate(member, now));
  });
  if (set !== undefined) return `StatefulSet ${nameOf(set)}`;
  const deployment = now.deployments.find(
    (one) =>
      !isObserved(one) ||
      [one.status?.replicas, one.status?.updatedReplicas].some((count = 0) => count !== one.spec?.replicas),
  );
  return deployment && `Deployment ${nameOf(deployment)}`;
}

/** The pods of an upgraded StatefulSet, whose strategy is `OnDelete`, differ from its template on purpose. */
function hasOldTemplate(pod: V1Pod, { sets }: Workloads): boolean {
  const set = sets.find((one) => uidOf(one) === ownerOf(pod)?.uid);
  if (set === undefined || !isObserved(set) || set.spec?.updateStrategy?.type === "OnDelete") return false;
  return pod.metadata?.labels?.["controller-revision-hash"] !== set.status?.updateRevision;
}

async function restart({ config, namespace }: RunPlace, pod: V1Pod, { reporter }: Session): Promise<void> {
  reporter.info(`restarting ${podText(pod)}`);
  try {
    await coreApi(config).deleteNamespacedPod({
      namespace,
      name: nameOf(pod),
      body: { preconditions: { uid: uidOf(pod) } },
    });
  } catch (error) {
    // With these statuses, the controller has replaced the pod first.
    if (!(error instanceof ApiException && [404, 409].includes(error.code))) throw error;
  }
}

const nameOf = ({ metadata }: Pick<V1Pod, "metadata">): string => metadata?.name ?? "";
const uidOf = ({ metadata }: Pick<V1Pod, "metadata">): string => metadata?.uid ?? "";
const podText = (pod: V1Pod): string => `pod ${nameOf(pod)}`;
const ownerOf = ({ metadata }: V1Pod) => metadata?.ownerReferences?.find(({ controller }) => controller);
const podsOf = (set: V1StatefulSet, { pods }: Workloads) => pods.filter((pod) => ownerOf(pod)?.uid === uidOf(set));
const isTerminating = ({ metadata }: V1Pod): boolean => metadata?.deletionTimestamp !== undefined;
const isObserved = ({ metadata, status }: V1StatefulSet | V1Deployment) =>
  status?.observedGeneration === metadata?.generation;

/** A node that is full or down never gets the pod of a DaemonSet. */
const isAwaited = (pod: V1Pod): boolean => ownerOf(pod)?.kind !== "DaemonSet";

const isCrashing = ({ status }: V1Pod): boolean =>
  status?.containerStatuses?.some(({ state }) => state?.waiting?.reason === "CrashLoopBackOff") === true;
