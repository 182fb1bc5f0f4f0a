/** The sections of summary.json about the things that went wrong. Times are milliseconds into the measure phase. */
import { z } from "zod";

export const damageSchema = z.strictObject({
  /** `log` is a line that a log objective forbids. */
  kind: z.enum(["crash", "violation", "log"]),
  /** Null if the time is unknown. */
  at_ms: z.number().nullable(),
  /** A clause that completes "the run failed because". It may quote a member's log. */
  text: z.string(),
  /** The exit code and the repetitions of a crash. */
  detail: z.string().optional(),
  /** The pod that crashed or logged first, or the only pod that a violation names. */
  pod: z.string().optional(),
  /** The violation in `checkers`: the name of its checker, and its position in that checker's list. */
  violation: z.strictObject({ checker: z.string(), index: z.int().min(0) }).optional(),
});
export type Damage = z.output<typeof damageSchema>;

/** An unusually long time without progress. A fault may explain it. */
export const haltSchema = z.strictObject({
  from_ms: z.number(),
  /** Null if the halt did not end. */
  to_ms: z.number().nullable(),
  text: z.string(),
});
export type HaltPeriod = z.output<typeof haltSchema>;
