/** Compares the requests of all pods with the cluster's free capacity, and explains which requests can be lowered. */
import { type Check, check } from "../../toolchain/doctor.ts";
import type { FreeCapacity, ResourceAmounts } from "./free-capacity.ts";
import { type PodRequests, type ResourceRequirements, sum } from "./resource-requirements.ts";

const cpuTolerance = 1e-9; // This absorbs floating-point error in sums of fractional cores.

/** The pods that Orrery adds to a network, by their component. */
const ownPods: Readonly<Record<string, string>> = {
  workload: "drivers",
  conductor: "conductor",
  "fault-agent": "fault agent",
  setup: "setup",
  observability: "monitoring",
};

type Resource = keyof ResourceAmounts;

/** The requests of a deployment, by the part of the experiment that decides them. */
type Shares = Readonly<Record<"network" | "connector" | "orrery", ResourceAmounts>>;

const totalOf = (amounts: readonly ResourceAmounts[]): ResourceAmounts => ({
  cpu: sum(amounts.map(({ cpu }) => cpu)),
  memory: sum(amounts.map(({ memory }) => memory)),
});

const subtract = (one: ResourceAmounts, other: ResourceAmounts): ResourceAmounts => ({
  cpu: one.cpu - other.cpu,
  memory: one.memory - other.memory,
});

const isOwnPod = ({ component = "" }: PodRequests): boolean => component in ownPods;

/** @param targetArgs The CLI options that select this cluster, each preceded by a space */
export function freeCapacityCheck({ pods }: ResourceRequirements, capacity: FreeCapacity, targetArgs: string): Check {
  const requested = totalOf(pods);
  const missing = subtract(requested, capacity);
  const closed = capacity.closedNodes.map((node) => `; ${node}`).join("");
  const left = `${formatAmounts(capacity, Math.floor)}, ${capacity.pods} pods left on ${capacity.nodes} node(s)${closed}`;
  const needed = `${pods.length} pods with ${formatAmounts(requested, Math.ceil)}`;
  const scarce = missing.memory > 0 ? "memory" : missing.cpu > cpuTolerance ? "cpu" : undefined;
  if (scarce === undefined && pods.length <= capacity.pods) return check("room", true, left, needed, "");
  const shares = sharesOf(pods);
  const held = capacity.holders.map((one) => `${one.experiment} holds ${formatAmounts(one, Math.ceil)}`);
  const fixes = [
    describeShares(shares, pods),
    scarce === undefined ? "Use fewer members or workers." : requestAdvice(shares, scarce, missing[scarce]),
    ...destroyAdvice(capacity.holders, missing, targetArgs),
    "You can also use a larger cluster. If it adds nodes on demand, pass --target-option autoscaling=true with --context.",
  ];
  const details = describeLargestPod(pods, scarce ?? "cpu");
  return check("room", false, [left, ...held].join("; "), `${needed}${details}`, fixes.join(" "));
}

function sharesOf(pods: readonly PodRequests[]): Shares {
  const own = pods.filter(isOwnPod);
  const connector = totalOf(own.flatMap((pod) => pod.connector ?? []));
  return {
    network: totalOf(pods.filter((pod) => !isOwnPod(pod))),
    connector,
    orrery: subtract(totalOf(own), connector),
  };
}

function describeShares({ network, connector, orrery }: Shares, pods: readonly PodRequests[]): string {
  const names = new Set(pods.flatMap(({ component = "" }) => ownPods[component] ?? []));
  const parts = [
    `The network requests ${formatAmounts(network, Math.ceil)}`,
    ...(connector.cpu > 0 ? [`the connector ${formatAmounts(connector, Math.ceil)}`] : []),
    ...(names.size > 0 ? [`Orrery's own pods (${[...names].join(", ")}) ${formatAmounts(orrery, Math.ceil)}`] : []),
  ];
  return `${parts.join("; ")}.`;
}

/** Describes the workload whose pods request the most of the scarce resource. */
function describeLargestPod(pods: readonly PodRequests[], scarce: Resource): string {
  const [largest] = pods.toSorted((one, other) => other[scarce] - one[scarce]);
  return largest === undefined ? "" : `, up to ${formatAmounts(largest, Math.ceil)} for a pod of ${largest.workload}`;
}

/** Names the settings to lower, but only if lowering them can make up for the missing amount. */
function requestAdvice({ network, connector }: Shares, scarce: Resource, missing: number): string {
  if (network[scarce] + connector[scarce] <= missing) {
    const load = scarce === "memory" ? "a shorter or lighter load, " : "";
    return `Smaller members are not enough, because Orrery's own pods need more than is free. They request less with ${load}fewer workload.workers or without \`observe\`.`;
  }
  const ofMembers = `the members' \`${scarce}\` or their number`;
  if (connector[scarce] === 0) return `Lower ${ofMembers}.`;
  const ofConnector = `network.connector.${scarce}, which each driver and the conductor request`;
  return `Lower ${ofMembers}, ${network[scarce] > missing ? "or" : "and"} ${ofConnector}.`;
}

/** Suggests the fewest other networks whose removal frees enough, and none if even all of them are too small. */
function destroyAdvice(holders: FreeCapacity["holders"], missing: ResourceAmounts, targetArgs: string): string[] {
  const isEnough = (some: readonly ResourceAmounts[]): boolean => {
    const { cpu, memory } = subtract(missing, totalOf(some));
    return cpu <= cpuTolerance && memory <= 0;
  };
  const scarce = missing.memory > 0 ? "memory" : "cpu";
  const sorted = holders.toSorted((one, other) => other[scarce] - one[scarce]);
  const chosen = sorted.map((_, index) => sorted.slice(0, index + 1)).find(isEnough);
  if (chosen === undefined) return [];
  const commands = chosen.map(({ experiment }) => `\`npx orrery destroy ${experiment}${targetArgs}\``).join(" and ");
  const names = chosen.map(({ experiment }) => experiment).join(" and ");
  return [`If you no longer need the data of ${names}, free capacity with ${commands}.`];
}

/**
 * A rounding function. Free capacity is rounded down and requests are rounded up, so that a failed check never reads
 * "1.10 left, 1.10 needed".
 */
type Rounding = (value: number) => number;

const formatAmounts = ({ cpu, memory }: ResourceAmounts, round: Rounding): string =>
  `${(round(Math.round(cpu * 1e6) / 1e4) / 100).toFixed(2)} CPU, ${mebibytes(memory, round)}`;

export const mebibytes = (bytes: number, round: Rounding): string => `${round(bytes / 2 ** 20)} MiB`;
