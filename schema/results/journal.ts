import { z } from "zod";
import { runSpecSchema, runStatusSchema } from "../run/spec.ts";

/** Version of the journal; a page of another version says that it cannot read it. */
export const journalVersion = "orrery/journal/v1";

const memberPodSchema = z.strictObject({
  pod: z.string(),
  image: z.string(),
  isReady: z.boolean(),
  /** In Kubernetes' words. */
  phase: z.string(),
  restarts: z.int().min(0),
});
export type MemberPod = z.output<typeof memberPodSchema>;

/**
 * A line of the journal that the command of a run keeps until the results are collected, for the page of `orrery ui`: what
 * is new since the line before.
 */
export const journalLineSchema = z.strictObject({
  /** In the first line only. */
  schema: z.literal(journalVersion).optional(),
  atMs: z.number(),
  /** The step that the command is at, until another line names the next. */
  doing: z.string().optional(),
  said: z.string().optional(),
  warned: z.string().optional(),
  /** All pods of the network. */
  pods: z.array(memberPodSchema).optional(),
  /** A program that has ended, and the last lines that it wrote. */
  ended: z.strictObject({ pod: z.string(), how: z.string(), lines: z.string() }).optional(),
  spec: runSpecSchema.optional(),
  /** Without the faults where these are as before. */
  status: runStatusSchema.partial({ faults: true }).optional(),
  /** Why the run has no results. */
  failed: z.string().optional(),
});
export type JournalLine = z.output<typeof journalLineSchema>;
