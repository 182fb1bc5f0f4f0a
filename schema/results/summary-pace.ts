import { z } from "zod";

/** The smallest steady slowdown that a run could have detected. */
export const shownSlowdownSchema = z.strictObject({
  /** What the statement covers: the blocks of a chain, or else the operations with enough events. */
  subjects: z.array(z.string()),
  /** Absent if no slowdown could have been detected. */
  limit: z
    .strictObject({
      /** The time that the slowdown adds to each block or operation. */
      added_ms: z.number(),
      /** The mean time between blocks before the onset. Absent for operations. */
      usual_ms: z.number().optional(),
      /** The slowdown starts with the end of the last fault or action, or without any in the middle of the load. */
      onset: z.enum(["last-fault", "middle"]),
      /** The time from the onset to the end of the observations, for which the slowdown must last. */
      lasting_ms: z.number(),
      /** The load that would halve `added_ms`, half before the faults and half after them. Absent if no load would. */
      halving_load_ms: z.number().optional(),
    })
    .optional(),
});
export type ShownSlowdown = z.output<typeof shownSlowdownSchema>;
export type SlowdownLimit = NonNullable<ShownSlowdown["limit"]>;
