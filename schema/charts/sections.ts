/** The fields of a custom network whose pods come from Helm charts, Kustomize folders or manifests. */
import { z } from "zod";
import { image } from "../systems/custom-pods.ts";
import { releasesSchema } from "./releases.ts";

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

/** Returns an image reference as it is written, without its tag and its digest. */
export const repositoryOf = (reference: string): string => reference.replace(/@.*/, "").replace(/:[^/]*$/, "");

/** Returns the key of `images` that applies to a reference: the reference itself, or the longest end of its repository. */
export function imageKeyOf(reference: string, keys: readonly string[]): string | undefined {
  const repository = `/${repositoryOf(reference)}`;
  const ends = keys.filter((key) => repository.endsWith(`/${key}`)).sort((one, other) => other.length - one.length);
  return keys.includes(reference) ? reference : ends[0];
}
