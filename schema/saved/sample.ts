import { z } from "zod";

const height = z.int().min(0);

/** A piece of data that a member can be asked for. */
const subjectSchema = z.discriminatedUnion("kind", [
  z.object({ kind: z.enum(["block", "transactions", "state"]), height }),
  z.object({ kind: z.literal("answer"), height, method: z.string(), params: z.unknown() }),
  z.object({ kind: z.literal("write"), key: z.string() }),
]);
export type SavedSubject = z.output<typeof subjectSchema>;

/** The value that pods of one group served for a subject. */
const itemSchema = z.object({ subject: subjectSchema, value: z.string(), pods: z.array(z.string()) });
export type SavedItem = z.output<typeof itemSchema>;

/** The data that a network served just before it was saved. */
export const sampleSchema = z.object({
  /** The height of the last final block, if the network is a chain. */
  finalHeight: height.optional(),
  items: z.array(itemSchema),
  /** The series whose oldest data a pod already lacked. */
  pruned: z.array(z.object({ pod: z.string(), series: z.string() })),
  /** The number of subjects that were left out, because the pods disagreed about them. */
  disputed: z.int().min(0),
});
export type SavedSample = z.output<typeof sampleSchema>;

export const emptySample: SavedSample = { items: [], pruned: [], disputed: 0 };

/** Returns the name of a subject's series. A node prunes each series on its own, starting with the oldest height. */
export const seriesOf = (subject: SavedSubject): string => (subject.kind === "answer" ? subject.method : subject.kind);

/** The part of a run specification that describes the file that the network started from. */
export const savedPlanSchema = z.strictObject({
  savedAt: z.string(),
  generation: z.int().min(1),
  sample: sampleSchema,
  /** The value of `chain.archive`, if the experiment states it. */
  isArchive: z.boolean().optional(),
  /** Only in older results: true if an earlier run of the same study may have emptied the volume of any pod. */
  wipesPods: z.boolean().optional(),
  /** For a chain that counts slots by the clock: the time within which it must finalize a block before the load. */
  resumeLimitMs: z.number().positive().optional(),
});
export type SavedPlan = z.output<typeof savedPlanSchema>;

/** Each pod whose volume a fault has emptied gets a key with this prefix in the record of the stored data. */
export const emptiedKeyPrefix = "emptied.";
