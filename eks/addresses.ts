import { containsAll } from "./address-ranges.ts";

/**
 * The address range of the cluster's VPC. It contains the nodes, the pods, and the control plane if that has no
 * dedicated subnets.
 */
export const vpcCidr = "10.0.0.0/16";
/** The address range reserved for the control plane's network interfaces. */
export const controlPlaneCidr = "10.0.16.0/24";

/** The number of zones that fit into the VPC. Each zone has a *slot*, which determines its address ranges. */
export const slotCount = 6;

/** The ranges of a zone's subnets by slot. EKS recommends 16 addresses for the control plane. */
export const subnetRanges = {
  public: (slot: number): string => `10.0.${slot}.0/24`,
  private: (slot: number): string => `10.0.${64 + slot * 32}.0/19`,
  control: (slot: number): string => `10.0.16.${slot * 16}/28`,
} as const;

/**
 * Returns the smallest known range that contains the API server's addresses, or the entire VPC range if there are no
 * addresses. The ranges of a cluster that this project did not create are unknown.
 */
export function apiServerRange(addresses: readonly string[]): string {
  if (addresses.length === 0) return vpcCidr;
  return [controlPlaneCidr, vpcCidr].find((range) => containsAll(range, addresses)) ?? "0.0.0.0/0";
}
