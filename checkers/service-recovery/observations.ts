import { z } from "zod";

const sampleSchema = z.strictObject({ sent: z.int().min(0), failed: z.int().min(0) });

/** Something that did not work when the run ended: the operation as a whole, or at one pod, or for one account. */
const problemSchema = sampleSchema.extend({
  /** The ordinal of the pod. */
  pod: z.int().optional(),
  account: z.string().optional(),
  /** The number of standstills, if the operation works between them. */
  relapses: z.int().optional(),
  codes: z.array(z.string()).readonly(),
  /** The start of the problem and its last failure, in Unix milliseconds. */
  sinceMs: z.number(),
  untilMs: z.number(),
  /** The time that the problem must last to count as permanent. */
  requiredMs: z.number(),
});
export type Problem = z.output<typeof problemSchema>;

/** The results of one operation of one worker at the start and at the end of the run. */
const operationReportSchema = z.strictObject({
  operation: z.string(),
  /** Null if the operation did not succeed before the end of the load. */
  start: sampleSchema.nullable(),
  /** The last seconds of the load, or the last round of probes. */
  end: sampleSchema,
  /** The ordinals of the pods that served the operation at the end. */
  pods: z.array(z.int()),
  /** The number of probes that were sent after the load. */
  probes: z.int().min(0),
  problems: z.array(problemSchema),
});
export type OperationReport = z.output<typeof operationReportSchema>;

/** The leaders that the members named at the end of the run. */
const leaderReportSchema = z.strictObject({
  /** The number of members that are expected to name the leader. */
  members: z.int(),
  /** The pod that most members named. */
  leader: z.string().nullable(),
  /** The other members. `leader` is null if a member knew none, and absent if it never answered. */
  dissenters: z.array(z.strictObject({ pod: z.string(), leader: z.string().nullish() })),
  sinceMs: z.number(),
  untilMs: z.number(),
});
export type LeaderReport = z.output<typeof leaderReportSchema>;

/** The staleness of one worker's reads at one pod. */
const stalenessReportSchema = z.strictObject({
  pod: z.int(),
  /** The greatest staleness at the start of the load. */
  usualMs: z.number(),
  /** The first and the stalest read of the latest period of unusually stale reads, and the times of the last such reads. */
  sinceMs: z.number(),
  worst: z.strictObject({ atMs: z.number(), staleMs: z.number() }),
  latestMs: z.array(z.number()),
});
export type StalenessReport = z.output<typeof stalenessReportSchema>;

/** The observations of one worker. Only the first has `leaders`, and only if the members agreed at the start. */
export const observationsSchema = z
  .strictObject({
    operations: z.array(operationReportSchema).optional(),
    leaders: leaderReportSchema.optional(),
    staleness: z.array(stalenessReportSchema).optional(),
  })
  .default({});
export type RecoveryObservations = z.output<typeof observationsSchema>;
