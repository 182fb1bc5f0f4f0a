import { z } from "zod";
import { promqlSchema, traitsOf } from "./promql.ts";
import { replicationSchema } from "./replication.ts";
import { durationSchema, sizeSchema } from "./units.ts";

const tracesSchema = z
  .strictObject({
    sample: z
      .number()
      .positive()
      .max(1)
      .default(0.01)
      .meta({ description: "Share of the operations that are traced.", unit: "ratio" }),
  })
  .meta({ description: "Traces of sampled operations across driver and members, kept by Jaeger." });

/** The `observe` section: what watches a run. Everything is off unless asked for. */
export const observeSchema = z
  .strictObject({
    prometheus: z
      .boolean()
      .default(false)
      .meta({ description: "Scrape network, conductor, collector and containers with Prometheus." }),
    collector: z.boolean().optional().meta({
      description:
        "Deploy the OpenTelemetry collector, which passes the drivers' metrics to Prometheus. By default it comes with `prometheus: true` and with expressions on these metrics. Traces and `goose` always use it.",
    }),
    charts: z
      .record(z.string().min(1).max(100), promqlSchema)
      .optional()
      .meta({
        description: "Charts of the report by title: expressions of Prometheus, which is deployed for them.",
        examples: [{ "Commits a second": "sum by (pod) (rate(commits_total[10s]))" }],
      }),
    logs: z
      .boolean()
      .optional()
      .meta({ description: "Keep what members write, up to 64 MiB. Objectives on log lines do so anyway." }),
    traces: tracesSchema.optional(),
    replication: replicationSchema.optional(),
    goose: z
      .boolean()
      .default(false)
      .meta({ description: "Drivers also send metrics under Keramik's names (`goose_*`), for its dashboards." }),
    grafana: z
      .boolean()
      .default(false)
      .meta({ description: "Show Prometheus in Grafana; only where its image can be pulled." }),
    retention: durationSchema({ min: "10m", max: "8760h" })
      .prefault("24h")
      .meta({ description: "How long metrics and traces are kept." }),
    storage: sizeSchema({ min: "256Mi", max: "1Ti" }).prefault("2Gi").meta({
      description: "Volume of Prometheus and of Jaeger each; the oldest metrics go before it is full.",
    }),
    ingress: z
      .string()
      .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)+$/, {
        error: "a host name is lower-case labels joined by dots",
      })
      .max(200)
      .optional()
      .meta({
        description: "Domain below which the pages are served where the cluster has an ingress class.",
        examples: ["kv.example.org"],
      }),
  })
  .prefault({})
  .meta({ description: "What watches the run: metrics, traces and where they are shown, and how writes spread." });

export type Observe = z.output<typeof observeSchema>;

/** The parts of an experiment that say what Prometheus is asked. */
export interface Asking {
  readonly objectives: readonly { readonly promql?: string | undefined }[];
  readonly faults: readonly { readonly when?: object | undefined }[];
  readonly observe: Pick<Observe, "charts">;
}

/** The expressions that objectives, faults and charts ask for, each once. */
export const expressionsOf = ({ objectives, faults, observe }: Asking): string[] => [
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
  traitsOf(expression).selectors.some(
    ({ name, targetMatchers }) =>
      name === undefined ||
      collectedMetrics.test(name) ||
      /collector|telemetry|orrery-driver/.test(targetMatchers.join()) ||
      (/^(up$|scrape_)/.test(name) && targetMatchers.length === 0),
  );
