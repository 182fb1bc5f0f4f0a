import { z } from "zod";

/** The index of what a run saved for debugging. It never affects the verdict, and older results lack it. */
export const diagnosticsFile = "diagnostics.json";
export const diagnosticsVersion = "orrery/diagnostics/v1";

/** A stretch of a container's log that `logs.jsonl` lacks. Times are Unix milliseconds. */
const omittedLinesSchema = z.strictObject({
  pod: z.string(),
  container: z.string(),
  fromMs: z.number(),
  toMs: z.number(),
  /** Null if the lines were never read, so that their number is unknown. */
  lines: z.int().min(1).nullable(),
});
export type OmittedLines = z.output<typeof omittedLinesSchema>;

/** One item of `capture` from one member. */
const captureRecordSchema = z.strictObject({
  /** `violation`: when damage was first seen during the run. `end`: after a verdict other than pass. */
  occasion: z.enum(["violation", "end"]),
  atMs: z.number(),
  pod: z.string(),
  item: z.string(),
  /** The path within the run folder. Absent if nothing was saved. */
  file: z
    .string()
    .regex(/^captures(\/[a-z0-9][a-z0-9._-]*)+$/)
    .optional(),
  bytes: z.int().min(0),
  /** The reason why the item is missing or incomplete. */
  problem: z.string().optional(),
});
export type CaptureRecord = z.output<typeof captureRecordSchema>;

export const diagnosticsSchema = z.strictObject({
  schema: z.literal(diagnosticsVersion),
  omittedLines: z.array(omittedLinesSchema),
  captures: z.array(captureRecordSchema),
});
export type Diagnostics = z.output<typeof diagnosticsSchema>;
