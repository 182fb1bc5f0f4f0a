import { z } from "zod";

/** The conductor's observations of a node that synced the history on an empty volume. */
export const replayEvidenceSchema = z.strictObject({
  pod: z.string(),
  /** The final height of the other pods when the replay began, and the highest head of the node. */
  goal: z.int(),
  reached: z.int(),
  /** The versions in order, each with the height at which it took over. */
  versions: z.array(z.strictObject({ name: z.string(), fromHeight: z.int() })),
  /** The upgrade height that an old version ran past, because it does not stop by itself. */
  overranHeight: z.int().optional(),
  /**
   * The end of the sync. `pruned` is a stall at a block that no other pod has, and `incomplete` is a replay that the
   * conductor could not finish. `detail` has the reason or the node's last error.
   */
  outcome: z.enum(["synced", "crashed", "stalled", "pruned", "incomplete"]),
  detail: z.string().optional(),
  /** After a stall at height 0: the pods that serve the first block and had a TCP connection with the node. */
  peers: z.array(z.string()).optional(),
  /** Absent if the node did not answer after the sync. */
  comparison: z
    .strictObject({
      /** The lowest block that the node returned, and whether it is the first of the chain. */
      firstHeight: z.int(),
      startsAtGenesis: z.boolean(),
      /** The lowest later height at which only another pod returned a block. */
      missingHeight: z.int().optional(),
      /** For each kind of data that the network serves: the number of heights that were compared, and the highest one. */
      compared: z.array(z.strictObject({ subject: z.string(), heights: z.int(), highest: z.int() })),
      /** The difference at the lowest height. */
      difference: z
        .strictObject({
          height: z.int(),
          subject: z.string(),
          replayed: z.string(),
          expected: z.string(),
          witness: z.string(),
        })
        .optional(),
    })
    .optional(),
});
export type ReplayEvidence = z.output<typeof replayEvidenceSchema>;
export type ReplayComparison = NonNullable<ReplayEvidence["comparison"]>;
