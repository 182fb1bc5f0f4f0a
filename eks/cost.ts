import type { Footprint } from "../schema/results/preview.ts";
import type { ClusterPlan } from "./plan.ts";
import { type ClusterSettings, clusterSettingsSchema } from "./settings.ts";

/**
 * List prices in US dollars, excluding tax, discounts and data transfer, from AWS's public price pages:
 * aws.amazon.com/{ec2,eks,vpc,ebs,elasticloadbalancing}/pricing. Most other regions cost 0 to 30 % more. Check the
 * prices before you rely on them.
 */
export const prices = {
  asOf: "2026-06",
  region: "us-east-1",
  controlPlanePerHour: { STANDARD: 0.1, EXTENDED: 0.6 },
  natGatewayPerHour: 0.045,
  publicAddressPerHour: 0.005,
  gp3PerGibMonth: 0.08,
  /** The price of a load balancer that uses one capacity unit. */
  loadBalancerPerHour: 0.0225 + 0.006,
  instancesPerHour: {
    "t3.large": 0.0832,
    "t3.xlarge": 0.1664,
    "m6i.large": 0.096,
    "m6i.xlarge": 0.192,
    "m6i.2xlarge": 0.384,
    "m7i.large": 0.1008,
    "m7i.xlarge": 0.2016,
    "m7i.2xlarge": 0.4032,
    "m7g.large": 0.0816,
    "m7g.xlarge": 0.1632,
    "m7g.2xlarge": 0.3264,
    "c6i.xlarge": 0.17,
    "c7g.xlarge": 0.145,
  } as Readonly<Record<string, number>>,
} as const;

const hoursPerMonth = 730;

export interface CostLine {
  readonly what: string;
  /** The price in US dollars per hour. It is absent if the price table has no entry. */
  readonly perHour?: number;
}

type PricedPlan = Pick<ClusterPlan, "support" | "zones">;

/** The first word of the estimate, by which `orrery eks up` finds it in the output of the program. */
export const costPrefix = "estimate:";

/** Returns the itemized hourly cost of a cluster, based on the price table. Experiment volumes are not included. */
export function estimateHourlyCost(settings: ClusterSettings, { support, zones }: PricedPlan): CostLine[] {
  const { instanceTypes, nodes, disk, ingressAccess } = settings;
  // A load balancer has one public address per zone.
  const addresses = 1 + (ingressAccess.length > 0 ? zones.length : 0);
  const known = instanceTypes.map((type) => prices.instancesPerHour[type]);
  const highestPrice = known.some((price) => price === undefined)
    ? undefined
    : Math.max(...known.map((price) => price ?? 0));
  return [
    {
      what: support === "STANDARD" ? "control plane" : "control plane in extended support",
      perHour: prices.controlPlanePerHour[support],
    },
    { what: "NAT gateway", perHour: prices.natGatewayPerHour },
    {
      what: addresses === 1 ? "public address" : `${addresses} public addresses`,
      perHour: addresses * prices.publicAddressPerHour,
    },
    {
      what: `${nodes} nodes ${instanceTypes.join(" or ")}`,
      ...(highestPrice === undefined ? {} : { perHour: nodes * highestPrice }),
    },
    ...(ingressAccess.length > 0 ? [{ what: "load balancer", perHour: prices.loadBalancerPerHour }] : []),
    { what: `${nodes} disks of ${disk} GiB`, perHour: (nodes * disk * prices.gp3PerGibMonth) / hoursPerMonth },
  ];
}

/**
 * The capacity available to pods on the default node type, m7i.xlarge. This is 4 cores and 16 GiB, minus the
 * reservations of Amazon's node image (80m of CPU, 255 MiB plus 11 MiB for each of 58 pods, and 100 MiB kept free) and
 * the system pods that EKS runs on every node.
 */
const freePerNode = { cpu: 3.7, memory: (16 * 1024 - 255 - 11 * 58 - 100 - 300) * 2 ** 20, pods: 54 };

/**
 * Returns the cost of a default cluster dedicated to one stack, including its volumes, in US dollars per hour. The
 * cluster has enough nodes for the total pod requests, and at least the default number.
 */
export function stackCost({ cpu, memory, pods, storage }: Footprint): number {
  const settings = clusterSettingsSchema.parse({ region: prices.region, owner: "estimate", ttl: "1h", private: true });
  const needed = [cpu / freePerNode.cpu, memory / freePerNode.memory, pods / freePerNode.pods];
  const nodes = Math.max(settings.nodes, ...needed.map(Math.ceil));
  const lines = estimateHourlyCost({ ...settings, nodes }, { support: "STANDARD", zones: [] });
  const cluster = lines.reduce((sum, line) => sum + (line.perHour ?? 0), 0);
  return cluster + ((storage / 2 ** 30) * prices.gp3PerGibMonth) / hoursPerMonth;
}

/** Formats the cost estimate as one human-readable line. */
export function describeCost(settings: ClusterSettings, plan: PricedPlan): string {
  const lines = estimateHourlyCost(settings, plan);
  const sum = lines.reduce((all, line) => all + (line.perHour ?? 0), 0);
  const unknown = lines.filter((line) => line.perHour === undefined).map((line) => line.what);
  const parts = lines.map((line) => `${line.what} ${line.perHour === undefined ? "?" : `$${line.perHour.toFixed(3)}`}`);
  const without = unknown.length === 0 ? "" : ` without ${unknown.join(", ")}, whose price is not in eks/cost.ts`;
  return `${costPrefix} $${sum.toFixed(2)} an hour${without} (${parts.join(", ")}); list prices of ${prices.region}, ${prices.asOf}, excluding data transfer and the volumes of experiments; tagged with a TTL of ${settings.ttl}`;
}
