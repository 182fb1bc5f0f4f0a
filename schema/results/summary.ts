import { z } from "zod";
import { podRecordSchema } from "../network/member-pods.ts";
import { metricKinds } from "../objectives/metric-names.ts";
import { environmentSchema, substituteSchema } from "./environment.ts";
import { failureGroupSchema } from "./failures.ts";
import { percentilesMs } from "./percentiles.ts";
import { referenceSchema } from "./run-files.ts";
import { damageSchema, haltSchema } from "./summary-damage.ts";
import { faultSummarySchema, linksSummarySchema } from "./summary-faults.ts";
import { shownSlowdownSchema } from "./summary-pace.ts";
import {
  durabilitySummarySchema,
  historySummarySchema,
  memberReplicationSchema,
  replicationSummarySchema,
} from "./summary-writes.ts";

/** The format version of summary.json. Changes to the format only add fields. */
export const summaryVersion = "orrery/summary/v1";

export const verdicts = ["pass", "fail", "invalid"] as const;
export type Verdict = (typeof verdicts)[number];

const podChangeSchema = z.strictObject({
  pod: z.string(),
  /** Unix milliseconds on the conductor's clock. */
  atMs: z.number(),
  /**
   * The cause: a fault or action of the experiment, the member's own program, or something external such as a user,
   * another program or the cluster.
   */
  by: z.enum(["fault", "itself", "others"]),
  what: z.string(),
});
export type PodChange = z.output<typeof podChangeSchema>;

/** A reason to distrust a run or a part of it, with a suggested fix. */
export const reasonSchema = z.strictObject({
  /** Stable name of the check, e.g. `driver-saturated`. */
  check: z.string(),
  text: z.string(),
  fix: z.string(),
  /** True if the machine or its drivers were too slow, or the cluster had an outage. That implies nothing about the network. */
  machine: z.literal(true).optional(),
});
export type Reason = z.output<typeof reasonSchema>;

export const objectiveResultSchema = z.strictObject({
  metric: z.string(),
  kind: z.enum(metricKinds),
  min: z.number().optional(),
  max: z.number().optional(),
  /** The value in the unit of the metric's kind, or null if the run produced none. */
  value: z.number().nullable(),
  met: z.boolean(),
  /** The reason why the objective is not met. Absent if it is met. */
  reason: z.string().optional(),
  /** The violation that broke the objective, as a clause for the conclusion. */
  cause: z.string().optional(),
  /**
   * True for an objective that applies although the experiment does not list it: no checker finds a violation, no
   * member crashes, and most requests of each operation succeed. Such an objective is listed only if it is missed.
   */
  implied: z.literal(true).optional(),
  /** For an implied objective, the name of the property that reports the same violation. */
  property: z.string().optional(),
});
export type ObjectiveResult = z.output<typeof objectiveResultSchema>;

/** The result of one validity check. */
export const checkResultSchema = z.strictObject({
  /** Stable name, as in {@link reasonSchema}. */
  check: z.string(),
  /** The question that the check answers. */
  title: z.string(),
  /** `skipped` means that the check does not apply, or could not run because the results are damaged. */
  outcome: z.enum(["passed", "warned", "failed", "skipped"]),
  /** The measured figures. */
  text: z.string(),
});
export type CheckResult = z.output<typeof checkResultSchema>;

/** A table of text. A column head that ends with a colon marks a column of numbers; the colon is not shown. */
export const textTableSchema = z.strictObject({
  caption: z.string(),
  heads: z.array(z.string()).readonly(),
  rows: z.array(z.array(z.string()).readonly()).readonly(),
});
export type TextTable = z.output<typeof textTableSchema>;

/**
 * An operation that is part of a proof. Times are milliseconds into the measure phase. `toMs` is null if the operation
 * got no response.
 */
export const spanSchema = z.strictObject({
  name: z.string(),
  reads: z.boolean(),
  fromMs: z.number(),
  toMs: z.number().nullable(),
});
export type Span = z.output<typeof spanSchema>;

const propertyResultSchema = z.strictObject({
  /** The name that `waive` uses. */
  name: z.string(),
  checker: z.string(),
  title: z.string(),
  /** `not-checked` means that the experiment waives the property or is not designed to verify it, and no damage was seen. */
  state: z.enum(["held", "violated", "unknown", "not-checked"]),
  /** The evidence, the first violation, or the reason, as a clause. */
  text: z.string(),
  /** The property is violated, but an objective allows that, or it is `waived` or `tolerated`. */
  allowed: z.literal(true).optional(),
  waived: z.literal(true).optional(),
  /** The checker's own rules tolerate the damage, such as transactions that a mempool lost during a fault. */
  tolerated: z.literal(true).optional(),
});
export type PropertyResult = z.output<typeof propertyResultSchema>;

const checkerResultSchema = z.strictObject({
  name: z.string(),
  title: z.string(),
  /** A clause for the conclusion. */
  text: z.string().optional(),
  /** Clauses about damage that is no violation; absent if there was none. */
  notes: z.array(z.string()).optional(),
  violations: z.array(
    z.strictObject({
      kind: z.string(),
      /** The property that it violates; absent in older summaries. */
      property: z.string().optional(),
      description: z.string(),
      text: z.string(),
      /** A short clause that completes "the run failed because". */
      cause: z.string().optional(),
      /** Milliseconds into the measure phase. */
      at_ms: z.number().nullable(),
      /** True if an objective of the experiment allows the violation, or if its property is waived. */
      allowed: z.boolean(),
      proof: textTableSchema.optional(),
      operations: z.array(spanSchema).optional(),
    }),
  ),
  tables: z.array(textTableSchema),
});
export type CheckerResult = z.output<typeof checkerResultSchema>;

