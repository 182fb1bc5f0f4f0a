import { createHash } from "node:crypto";

/** The range that contains all addresses in this file. No route outside a pod has it. */
export const clusterCidr = "192.0.0.0/5";
/**
 * The pod address range. Every cluster uses the same range, because it is not visible outside the cluster's network
 * namespace. It is a private range, as on other clusters: Ethereum's discovery ignores peers in special-purpose ranges.
 */
export const podCidr = "192.168.0.0/20";
/** The first and last addresses that can be assigned to a pod. */
export const podRange = { rangeStart: "192.168.0.1", rangeEnd: "192.168.15.254" } as const;
/** The Service address range, which is the same in every cluster. */
export const serviceCidr = "198.19.0.0/17";
/** The address of the `kubernetes` Service. Kubernetes always assigns it the first address of the range. */
export const apiServiceAddress = "198.19.0.1";
/** The address of the `kube-dns` Service. */
export const dnsServiceAddress = "198.19.0.10";
/** The port of the API server on the node address, which is the only cluster address that the host can reach. */
export const apiPort = 6443;

/** The number of /30 networks in the node address range (`localNodesCidr` in toolchain/proxy.ts). */
export const linkCount = 2 ** 13;

/**
 * The veth link between the host and one cluster. Each link has a unique /30 network, because its addresses are visible
 * on the host.
 */
export interface Link {
  readonly index: number;
  /** The name of the host-side interface. Interface names are unique, so the name also reserves the addresses. */
  readonly hostInterface: string;
  readonly hostAddress: string;
  readonly nodeAddress: string;
  /** The link's network, such as `198.19.128.4/30`. */
  readonly cidr: string;
}

/** The name prefix of the host-side interface of every cluster link. */
export const linkPrefix = "orrery-";

/** Returns the link with an index from 0 to {@link linkCount} - 1. */
export function linkOf(index: number): Link {
  if (!Number.isInteger(index) || index < 0 || index >= linkCount) {
    throw new RangeError(`link index ${index} is not in 0..${linkCount - 1}`);
  }
  const base = index * 4;
  const address = (host: number) => `198.19.${128 + Math.floor(base / 256)}.${(base % 256) + host}`;
  return {
    index,
    hostInterface: `${linkPrefix}${index}`,
    hostAddress: address(1),
    nodeAddress: address(2),
    cidr: `${address(0)}/30`,
  };
}

/**
 * Returns a short cluster ID derived from the cluster's folder. The ID is used in cgroup names, and distinguishes
 * clusters with the same name in different Orrery homes even if their state is lost.
 */
export function clusterId(folder: string): string {
  return createHash("sha256").update(folder).digest("hex").slice(0, 10);
}

/**
 * Yields the link indexes to try for a new cluster. The first index is derived from the cluster ID, so that collisions
 * are rare.
 *
 * @param taken The indexes that are in use on this machine or recorded by another cluster of the same Orrery home
 */
export function* linkCandidates(id: string, taken: ReadonlySet<number>): Generator<number> {
  const first = Number.parseInt(id.slice(0, 8), 16) % linkCount;
  for (let step = 0; step < linkCount; step += 1) {
    const index = (first + step) % linkCount;
    if (!taken.has(index)) {
      yield index;
    }
  }
}

/** Returns the indexes of the links that the host's IPv4 addresses (`a.b.c.d`, with or without `/n`) already use. */
export function linksInUse(addresses: readonly string[]): Set<number> {
  const used = new Set<number>();
  for (const address of addresses) {
    const [a, b, c, d] = address.replace(/\/.*$/, "").split(".").map(Number);
    if (a === 198 && b === 19 && c !== undefined && d !== undefined && c >= 128) {
      used.add(Math.floor(((c - 128) * 256 + d) / 4));
    }
  }
  return used;
}

/**
 * Returns the MAC address of a cluster's host-side interface: a locally administered prefix followed by the cluster ID.
 */
export function hardwareAddress(id: string): string {
  return ["02", ...(id.match(/../g) ?? [])].join(":");
}
