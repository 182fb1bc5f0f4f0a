/** The entries of `deploy`, and the changes that an upgrade makes to them. */
import { z } from "zod";

const values = z.record(z.string(), z.unknown());

/** The fields that select a Helm chart and its values. An upgrade has them too. */
const helmFields = {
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
  })
  .meta({ examples: [{ name: "net", helm: "./charts/node" }] });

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

/** Returns true if a `network` section has a Helm release. The section may not be validated yet. */
export const hasHelmRelease = ({ deploy }: { readonly deploy?: unknown }): boolean =>
  Array.isArray(deploy) && deploy.some((release) => Object(release).helm !== undefined);
