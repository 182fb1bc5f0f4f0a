import { z } from "zod";
import { linkAspects } from "../links/links.ts";
import { podRecordSchema } from "../network/member-pods.ts";
import { metricKinds, percentileNames } from "../objectives/metric-names.ts";
import { faultEvidenceSchema } from "../run/spec.ts";
import { failureGroupSchema } from "./failures.ts";
import { environmentSchema, lostWriteSchema, referenceSchema } from "./run-files.ts";

/** Version of summary.json; fields are only ever added to it. */
export const summaryVersion = "orrery/summary/v1";

const percentilesMs = z.record(z.enum(percentileNames), z.number());

/** Times to replicate; null where the percentile is over the deadline, or there was no event. */
const spreadMs = z.record(z.enum(percentileNames), z.number().nullable());

const failoverState = z.enum(["none", "recovered", "not-recovered", "unknown"]);

/** An aspect of what was asked of links, and what probes saw of it; values in ms, shares from 0 to 1, or bits per second. */
const linkOutcome = z.strictObject({
  aspect: z.enum(linkAspects),
  /** Of each link in all: a profile and several faults add up. */
  asked: z.strictObject({ least: z.number(), most: z.number() }),
  /** Over the links; null when nothing could be measured. */
  measured: z.strictObject({ least: z.number(), mean: z.number(), most: z.number() }).nullable(),
  /**
   * Tolerance that a link was judged by, the largest over the links: more on a busy machine, where packets come unevenly. Null for
   * shares, which are judged by chance, and without measurement.
   */
  tolerance: z.number().nullable(),
  /** Links that were measured, and of these the ones outside the tolerance. */
  links: z.int(),
  off: z.int(),
  probes: z.int(),
  /** `unproven`: so few probes cannot tell it from nothing. */
  state: z.enum(["as asked", "off", "unproven"]),
});
export type LinkOutcome = z.output<typeof linkOutcome>;

export const verdicts = ["pass", "fail", "invalid"] as const;
export type Verdict = (typeof verdicts)[number];

const podChangeSchema = z.strictObject({
  pod: z.string(),
  /** ms since 1970 on the conductor's clock. */
  atMs: z.number(),
  /** A fault or an action of the experiment; the member's own program; or anything else: people, other programs, the cluster. */
  by: z.enum(["fault", "itself", "others"]),
  what: z.string(),
});
export type PodChange = z.output<typeof podChangeSchema>;

/** A reason against believing a run, or part of it, and its remedy. */
export const reasonSchema = z.strictObject({
  /** Stable name of the check, e.g. `driver-saturated`. */
  check: z.string(),
  text: z.string(),
  fix: z.string(),
  /** The machine or the drivers on it were too slow; this says nothing about the network. */
  machine: z.literal(true).optional(),
});
export type Reason = z.output<typeof reasonSchema>;

export const objectiveResultSchema = z.strictObject({
  metric: z.string(),
  kind: z.enum(metricKinds),
  min: z.number().optional(),
  max: z.number().optional(),
  /** In the unit of its kind; null when the run gave no value. */
  value: z.number().nullable(),
  met: z.boolean(),
  /** The reason why it is not met; absent when it is. */
  reason: z.string().optional(),
  /** The violation that broke the objective, as a clause for the conclusion. */
  cause: z.string().optional(),
  /**
   * The objective applies although the experiment does not list it: no checker finds a violation, no
   * member crashes, and most requests of each operation succeed. It is listed only when missed.
   */
  implied: z.literal(true).optional(),
});
export type ObjectiveResult = z.output<typeof objectiveResultSchema>;

