import { z } from "zod";
import { linkAspects } from "../links/links.ts";
import { podRecordSchema } from "../network/member-pods.ts";
import { metricKinds, percentileNames } from "../objectives/metric-names.ts";
import { faultEvidenceSchema } from "../run/spec.ts";
import { failureGroupSchema } from "./failures.ts";
import { environmentSchema, lostWriteSchema, referenceSchema } from "./run-files.ts";

/** The format version of summary.json. Changes to the format only add fields. */
export const summaryVersion = "orrery/summary/v1";

const percentilesMs = z.record(z.enum(percentileNames), z.number());

/** Replication time percentiles. A value is null if it exceeds the deadline or if there were no events. */
const replicationPercentilesMs = z.record(z.enum(percentileNames), z.number().nullable());

const failoverState = z.enum(["none", "recovered", "not-recovered", "unknown"]);

/**
 * The requested and the measured value of one link property. Values are milliseconds, fractions from 0 to 1, or bits
 * per second.
 */
const linkOutcome = z.strictObject({
  aspect: z.enum(linkAspects),
  /** The range of the requested values per link, with the profile and all active faults combined. */
  asked: z.strictObject({ least: z.number(), most: z.number() }),
  /** The range and mean over the links, or null if nothing could be measured. */
  measured: z.strictObject({ least: z.number(), mean: z.number(), most: z.number() }).nullable(),
  /**
   * The largest tolerance applied to any link. It is higher on a busy machine, where packets arrive unevenly. Null if
   * nothing was measured, and for fractions, which are evaluated statistically.
   */
  tolerance: z.number().nullable(),
  /** The number of measured links, and how many of them were outside the tolerance. */
  links: z.int(),
  off: z.int(),
  probes: z.int(),
  /** `unproven` means that there were too few probes to distinguish the effect from no effect. */
  state: z.enum(["as asked", "off", "unproven"]),
});
export type LinkOutcome = z.output<typeof linkOutcome>;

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
  /** True if the machine or its drivers were too slow, which implies nothing about the network under test. */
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
  /** `not-checked` means that the experiment waives the property, or is not designed to verify it. */
  state: z.enum(["held", "violated", "unknown", "not-checked"]),
  /** The evidence, the first violation, or the reason, as a clause. */
  text: z.string(),
  /** The property is violated, but within the bounds of an objective. */
  allowed: z.literal(true).optional(),
  waived: z.literal(true).optional(),
});
export type PropertyResult = z.output<typeof propertyResultSchema>;

