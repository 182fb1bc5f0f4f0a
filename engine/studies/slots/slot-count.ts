/** Computes how many networks fit on a cluster, by their requests, their measured use of CPU, and inotify. */
import { raiseInotifyLimit } from "../../../schema/logs/inotify.ts";
import { usedStorageClasses } from "../../../targets/preflight/capacity-checks.ts";
import type { FreeCapacity } from "../../../targets/preflight/free-capacity.ts";
import { type ResourceRequirements, sum } from "../../../targets/preflight/resource-requirements.ts";

export interface SlotCount {
  readonly slots: number;
  /** A clause that says why there are not more. */
  readonly reason: string;
}

export const autoMaximum: SlotCount = { slots: 12, reason: "this is the most that auto uses" };

/** Returns the lowest count. One slot is always tried, and the preflight checks decide about it. */
export function fewest(counts: readonly SlotCount[]): SlotCount {
  const { slots, reason } = counts.reduce((lowest, count) => (count.slots < lowest.slots ? count : lowest));
  return { slots: Math.max(1, slots), reason };
}

/** The tolerance absorbs floating-point error in sums of fractional cores. */
const timesIn = (free: number, needed: number): number =>
  needed > 0 ? Math.floor(free / needed + 1e-9) : Number.POSITIVE_INFINITY;

const cores = (value: number): string => `${value.toFixed(2)} CPU`;
const gibibytes = (bytes: number): string => `${(bytes / 2 ** 30).toFixed(1)} GiB`;

/**
 * Returns how many networks Kubernetes can schedule completely. With more, a waiting pod of one slot could take the place of
 * a member that another slot has just killed.
 *
 * @param first The requirements of the first slot, if it requests more CPU than the others
 */
export function slotsByRequests(
  needs: ResourceRequirements,
  free: Pick<FreeCapacity, "cpu" | "memory" | "pods" | "nodes" | "storageClasses">,
  first: ResourceRequirements = needs,
): SlotCount {
  const cpuOf = ({ pods }: ResourceRequirements): number => sum(pods.map(({ cpu }) => cpu));
  const pods = needs.pods.flatMap((pod) =>
    pod.workload.startsWith("DaemonSet") ? Array.from({ length: free.nodes }, () => pod) : [pod],
  );
  const count = (needed: number, available: number, format: (value: number) => string): SlotCount => ({
    slots: timesIn(available, needed),
    reason: `each network requests ${format(needed)}, and the cluster has room for ${format(available)}`,
  });
  const attachments = usedStorageClasses(needs, free).flatMap((storageClass) => storageClass.attachments ?? []);
  return fewest([
    count(sum(pods.map(({ cpu }) => cpu)), free.cpu - (cpuOf(first) - cpuOf(needs)), cores),
    count(sum(pods.map(({ memory }) => memory)), free.memory, gibibytes),
    count(pods.length, free.pods, (value) => `${value} pods`),
    ...attachments.map((available) => count(needs.volumes.length, available, (value) => `${value} volumes`)),
  ]);
}

/** Restarts and deployments need more CPU than a steady load, so the networks get only this share of the free cores. */
const plannedShare = 0.8;
/**
 * The cores that each slot costs beyond its steady load: in the control plane, the kubelet and this command, and to start
 * its pods. With 0.1, seven light networks kept two cores busy for a whole card, which was no faster than with five.
 */
const overheadCores = 0.17;

/**
 * @param used The cores that the pods of one run used
 * @param free The cores that were available, including those
 */
export const slotsByUsage = (used: number, free: number): SlotCount => ({
  slots: timesIn(plannedShare * free, used + overheadCores),
  reason: `a run used ${cores(used)} of the ${cores(free)} that are free`,
});

/** A request is this multiple of the steady use, and at least `leastCores`. */
const requestHeadroom = { factor: 1.5, leastCores: 0.02 };

/** Returns the CPU request that is enough for every container of a network whose busiest pod uses these cores, in steps of 10m. */
export const requestFor = (busiestCores: number): number =>
  Math.max(requestHeadroom.leastCores, Math.ceil(100 * requestHeadroom.factor * busiestCores) / 100);

/**
 * Estimates of the inotify instances in use. With cgroup v2, containerd takes one for each container. A second one
 * stands for the container's followed log or its pod's sandbox.
 */
const inotifyInstances = { machine: 30, perNode: 20, perContainer: 2 };

/** Returns how many networks leave the kubelet enough inotify instances to stream the logs, if all nodes share a limit. */
export function slotsByInotify(containers: number, nodes: number, limit: number): SlotCount {
  const { machine, perNode, perContainer } = inotifyInstances;
  const needed = containers * perContainer;
  return {
    slots: timesIn(limit - machine - nodes * perNode, needed),
    reason: `each network needs about ${needed} of this machine's ${limit} inotify instances; \`${raiseInotifyLimit}\` raises the limit`,
  };
}