/** One validity check and how it went. */
export const checkResultSchema = z.strictObject({
  /** Stable name, as in {@link reasonSchema}. */
  check: z.string(),
  /** The question it answers. */
  title: z.string(),
  /** `skipped`: it could not be made, because results are damaged or it does not apply. */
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

/** An operation that is part of a proof. Times are milliseconds into the measure phase; `toMs` is null if it was never answered. */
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
  /** `not-checked`: the experiment waives the property, or its design cannot show it. */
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
      /** An objective of the experiment allows it, or its property is waived. */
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
  /** True remarks that do not make the run invalid. */
  warnings: z.array(reasonSchema),
  /** Every validity check, passed ones included. */
  checks: z.array(checkResultSchema),
  /** The result of each property that applies to the run; absent in older summaries, and when results are damaged. */
  properties: z.array(propertyResultSchema).optional(),
  objectives: z.array(objectiveResultSchema),
  /** Every metric that has a value, in the unit of its kind. */
  metrics: z.record(z.string(), z.number()),
  /** Figures of the measure phase; empty when results are damaged. */
  operations: z.record(
    z.string(),
    z.strictObject({
      /** Planned by the drivers, by intended time, and of these never sent. */
      offered: z.int(),
      dropped: z.int(),
      /** Answered operations, failed ones included. */
      count: z.int(),
      errors: z.int(),
      errors_by_code: z.record(z.string(), z.int()),
      /** The most common failures, the largest group first; absent if there were none, and for older results. */
      failures: z.array(failureGroupSchema).optional(),
      /** Per second of the measure phase: intended in it; answered well in it, whenever intended. */
      offered_rate: z.number(),
      achieved_rate: z.number(),
      /** From the intended send time, all requests, merged over workers. */
      latency_ms: percentilesMs.nullable(),
      /** From the actual send time. */
      service_ms: percentilesMs.nullable(),
    }),
  ),
  /** The result of each checker that had something to check; absent in older summaries. */
  checkers: z.array(checkerResultSchema).optional(),
  durability: z
    .strictObject({
      acknowledged: z.int(),
      /** Keys that were read back, each with the last write of it. */
      keys_checked: z.int(),
      keys_unread: z.int(),
      /** Of these writes, those that no member had, and those that some members had and others lacked. */
      lost: z.int(),
      missing: z.int().optional(),
      /**
       * Smallest share of the acknowledged writes whose loss would have shown, with a probability of 99.9 %; 1 where none would.
       * Absent for runs of older versions.
       */
      shown_loss: z.number().optional(),
      /** Members that were asked: keys they told of, and keys whose last write they lacked. */
      members: z.array(z.strictObject({ ordinal: z.int(), keys: z.int(), lacks: z.int() })).optional(),
      /** The number of members that each key was read from; absent if it was read from all. */
      members_per_key: z.int().optional(),
      /** Some of the lost and missing writes. */
      examples: z.array(lostWriteSchema).optional(),
    })
    .nullable()
    .default(null),
  /** Linearizability of every key's history, warm-up included; absent where the system does not promise it. */
  history: z
    .strictObject({
      keys: z.int(),
      /** Reads that succeeded, and writes but for those that surely took no effect. */
      operations: z.int(),
      /** Keys whose history no order of its operations explains; keys of which that is not known, and why. */
      violated: z.int(),
      unchecked: z.int(),
      unchecked_because: z.array(z.string()),
      /** The shortest proof found: operations on one key that no order explains; leave one out, and there is an order. */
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
              /** It read a value that an earlier run had left. */
              earlier_run: z.literal(true).optional(),
              /** Ordinal of the member that answered. */
              endpoint: z.int(),
              /** After the start of the measure phase; without an end where it may have taken effect at any later time. */
              from_ms: z.number(),
              to_ms: z.number().nullable(),
            }),
          ),
        })
        .nullable(),
    })
    .optional(),
  /** Spread of the measure phase's acknowledged writes; absent where it was not observed. */
  replication: z
    .strictObject({
      /** After its acknowledgement, a write was to show at every member within this. */
      deadline_ms: z.number(),
      /** Acknowledged writes, and of these the ones of which some member may have been missed. */
      events: z.int(),
      unknown: z.int(),
      /** Showed at the member that acknowledged them; at every member within the deadline. Unknown ones count against it. */
      persisted_ratio: z.number().nullable(),
      replicated_ratio: z.number().nullable(),
      /** From the acknowledgement until a write showed at every member, and at a majority. */
      all_ms: spreadMs,
      majority_ms: spreadMs,
      /** Members that make a majority. */
      majority: z.int(),
      /** Every time above may be off by this much, to either side. */
      error_ms: z.number(),
    })
    .optional(),
  /** The same for each member; absent where it was not observed. */
  nodes: z
    .array(
      z.strictObject({
        group: z.string(),
        ordinal: z.int(),
        pod: z.string(),
        /** Writes it acknowledged, and the share of these that showed at it; null without any. */
        accepted: z.int(),
        persisted_ratio: z.number().nullable(),
        /** Share of all acknowledged writes that showed at it within the deadline. */
        replicated_ratio: z.number().nullable(),
        unknown: z.int(),
        replication_ms: spreadMs,
        /** Writes of the measure phase that it answered; absent in older summaries. */
        writes: z
          .strictObject({
            count: z.int(),
            /** Answered well: per second, and as a share of all answers; null without any. */
            rate: z.number(),
            success_ratio: z.number().nullable(),
            /** From the intended send time, all answers. */
            latency_ms: percentilesMs.nullable(),
          })
          .optional(),
      }),
    )
    .optional(),
  /** The network's pods during the run, replaced ones included, and what became of them; absent in older summaries. */
  members: z.strictObject({ pods: z.array(podRecordSchema), changes: z.array(podChangeSchema) }).optional(),
  faults: z.array(
    faultEvidenceSchema.extend({
      /**
       * From the act to the first write acknowledged after the last failed or delayed one; null when none was disturbed. Writes to
       * members that a fault cut off from the majority do not count.
       */
      failover_ms: z.number().nullable(),
      failover: z.strictObject({
        /** `none`: no write was disturbed; `not-recovered`: until the end of the run; `unknown`: nothing can be said. */
        state: failoverState,
        /** Slower writes count as disturbed; shorter outages are not seen. */
        threshold_ms: z.number().nullable(),
        /** Disturbed writes: answered badly, answered late. */
        failed: z.int(),
        delayed: z.int(),
      }),
      /** The same over all writes, as clients saw them; there when a fault cut members off from the majority. */
      clients: z
        .strictObject({ state: failoverState, ms: z.number().nullable(), failed: z.int(), delayed: z.int() })
        .optional(),
      /**
       * The network from the act until all was undone: links as before, members back. Null when that was not seen; absent
       * in older summaries.
       */
      meanwhile: z
        .strictObject({
          lasted_ms: z.number(),
          /** Operations that were due, and of these the ones that failed. */
          operations: z.int(),
          failed: z.int(),
          /** Longest time in which no operation succeeded, or no write although some were due; absent in older summaries. */
          gap_ms: z.number().optional(),
          /** Of writes acknowledged meanwhile, until they showed at every member; absent where it was not observed. */
          replication_ms: spreadMs.optional(),
          /** As `failover`, counted from the end of the fault. */
          recovery: z.strictObject({ state: failoverState, ms: z.number().nullable() }),
        })
        .nullable()
        .optional(),
      /** Measurements of the links that it was on; there for faults on links. */
      measured: z.array(linkOutcome).optional(),
    }),
  ),
  /** Links between members; there where the experiment changes them. */
  links: z
    .strictObject({
      /** Sent between members in the whole run; 0 when nobody measured the links. */
      probes: z.int(),
      /** Notes of the conductor on agents that it could not reach, or that could not do as asked; each once. */
      problems: z.array(z.string()),
      profile: z
        .strictObject({
          name: z.string(),
          /** Region by pod. */
          regions: z.record(z.string(), z.string()),
          measured: z.array(linkOutcome),
          /** One way, between regions with members; measured is the median over their links, null without any. */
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
  /** The figures behind `metrics.reference_ratio`; absent where the run did not ask for it. */
  reference: referenceSchema.optional(),
  /** Range in which chance alone moves a metric (95 %), in its unit; absent for metrics with too few operations. */
  noise: z.record(z.string(), z.number()).optional(),
  /** Each worker's clock minus the conductor's; empty when results are damaged, absent in older summaries. */
  clocks: z
    .array(
      z.strictObject({
        worker: z.int(),
        node: z.string(),
        offset_ms: z.number(),
        /** The offset is known to within this. */
        uncertainty_ms: z.number(),
        /** Change of the offset from before the run to after the measure phase; null where it was not measured. */
        drift_ms: z.number().nullable(),
        wall_step_ms: z.number().nullable(),
      }),
    )
    .optional(),
  /** These three are null when the run spec is damaged. */
  phases: z.strictObject({ warmup_ms: z.number(), measure_ms: z.number(), cooldown_ms: z.number() }).nullable(),
  workers: z.int().nullable(),
  arrival: z.enum(["open", "closed"]).nullable(),
  environment: environmentSchema.nullable(),
});
export type Summary = z.output<typeof summarySchema>;
