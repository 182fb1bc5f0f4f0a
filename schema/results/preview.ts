import { z } from "zod";

/**
 * The format version of a pull request preview. The CI job that runs the pull request's code writes the preview, and
 * the job that may post comments reads it. The reader does not trust the writer, so every field is bounded and
 * validated.
 */
export const previewVersion = "orrery/preview/v1";

/** Kinds of change to one resource. */
export const changeKinds = ["create", "update", "replace", "delete"] as const;

const changeSchema = z.strictObject({
  kind: z.enum(changeKinds),
  /** Type token, e.g. `kubernetes:apps/v1:StatefulSet`. */
  type: z.string().max(200),
  /** The Kubernetes name if there is one, otherwise the Pulumi name. */
  name: z.string().max(300),
  /** True if the resource holds data or keys that a replacement or deletion would lose. */
  stateful: z.boolean(),
  /** Fields that force the replacement; empty otherwise. */
  because: z.array(z.string().max(300)).max(50),
  /** The unified diff of the inputs as YAML, with secrets masked. It may be truncated. */
  diff: z.string().max(40_000),
});
export type ResourceChange = z.output<typeof changeSchema>;

/** The total resource requests of a stack when all its pods are running. */
export const footprintSchema = z.strictObject({
  objects: z.int().min(0),
  pods: z.int().min(0),
  /** Cores requested. */
  cpu: z.number().min(0),
  /** Bytes requested. */
  memory: z.number().min(0),
  /** The total size of the volumes, in bytes. */
  storage: z.number().min(0),
});
export type Footprint = z.output<typeof footprintSchema>;

/** The effect of a change on the data stored in volumes. */
const dataChangeSchema = z.strictObject({
  /** The experiment field that changed. */
  field: z.string().max(300),
  before: z.string().max(1_000),
  after: z.string().max(1_000),
  /**
   * `grows`: the volumes expand and keep their data. `lost`: the data would become unusable, so `orrery up` refuses.
   */
  outcome: z.enum(["grows", "lost"]),
  reason: z.string().max(3_000),
});
export type DataChange = z.output<typeof dataChangeSchema>;

const stackPreviewSchema = z.strictObject({
  stack: z.string().max(200),
  /** Experiment file, relative to the project. */
  experiment: z.string().max(500),
  target: z.string().max(50),
  /**
   * `graphs`: compared with the resources that the base commit renders. `engine`: previewed by Pulumi against the
   * cluster.
   */
  source: z.enum(["graphs", "engine"]),
  /** The reason why there is no preview of this stack. */
  error: z.string().max(5_000).optional(),
  changes: z.array(changeSchema).max(2_000),
  data: z.array(dataChangeSchema).max(500).default([]),
  before: footprintSchema.nullable(),
  after: footprintSchema.nullable(),
  /** The cost in US dollars per hour, if the target has a price. */
  costPerHour: z.strictObject({ before: z.number().nullable(), after: z.number().nullable() }).optional(),
});
export type StackPreview = z.output<typeof stackPreviewSchema>;

export const previewSchema = z.strictObject({
  schema: z.literal(previewVersion),
  /** The full hashes of the compared commits. */
  base: z.string().regex(/^[0-9a-f]{40}$/),
  head: z.string().regex(/^[0-9a-f]{40}$/),
  /** Stacks that would change, and those whose preview failed. */
  stacks: z.array(stackPreviewSchema).max(200),
  /** The names of the stacks that would not change. */
  unchanged: z.array(z.string().max(200)).max(1_000),
  /** The images whose build inputs changed. Pods that run them get a rolling update. */
  images: z
    .array(z.strictObject({ name: z.string().max(100), because: z.array(z.string().max(500)).max(20) }))
    .max(100),
});
export type Preview = z.output<typeof previewSchema>;
