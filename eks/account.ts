import { getAvailabilityZones } from "@pulumi/aws/getAvailabilityZones.js";
import { getPartition } from "@pulumi/aws/getPartition.js";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterSettings } from "./settings.ts";

/**
 * The zones that cannot host an EKS control plane (EKS User Guide, subnet requirements). Zone IDs are the same in all
 * accounts.
 */
const excludeZoneIds = ["use1-az3", "usw1-az2", "cac1-az3"];

/** The values that differ between AWS accounts and regions. */
export interface AwsAccountInfo {
  /** The letters of the availability zones to use. */
  readonly zones: readonly string[];
  /** The AWS partition that appears in every ARN: `aws`, `aws-us-gov` or `aws-cn`. */
  readonly partition: string;
}

/**
 * Queries AWS for the account's partition and availability zones. Selects the first two zones if the settings list
 * none.
 *
 * @throws RunError if the settings list a zone that the account cannot use
 */
export async function fetchAccountInfo(
  { region, zones }: Pick<ClusterSettings, "region" | "zones">,
  options: pulumi.InvokeOptions,
): Promise<AwsAccountInfo> {
  const filters = [{ name: "zone-type", values: ["availability-zone"] }]; // This excludes AWS Local Zones.
  const { names } = await getAvailabilityZones({ filters, excludeZoneIds }, options);
  const usable = names.map((name) => name.slice(region.length)).sort();
  const unusable = zones?.filter((zone) => !usable.includes(zone)) ?? [];
  if (unusable.length > 0) {
    throw new pulumi.RunError(
      `orrery-eks:cluster.zones: this account cannot use zone ${unusable.join(", ")} for EKS in ${region}; available zones: ${usable.join(", ")}.`,
    );
  }
  const { partition } = await getPartition({}, options);
  return { zones: zones ?? usable.slice(0, 2), partition };
}
