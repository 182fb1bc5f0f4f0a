import { z } from "zod";
import { backendAnswersSchema } from "../../schema/run/exposed-port.ts";

const count = z.int().min(0);

/** The operations that were due in one second. Times are Unix milliseconds. */
const secondSchema = z.strictObject({
  good: count,
  bad: count,
  /** The time at which the first of them was due, and that of the first success. */
  dueMs: z.number(),
  doneMs: z.number().optional(),
  /** The time at which the last of them was due, and at which that one succeeded. */
  lastDueMs: z.number(),
  lastDoneMs: z.number().optional(),
});
export type Second = z.output<typeof secondSchema>;

/** The results of an operation as a whole, at the pod with an ordinal, or from an account. */
const seriesSchema = z.strictObject({
  operation: z.string(),
  pod: z.int().optional(),
  account: z.string().optional(),
  seconds: z.array(secondSchema),
  /** The last time at which each error occurred. */
  errors: z.record(z.string(), z.number()),
});
export type OperationSeries = z.output<typeof seriesSchema>;

/** The reads at one pod in one second: the greatest staleness, and the age of the newest value that was returned. */
const readsSchema = z.strictObject({
  pod: z.int(),
  atMs: z.number(),
  staleMs: z.number(),
  ageMs: z.number().optional(),
});
export type Reads = z.output<typeof readsSchema>;

/** The leader that each member named in one round of queries, by pod. It is null if the member knew none or was silent. */
const leaderPollSchema = z.strictObject({ atMs: z.number(), leaders: z.record(z.string(), z.string().nullable()) });
export type LeaderPoll = z.output<typeof leaderPollSchema>;

const periodSchema = z.object({ sinceMs: z.number(), untilMs: z.number() });
const sampleSchema = z.object({ sent: count, failed: count });

/** Versions without a recovery phase stored the results of their probes instead of a series. */
const probeResultFields = {
  operations: z
    .array(
      z.object({
        operation: z.string(),
        end: sampleSchema,
        pods: z.array(z.int()),
        problems: z.array(
          periodSchema.extend({ ...sampleSchema.shape, pod: z.int().optional(), requiredMs: z.number() }),
        ),
      }),
    )
    .optional(),
  leaders: periodSchema.extend({ dissenters: z.array(z.object({ pod: z.string() })) }).optional(),
  staleness: z.array(z.object({ sinceMs: z.number(), latestMs: z.array(z.number()) })).optional(),
};

/** The observations of one worker. Only the first has `exposed`, and `leaderPolls` if the members agreed at the start. */
export const observationsSchema = z
  .strictObject({
    series: z.array(seriesSchema).optional(),
    /** True if the connector can send an operation to a given pod. */
    targetsEndpoints: z.boolean().optional(),
    reads: z.array(readsSchema).optional(),
    leaderPolls: z.array(leaderPollSchema).optional(),
    exposed: z.array(backendAnswersSchema).optional(),
    ...probeResultFields,
  })
  .default({});
export type RecoveryObservations = z.output<typeof observationsSchema>;
