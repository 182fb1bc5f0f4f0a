/** Reads from a cluster how much room it has for further networks. */
import { agentNamespaceOf, namespaceOf } from "../../../components/names.ts";
import type { LoadedExperiment } from "../../../schema/load.ts";
import { tolerationsOf } from "../../../schema/placement/declared-zones.ts";
import { coreApi, kubeConfigOf, withClusterErrors } from "../../../targets/kube-client.ts";
import { freeCapacityOf } from "../../../targets/preflight/free-capacity.ts";
import {
  quantityToNumber,
  type ResourceRequirements,
  resourceRequirementsOf,
} from "../../../targets/preflight/resource-requirements.ts";
import { inotifyLimit } from "../../../toolchain/inotify.ts";
import { peakGraph } from "../../run/check/preflight.ts";
import { planFor } from "../../run/plan/plan.ts";
import type { ChosenTarget } from "../../run/prepare/target.ts";
import type { RunRequest } from "../../run/request.ts";
import { fewest, type SlotCount, slotsByInotify, slotsByRequests } from "./slot-count.ts";
import { inSlot } from "./slot-names.ts";

export interface ClusterRoom {
  readonly byRequests: SlotCount;
  /** Returns the same count for the case that all slots but the first lower their requests. */
  byLowerRequests(maxCpuRequest: number): Promise<SlotCount>;
  /** The number of slots is infinite if the limit of the nodes is unknown. */
  readonly byInotify: SlotCount;
  /** The cores that no other pod has requested. */
  readonly unrequestedCores: number;
  /** The cores of the machine, if all nodes run on this one. */
  readonly machineCores: number | undefined;
}

const namespacesOf = ({ experiment: { name } }: LoadedExperiment): string[] => [
  namespaceOf(name),
  agentNamespaceOf(namespaceOf(name)),
];

/**
 * @param networks One experiment for each network that the slots may deploy. The largest one decides.
 * @param request The run of the first slot, whose own pods count as free
 */
export async function readClusterRoom(
  chosen: ChosenTarget,
  networks: readonly LoadedExperiment[],
  { loaded, target }: Pick<RunRequest, "loaded" | "target">,
): Promise<ClusterRoom> {
  const config = kubeConfigOf(target.connection);
  const free = await freeCapacityOf(config, namespacesOf(loaded), tolerationsOf(loaded.experiment));
  const { items: nodes } = await withClusterErrors(config, () => coreApi(config).listNode({ limit: 1 }));
  // Each node of kind and minikube reports the whole machine as its own capacity.
  const machine = chosen.module.takesImages ? nodes[0]?.status?.allocatable : undefined;
  const memory = free.memory - (free.nodes - 1) * quantityToNumber(machine?.memory);
  const instances = (machine && (await inotifyLimit())) ?? Number.POSITIVE_INFINITY;
  const requirementsOf = async (experiments: readonly LoadedExperiment[]): Promise<ResourceRequirements[]> => {
    const all = [];
    for (const one of experiments)
      all.push(resourceRequirementsOf(await peakGraph(await planFor(chosen, one), (image) => image)));
    return all;
  };
  const written = await requirementsOf(networks);
  const countOf = (copies: readonly ResourceRequirements[]): SlotCount =>
    fewest(copies.map((copy, index) => slotsByRequests(copy, { ...free, memory }, written[index])));
  const containers = Math.max(...written.map((one) => one.containers));
  return {
    byRequests: countOf(written),
    byLowerRequests: async (cores) => countOf(await requirementsOf(networks.map((one) => inSlot(one, 2, cores)))),
    byInotify: slotsByInotify(containers, free.nodes, instances),
    unrequestedCores: free.cpu,
    machineCores: machine && quantityToNumber(machine.cpu),
  };
}
