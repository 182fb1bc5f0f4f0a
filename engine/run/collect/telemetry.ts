import { setTimeout as delay } from "node:timers/promises";
import type { KubeConfig } from "@kubernetes/client-node";
import { z } from "zod";
import { ports } from "../../../components/observability/names.ts";
import { messageOf, RunFailure } from "../../../schema/errors.ts";
import type { Experiment } from "../../../schema/experiment.ts";
import {
  maxStoredTraces,
  type Span,
  type TracesFile,
  tracesFileSchema,
  tracesVersion,
} from "../../../schema/results/telemetry-files.ts";
import { sendProxiedRequest } from "../../network/cluster/proxied-request.ts";
import { collectMetrics, type ObservedRun } from "./metrics.ts";

/** Sends a GET request to Prometheus or Jaeger and returns the parsed response. */
export type TelemetryClient = (service: "prometheus" | "jaeger", path: string) => Promise<unknown>;

/**
 * Returns a client that reaches Prometheus and Jaeger in a namespace through the API server. It throws a RunFailure for
 * any status other than 200.
 */
export function createTelemetryClient(config: KubeConfig, namespace: string): TelemetryClient {
  return async (service, path) => {
    const place = { namespace, kind: "services", name: service, port: ports[service] } as const;
    const { status, body } = await sendProxiedRequest(config, place, { path: `/${path}` });
    if (status !== 200) {
      throw new RunFailure(`${service} answered ${status} for ${path}: ${body.toString().slice(0, 300)}`);
    }
    return JSON.parse(body.toString()) as unknown;
  };
}

/**
 * Fetches a run's metrics and traces, and returns them as file contents by file name. A file that cannot be fetched is
 * omitted with a warning, which makes the run invalid if its objectives need that file.
 *
 * @param pauseMs The delay between trace queries. Traces take about three seconds to get from a driver to Jaeger's
 * store.
 */
export async function collectTelemetryFiles(
  client: TelemetryClient,
  experiment: Pick<Experiment, "observe" | "network" | "objectives" | "faults">,
  run: ObservedRun,
  warn: (text: string) => void,
  pauseMs = 1_500,
): Promise<Record<string, string>> {
  const { observe } = experiment;
  const files: Record<string, string> = {};
  const keep = async (file: string, fetchContent: () => Promise<unknown>, indent = 1) => {
    try {
      files[file] = `${JSON.stringify(await fetchContent(), null, indent)}\n`;
    } catch (error) {
      warn(`${file} was not saved: ${messageOf(error)}`);
    }
  };
  if (observe.traces !== undefined) await keep("traces.json", () => fetchTraces(client, run, pauseMs));
  if (observe.prometheus) {
    const query = (path: string) => client("prometheus", path);
    await keep("metrics.json", () => collectMetrics(query, experiment, run, warn, pauseMs / 3), 0);
  }
  return files;
}

/** The fields that Orrery reads from Jaeger's response. See `structuredResponse` in Jaeger's cmd/query/app. */
const jaegerResponseSchema = z.object({
  data: z.array(
    z.object({
      traceID: z.string(),
      spans: z.array(
        z.object({
          spanID: z.string(),
          operationName: z.string(),
          processID: z.string(),
          startTime: z.number(),
          duration: z.number(),
          references: z.array(z.object({ refType: z.string(), spanID: z.string() })),
          tags: z.array(z.object({ key: z.string(), value: z.unknown() })),
        }),
      ),
      processes: z.record(z.string(), z.object({ serviceName: z.string() })),
    }),
  ),
});
type JaegerTrace = z.output<typeof jaegerResponseSchema>["data"][number];

/** Fetches a run's traces, polling until two consecutive responses have the same number of spans. */
async function fetchTraces(
  client: TelemetryClient,
  { run, window }: ObservedRun,
  pauseMs: number,
): Promise<TracesFile> {
  const query = new URLSearchParams({
    service: "orrery-driver",
    limit: String(maxStoredTraces),
    start: String(Math.floor(window.fromMs * 1000)),
    end: String(Math.ceil((window.toMs + 60_000) * 1000)),
  });
  let traces: JaegerTrace[] = [];
  for (let attempt = 0; attempt < 10; attempt += 1) {
    const before = spanCount(traces);
    traces = jaegerResponseSchema.parse(await client("jaeger", `api/traces?${query}`)).data;
    if (traces.length > 0 && spanCount(traces) === before) break;
    await delay(pauseMs);
  }
  const kept = traces.map((trace) => ({ id: trace.traceID, spans: spansOf(trace) }));
  const byStart = kept.sort((left, right) => (left.spans[0]?.startUs ?? 0) - (right.spans[0]?.startUs ?? 0));
  return tracesFileSchema.parse({ schema: tracesVersion, run, traces: byStart });
}

const spanCount = (traces: readonly JaegerTrace[]): number =>
  traces.reduce((count, { spans }) => count + spans.length, 0);

/**
 * Returns the spans of a trace, sorted by start time. A span whose parent is missing from the trace gets a null parent.
 */
function spansOf({ spans, processes }: JaegerTrace): Span[] {
  const ids = new Set(spans.map(({ spanID }) => spanID));
  return spans
    .map((span) => {
      const parent = span.references.find(({ refType, spanID }) => refType === "CHILD_OF" && ids.has(spanID));
      const attributes = Object.fromEntries(
        span.tags.flatMap(({ key, value }) => (isPrimitive(value) ? [[key, value]] : [])),
      );
      return {
        id: span.spanID,
        parent: parent?.spanID ?? null,
        service: processes[span.processID]?.serviceName ?? "",
        operation: span.operationName,
        startUs: span.startTime,
        durationUs: span.duration,
        failed: attributes.error === true || attributes["otel.status_code"] === "ERROR",
        attributes,
      };
    })
    .sort((left, right) => left.startUs - right.startUs);
}

const isPrimitive = (value: unknown): value is string | number | boolean =>
  typeof value === "string" || typeof value === "number" || typeof value === "boolean";
