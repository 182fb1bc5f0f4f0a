import { getInstanceTypeOfferings } from "@pulumi/aws/ec2/getInstanceTypeOfferings.js";
import { getSubnet } from "@pulumi/aws/ec2/getSubnet.js";
import { getSubnets } from "@pulumi/aws/ec2/getSubnets.js";
import { getAddonVersion } from "@pulumi/aws/eks/getAddonVersion.js";
import { getCluster } from "@pulumi/aws/eks/getCluster.js";
import { getClusters } from "@pulumi/aws/eks/getClusters.js";
import { getClusterVersions } from "@pulumi/aws/eks/getClusterVersions.js";
import { getAvailabilityZones } from "@pulumi/aws/getAvailabilityZones.js";
import { getPartition } from "@pulumi/aws/getPartition.js";
import type { InvokeOptions } from "@pulumi/pulumi";
import { subnetTags } from "./network.ts";
import { type AccountState, type AddonVersions, addonNames } from "./plan.ts";
import { type ClusterSettings, clusterTag } from "./settings.ts";

/**
 * The zones that cannot host an EKS control plane (EKS User Guide, subnet requirements). Zone IDs are the same in all
 * accounts.
 */
const excludeZoneIds = ["use1-az3", "usw1-az2", "cac1-az3"];

/** Queries AWS for what the region offers, and for the parts of the cluster that already exist. Changes nothing. */
export async function fetchAccountState(settings: ClusterSettings, options: InvokeOptions): Promise<AccountState> {
  const letterOf = (zone: string): string => zone.slice(settings.region.length);
  const zoneFilters = [{ name: "zone-type", values: ["availability-zone"] }]; // This excludes AWS Local Zones.
  const typeFilters = [{ name: "instance-type", values: settings.instanceTypes }];
  const [{ names }, { partition }, offered, { clusterVersions }, cluster, subnets] = await Promise.all([
    getAvailabilityZones({ filters: zoneFilters, excludeZoneIds }, options),
    getPartition({}, options),
    getInstanceTypeOfferings({ locationType: "availability-zone", filters: typeFilters }, options),
    getClusterVersions({}, options),
    fetchCluster(settings.name, options),
    fetchPublicSubnets(settings.name, options),
  ]);
  return {
    partition,
    zones: names.map(letterOf).sort(),
    offerings: offered.instanceTypes.map((type, index) => ({ type, zone: letterOf(offered.locations[index] ?? "") })),
    versions: clusterVersions.map(({ clusterVersion, defaultVersion, versionStatus }) => ({
      version: clusterVersion,
      isDefault: defaultVersion,
      status: versionStatus,
    })),
    cluster,
    publicSubnets: subnets.map(({ availabilityZone, cidrBlock }) => ({
      zone: letterOf(availabilityZone),
      range: cidrBlock,
    })),
  };
}

async function fetchCluster(name: string, options: InvokeOptions): Promise<AccountState["cluster"]> {
  const { names } = await getClusters({}, options);
  if (!names.includes(name)) return undefined;
  const { version, upgradePolicies } = await getCluster({ name }, options);
  return { version, support: upgradePolicies[0]?.supportType === "STANDARD" ? "STANDARD" : "EXTENDED" };
}

async function fetchPublicSubnets(cluster: string, options: InvokeOptions) {
  const { ids } = await getSubnets({ tags: { ...subnetTags.public, [clusterTag]: cluster } }, options);
  const subnets = await Promise.all(ids.map((id) => getSubnet({ id }, options)));
  // An abandoned stack may have left a second VPC with the same tag. Its layout must not be mixed in.
  const [vpc] = subnets.map(({ vpcId }) => vpcId).sort();
  return subnets.filter(({ vpcId }) => vpcId === vpc);
}

/** Returns the version of each add-on that AWS recommends for a Kubernetes version. */
export async function fetchAddonVersions(kubernetesVersion: string, options: InvokeOptions): Promise<AddonVersions> {
  const found = await Promise.all(
    addonNames.map((addonName) => getAddonVersion({ addonName, kubernetesVersion }, options)),
  );
  return Object.fromEntries(found.map(({ addonName, version }) => [addonName, version])) as AddonVersions;
}
