import { z } from "zod";

/** The format versions of a run's telemetry files. PromQL objectives are evaluated from `metrics.json`. */
export const tracesVersion = "orrery/traces/v1";
export const metricsVersion = "orrery/metrics/v1";

const attribute = z.union([z.string(), z.number(), z.boolean()]);

const spanSchema = z.strictObject({
  id: z.string(),
  /** Null for the root span of a trace, and if the parent was not stored. */
  parent: z.string().nullable(),
  /** `orrery-driver`, or the service name of a member. */
  service: z.string(),
  operation: z.string(),
  /** Unix microseconds on the clock of the node that created the span. */
  startUs: z.number(),
  durationUs: z.number().min(0),
  failed: z.boolean(),
  attributes: z.record(z.string(), attribute),
});

/** `traces.json`: operations that were sampled, oldest first; at most {@link maxStoredTraces}. */
export const tracesFileSchema = z.strictObject({
  schema: z.literal(tracesVersion),
  run: z.string(),
  traces: z.array(z.strictObject({ id: z.string(), spans: z.array(spanSchema).min(1) })),
});
export type TracesFile = z.output<typeof tracesFileSchema>;
export type Span = z.output<typeof spanSchema>;

/** The maximum number of traces stored for one run. */
export const maxStoredTraces = 200;

const scrapeTimes = z.array(z.number());

/** The origin of the samples that one selector of an expression reads. Times are scrape times in Unix milliseconds. */
const inputSchema = z.strictObject({
  selector: z.string(),
  /** The members that the selector can match; empty if it reads other targets only, such as kubelets. */
  members: z.array(
    z.strictObject({
      pod: z.string(),
      /** Successful scrapes. */
      scrapes: scrapeTimes,
      /** Scrapes that failed or timed out. */
      failures: scrapeTimes,
      /** Scrapes in which the selector matched a number. */
      samples: scrapeTimes,
    }),
  ),
  /** Samples from other targets, by their `pod` label, which may be empty. */
  others: z.array(z.strictObject({ pod: z.string(), samples: scrapeTimes })),
  /** Metrics of the members whose names resemble the selector's; present if no member has a metric of that name. */
  similarNames: z.array(z.string()).optional(),
});

/** The data for evaluating the objectives on one PromQL expression. */
const evaluationSchema = z.strictObject({
  expression: z.string(),
  /** The expression was evaluated at the start of the run and then at this interval. */
  stepMs: z.number().positive(),
  /** Points are at evaluation times. A native histogram is recorded as NaN. */
  series: z.array(
    z.strictObject({
      labels: z.record(z.string(), z.string()),
      points: z.array(z.tuple([z.number(), z.union([z.number(), z.enum(["+Inf", "-Inf", "NaN"])])])),
    }),
  ),
  inputs: z.array(inputSchema),
  /** The error of a query that failed; `series` and `inputs` are empty then. */
  problem: z.string().optional(),
});
export type Evaluation = z.output<typeof evaluationSchema>;

/** `metrics.json`: the pod and node metrics that Prometheus recorded during the run. */
export const metricsFileSchema = z.strictObject({
  schema: z.literal(metricsVersion),
  run: z.string(),
  /** The interval between two points. */
  stepMs: z.number().positive(),
  series: z.array(
    z.strictObject({
      /**
       * The series name, such as `pod_cpu_cores`, whose last word is the unit. For an objective or a chart, this is the
       * expression.
       */
      name: z.string(),
      /** Labels of the series, e.g. `{pod: "kv-0"}`. */
      labels: z.record(z.string(), z.string()),
      /**
       * Pairs of a time and a value. The time is that of the latest scrape behind the value, in Unix milliseconds on
       * the cluster's clock. NaN is omitted, and only expressions can be infinite. Files without `evaluations` have
       * evaluation times instead.
       */
      points: z.array(z.tuple([z.number(), z.union([z.number(), z.enum(["+Inf", "-Inf"])])])),
    }),
  ),
  /** One entry per PromQL expression of an objective. Absent in older results, which are evaluated from `series`. */
  evaluations: z.array(evaluationSchema).optional(),
});

/** The scrape interval, which is also the step of `series`. */
export const scrapeIntervalMs = 5_000;
export const scrapeTimeoutMs = 4_000;

/** A regular expression for the names of the jobs that scrape the members of a system. */
export const memberJobPattern = (system: string): string => `${system}(-[0-9]+)?`;

/**
 * The name of the series that reports, per pod, whether the member's application metrics could be scraped (1) or not
 * (0).
 */
export const membersScrapedSeries = "members_read";

export type MetricsFile = z.output<typeof metricsFileSchema>;