export const summarySchema = z.strictObject({
  schema: z.literal(summaryVersion),
  run: z.string(),
  experiment: z.string(),
  system: z.string(),
  target: z.string(),
  /** When the load started, ISO 8601 UTC; null when it never did. */
  started: z.iso.datetime().nullable(),
  verdict: z.enum(verdicts),
  valid: z.boolean(),
  /** The things that went wrong, the first damage first. Absent for a pass, and in older summaries. */
  damage: z.array(damageSchema).optional(),
  /** The periods without progress. Absent if there were none, and in older summaries. */
  halts: z.array(haltSchema).optional(),
  /** The reasons why the run is not valid; empty when it is. */
  reasons: z.array(reasonSchema),
  /** Warnings that do not make the run invalid. */
  warnings: z.array(reasonSchema),
  /** Every validity check, passed ones included. */
  checks: z.array(checkResultSchema),
  /** The result of each property that applies to the run; absent in older summaries, and when results are damaged. */
  properties: z.array(propertyResultSchema).optional(),
  /** The defects that the experiment cannot detect, each with the reason. Absent where `properties` is, and in older summaries. */
  blind_spots: z.array(z.string()).optional(),
  /** The smallest slowdown that the run could have detected. Absent where `properties` is, and in older summaries. */
  shown_slowdown: shownSlowdownSchema.optional(),
  /** The programs that ran in place of those of the real system. Absent if there were none, and in older summaries. */
  substitutes: z.array(substituteSchema).optional(),
  /** The differences between the releases of `network.deploy` and what was deployed. Absent for other networks. */
  release_changes: z.array(z.string()).optional(),
  /** What got worse without failing the run, as clauses that complete "pass, but". Absent if nothing did. */
  caveats: z.array(z.string()).optional(),
  /** The final height at which the run found a chain whose volumes were filled, and the field that named the data. */
  chain_start: z.strictObject({ height: z.int(), source: z.enum(["network.from", "volume.from"]) }).optional(),
  /** Describes a steady growth of the members' memory, as one of the `caveats` does. Absent if there was none. */
  memory_trend: z.string().optional(),
  objectives: z.array(objectiveResultSchema),
  /** Every metric that has a value, in the unit of its kind. */
  metrics: z.record(z.string(), z.number()),
  /** The statistics of each operation in the measure phase. Empty if the results are damaged. */
  operations: z.record(
    z.string(),
    z.strictObject({
      /** The number of operations scheduled in the measure phase, and how many of them were never sent. */
      offered: z.int(),
      dropped: z.int(),
      /** The number of completed operations, including failures. */
      count: z.int(),
      errors: z.int(),
      errors_by_code: z.record(z.string(), z.int()),
      /** The most common failures, the largest group first; absent if there were none, and for older results. */
      failures: z.array(failureGroupSchema).optional(),
      /** True if the time until finality was measured, even if too few operations became final for any percentile. */
      has_finality: z.literal(true).optional(),
      /**
       * The operations per second that were scheduled in the measure phase, and that succeeded in it regardless of when
       * they were scheduled.
       */
      offered_rate: z.number(),
      achieved_rate: z.number(),
      /** The latency of all requests from their intended send time, merged over all workers. */
      latency_ms: percentilesMs.nullable(),
      /** The latency from the actual send time. */
      service_ms: percentilesMs.nullable(),
    }),
  ),
  /** The result of each checker that had something to check; absent in older summaries. */
  checkers: z.array(checkerResultSchema).optional(),
  durability: durabilitySummarySchema.nullable().default(null),
  /**
   * The linearizability result for the history of every key, including the warm-up. Absent if the system does not
   * guarantee linearizability.
   */
  history: historySummarySchema.optional(),
  /** The replication of the writes acknowledged in the measure phase. Absent if replication was not tracked. */
  replication: replicationSummarySchema.optional(),
  /** The replication statistics of each member. Absent if replication was not tracked. */
  nodes: z.array(memberReplicationSchema).optional(),
  /** The network's pods during the run, including replaced pods, and their changes. Absent in older summaries. */
  members: z.strictObject({ pods: z.array(podRecordSchema), changes: z.array(podChangeSchema) }).optional(),
  faults: z.array(faultSummarySchema),
  /** The measurements of the links between members. Present if the experiment shapes links. */
  links: linksSummarySchema.optional(),
  /** The measurements behind `metrics.reference_ratio`. Absent if the experiment did not enable them. */
  reference: referenceSchema.optional(),
  /** The 95 % range of random variation of each metric, in its unit. Metrics with too few operations are omitted. */
  noise: z.record(z.string(), z.number()).optional(),
  /** Each worker's clock minus the conductor's; empty when results are damaged, absent in older summaries. */
  clocks: z
    .array(
      z.strictObject({
        worker: z.int(),
        node: z.string(),
        offset_ms: z.number(),
        /** The maximum error of the offset. */
        uncertainty_ms: z.number(),
        /** The change in the offset from before the run to after the measure phase. Null if it was not measured. */
        drift_ms: z.number().nullable(),
        wall_step_ms: z.number().nullable(),
      }),
    )
    .optional(),
  /** `phases`, `workers` and `arrival` are null if the run specification is damaged. */
  phases: z.strictObject({ warmup_ms: z.number(), measure_ms: z.number(), cooldown_ms: z.number() }).nullable(),
  workers: z.int().nullable(),
  arrival: z.enum(["open", "closed"]).nullable(),
  environment: environmentSchema.nullable(),
});
export type Summary = z.output<typeof summarySchema>;
