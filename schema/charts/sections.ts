/** The fields of a custom network whose pods come from Helm charts, Kustomize folders or manifests. */
import { z } from "zod";
import { image } from "../systems/custom-pods.ts";

const values = z.record(z.string(), z.unknown());

/** The fields that select a Helm chart and its values. An upgrade has them too. */
export const helmFields = {
  helm: z
    .string()
    .min(1)
    .optional()
    .meta({
      description: "Helm chart: a folder, an archive, an oci:// reference, or the name of a chart in `repo`.",
      examples: ["./charts/node"],
    }),
  repo: z
    .url({ protocol: /^https?$/ })
    .optional()
    .meta({ description: "URL of the chart's repository.", examples: ["https://charts.example.org"] }),
  version: z
    .string()
    .regex(/^v?\d+\.\d+\.\d+([-+][\w.+-]+)?$/, { error: "a version is exact, such as 1.2.3" })
    .optional()
    .meta({ description: "Version of a chart in a repository or a registry.", examples: ["1.2.3"] }),
  values: z
    .array(z.union([z.string().min(1), values]))
    .optional()
    .meta({ description: "Values files or mappings. Later ones take precedence.", examples: [["ci.yaml"]] }),
  set: values.optional().meta({
    description: "Single values by their path, which take precedence over `values`. `\\.` is a dot within a key.",
    examples: [{ replicas: 4, "persistence.size": "1Gi" }],
  }),
};

const releaseName = z.string().regex(/^[a-z]([a-z0-9-]{0,38}[a-z0-9])?$/, {
  error: "a name is lower-case letters, digits and dashes, and begins with a letter",
});

export const isRemoteChart = ({ helm = "", repo }: Pick<Release, "helm" | "repo">): boolean =>
  repo !== undefined || helm.startsWith("oci://");

const releaseFields = z.strictObject({
  name: releaseName.default("net").meta({ description: "Name of the release." }),
  ...helmFields,
  kustomize: z
    .string()
    .min(1)
    .optional()
    .meta({ description: "Folder with a kustomization.", examples: ["./overlays/test"] }),
  manifests: z
    .string()
    .min(1)
    .optional()
    .meta({ description: "File of Kubernetes objects, or a folder of such files.", examples: ["./k8s"] }),
  omit: z
    .array(z.string().regex(/^\w+(\/[^/]+)?$/, { error: "an entry is a kind, or <kind>/<name>" }))
    .optional()
    .meta({
      description: "Objects that are not deployed, as a kind or as <kind>/<name>.",
      examples: [["ClusterRole", "Ingress/rpc"]],
    }),
});
export type Release = z.output<typeof releaseFields>;

const releaseSchema = releaseFields
  .refine(({ helm, kustomize, manifests }) => [helm, kustomize, manifests].filter(Boolean).length === 1, {
    error: "a release has one of `helm`, `kustomize` and `manifests`",
  })
  .refine(
    ({ helm, repo, version, values, set }) => helm !== undefined || (repo ?? version ?? values ?? set) === undefined,
    {
      error: "only a Helm chart has `repo`, `version`, `values` or `set`",
    },
  )
  .refine((release) => isRemoteChart(release) === (release.version !== undefined), {
    error: "a chart in a repository or a registry needs `version`, and a local chart has none",
  });

export const releasesSchema = z
  .array(releaseSchema)
  .min(1)
  .max(64)
  .refine((all) => new Set(all.map(({ name }) => name)).size === all.length, {
    error: "each release needs its own `name`",
  });

/** A change of a Helm release. Its `values` and `set` are added to those of the release. */
export const releaseChangeFields = {
  release: releaseName
    .optional()
    .meta({ description: "Name of the Helm release to upgrade. Default: every Helm release.", examples: ["net"] }),
  ...helmFields,
};
export const releaseChangeSchema = z.strictObject(releaseChangeFields);
export type ReleaseChange = z.output<typeof releaseChangeSchema>;

const substitute = z.strictObject({
  image,
  user: z
    .int()
    .min(0)
    .optional()
    .meta({ description: "User ID of the published image, for containers that set none.", examples: [0] }),
  entrypoint: z
    .array(z.string())
    .min(1)
    .optional()
    .meta({
      description: "Entrypoint of the published image, for containers without a command.",
      examples: [["geth"]],
    }),
});
export type ImageSubstitute = z.output<typeof substitute>;

const renderedSetSchema = z.strictObject({
  name: z.string(),
  replicas: z.int(),
  /** The CPU limits are in cores, and 0 for a container without one. */
  containers: z.array(z.strictObject({ name: z.string(), image: z.string(), cpuLimit: z.number() })),
  claims: z.array(z.strictObject({ name: z.string(), bytes: z.number(), path: z.string().optional() })),
  ports: z.record(z.string(), z.int()),
  /** True if its strategy is OnDelete. */
  isManual: z.literal(true).optional(),
});
export type RenderedSet = z.output<typeof renderedSetSchema>;

/** What the releases contain. A stored run can therefore be read without its charts. */
const renderedSchema = z.strictObject({
  /** The hashes of the files and values of each release, and of each upgrade that changes them. */
  digests: z.record(z.string(), z.string()),
  sets: z.array(renderedSetSchema),
  images: z.array(z.string()),
  /** The differences between the objects and what is deployed, apart from those that depend on the faults. */
  changes: z.array(z.string()),
});
export type Rendered = z.output<typeof renderedSchema>;

export const chartFields = {
  deploy: releasesSchema.optional().meta({
    description:
      "Releases that the pods come from, in the order of their installation. They replace the fields that describe pods. See docs/guides/charts.md.",
    examples: [[{ name: "net", helm: "./charts/node", values: ["ci.yaml"] }]],
  }),
  members: z
    .array(z.string().min(1))
    .min(1)
    .optional()
    .meta({
      description: "With `deploy`: the StatefulSets whose pods are the members. Needed if there are several.",
      examples: [["net-node"]],
    }),
  images: z
    .record(z.string().min(1), z.union([substitute, image.transform((one): ImageSubstitute => ({ image: one }))]))
    .optional()
    .meta({
      description: "With `deploy`: images that replace those of the releases, by the end of the repository's name.",
      examples: [{ "example/node": { go: "./cmd/node" } }],
    }),
  rendered: renderedSchema.optional().meta({
    description: "Orrery writes this description of the releases into the record of a run.",
    deprecated: true,
  }),
};

/** Returns true if a `network` section has a Helm release. The section may not be validated yet. */
export const hasHelmRelease = ({ deploy }: { readonly deploy?: unknown }): boolean =>
  Array.isArray(deploy) && deploy.some((release) => Object(release).helm !== undefined);

/** Returns the key of `images` that applies to a reference: the reference itself, or the longest end of its repository. */
export function imageKeyOf(reference: string, keys: readonly string[]): string | undefined {
  const repository = `/${reference.replace(/@.*/, "").replace(/:[^/]*$/, "")}`;
  const ends = keys.filter((key) => repository.endsWith(`/${key}`)).sort((one, other) => other.length - one.length);
  return keys.includes(reference) ? reference : ends[0];
}
