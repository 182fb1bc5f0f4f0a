/** The sections of summary.json about the durability, linearizability and replication of writes. */
import { z } from "zod";
import { percentilesMs, replicationPercentilesMs } from "./percentiles.ts";
import { comparisonSchema, earlierWritesSchema, lostWriteSchema } from "./read-back.ts";

export const durabilitySummarySchema = z.strictObject({
  acknowledged: z.int(),
  /** The number of keys that were read back and compared with their last write. */
  keys_checked: z.int(),
  /** The acknowledged writes that those keys prove, if they prove more than one each, as a document with a history does. */
  writes_checked: z.int().optional(),
  keys_unread: z.int(),
  /** The number of checked writes that no member had (`lost`), and that only some members had (`missing`). */
  lost: z.int(),
  missing: z.int().optional(),
  earlier: earlierWritesSchema.optional(),
  /**
   * The smallest fraction of lost writes that the sample would detect with a probability of 99.9 %. It is 1 if no
   * loss would be detected. Absent for runs of older versions.
   */
  shown_loss: z.number().optional(),
  /**
   * For each queried member: the number of keys that it responded for, and the number whose last write it lacked. Only
   * a pod of a group has `pod`.
   */
  members: z
    .array(z.strictObject({ ordinal: z.int(), pod: z.string().optional(), keys: z.int(), lacks: z.int() }))
    .optional(),
  /** The number of members that each key was read from; absent if it was read from all. */
  members_per_key: z.int().optional(),
  /** Some of the lost and missing writes. */
  examples: z.array(lostWriteSchema).optional(),
  comparison: comparisonSchema.optional(),
});

export const historySummarySchema = z.strictObject({
  keys: z.int(),
  /** The number of successful reads and of writes, excluding writes that certainly had no effect. */
  operations: z.int(),
  /**
   * The number of keys whose history is not linearizable, the number that could not be checked, and the reasons.
   */
  violated: z.int(),
  unchecked: z.int(),
  unchecked_because: z.array(z.string()),
  /**
   * The shortest counterexample found: operations on one key that are not linearizable, but would be if any one
   * were removed.
   */
  proof: z
    .strictObject({
      key: z.string(),
      worker: z.int(),
      operations: z.array(
        z.strictObject({
          operation: z.string(),
          /** The letter that stands for the value read or written; null for none, as after a delete. */
          value: z.string().nullable(),
          reads: z.boolean(),
          /** True if the operation read a value that an earlier run had written. */
          earlier_run: z.literal(true).optional(),
          /** The ordinal of the member that responded. */
          endpoint: z.int(),
          /**
           * Offsets from the start of the measure phase. `to_ms` is null if the operation may have taken effect at
           * any later time.
           */
          from_ms: z.number(),
          to_ms: z.number().nullable(),
        }),
      ),
    })
    .nullable(),
});

export const replicationSummarySchema = z.strictObject({
  /** The time after its acknowledgment within which a write must be visible on every member. */
  deadline_ms: z.number(),
  /** The number of acknowledged writes, and how many of them may have reached a member unobserved. */
  events: z.int(),
  unknown: z.int(),
  /**
   * The fraction of writes that became visible on the acknowledging member, and on every member within the
   * deadline. Unknown writes count as failures.
   */
  persisted_ratio: z.number().nullable(),
  replicated_ratio: z.number().nullable(),
  /** The time from the acknowledgment until a write was visible on every member, and on a majority. */
  all_ms: replicationPercentilesMs,
  majority_ms: replicationPercentilesMs,
  /** The number of members that form a majority. */
  majority: z.int(),
  /** The measurement error of the times above, in either direction. */
  error_ms: z.number(),
});

export const memberReplicationSchema = z.strictObject({
  group: z.string(),
  ordinal: z.int(),
  pod: z.string(),
  /**
   * The number of writes that the member acknowledged, and the fraction of them that became visible on it (null
   * if there were none).
   */
  accepted: z.int(),
  persisted_ratio: z.number().nullable(),
  /**
   * The fraction of the writes of other members that became visible on this member within the deadline; null if there
   * were none. `unknown` and `replication_ms` cover the same writes. Older summaries include the member's own writes.
   */
  replicated_ratio: z.number().nullable(),
  unknown: z.int(),
  replication_ms: replicationPercentilesMs,
  /** The writes in the measure phase that this member responded to. Absent in older summaries. */
  writes: z
    .strictObject({
      count: z.int(),
      /** The successful writes per second, and as a fraction of all responses (null if there were none). */
      rate: z.number(),
      success_ratio: z.number().nullable(),
      /** The latency of all responses, from the intended send time. */
      latency_ms: percentilesMs.nullable(),
    })
    .optional(),
});
