import type { ExperimentOf } from "../../schema/experiment.ts";
import { endpointGroups } from "../../schema/placement/endpoint-groups.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import { requestPortsOf } from "../../schema/systems/custom-groups.ts";
import type { GroupPlan } from "./custom-plan.ts";

/** Returns the endpoints of the groups' pods and their TCP ports. Both are empty unless the experiment uses a group. */
export function planGroupEndpoints(experiment: ExperimentOf<"custom">, plans: readonly GroupPlan[]) {
  const { network } = experiment;
  const endpoints: Endpoint[] = [];
  const ports: number[] = [];
  for (const { name: group, ordinals, followsChain } of endpointGroups(experiment)) {
    const section = network.groups[group];
    const own = section === undefined ? [] : Object.values(requestPortsOf(section, network));
    const pods = plans.find((plan) => plan.group === group)?.pods ?? [];
    ports.push(...own);
    endpoints.push(
      ...pods.map(({ name: pod, host }, groupOrdinal) => ({
        group,
        ordinal: ordinals[groupOrdinal] as number,
        pod,
        groupOrdinal,
        ...(followsChain && { followsChain }),
        url: own[0] === undefined ? `http://${host}` : `http://${host}:${own[0]}`, // A group may have only UDP ports.
      })),
    );
  }
  return { endpoints, ports };
}
