import { getAvailabilityZones } from "@pulumi/aws/getAvailabilityZones.js";
import { getPartition } from "@pulumi/aws/getPartition.js";
import * as pulumi from "@pulumi/pulumi";
import type { ClusterSettings } from "./settings.ts";

/** Zones in which EKS puts no control plane (EKS User Guide, subnet requirements), by ids that are the same in all accounts. */
const excludeZoneIds = ["use1-az3", "usw1-az2", "cac1-az3"];

/** Facts that differ between AWS accounts and regions. */
export interface AccountFacts {
  /** Letters of the availability zones to use. */
  readonly zones: readonly string[];
  /** First part of every ARN: `aws`, `aws-us-gov`, `aws-cn`. */
  readonly partition: string;
}

/**
 * Asks AWS for the account's zones, of which the first two are taken where the settings name none.
 *
 * @throws RunError when the settings name one that cannot be used
 */
export async function accountFacts(
  { region, zones }: Pick<ClusterSettings, "region" | "zones">,
  options: pulumi.InvokeOptions,
): Promise<AccountFacts> {
  const filters = [{ name: "zone-type", values: ["availability-zone"] }]; // no local zones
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
