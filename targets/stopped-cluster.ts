import { BlockList, isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { localNodesCidr } from "../toolchain/proxy.ts";

/**
 * Returns true if a server address belongs to a stopped local cluster. The address is then unassigned, and an unrelated
 * host could respond at it. While a cluster is running, this machine has an interface in the cluster's network.
 *
 * @param hostCidrs This machine's addresses in CIDR notation, such as `198.19.130.1/30`
 */
export function isStoppedCluster(server: string, hostCidrs: readonly string[] = hostNetworks()): boolean {
  const hostname = URL.parse(server)?.hostname ?? "";
  if (!isIPv4(hostname) || !cidrContains(localNodesCidr, hostname)) return false;
  return !hostCidrs.some(
    (network) =>
      isIPv4(addressOf(network)) && cidrContains(localNodesCidr, addressOf(network)) && cidrContains(network, hostname),
  );
}

const addressOf = (network: string): string => network.replace(/\/.*/, "");

function cidrContains(network: string, address: string): boolean {
  const list = new BlockList();
  list.addSubnet(addressOf(network), Number(network.split("/")[1]), "ipv4");
  return list.check(address, "ipv4");
}

const hostNetworks = (): string[] =>
  Object.values(networkInterfaces()).flatMap((all) => (all ?? []).flatMap(({ cidr }) => cidr ?? []));
