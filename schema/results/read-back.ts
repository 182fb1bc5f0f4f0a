/** What a worker found when it read its writes back after the load. */
import { z } from "zod";

/** A key that lacked its last acknowledged write when it was read back. */
export const lostWriteSchema = z.strictObject({
  key: z.string(),
  /** The values that would have been correct. */
  expected: z.array(z.string()),
  /** The value that was read, or null if the key was absent. */
  found: z.string().nullable(),
  /** True if the value that was read came from an earlier run. */
  earlierRun: z.literal(true).optional(),
  /** The ordinals of the members that lacked the write. Not set if members cannot be queried individually. */
  members: z.array(z.int()).optional(),
  /** True if no responding member had the write. Absent in older results, in which this was always the case. */
  lost: z.boolean().optional(),
});
export type LostWrite = z.output<typeof lostWriteSchema>;

/** The keys of earlier runs that were read back. Their losses also count in the totals of lost and missing writes. */
export const earlierWritesSchema = z.strictObject({
  keys: z.int().min(1),
  lost: z.int().min(0),
  missing: z.int().min(0),
});

const differingKeySchema = z.strictObject({
  key: z.string(),
  /** Each value with the ordinals of the members that returned it, the most common first. Null means an absent key. */
  values: z.array(z.strictObject({ value: z.string().nullable(), members: z.array(z.int()) })),
});
export type DifferingKey = z.output<typeof differingKeySchema>;

/**
 * The comparison of the members on the keys that may have several values, because a write failed or overlapped another
 * one. Absent if there are no such keys, if members cannot be queried individually, and in older results.
 */
export const comparisonSchema = z.strictObject({
  /** The number of such keys and of those that were compared: first for the writes during faults, then for the others. */
  samples: z.array(z.strictObject({ keys: z.int().min(0), compared: z.int().min(0) })),
  /** The number of compared keys that have no acknowledged write. */
  unacknowledged: z.int().min(0),
  /** The number of keys on which the members kept differing. It excludes the keys of lost and missing writes. */
  differing: z.int().min(0),
  /** The number of further keys that differed at the end, but not for long enough to rule out convergence. */
  unsettled: z.int().min(0),
  /** The ordinals of the members that differed from the largest group on some key. */
  outliers: z.array(z.int()),
  examples: z.array(differingKeySchema),
});
export type Comparison = z.output<typeof comparisonSchema>;

export const readBackResultSchema = z.strictObject({
  /** The number of acknowledged writes, including deletes. */
  acknowledged: z.int().min(0),
  /** Absent in older results, as are `sample` and all per-member fields. */
  acknowledgedDeletes: z.int().min(0).optional(),
  /** The number of acknowledged writes that replaced a value of this run. Absent in older results. */
  acknowledgedUpdates: z.int().min(0).optional(),
  /** Keys whose final value was read and compared. */
  keysChecked: z.int().min(0),
  /** The number of keys that could not be read back. They provide no evidence. */
  keysUnread: z.int().min(0),
  /** The number of keys whose last write was missing from every responding member. */
  lost: z.int().min(0),
  /**
   * The number of keys whose last write reached some members but never reached others. Absent if members cannot be
   * queried individually.
   */
  missing: z.int().min(0).optional(),
  earlier: earlierWritesSchema.optional(),
  /**
   * The number of acknowledged writes and deletes whose loss would have been detected. All writes of one kind had the
   * same chance of being sampled. `updates` is a part of `writes`, and is absent in older results.
   */
  sample: z
    .strictObject({ writes: z.int().min(0), updates: z.int().min(0).optional(), deletes: z.int().min(0) })
    .optional(),
  /**
   * For each queried member: the number of keys that it responded for, and the number whose last write it lacked.
   */
  members: z.array(z.strictObject({ ordinal: z.int().min(0), keys: z.int().min(0), lacks: z.int().min(0) })).optional(),
  /** The number of members that each key was read from; absent if it was read from all. */
  membersPerKey: z.int().min(1).optional(),
  /**
   * The number of keys whose last acknowledged write the system discarded through conflict resolution. Absent if
   * zero.
   */
  overruled: z.int().min(0).optional(),
  examples: z.array(lostWriteSchema),
  comparison: comparisonSchema.optional(),
});
