import { z } from "zod";

/** Version of the files an observed run leaves besides its own results. Objectives on expressions rest on `metrics.json`. */
export const tracesVersion = "orrery/traces/v1";
export const metricsVersion = "orrery/metrics/v1";

const attribute = z.union([z.string(), z.number(), z.boolean()]);

const spanSchema = z.strictObject({
  id: z.string(),
  /** Null for the first span of a trace, and where the parent was not kept. */
  parent: z.string().nullable(),
  /** `orrery-driver`, or the service name of a member. */
  service: z.string(),
  operation: z.string(),
  /** Microseconds since 1970, on the clock of the node the span was made on. */
  startUs: z.number(),
  durationUs: z.number().min(0),
  failed: z.boolean(),
  attributes: z.record(z.string(), attribute),
});

/** `traces.json`: operations that were sampled, oldest first; at most {@link tracesKept}. */
export const tracesFileSchema = z.strictObject({
  schema: z.literal(tracesVersion),
  run: z.string(),
  traces: z.array(z.strictObject({ id: z.string(), spans: z.array(spanSchema).min(1) })),
});
export type TracesFile = z.output<typeof tracesFileSchema>;
export type Span = z.output<typeof spanSchema>;

/** Most traces that are kept of a run. */
export const tracesKept = 200;

const scrapeTimes = z.array(z.number());

/** The origin of the samples that one selector of an expression reads. Times are scrape times, ms since 1970. */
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

/** The data that objectives on one expression are judged by. */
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

/** `metrics.json`: what Prometheus saw of pods and nodes during the run. */
export const metricsFileSchema = z.strictObject({
  schema: z.literal(metricsVersion),
  run: z.string(),
  /** Distance of two points. */
  stepMs: z.number().positive(),
  series: z.array(
    z.strictObject({
      /** Name, e.g. `pod_cpu_cores`; the unit is the last word. Of an objective or a chart it is the expression. */
      name: z.string(),
      /** Labels of the series, e.g. `{pod: "kv-0"}`. */
      labels: z.record(z.string(), z.string()),
      /**
       * The time of the latest scrape behind the value, in ms since 1970 on the cluster's clock, and the value. NaN is left
       * out, and only expressions can be infinite. Files without `evaluations` have evaluation times instead.
       */
      points: z.array(z.tuple([z.number(), z.union([z.number(), z.enum(["+Inf", "-Inf"])])])),
    }),
  ),
  /** One for each expression of an objective; absent in older results, which are judged by `series`. */
  evaluations: z.array(evaluationSchema).optional(),
});

/** The scrape interval, which is also the step of `series`. */
export const evaluationMs = 5_000;
export const scrapeTimeoutMs = 4_000;

/** A regular expression for the names of the jobs that scrape the members of a system. */
export const memberJobs = (system: string): string => `${system}(-[0-9]+)?`;

/** Name of the series that tells by pod which members' own metrics could be read: 1, or 0. */
export const membersRead = "members_read";

export type MetricsFile = z.output<typeof metricsFileSchema>;
