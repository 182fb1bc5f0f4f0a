import { z } from "zod";
import { durationSchema, sizeSchema } from "../units.ts";
import { analyzePromql, promqlSchema } from "./promql.ts";
import { replicationSchema } from "./replication.ts";

const tracesSchema = z
  .strictObject({
    sample: z
      .number()
      .positive()
      .max(1)
      .default(0.01)
      .meta({ description: "Fraction of operations to trace.", unit: "ratio" }),
  })
  .meta({ description: "Trace sampled operations across the driver and members, and store the traces in Jaeger." });

/** The `observe` section, which configures the observability of a run. All features are off by default. */
export const observeSchema = z
  .strictObject({
    prometheus: z
      .boolean()
      .default(false)
      .meta({ description: "Scrape the network, conductor, collector and containers with Prometheus." }),
    collector: z.boolean().optional().meta({
      description:
        "Deploy the OpenTelemetry collector, which forwards driver metrics to Prometheus. Enabled by default with `prometheus: true` or when an expression uses these metrics. Traces and `goose` always use it.",
    }),
    charts: z
      .record(z.string().min(1).max(100), promqlSchema)
      .optional()
      .meta({
        description: "Additional report charts, as PromQL expressions by title. Prometheus is deployed for them.",
        examples: [{ "Commits a second": "sum by (pod) (rate(commits_total[10s]))" }],
      }),
    logs: z.boolean().optional().meta({
      description:
        "By default, up to 4 MiB of the log of each container are stored. `true` raises the limit to 64 MiB for all containers together, and `false` stores none. Log objectives and triggers imply `true`.",
    }),
    traces: tracesSchema.optional(),
    replication: replicationSchema.optional(),
    earlierWrites: z.boolean().optional().meta({
      description:
        "Also read back up to 20 keys per worker that earlier runs wrote to the same kv or custom network. `orrery check` enables it unless it is false, which a store whose keys expire needs.",
    }),
    goose: z
      .boolean()
      .default(false)
      .meta({ description: "Also export driver metrics under Keramik's names (`goose_*`), for its dashboards." }),
    grafana: z
      .boolean()
      .default(false)
      .meta({ description: "Deploy Grafana with the Prometheus metrics; requires a cluster that can pull its image." }),
    retention: durationSchema({ min: "10m", max: "8760h" })
      .prefault("24h")
      .meta({ description: "Retention period for metrics and traces." }),
    storage: sizeSchema({ min: "256Mi", max: "1Ti" }).prefault("2Gi").meta({
      description:
        "Size of the Prometheus volume and of the Jaeger volume; the oldest metrics are deleted before the volume is full.",
    }),
    ingress: z
      .string()
      .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)+$/, {
        error: "a host name consists of lower-case labels separated by dots",
      })
      .max(200)
      .optional()
      .meta({
        description: "Base domain for the web UIs, if the cluster has an ingress class.",
        examples: ["kv.example.org"],
      }),
  })
  .prefault({})
  .meta({ description: "Observability for the run: metrics, traces, their UIs, and replication tracking." });

export type Observe = z.output<typeof observeSchema>;

/** The parts of an experiment that can contain PromQL expressions. */
export interface PromqlSources {
  readonly objectives: readonly { readonly promql?: string | undefined }[];
  readonly faults: readonly { readonly when?: object | undefined }[];
  readonly observe: Pick<Observe, "charts">;
}

/** Returns the distinct PromQL expressions of an experiment's objectives, faults and charts. */
export const promqlExpressionsOf = ({ objectives, faults, observe }: PromqlSources): string[] => [
  ...new Set([
    ...objectives.flatMap(({ promql }) => promql ?? []),
    ...faults.flatMap(({ when }) => (when !== undefined && "promql" in when ? String(when.promql) : [])),
    ...Object.values(observe.charts ?? {}),
  ]),
];

/** True if the OpenTelemetry collector is deployed. */
export const hasCollector = ({ prometheus, collector = true, goose, traces }: Observe): boolean =>
  traces !== undefined || (prometheus && (collector || goose));

/** The metrics that drivers send to the collector, and the collector's own. */
const collectedMetrics = /^(orrery_operation_|db_client_|nodejs_eventloop_delay_|goose_|otelcol_|target_info$)/;

/** True if an expression may read a metric that reaches Prometheus through the collector, or the state of its targets. */
export const readsCollector = (expression: string): boolean =>
  analyzePromql(expression).selectors.some(
    ({ name, targetMatchers }) =>
      name === undefined ||
      collectedMetrics.test(name) ||
      /collector|telemetry|orrery-driver/.test(targetMatchers.join()) ||
      (/^(up$|scrape_)/.test(name) && targetMatchers.length === 0),
  );
