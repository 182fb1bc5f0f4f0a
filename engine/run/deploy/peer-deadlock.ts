/** Finds a pod of a release that needs its peers to become ready, but cannot reach them until it is. */
import type { AppsV1Api, CoreV1Api, V1Pod } from "@kubernetes/client-node";
import type { Experiment } from "../../../schema/experiment.ts";
import { releasePodLabel } from "../../../schema/network/member-pods.ts";
import { ifFound } from "../../../targets/kube-client.ts";
import type { Reporter } from "../../events.ts";
import { isReady } from "../../network/cluster/pods.ts";
import type { DeploymentSnapshot, ProgramAccess } from "./failing-program.ts";

/** A pod is examined once a probe has failed, or an init container has run, for this long. */
const defaultLimitMs = 60_000;
const examinedLines = 200;

interface Cluster {
  readonly core: Pick<CoreV1Api, "readNamespacedService">;
  readonly apps: Pick<AppsV1Api, "readNamespacedStatefulSet">;
  readonly access: Pick<ProgramAccess, "log">;
}

/** The setting of a release that keeps a pod from some of its peers. */
interface Obstacle {
  readonly peers: readonly string[];
  readonly rule: string;
  readonly fix: string;
}

async function findObstacle(
  { core, apps }: Cluster,
  { metadata }: V1Pod,
  all: readonly V1Pod[],
): Promise<Obstacle | undefined> {
  const { name, namespace = "", ownerReferences } = metadata ?? {};
  const set = ownerReferences?.find(({ kind }) => kind === "StatefulSet")?.name;
  if (set === undefined) return undefined;
  const { spec } = await apps.readNamespacedStatefulSet({ namespace, name: set });
  const peers = Array.from({ length: spec?.replicas ?? 1 }, (_, ordinal) => `${set}-${ordinal}`);
  const podOf = (peer: string) => all.find((pod) => pod.metadata?.name === peer);
  const missing = peers.filter((peer) => podOf(peer) === undefined);
  if (missing.length > 0) {
    const rule = `OrderedReady will not create ${missing.join(", ")} until ${name} is ready`;
    const fix = `Set \`podManagementPolicy: Parallel\` in StatefulSet ${set}, or let its probes pass without peers.`;
    return spec?.podManagementPolicy === "Parallel" ? undefined : { peers: missing, rule, fix };
  }
  if (!spec?.serviceName || peers.some((peer) => isReady(podOf(peer) ?? {}))) return undefined;
  const service = await ifFound(core.readNamespacedService({ namespace, name: spec.serviceName }));
  if (service === undefined || service.spec?.publishNotReadyAddresses) return undefined;
  const rule = `Service ${spec.serviceName} gives only ready pods a DNS name, and none is ready`;
  return {
    peers: peers.filter((peer) => peer !== name),
    rule,
    fix: "Set `publishNotReadyAddresses: true` in that Service.",
  };
}

const runningInitContainer = ({ status }: V1Pod): string | undefined =>
  status?.phase === "Pending" ? status.initContainerStatuses?.findLast(({ state }) => state?.running)?.name : undefined;

/**
 * Returns a function that gives the reason once a deployment is deadlocked. That is certain only if the pod's log names a
 * peer that it cannot reach. Otherwise, the function warns once, because the pod may merely be slow.
 */
export function createDeadlockFinder(
  cluster: Cluster,
  { recover = 0 }: Pick<Experiment, "recover">,
  { warn }: Pick<Reporter, "warn">,
) {
  const failingSinceMs = new Map<string | undefined, number>();
  const warned = new Set<string>();

  const examine = async (pod: V1Pod, all: readonly V1Pod[]): Promise<string | undefined> => {
    const obstacle = await findObstacle(cluster, pod, all);
    if (obstacle === undefined) return undefined;
    const { peers, rule, fix } = obstacle;
    const { name = "", namespace = "" } = pod.metadata ?? {};
    const container = runningInitContainer(pod) ?? pod.spec?.containers[0]?.name ?? "";
    // A container that has not started has no log yet.
    const log = await cluster.access.log({ name, namespace, container, tailLines: examinedLines }).catch(() => "");
    const line = log.split("\n").findLast((text) => peers.some((peer) => new RegExp(`\\b${peer}\\b`).test(text)));
    if (line !== undefined)
      return `${name} waits for a peer, but ${rule}.\n  | ${line.slice(0, 300)}\n  ${fix} If it only needs more time, increase \`recover\`.`;
    if (!warned.has(rule)) warn(`${name} may wait for a peer: ${rule}. ${fix}`);
    warned.add(rule);
    return undefined;
  };

  return async ({ pods, warnings }: DeploymentSnapshot, nowMs = Date.now()): Promise<string | undefined> => {
    for (const pod of pods.filter((one) => releasePodLabel in Object(one.metadata?.labels) && !isReady(one))) {
      const uid = pod.metadata?.uid;
      const hasFailed = warnings.some(
        ({ reason = "", involvedObject }) => involvedObject.uid === uid && /Unhealthy|BackOff/.test(reason),
      );
      if ((hasFailed || runningInitContainer(pod)) && !failingSinceMs.has(uid)) failingSinceMs.set(uid, nowMs);
      if (nowMs - (failingSinceMs.get(uid) ?? nowMs) < Math.max(defaultLimitMs, recover)) continue;
      const reason = await examine(pod, pods);
      if (reason !== undefined) return reason;
    }
    return undefined;
  };
}
