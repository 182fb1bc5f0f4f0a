import { InputError, type Problem } from "../schema/errors.ts";
import { slotCount, subnetRanges } from "./addresses.ts";
import { type ClusterSettings, settingsKey } from "./settings.ts";

/** The EKS support tier of a Kubernetes version. Extended support costs more. */
export type SupportTier = "STANDARD" | "EXTENDED";

export const addonNames = ["vpc-cni", "coredns", "kube-proxy", "aws-ebs-csi-driver"] as const;
export type AddonVersions = Readonly<Record<(typeof addonNames)[number], string>>;

/** What AWS offers in the cluster's region, and what already exists there. Zones are given by their letters. */
export interface AccountState {
  /** The AWS partition that appears in every ARN: `aws`, `aws-us-gov` or `aws-cn`. */
  readonly partition: string;
  /** The zones that the account can use for EKS, sorted. */
  readonly zones: readonly string[];
  /** The zones in which each of the requested instance types is available. */
  readonly offerings: readonly { readonly type: string; readonly zone: string }[];
  readonly versions: readonly { readonly version: string; readonly isDefault: boolean; readonly status: string }[];
  readonly cluster: { readonly version: string; readonly support: SupportTier } | undefined;
  readonly publicSubnets: readonly { readonly zone: string; readonly range: string }[];
}

export interface PlannedZone {
  readonly letter: string;
  /** The position of the zone's subnets in the VPC. It never changes. */
  readonly slot: number;
}

/** The values that follow from the settings and the state of the account. */
export interface ClusterPlan {
  readonly partition: string;
  /** The zones that have subnets, sorted by slot. */
  readonly zones: readonly PlannedZone[];
  /** The letters of the zones that get nodes. */
  readonly nodeZones: readonly string[];
  readonly version: string;
  readonly support: SupportTier;
}

/**
 * Resolves the defaults that depend on the account, and checks the settings against it.
 *
 * @throws InputError that lists every setting that AWS would reject, in most cases after billable resources exist
 */
export function planCluster(settings: ClusterSettings, account: AccountState): ClusterPlan {
  const nodeZones = settings.zones ?? account.zones.slice(0, 2);
  const version = settings.kubernetes ?? account.cluster?.version ?? defaultVersionOf(account);
  const problems = [
    ...zoneProblems(nodeZones, settings, account),
    ...instanceTypeProblems(nodeZones, settings, account),
    ...versionProblems(version, settings, account),
  ];
  if (problems.length > 0) throw new InputError(problems);
  const isStandard = account.versions.some((one) => one.version === version && one.status === "STANDARD_SUPPORT");
  // Only an explicit version opts in to the price of extended support.
  const afterStandard = (settings.kubernetes === undefined && account.cluster?.support) || "EXTENDED";
  return {
    partition: account.partition,
    zones: assignSlots(nodeZones, account.publicSubnets),
    nodeZones,
    version,
    support: isStandard ? "STANDARD" : afterStandard,
  };
}

const defaultVersionOf = ({ versions }: AccountState): string =>
  versions.find(({ isDefault }) => isDefault)?.version ?? "";

/**
 * Keeps every existing zone in its slot, and gives new zones the free ones. The subnets of a zone that is no longer
 * requested cost nothing and must stay, because EKS cannot move a control plane to other zones.
 */
function assignSlots(requested: readonly string[], existing: AccountState["publicSubnets"]): PlannedZone[] {
  const slots = Array.from({ length: slotCount }, (_, slot) => slot);
  const letters = slots.map((slot) => existing.find(({ range }) => range === subnetRanges.public(slot))?.zone);
  for (const letter of requested) if (!letters.includes(letter)) letters[letters.indexOf(undefined)] = letter;
  return letters.flatMap((letter, slot) => (letter === undefined ? [] : { letter, slot }));
}

function zoneProblems(zones: readonly string[], { region }: ClusterSettings, account: AccountState): Problem[] {
  const path = `${settingsKey}.zones`;
  const unusable = zones.filter((zone) => !account.zones.includes(zone));
  if (unusable.length > 0) {
    const rule = `this account cannot use zone ${unusable.join(", ")} for EKS in ${region}.`;
    return [{ path, rule, fix: `Choose from ${account.zones.join(", ")}.` }];
  }
  const rule = `EKS needs two zones, but this account can use only ${zones.length} in ${region}.`;
  return zones.length < 2 ? [{ path, rule, fix: "Choose another region." }] : [];
}

function instanceTypeProblems(zones: readonly string[], settings: ClusterSettings, account: AccountState): Problem[] {
  return settings.instanceTypes.flatMap((type) => {
    const offered = account.zones.filter((zone) =>
      account.offerings.some((one) => one.type === type && one.zone === zone),
    );
    if (zones.some((zone) => offered.includes(zone))) return [];
    return {
      path: `${settingsKey}.instanceTypes`,
      rule: `${type} is not available in zone ${zones.join(" or ")} of ${settings.region}.`,
      fix: offered.length > 0 ? `It is available in ${offered.join(", ")}.` : "Check its name, or choose another type.",
    };
  });
}

const minorOf = (version: string): number => Number(version.split(".")[1]);

function versionProblems(version: string, { region }: ClusterSettings, { cluster, versions }: AccountState): Problem[] {
  const path = `${settingsKey}.kubernetes`;
  if (version === cluster?.version) return [];
  if (cluster !== undefined && minorOf(version) < minorOf(cluster.version)) {
    const rule = `the cluster already runs ${cluster.version}, and a change to ${version} would replace it.`;
    return [{ path, rule, fix: `Set ${cluster.version}, or remove the setting.` }];
  }
  if (cluster !== undefined && minorOf(version) > minorOf(cluster.version) + 1) {
    const rule = `EKS upgrades one minor version at a time, and the cluster runs ${cluster.version}.`;
    return [{ path, rule, fix: `Upgrade to 1.${minorOf(cluster.version) + 1} first.` }];
  }
  const offered = versions.filter(({ status }) => status !== "UNSUPPORTED").map((one) => one.version);
  if (offered.includes(version)) return [];
  const rule = `EKS has no ${version === "" ? "default version" : `version ${version}`} in ${region}.`;
  return [{ path, rule, fix: `Choose from ${offered.join(", ")}.` }];
}
