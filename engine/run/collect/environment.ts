import type { KubeConfig } from "@kubernetes/client-node";
import { zoneLabel } from "../../../schema/placement/zones.ts";
import { type Environment, environmentSchema } from "../../../schema/results/environment.ts";
import type { NodeObservations } from "../../../schema/results/node-incidents.ts";
import { coreApi, serverVersion } from "../../../targets/kube-client.ts";
import { longRunningStatuses } from "../../../workloads/conductor/pod.ts";
import { nodeFailureBetween } from "../../network/cluster/node-health.ts";
import type { RunDescription } from "../journal/description.ts";
import { podsOn } from "../load/node-watch.ts";

/** The time window of a run and the node failures observed during it. */
interface ObservedWindow extends NodeObservations {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * Describes the environment of a run: the cluster, its nodes, the digests of the running images and the tool versions.
 */
export async function describeEnvironment(
  config: KubeConfig,
  namespace: string,
  atStart: RunDescription["environment"],
  { fromMs, toMs, incidents, problem }: ObservedWindow,
): Promise<Environment> {
  const api = coreApi(config);
  const [kubernetes, nodes, pods] = await Promise.all([
    serverVersion(config),
    api.listNode(),
    api.listNamespacedPod({ namespace }),
  ]);
  const images = new Map<string, Environment["images"][number]>();
  for (const pod of pods.items) {
    for (const status of longRunningStatuses(pod)) {
      const digest = /sha256:[0-9a-f]{64}/.exec(status.imageID)?.[0] ?? null;
      // containerd reports an image that was pulled by digest without its name, which only the ID then has.
      const image = status.image.startsWith("sha256:") ? status.imageID : status.image;
      images.set(`${status.name} ${image}`, { name: status.name, image, digest });
    }
  }
  const unseen = nodes.items.flatMap((object) => {
    const failure = nodeFailureBetween(object, fromMs, toMs);
    if (failure === undefined || incidents.some(({ node }) => node === failure.node)) return [];
    const own = podsOn(failure.node, pods.items);
    return own.length === 0 ? [] : { ...failure, pods: own };
  });
  const nodeIncidents = [...incidents, ...unseen];
  return environmentSchema.parse({
    ...atStart,
    kubernetes,
    nodes: nodes.items.map((node) => ({
      name: node.metadata?.name ?? "",
      cpu: node.status?.capacity?.cpu ?? "",
      memory: node.status?.capacity?.memory ?? "",
      kernel: node.status?.nodeInfo?.kernelVersion ?? "",
      os: node.status?.nodeInfo?.osImage ?? "",
      runtime: node.status?.nodeInfo?.containerRuntimeVersion ?? "",
      zone: node.metadata?.labels?.[zoneLabel],
    })),
    ...(nodeIncidents.length > 0 && { nodeIncidents }),
    ...(problem !== undefined && { nodeWatchProblem: problem }),
    images: [...images.values()].sort((a, b) => a.name.localeCompare(b.name)),
    kubernetesPlugin: "official",
  });
}
