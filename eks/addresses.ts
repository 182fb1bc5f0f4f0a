import { BlockList } from "node:net";

/**
 * The address range of the cluster's VPC. It contains the nodes, the pods, and the control plane if that has no
 * dedicated subnets.
 */
export const vpcCidr = "10.0.0.0/16";
/** The address range reserved for the control plane's network interfaces. */
export const controlPlaneCidr = "10.0.16.0/24";

/** Returns a zone's subnet within {@link controlPlaneCidr}. EKS recommends 16 addresses. */
export const controlPlaneSubnet = (zone: number): string => `10.0.16.${zone * 16}/28`;

/**
 * Returns the smallest known range that contains the API server's addresses, or the entire VPC range if there are no
 * addresses.
 */
export function apiServerRange(addresses: readonly string[]): string {
  const control = new BlockList();
  const [network = "", prefix] = controlPlaneCidr.split("/");
  control.addSubnet(network, Number(prefix));
  return addresses.length > 0 && addresses.every((address) => control.check(address)) ? controlPlaneCidr : vpcCidr;
}
