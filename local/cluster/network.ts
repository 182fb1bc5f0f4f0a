import { EnvironmentError } from "../../schema/errors.ts";
import { exec, run } from "../../toolchain/exec.ts";
import { hardwareAddress, type Link, linkCandidates, linkOf, linkPrefix, linksInUse } from "./addresses.ts";

interface HostInterface {
  readonly ifname: string;
  /** The MAC address. */
  readonly address?: string;
  readonly addr_info?: readonly { readonly family: string; readonly local?: string }[];
}

/** Returns the host's network interfaces and their addresses. */
async function hostInterfaces(ip: string): Promise<HostInterface[]> {
  return JSON.parse(await run(ip, ["-json", "address", "show"])) as HostInterface[];
}

/** Returns the indexes of the links in use on this machine, across all Orrery homes. */
async function usedLinks(ip: string): Promise<Set<number>> {
  const interfaces = await hostInterfaces(ip);
  const addresses = interfaces.flatMap((entry) => (entry.addr_info ?? []).map((info) => info.local ?? ""));
  const used = linksInUse(addresses);
  for (const { ifname } of interfaces) {
    const index = /^orrery-(\d+)(?:-in)?$/.exec(ifname)?.[1];
    if (index !== undefined) used.add(Number(index));
  }
  return used;
}

/** Thrown if a link is unavailable, because another cluster reserved it first or other software uses its addresses. */
export class LinkTaken extends EnvironmentError {
  constructor(link: Link, reason: string) {
    super(
      `The addresses ${link.cidr} of this cluster are in use on this machine (${reason}).`,
      `Find what uses them with \`ip address show to ${link.cidr}\` and stop it, or run \`orrery local reset\` to get other addresses.`,
    );
    this.name = "LinkTaken";
  }
}

/**
 * Returns unused links for a new cluster, in order of preference. They are not reserved yet (see {@link reserveLink}).
 *
 * @throws EnvironmentError if all links are in use
 */
export async function freeLinks(ip: string, id: string): Promise<Link[]> {
  const links: Link[] = [];
  for (const index of linkCandidates(id, await usedLinks(ip))) {
    links.push(linkOf(index));
    if (links.length === 16) break;
  }
  if (links.length > 0) return links;
  throw new EnvironmentError(
    "All 8192 link addresses in 198.19.128.0/17 are in use on this machine.",
    "Stop clusters you do not need with `orrery local down`.",
  );
}

/** Returns the name of a link's cluster-side interface before it is moved into the cluster. */
function peerName(link: Link): string {
  return `${linkPrefix}${link.index}-in`;
}

/**
 * Creates the veth pair, with both ends still on the host. The interface name reserves the addresses, because the
 * kernel lets only one process create it. The MAC address identifies the owning cluster from the start.
 *
 * @throws LinkTaken if the link is already in use
 */
export async function reserveLink(ip: string, link: Link, id: string): Promise<void> {
  if ((await usedLinks(ip)).has(link.index)) throw new LinkTaken(link, "an interface uses one of them");
  const result = await exec(ip, [
    "link",
    "add",
    link.hostInterface,
    "address",
    hardwareAddress(id),
    "type",
    "veth",
    "peer",
    "name",
    peerName(link),
  ]);
  if (result.code !== 0) {
    if (result.stderr.includes("File exists")) throw new LinkTaken(link, "another cluster claimed them first");
    throw new Error(`ip link add ${link.hostInterface} type veth: ${result.stderr.trim()}`);
  }
  // Disable IPv6 address generation on the host side. A failure is ignored, because the kernel may lack IPv6.
  await exec(ip, ["link", "set", link.hostInterface, "addrgenmode", "none"]);
  await run(ip, ["address", "add", `${link.hostAddress}/30`, "dev", link.hostInterface]);
  await run(ip, ["link", "set", link.hostInterface, "up"]);
}

/** Moves the cluster side of a reserved link into the network namespace of process `pid`, and renames it to `eth0`. */
export async function attachLink(ip: string, link: Link, pid: number): Promise<void> {
  await run(ip, ["link", "set", peerName(link), "netns", String(pid), "name", "eth0"]);
}

/** Returns the names of the host interfaces that belong to a cluster, even if its state file is lost. */
export async function findClusterInterfaces(ip: string, id: string): Promise<string[]> {
  const address = hardwareAddress(id);
  return (await hostInterfaces(ip)).filter((entry) => entry.address === address).map((entry) => entry.ifname);
}

/** Deletes a cluster's remaining host interfaces, which also deletes their peers. */
export async function deleteLinks(ip: string, id: string): Promise<void> {
  for (const name of await findClusterInterfaces(ip, id)) {
    const removed = await exec(ip, ["link", "delete", name]);
    if (removed.code !== 0 && (await findClusterInterfaces(ip, id)).includes(name)) {
      throw new Error(`ip link delete ${name}: ${removed.stderr.trim()}`);
    }
  }
}