const checkerResultSchema = z.strictObject({
  name: z.string(),
  title: z.string(),
  /** A clause for the conclusion. */
  text: z.string().optional(),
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
  /** The reasons why the run is not valid; empty when it is. */
  reasons: z.array(reasonSchema),
  /** Warnings that do not make the run invalid. */
  warnings: z.array(reasonSchema),
  /** Every validity check, passed ones included. */
  checks: z.array(checkResultSchema),
  /** The result of each property that applies to the run; absent in older summaries, and when results are damaged. */
  properties: z.array(propertyResultSchema).optional(),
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
  durability: z
    .strictObject({
      acknowledged: z.int(),
      /** The number of keys that were read back and compared with their last write. */
      keys_checked: z.int(),
      keys_unread: z.int(),
      /** The number of checked writes that no member had (`lost`), and that only some members had (`missing`). */
      lost: z.int(),
      missing: z.int().optional(),
      /**
       * The smallest fraction of lost writes that the sample would detect with a probability of 99.9 %. It is 1 if no
       * loss would be detected. Absent for runs of older versions.
       */
      shown_loss: z.number().optional(),
      /**
       * For each queried member: the number of keys that it responded for, and the number whose last write it lacked.
       */
      members: z.array(z.strictObject({ ordinal: z.int(), keys: z.int(), lacks: z.int() })).optional(),
      /** The number of members that each key was read from; absent if it was read from all. */
      members_per_key: z.int().optional(),
      /** Some of the lost and missing writes. */
      examples: z.array(lostWriteSchema).optional(),
    })
    .nullable()
    .default(null),
  /**
   * The linearizability result for the history of every key, including the warm-up. Absent if the system does not
   * guarantee linearizability.
   */
  history: z
    .strictObject({
      keys: z.int(),
      /** The number of successful reads and of writes, excluding writes that certainly had no effect. */
      operations: z.int(),
      /**
       * The number of keys whose history is not linearizable, the number that could not be checked, and the reasons.
       */
      violated: z.int(),
      unchecked: z.int(),
      unchecked_because: z.array(z.string()),
      /**
       * The shortest counterexample found: operations on one key that are not linearizable, but would be if any one
       * were removed.
       */
      proof: z
        .strictObject({
          key: z.string(),
          worker: z.int(),
          operations: z.array(
            z.strictObject({
              operation: z.string(),
              /** The letter that stands for the value read or written; null for none, as after a delete. */
              value: z.string().nullable(),
              reads: z.boolean(),
              /** True if the operation read a value that an earlier run had written. */
              earlier_run: z.literal(true).optional(),
              /** The ordinal of the member that responded. */
              endpoint: z.int(),
              /**
               * Offsets from the start of the measure phase. `to_ms` is null if the operation may have taken effect at
               * any later time.
               */
              from_ms: z.number(),
              to_ms: z.number().nullable(),
            }),
          ),
        })
        .nullable(),
    })
    .optional(),
  /** The replication of the writes acknowledged in the measure phase. Absent if replication was not tracked. */
  replication: z
    .strictObject({
      /** The time after its acknowledgment within which a write must be visible on every member. */
      deadline_ms: z.number(),
      /** The number of acknowledged writes, and how many of them may have reached a member unobserved. */
      events: z.int(),
      unknown: z.int(),
      /**
       * The fraction of writes that became visible on the acknowledging member, and on every member within the
       * deadline. Unknown writes count as failures.
       */
      persisted_ratio: z.number().nullable(),
      replicated_ratio: z.number().nullable(),
      /** The time from the acknowledgment until a write was visible on every member, and on a majority. */
      all_ms: replicationPercentilesMs,
      majority_ms: replicationPercentilesMs,
      /** The number of members that form a majority. */
      majority: z.int(),
      /** The measurement error of the times above, in either direction. */
      error_ms: z.number(),
    })
    .optional(),
  /** The replication statistics of each member. Absent if replication was not tracked. */
  nodes: z
    .array(
      z.strictObject({
        group: z.string(),
        ordinal: z.int(),
        pod: z.string(),
        /**
         * The number of writes that the member acknowledged, and the fraction of them that became visible on it (null
         * if there were none).
         */
        accepted: z.int(),
        persisted_ratio: z.number().nullable(),
        /** The fraction of all acknowledged writes that became visible on this member within the deadline. */
        replicated_ratio: z.number().nullable(),
        unknown: z.int(),
        replication_ms: replicationPercentilesMs,
        /** The writes in the measure phase that this member responded to. Absent in older summaries. */
        writes: z
          .strictObject({
            count: z.int(),
            /** The successful writes per second, and as a fraction of all responses (null if there were none). */
            rate: z.number(),
            success_ratio: z.number().nullable(),
            /** The latency of all responses, from the intended send time. */
            latency_ms: percentilesMs.nullable(),
          })
          .optional(),
      }),
    )
    .optional(),
  /** The network's pods during the run, including replaced pods, and their changes. Absent in older summaries. */
  members: z.strictObject({ pods: z.array(podRecordSchema), changes: z.array(podChangeSchema) }).optional(),
  faults: z.array(
    faultEvidenceSchema.extend({
      /**
       * The time from the injection to the first write acknowledged after the last failed or delayed write. Null if no
       * write was affected. Writes to members that a fault cut off from the majority do not count.
       */
      failover_ms: z.number().nullable(),
      failover: z.strictObject({
        /**
         * `none`: no write was affected. `not-recovered`: writes were affected until the run ended. `unknown`: the data
         * is insufficient.
         */
        state: failoverState,
        /** The latency above which a write counts as delayed. Shorter outages are not detected. */
        threshold_ms: z.number().nullable(),
        /** The number of affected writes that failed, and that were delayed. */
        failed: z.int(),
        delayed: z.int(),
      }),
      /**
       * The failover over all writes, as clients experienced it. Present if a fault cut members off from the majority.
       */
      clients: z
        .strictObject({ state: failoverState, ms: z.number().nullable(), failed: z.int(), delayed: z.int() })
        .optional(),
      /**
       * The network's behavior from the injection until all links were restored and all members had recovered. Null if
       * that end was not observed, and absent in older summaries.
       */
      meanwhile: z
        .strictObject({
          lasted_ms: z.number(),
          /** The number of operations scheduled during the fault, and how many of them failed. */
          operations: z.int(),
          failed: z.int(),
          /**
           * The longest period in which no operation succeeded, or in which writes were scheduled and none succeeded.
           * Absent in older summaries.
           */
          gap_ms: z.number().optional(),
          /**
           * The time until writes acknowledged during the fault were visible on every member. Absent if replication was
           * not tracked.
           */
          replication_ms: replicationPercentilesMs.optional(),
          /** Like `failover`, but measured from the end of the fault. */
          recovery: z.strictObject({ state: failoverState, ms: z.number().nullable() }),
        })
        .nullable()
        .optional(),
      /** The measurements of the affected links, for link faults. */
      measured: z.array(linkOutcome).optional(),
    }),
  ),
  /** The measurements of the links between members. Present if the experiment shapes links. */
  links: z
    .strictObject({
      /** The number of probes sent between members during the run. It is 0 if the links were not measured. */
      probes: z.int(),
      /** The conductor's distinct messages about fault agents that were unreachable or could not apply a change. */
      problems: z.array(z.string()),
      profile: z
        .strictObject({
          name: z.string(),
          /** The region of each pod. */
          regions: z.record(z.string(), z.string()),
          measured: z.array(linkOutcome),
          /**
           * The one-way delays between regions that have members. `measured_ms` is the median over their links, or null
           * if none was measured.
           */
          delays: z.array(
            z.strictObject({
              from: z.string(),
              to: z.string(),
              asked_ms: z.number(),
              measured_ms: z.number().nullable(),
            }),
          ),
        })
        .optional(),
    })
    .optional(),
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
