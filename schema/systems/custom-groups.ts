import type { PodGroup } from "../network/groups.ts";
import { containersOf, podPortsOf } from "./custom-containers.ts";
import { cpuLimitOf, type PodSection, portsFor } from "./custom-pods.ts";

interface GroupSection extends PodSection {
  readonly replicas: number;
  readonly relays?: boolean | undefined;
}

interface Section extends PodSection {
  readonly groups: Readonly<Record<string, GroupSection>>;
}

/**
 * Returns the TCP ports of a group, starting with the port that receives requests by default. That port has the same
 * name as the members' default port, or else it is the group's first port.
 */
export function requestPortsOf(group: PodSection, members: PodSection): Record<string, number> {
  const ports = portsFor("TCP", podPortsOf(group));
  const [name = ""] = Object.keys(portsFor("TCP", podPortsOf(members)));
  const port = ports[name];
  return port === undefined ? ports : { [name]: port, ...ports };
}

/** Describes the groups of a custom network for shared code. */
export const podGroupsOf = (section: Section): PodGroup[] =>
  Object.entries(section.groups).map(([name, group]) => ({
    name,
    replicas: group.replicas,
    followsChain: false,
    receivesLoad: false,
    relays: group.relays,
    hasVolume: group.volume !== undefined,
    cpuLimit: Math.max(...containersOf(group, name).map(cpuLimitOf)),
    client: {
      ports: requestPortsOf(group, section),
      ...(group.ready && { ready: { port: Object.keys(portsFor("TCP", group.ports))[0], ...group.ready } }),
    },
  }));
