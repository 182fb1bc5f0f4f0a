import { setTimeout as delay } from "node:timers/promises";
import type { CoreV1Api, V1Pod } from "@kubernetes/client-node";
import { formatNameList } from "../../../schema/errors.ts";
import { notReadyProblem } from "../cluster/node-health.ts";

const minPollIntervalMs = 2_000;
/** A kubelet removes a pod within this time after its grace period, unless it is stopping hundreds of pods at once. */
const removalTimeoutMs = 15_000;

type Api = Pick<CoreV1Api, "listNamespacedPod" | "listNode">;

/**
 * Returns a function that finds the nodes that are blocking pod deletion. It maps each node to a message with the pods
 * and a suggested fix.
 */
export function createStuckPodFinder(api: Api, namespaces: readonly string[], now = () => performance.now()) {
  const seenAtMs = new Map<string, number>();
  const isOverdue = ({ metadata: { uid = "", deletionGracePeriodSeconds = 0 } = {} }: V1Pod): boolean => {
    seenAtMs.set(uid, seenAtMs.get(uid) ?? now());
    return now() - (seenAtMs.get(uid) ?? 0) > 1000 * deletionGracePeriodSeconds + removalTimeoutMs;
  };
  return async (): Promise<Map<string, string>> => {
    const lists = await Promise.all(namespaces.map((namespace) => api.listNamespacedPod({ namespace })));
    const terminating = lists.flatMap(({ items }) => items).filter(({ metadata }) => metadata?.deletionTimestamp);
    const { items: nodes } = terminating.length === 0 ? { items: [] } : await api.listNode();
    const found = nodes.flatMap((object) => {
      const node = object.metadata?.name ?? "";
      const failure = notReadyProblem(object);
      const pods = terminating.filter(
        (pod) => pod.spec?.nodeName === node && (isOverdue(pod) || failure !== undefined),
      );
      if (pods.length === 0) return [];
      const commands = [...new Set(pods.map(({ metadata }) => metadata?.namespace))].map(
        (namespace) => `\`kubectl delete pods -n ${namespace} --field-selector spec.nodeName=${node} --force\``,
      );
      const problem = failure
        ? `${failure.what}. Start the node again`
        : "has not removed them after their grace period. The node is Ready and may only be busy. If it has stopped, start it again";
      const text =
        `waiting for the pods ${formatNameList(pods.map(({ metadata }) => metadata?.name ?? ""))} on node ${node}, ` +
        `which ${problem} or, if it is gone for good, run ${commands.join(" and ")}`;
      return [[node, text] as const];
    });
    return new Map(found);
  };
}

/**
 * Warns once about each node that blocks the deletion of a stack's pods. Otherwise Pulumi would wait for ten minutes
 * without any output.
 *
 * @returns the warnings that still applied when `stop` was aborted
 */
export async function watchDeletion(
  findStuckPods: ReturnType<typeof createStuckPodFinder>,
  warn: (text: string) => void,
  stop: AbortSignal,
): Promise<string[]> {
  const warned = new Set<string>();
  let stuck = new Map<string, string>();
  for (let waitMs = minPollIntervalMs; ;) {
    await delay(waitMs, undefined, { signal: stop }).catch(() => undefined); // an abort ends the loop
    if (stop.aborted) return [...stuck.values()];
    const startedMs = performance.now();
    stuck = await findStuckPods().catch(() => stuck); // Pulumi reports an unreachable cluster
    for (const [node, text] of stuck) if (!warned.has(node)) warn(text);
    for (const node of stuck.keys()) warned.add(node);
    waitMs = Math.max(minPollIntervalMs, 5 * (performance.now() - startedMs));
  }
}
