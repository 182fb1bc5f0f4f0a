import { z } from "zod";
import { runStatusSchema } from "../run/conductor-api.ts";
import { runSpecSchema } from "../run/spec.ts";

/** The format version of the journal. The web UI reports that it cannot read a journal with another version. */
export const journalVersion = "orrery/journal/v1";

const memberPodSchema = z.strictObject({
  pod: z.string(),
  image: z.string(),
  isReady: z.boolean(),
  /** The Kubernetes pod phase. */
  phase: z.string(),
  restarts: z.int().min(0),
});
export type MemberPod = z.output<typeof memberPodSchema>;

/**
 * One line of the run journal, which the CLI writes for `orrery ui` until the results are collected. Each line holds
 * only the changes since the previous line.
 */
export const journalLineSchema = z.strictObject({
  /** Present only in the first line. */
  schema: z.literal(journalVersion).optional(),
  atMs: z.number(),
  /** The CLI's current step. It applies until a later line names another step. */
  doing: z.string().optional(),
  said: z.string().optional(),
  warned: z.string().optional(),
  /** All pods of the network. */
  pods: z.array(memberPodSchema).optional(),
  /** A program that has exited, with its last log lines. */
  ended: z.strictObject({ pod: z.string(), how: z.string(), lines: z.string() }).optional(),
  spec: runSpecSchema.optional(),
  /** The run status. `faults` is omitted if it has not changed. */
  status: runStatusSchema.partial({ faults: true }).optional(),
  /** The reason why the run has no results. */
  failed: z.string().optional(),
});
export type JournalLine = z.output<typeof journalLineSchema>;
