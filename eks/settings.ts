import { z } from "zod";
import { InputError } from "../schema/errors.ts";
import { admitsInternet, isPublicRange, rangeSchema } from "./address-ranges.ts";

/** The key of the settings in the stack configuration. */
export const settingsKey = "orrery-eks:cluster";
/** The tag that names the cluster on each of its resources. */
export const clusterTag = "orrery.dev/cluster";
export const defaultClusterName = "orrery";

export const regionSchema = z.string().regex(/^[a-z]{2,4}(-[a-z]+)+-\d$/, "is not an AWS region, such as eu-west-1");

const wholeNumber = (min: number, max: number, unit: string) =>
  z
    .int({ error: `must be a whole number of ${unit} from ${min} to ${max}` })
    .min(min)
    .max(max);

const hasNoDuplicates = (values: readonly string[]): boolean => new Set(values).size === values.length;

/** The settings of an EKS cluster, which are the `orrery-eks:cluster` object in the stack configuration. */
export const clusterSettingsSchema = z
  .strictObject({
    /** The name is also the first part of the name of each ECR repository. */
    name: z
      .string()
      .regex(
        /^[a-z]([a-z0-9-]{0,37}[a-z0-9])?$/,
        "must have at most 39 lowercase letters, digits and hyphens, start with a letter and not end with a hyphen",
      )
      .default(defaultClusterName),
    region: regionSchema,
    /**
     * The letters of at least two availability zones. The default is the first two that the account can use for EKS.
     */
    zones: z
      .array(z.string().regex(/^[a-f]$/, "is not the letter of a zone, from a to f"))
      .min(2)
      .max(3)
      .refine(hasNoDuplicates, "lists a zone twice")
      .optional(),
    /** The default is the version of the existing cluster, or else the default version of EKS. */
    kubernetes: z
      .string({ error: 'must be a quoted string, such as "1.35"' })
      .regex(/^1\.[1-9]\d*$/, "is not a Kubernetes minor version, such as 1.35")
      .optional(),
    /**
     * The EC2 instance types. They must share one architecture, so Graviton types (`m7g`) cannot be mixed with others.
     */
    instanceTypes: z
      .array(z.string().regex(/^[a-z0-9-]+\.[a-z0-9-]+$/, "is not an instance type, such as m7i.xlarge"))
      .min(1)
      .max(20)
      .refine(hasNoDuplicates, "lists a type twice")
      .default(["m7i.xlarge"]),
    nodes: wholeNumber(1, 100, "nodes").default(3),
    /** The size of each node's encrypted disk, in GiB. */
    disk: wholeNumber(20, 1000, "GiB").default(50),
    /** The person or team responsible for the cost. Every resource is tagged with this value. */
    owner: z
      .string()
      .max(256)
      .regex(
        /^[\p{L}\p{Z}\p{N}_.:/=+@-]+$/u,
        "must consist of letters, digits, spaces and _ . : / = + - @, as IAM tags do",
      ),
    /** The planned lifetime, such as `8h`. Every resource is tagged with this value to support account cleanup. */
    ttl: z
      .string()
      .max(256)
      .regex(/^\d+[hd]$/, "is not a time to live, e.g. 8h or 2d"),
    /** The address ranges that may reach the API server. They must include the machine that creates the cluster. */
    apiAccess: z
      .array(
        rangeSchema.refine(isPublicRange, {
          error: ({ input }) =>
            `"${input}" is a private or reserved range, but EKS needs the public address of your network`,
        }),
      )
      .max(40)
      .refine((ranges) => !admitsInternet(ranges), "opens the API server to the whole internet")
      .default([]),
    /**
     * If true, the API server is reachable only inside the VPC, so the cluster must be created and used from a machine
     * in the VPC.
     */
    private: z.boolean({ error: "must be true or false" }).default(false),
    /**
     * The address ranges that may reach web apps through an ingress controller. If the list is empty, no controller is
     * deployed.
     */
    ingressAccess: z
      .array(rangeSchema)
      .refine((ranges) => !admitsInternet(ranges), "opens web apps to the whole internet")
      .default([]),
    /** The folder that `orrery images context` wrote. Its images are built and pushed to the cluster's repositories. */
    contexts: z.string().min(1).optional(),
  })
  .refine(({ instanceTypes }) => new Set(instanceTypes.map(architectureOf)).size <= 1, {
    path: ["instanceTypes"],
    error: "mixes processor architectures; types with a g after the generation, such as m7g, are arm64",
  })
  .refine(({ owner, ingressAccess }) => ingressAccess.length === 0 || !owner.includes("="), {
    path: ["owner"],
    error: 'must not contain "=", which separates keys and values in the tags of the load balancer',
  })
  .refine(({ apiAccess, private: isPrivate }) => !isPrivate || apiAccess.length === 0, {
    path: ["apiAccess"],
    error: "must be empty if private is set; remove one of the two",
  })
  .refine(({ apiAccess, private: isPrivate }) => isPrivate || apiAccess.length > 0, {
    // Without this check, an unreachable API server would fail the deployment only after billable resources exist.
    path: ["apiAccess"],
    error:
      "must list the address ranges that may reach the API server, e.g. 203.0.113.7/32; to allow none, set private and work inside the VPC",
  });

export type ClusterSettings = z.output<typeof clusterSettingsSchema>;

/**
 * Validates the settings as far as that is possible without AWS.
 *
 * @throws InputError that lists every invalid setting
 */
export function parseClusterSettings(written: unknown): ClusterSettings {
  const parsed = clusterSettingsSchema.safeParse(written, {
    error: (issue) => {
      if (issue.code !== "unrecognized_keys") return issue.input === undefined ? "is required" : undefined;
      return `has no setting ${issue.keys.join(", ")}; it has ${Object.keys(clusterSettingsSchema.shape).join(", ")}`;
    },
  });
  if (parsed.success) return parsed.data;
  throw new InputError(
    parsed.error.issues.map(({ path, message }) => ({ path: [settingsKey, ...path].join("."), rule: `${message}.` })),
  );
}

/** Returns the architecture of an instance type. Graviton families have a `g` after the generation number. */
export function architectureOf(instanceType: string): "amd64" | "arm64" {
  return /^(a1|[a-z]+\d+g)/.test(instanceType) ? "arm64" : "amd64";
}

/** Returns the architecture of the nodes. */
export const nodeArchitectureOf = ({ instanceTypes }: ClusterSettings): "amd64" | "arm64" =>
  architectureOf(instanceTypes[0] ?? "");

/** Returns the tags for every resource: the cluster name, the owner, the lifetime and the managing tool. */
export function tagsOf({ name, owner, ttl }: ClusterSettings) {
  return {
    [clusterTag]: name,
    "orrery.dev/owner": owner,
    "orrery.dev/ttl": ttl,
    "app.kubernetes.io/managed-by": "orrery",
  };
}
