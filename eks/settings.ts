import { z } from "zod";

const cidr = z.string().regex(/^\d+\.\d+\.\d+\.\d+\/\d+$/, "is not an address range, e.g. 203.0.113.0/24");

/** Oldest Kubernetes 1.x in standard support, until 27 March 2027 (EKS User Guide, release calendar of October 2026). */
const oldestStandardMinor = 35;

/** Settings of an EKS cluster: the object `orrery-eks:cluster` of the stack's configuration. */
export const clusterSettingsSchema = z
  .strictObject({
    name: z
      .string()
      .regex(/^[a-z][a-z0-9-]{0,38}$/)
      .default("orrery"),
    region: z.string().regex(/^[a-z]{2}(-[a-z]+)+-\d$/),
    /** Letters of the availability zones, at least two; by default the first two that the account has for EKS. */
    zones: z
      .array(z.string().regex(/^[a-f]$/))
      .min(2)
      .max(3)
      .optional(),
    kubernetes: z
      .string()
      .regex(/^1\.\d+$/)
      .default(`1.${oldestStandardMinor}`), // EKS upgrades a cluster that has an earlier default by one version at a time
    /** One architecture: types of Graviton processors (`m7g`) and others cannot be mixed. */
    instanceTypes: z
      .array(z.string().regex(/^[a-z0-9-]+\.[a-z0-9]+$/))
      .min(1)
      .default(["m7i.xlarge"]),
    nodes: z.int().min(1).max(100).default(3),
    /** GiB of each node's encrypted disk. */
    disk: z.int().min(20).max(1000).default(50),
    /** Name of the person or team that answers for the cost; a tag on everything. */
    owner: z.string().min(1),
    /** Planned lifetime, e.g. `8h`; a tag on everything, for whoever sweeps the account. */
    ttl: z.string().regex(/^\d+[hd]$/, "is not a time to live, e.g. 8h or 2d"),
    /** Address ranges that may reach the API server, that of the machine which makes the cluster among them. */
    apiAccess: z
      .array(cidr.refine((range) => !range.endsWith("/0"), "opens the API server to the whole internet"))
      .default([]),
    /** The API server answers inside the VPC only: the cluster is made, and used, from a machine there. */
    private: z.boolean().default(false),
    /** Address ranges that may reach web apps, through an ingress controller; with none there is no such controller. */
    ingressAccess: z
      .array(cidr.refine((range) => !range.endsWith("/0"), "opens web apps to the whole internet"))
      .default([]),
    /** Folder that `orrery images context` wrote; its images are built and pushed to the cluster's repositories. */
    contexts: z.string().min(1).optional(),
  })
  .refine(({ instanceTypes }) => new Set(instanceTypes.map(architectureOf)).size === 1, {
    path: ["instanceTypes"],
    error: "mixes processor architectures",
  })
  .refine(({ apiAccess, private: isPrivate }) => isPrivate === (apiAccess.length === 0), {
    path: ["apiAccess"], // what is made inside the cluster comes after what costs money
    error:
      "must list the address ranges that may reach the API server, e.g. 203.0.113.7/32; to allow none, set private and work inside the VPC",
  });

export type ClusterSettings = z.output<typeof clusterSettingsSchema>;

/** Architecture of an instance type: families of Graviton processors have a `g` after their generation. */
export function architectureOf(instanceType: string): "amd64" | "arm64" {
  return /^(a1|[a-z]+\d+g)/.test(instanceType) ? "arm64" : "amd64";
}

/** Support that EKS gives a version of Kubernetes; the extended one costs more. */
export const supportOf = (kubernetes: string): "STANDARD" | "EXTENDED" =>
  Number(kubernetes.split(".")[1]) < oldestStandardMinor ? "EXTENDED" : "STANDARD";

/** Tags of everything: who pays, until when, and what made it. */
export function tagsOf({ name, owner, ttl }: ClusterSettings): Record<string, string> {
  return {
    "orrery.dev/cluster": name,
    "orrery.dev/owner": owner,
    "orrery.dev/ttl": ttl,
    "app.kubernetes.io/managed-by": "orrery",
  };
}
