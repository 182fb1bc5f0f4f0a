/** The sections of summary.json about faults and links. */
import { z } from "zod";
import { linkAspects } from "../links/links.ts";
import { faultEvidenceSchema } from "../run/spec.ts";
import { replicationPercentilesMs } from "./percentiles.ts";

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

const faultEffect = z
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
  .optional();

const faultFinality = z.strictObject({
  /** The longest time without a new final block that overlaps the fault or starts just after it. */
  gap_ms: z.number(),
  /** Present if that time was unusually long. */
  halt: z
    .strictObject({
      text: z.string(),
      /** The time from the end of the fault to the end of the halt: 0 if the halt ended first, and null if it did not end. */
      recovery_ms: z.number().nullable(),
    })
    .optional(),
});
export type FaultFinality = z.output<typeof faultFinality>;

export const faultSummarySchema = faultEvidenceSchema.extend({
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
  during_fault: faultEffect,
  /** The former name of `during_fault`, and the only one in older summaries. */
  meanwhile: faultEffect,
  /** The effect on final blocks, for a chain or a replicated log. Absent in older summaries. */
  finality: faultFinality.optional(),
  /** For a start at a block: the height at which the fault took effect, which can be above `height.seen`. */
  effective_height: z.int().optional(),
  /** The measurements of the affected links, for link faults. */
  measured: z.array(linkOutcome).optional(),
});

export const linksSummarySchema = z.strictObject({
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
});
