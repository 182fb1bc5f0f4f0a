import { z } from "zod";

const cidr = z.string().regex(/^\d+\.\d+\.\d+\.\d+\/\d+$/, "is not an address range, e.g. 203.0.113.0/24");

/**
 * The oldest Kubernetes minor version in standard support, until 27 March 2027 (EKS User Guide, release calendar of
 * October 2026).
 */
const oldestStandardMinor = 35;

/** The settings of an EKS cluster, which are the `orrery-eks:cluster` object in the stack configuration. */
export const clusterSettingsSchema = z
  .strictObject({
    name: z
      .string()
      .regex(/^[a-z][a-z0-9-]{0,38}$/)
      .default("orrery"),
    region: z.string().regex(/^[a-z]{2}(-[a-z]+)+-\d$/),
    /**
     * The letters of at least two availability zones. The default is the first two that the account can use for EKS.
     */
    zones: z
      .array(z.string().regex(/^[a-f]$/))
      .min(2)
      .max(3)
      .optional(),
    kubernetes: z
      .string()
      .regex(/^1\.\d+$/)
      // A cluster created with an earlier default can only be upgraded one minor version at a time.
      .default(`1.${oldestStandardMinor}`),
    /**
     * The EC2 instance types. They must share one architecture, so Graviton types (`m7g`) cannot be mixed with others.
     */
    instanceTypes: z
      .array(z.string().regex(/^[a-z0-9-]+\.[a-z0-9]+$/))
      .min(1)
      .default(["m7i.xlarge"]),
    nodes: z.int().min(1).max(100).default(3),
    /** The size of each node's encrypted disk, in GiB. */
    disk: z.int().min(20).max(1000).default(50),
    /** The person or team responsible for the cost. Every resource is tagged with this value. */
    owner: z.string().min(1),
    /** The planned lifetime, such as `8h`. Every resource is tagged with this value to support account cleanup. */
    ttl: z.string().regex(/^\d+[hd]$/, "is not a time to live, e.g. 8h or 2d"),
    /** The address ranges that may reach the API server. They must include the machine that creates the cluster. */
    apiAccess: z
      .array(cidr.refine((range) => !range.endsWith("/0"), "opens the API server to the whole internet"))
      .default([]),
    /**
     * If true, the API server is reachable only inside the VPC, so the cluster must be created and used from a machine
     * in the VPC.
     */
    private: z.boolean().default(false),
    /**
     * The address ranges that may reach web apps through an ingress controller. If the list is empty, no controller is
     * deployed.
     */
    ingressAccess: z
      .array(cidr.refine((range) => !range.endsWith("/0"), "opens web apps to the whole internet"))
      .default([]),
    /** The folder that `orrery images context` wrote. Its images are built and pushed to the cluster's repositories. */
    contexts: z.string().min(1).optional(),
  })
  .refine(({ instanceTypes }) => new Set(instanceTypes.map(architectureOf)).size === 1, {
    path: ["instanceTypes"],
    error: "mixes processor architectures",
  })
  .refine(({ apiAccess, private: isPrivate }) => isPrivate === (apiAccess.length === 0), {
    // Without this check, an unreachable API server would fail the deployment only after billable resources exist.
    path: ["apiAccess"],
    error:
      "must list the address ranges that may reach the API server, e.g. 203.0.113.7/32; to allow none, set private and work inside the VPC",
  });

export type ClusterSettings = z.output<typeof clusterSettingsSchema>;

/** Returns the architecture of an instance type. Graviton families have a `g` after the generation number. */
export function architectureOf(instanceType: string): "amd64" | "arm64" {
  return /^(a1|[a-z]+\d+g)/.test(instanceType) ? "arm64" : "amd64";
}

/** Returns the EKS support tier of a Kubernetes version. Extended support costs more. */
export const supportTierOf = (kubernetes: string): "STANDARD" | "EXTENDED" =>
  Number(kubernetes.split(".")[1]) < oldestStandardMinor ? "EXTENDED" : "STANDARD";

/** Returns the tags for every resource: the cluster name, the owner, the lifetime and the managing tool. */
export function tagsOf({ name, owner, ttl }: ClusterSettings): Record<string, string> {
  return {
    "orrery.dev/cluster": name,
    "orrery.dev/owner": owner,
    "orrery.dev/ttl": ttl,
    "app.kubernetes.io/managed-by": "orrery",
  };
}
