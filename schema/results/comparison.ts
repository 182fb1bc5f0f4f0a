import { z } from "zod";
import { metricKinds } from "../objectives/metric-names.ts";
import { reasonSchema } from "./summary.ts";

/** The format version of comparison.json. Changes to the format only add fields. */
export const comparisonVersion = "orrery/comparison/v1";
/** Version of a stored baseline. */
export const baselineVersion = "orrery/baseline/v1";

/** The data that comparisons keep for a run: one value per metric, and the conditions that compared runs must share. */
export const runRecordSchema = z.strictObject({
  experiment: z.string(),
  run: z.string(),
  /** ISO 8601 UTC; null when unknown. */
  started: z.iso.datetime().nullable(),
  /**
   * The value of each metric, in the unit of its kind. Null if it was too bad to measure, such as a failover that never
   * finished.
   */
  values: z.record(z.string(), z.number().nullable()),
  /** The metrics for which the run had nothing to measure. Older records have the best value in `values` instead. */
  unmeasured: z.array(z.string()).optional(),
  /**
   * The number of completed operations in the measure phase, by name. `writes` counts all write operations, and
   * `replication` counts the writes whose replication was tracked. `replication.<member>` counts those of other members.
   */
  operations: z.record(z.string(), z.int().min(0)),
  /** The operations that mostly failed, although no objective allows that. Absent in older records. */
  failing: z.array(z.string()).optional(),
  /** The properties that failed the run with a violation that no metric counts; absent if there are none. */
  violated: z.array(z.string()).optional(),
  /** The preferred direction of each metric that a PromQL or log objective defines. Absent if there are none. */
  expressions: z.record(z.string(), z.enum(["lower", "higher"])).optional(),
  /** The conditions that must be equal for a comparison to be meaningful, as JSON strings by path. */
  conditions: z.record(z.string(), z.string()),
  /** The conditions that should be equal but are not required to be, in the same format. */
  surroundings: z.record(z.string(), z.string()),
  /** The digest or reference of each image. Images are usually what differs between the compared runs. */
  images: z.record(z.string(), z.string()),
});
export type RunRecord = z.output<typeof runRecordSchema>;

const runReferenceSchema = z.strictObject({ experiment: z.string(), run: z.string() });

const sideSchema = z.strictObject({
  /** Name of the stored baseline; absent for runs. */
  name: z.string().optional(),
  runs: z.array(runReferenceSchema),
  /** The image references of these runs, by image name. An image has several if the runs differ. */
  images: z.record(z.string(), z.array(z.string())),
});

/** The distribution of one metric over the runs of one side. A value is null if it was too bad to measure. */
const spreadSchema = z.strictObject({
  runs: z.int(),
  median: z.number().nullable(),
  min: z.number().nullable(),
  max: z.number().nullable(),
});

/**
 * The possible results for one metric. `worse` and `better`: the difference is significant and reaches the threshold.
 * `no-worse`: a regression that reaches the threshold is ruled out. `unclear`: neither applies. `shown`: the metric is
 * only displayed, for the reason in `why`.
 */
export const metricOutcomes = ["worse", "unclear", "no-worse", "better", "shown"] as const;
export type MetricOutcome = (typeof metricOutcomes)[number];

const metricComparisonSchema = z.strictObject({
  metric: z.string(),
  kind: z.enum(metricKinds),
  better: z.enum(["lower", "higher"]),
  finding: z.enum(metricOutcomes),
  /** The reason why the metric was not evaluated, or was evaluated without a statistical test. */
  why: z.string().optional(),
  /** Present if a percentile is not evaluated for lack of operations: how many a run needs, and the fewest that one had. */
  operations: z.strictObject({ needed: z.int(), fewest: z.int() }).optional(),
  baseline: spreadSchema,
  candidate: spreadSchema,
  /** The Hodges-Lehmann shift in the metric's unit, or null if it is unbounded. */
  difference: z.number().nullable(),
  /** The scale of `change`, `interval` and `threshold`: a fraction of the baseline, or the metric's unit. */
  scale: z.enum(["relative", "absolute"]),
  /**
   * The change from baseline to candidate. 0.1 means 10 % more or 0.1 more, depending on `scale`. Null if unbounded.
   */
  change: z.number().nullable(),
  /** The confidence interval of `change`, or null if there are too few runs. A null bound is infinite. */
  interval: z.strictObject({ low: z.number().nullable(), high: z.number().nullable() }).nullable(),
  /** The smallest worsening that counts as a regression. */
  threshold: z.number(),
  /** The fraction of run pairs in which the candidate's value is higher, minus the fraction in which it is lower. */
  cliffs_delta: z.number(),
  /** The two-sided Mann-Whitney p-value, before and after correction for the number of evaluated metrics. */
  p: z.number(),
  p_corrected: z.number(),
  /**
   * The estimated number of additional runs per side that would resolve an unclear result. Null if the result is clear,
   * or if no practical number would resolve it.
   */
  more_runs: z.int().nullable(),
});
export type MetricComparison = z.output<typeof metricComparisonSchema>;

/**
 * `invalid` means that nothing was compared, because some runs are invalid or most of the baseline's operations failed.
 */
export const comparisonOutcomes = ["pass", "regression", "inconclusive", "invalid"] as const;
export type ComparisonOutcome = (typeof comparisonOutcomes)[number];

export const comparisonSchema = z.strictObject({
  schema: z.literal(comparisonVersion),
  outcome: z.enum(comparisonOutcomes),
  baseline: sideSchema,
  candidate: sideSchema,
  metrics: z.array(metricComparisonSchema),
  /** The significance level: the probability of reporting any change when nothing changed. */
  alpha: z.number(),
  /** The number of tests that the p-values were corrected for. */
  tests: z.int(),
  /**
   * The number of additional runs per side that would probably resolve all unclear metrics. Null if no metric is
   * unclear, or if no number would suffice.
   */
  more_runs: z.int().nullable(),
  /** The runs that were excluded from the comparison, with the validity checks that they failed. */
  left_out: z.array(
    runReferenceSchema.extend({ side: z.enum(["baseline", "candidate"]), checks: z.array(z.string()) }),
  ),
  /** Caveats about the reliability of the comparison. */
  warnings: z.array(reasonSchema),
});
export type Comparison = z.output<typeof comparisonSchema>;

/**
 * A stored baseline, `baselines/<name>.json`. It holds everything that a comparison needs, so its runs can be deleted.
 */
export const baselineSchema = z.strictObject({
  schema: z.literal(baselineVersion),
  name: z.string(),
  /** The time when the baseline was stored, ISO 8601 UTC. */
  set: z.iso.datetime(),
  runs: z.array(runRecordSchema).min(1),
  /**
   * The latency of successful requests in the measure phase of all runs, by operation. Each is an HDR histogram in µs,
   * as in worker.json.
   */
  latency: z.record(z.string(), z.base64()),
  /** The time series of all operations, averaged over the runs. */
  timeline: z.array(
    z.strictObject({
      /** The offset from the start of the measure phase. Negative during the warm-up. */
      startMs: z.number(),
      widthMs: z.number(),
      /** The scheduled, successful and failed operations per second. */
      offeredRate: z.number(),
      achievedRate: z.number(),
      failedRate: z.number(),
      /** The latency of the operations that completed in this interval, over all runs. Null if none completed. */
      p50Ms: z.number().nullable(),
      p99Ms: z.number().nullable(),
    }),
  ),
});
export type Baseline = z.output<typeof baselineSchema>;
