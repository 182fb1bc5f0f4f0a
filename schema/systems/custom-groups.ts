import { collectFindings, type ValidationFinding } from "../advice/fixes.ts";
import type { PodGroup } from "../network/groups.ts";
import { type ChainRequests, chainRequestsIn, type GroupChain } from "./custom-chain.ts";
import type { ChainSection } from "./custom-chain-section.ts";
import { containersOf, memberGroup, podPortsOf } from "./custom-containers.ts";
import { cpuLimitOf, type PodSection, portsFor } from "./custom-pods.ts";
import { presetOf } from "./custom-preset.ts";
import type { Operation, Request } from "./custom-requests.ts";

interface GroupSection extends PodSection {
  readonly replicas: number;
  readonly chain?: GroupChain | undefined;
  readonly relays?: boolean | undefined;
}

interface Section extends PodSection {
  readonly groups: Readonly<Record<string, GroupSection>>;
  readonly operations: Readonly<Record<string, Operation>>;
  readonly chain?: ChainSection | undefined;
  readonly connector?: unknown;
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

/** Returns the field with a pod's UDP ports for its client settings. Only a connector can use these ports. */
export function connectorUdpPorts(pod: Pick<PodSection, "ports" | "containers">, connector: unknown) {
  const udpPorts = portsFor("UDP", podPortsOf(pod));
  return connector === undefined || Object.keys(udpPorts).length === 0 ? {} : { udpPorts };
}

/** Returns the requests that read the chain of a group's pods, or undefined if the group does not follow the chain. */
function chainOf({ chain: own }: GroupSection, { chain }: Section): ChainRequests | undefined {
  if (own === undefined || chain === undefined) return undefined;
  const { head = chain.head, block = chain.block, final = chain.final, state = chain.state } = own === true ? {} : own;
  return { head, block, final, ...(state && { state }) };
}

/** Returns the fields that can send load to a group, with their paths. */
const destinationsIn = ({ operations, chain }: Section) => [
  ...Object.entries(operations).map(([name, { to }]) => [`network.operations.${name}.to`, to] as const),
  ["network.chain.to", presetOf(chain)?.preset.operations && chain?.to] as const,
];

/** Describes the groups of a custom network for shared code. */
export const podGroupsOf = (section: Section): PodGroup[] =>
  Object.entries(section.groups).map(([name, group]) => ({
    name,
    replicas: group.replicas,
    followsChain: group.chain !== undefined,
    receivesLoad: destinationsIn(section).some(([, to]) => to === name),
    isRequested:
      Object.keys(group.ingress ?? {}).length > 0 || containersOf(group, name).some(({ ready }) => ready !== undefined),
    relays: group.relays,
    hasVolume: group.volume !== undefined,
    cpuLimit: Math.max(...containersOf(group, name).map(cpuLimitOf)),
    client: {
      ports: requestPortsOf(group, section),
      ...connectorUdpPorts(group, section.connector),
      ready: group.ready && { ...group.ready, port: group.ready.port ?? Object.keys(portsFor("TCP", group.ports))[0] },
      chain: chainOf(group, section),
    },
  }));

/** Returns the groups that receive reads, with `member` for the members. Undefined if no group receives one. */
export function readDestinationsOf({ operations }: Section): string[] | undefined {
  const reads = Object.values(operations).filter(({ reads }) => reads !== undefined);
  return reads.some(({ to }) => to !== undefined) ? [...new Set(reads.map(({ to }) => to ?? memberGroup))] : undefined;
}

/** Returns the chain requests that groups define themselves, with their paths and the group that receives them. */
export const groupRequestsIn = ({ groups }: Section): (readonly [path: string, request: Request, group: string])[] =>
  Object.entries(groups).flatMap(([name, { chain }]) =>
    chainRequestsIn(chain === true ? {} : chain).map(
      ([path, request]) => [`groups.${name}.${path}`, request, name] as const,
    ),
  );

/** Returns the problems of operations that are sent to groups, and of groups that follow the chain. */
export const groupProblems = (section: Section): ValidationFinding[] => [
  ...destinationsIn(section).flatMap(([path, to]) => {
    if (to === undefined || Object.hasOwn(section.groups, to)) return [];
    const fix = [...Object.keys(section.groups), null].map((group) => ({ [path]: group }));
    return [{ path, rule: `there is no group "${to}".`, fix }];
  }),
  ...Object.entries(section.groups).flatMap(([name, group]) =>
    groupChainProblems(group, section, `network.groups.${name}.chain`),
  ),
];

/** Finds the reasons why a group's blocks cannot be read, or would not mean the same as those of the members. */
function groupChainProblems(group: GroupSection, section: Section, path: string): ValidationFinding[] {
  const { chain } = section;
  if (group.chain === undefined) return [];
  if (chain === undefined) {
    const fix = [{ [path]: null }, "describe the members' chain"];
    return [{ path, rule: "the group has no chain to follow, because network.chain is not set.", fix }];
  }
  const own = group.chain === true ? {} : group.chain;
  const ports = Object.keys(requestPortsOf(group, section));
  const inherited = chainRequestsIn(chainOf(group, section)).filter(([, request]) =>
    Object.values(chain).includes(request),
  );
  const [unsendable] = inherited.find(([, { port = ports[0] ?? "" }]) => !ports.includes(port)) ?? [];
  const differing = (["entry", "transactions", "parent"] as const).find(
    (field) => own.block !== undefined && (own.block[field] === undefined) !== (chain.block[field] === undefined),
  );
  return collectFindings(
    unsendable !== undefined && {
      path,
      rule: `the group does not have the TCP port that network.${unsendable} uses.`,
      fix: ["add that port to the group", "give the group its own request", { [path]: null }],
    },
    differing !== undefined && {
      path: `${path}.block`,
      rule: `either both this request and network.chain.block have \`${differing}\`, or neither has it.`,
      fix: ["describe the same parts of a block in both requests", { [`${path}.block`]: null }],
    },
    own.state !== undefined &&
      chain.state === undefined && {
        path: `${path}.state`,
        rule: "there is nothing to compare the state with, because network.chain.state is not set.",
        fix: [{ [`${path}.state`]: null }, "describe the members' state"],
      },
    own.final !== undefined &&
      (chain.final === "head" || "depth" in chain.final) && {
        path: `${path}.final`,
        rule: "finality must mean the same at all pods, and network.chain.final is not a request.",
        fix: { [`${path}.final`]: null },
      },
  );
}
