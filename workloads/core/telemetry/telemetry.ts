import { setTimeout as sleep } from "node:timers/promises";
import { OTLPMetricExporter } from "@opentelemetry/exporter-metrics-otlp-proto";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { MeterProvider, PeriodicExportingMetricReader } from "@opentelemetry/sdk-metrics";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { ATTR_SERVICE_NAME } from "@opentelemetry/semantic-conventions";
import { log } from "../../../nodes/shared/log.ts";
import { messageOf } from "../../../schema/errors.ts";
import type { WorkerResult } from "../../../schema/results/run-files.ts";
import type { LoadObserver, StartSpan } from "../load.ts";
import { combineObservers } from "../observers.ts";
import { reportExportResults } from "./export-results.ts";
import { GooseMetrics } from "./goose.ts";
import { DriverMetrics } from "./metrics.ts";
import type { TelemetryTask } from "./task.ts";
import { createSpanStarter } from "./traces.ts";

/** The export timeout, from the standard OpenTelemetry variable. A batch that takes longer is dropped. */
const exportTimeoutMs = Number(process.env.OTEL_EXPORTER_OTLP_TIMEOUT ?? 5_000);
/** The SDK requires an export interval that is at least as long as the timeout. */
const metricsEveryMs = exportTimeoutMs;
/** The timeout for the final flush. Data that is not sent by then counts as lost. */
const flushTimeoutMs = 2 * exportTimeoutMs;
/** The number of spans per batch. It is small so that encoding a batch does not block the event loop for long. */
const maxBatchSpans = 256;
const maxQueuedSpans = 4_096;

/** Exports one worker's OpenTelemetry data to a collector. */
export interface Telemetry {
  readonly observer: LoadObserver;
  readonly beginSpan: StartSpan;
  /**
   * Flushes the remaining data and returns the export statistics. It never throws, and takes at most 10 s by default.
   */
  finish(): Promise<NonNullable<WorkerResult["telemetry"]>>;
}

/**
 * Starts exporting metrics and traces over OTLP/HTTP. The load never waits for the collector, and an unavailable
 * collector affects only the counts that {@link Telemetry.finish} returns.
 */
export function startTelemetry(task: TelemetryTask): Telemetry {
  const result = {
    spans: { made: 0, exported: 0, lost: 0 },
    metricExports: { succeeded: 0, failed: 0 },
    lastError: null as string | null,
  };
  const noteSpans = (spans: readonly unknown[], error?: Error): void => {
    result.spans.exported += error === undefined ? spans.length : 0;
    result.lastError = error === undefined ? result.lastError : messageOf(error);
  };
  const noteMetrics = (_: unknown, error?: Error): void => {
    result.metricExports[error === undefined ? "succeeded" : "failed"] += 1;
    result.lastError = error === undefined ? result.lastError : messageOf(error);
  };
  const { tracers, meters } = createProviders(task, noteSpans, noteMetrics);
  const metrics = new DriverMetrics(meters.getMeter("orrery-driver"), task);
  const { gooseMetrics } = task.spec.telemetry;
  const beginSpan = createSpanStarter(tracers.getTracer("orrery-driver"), task);
  return {
    observer: gooseMetrics ? combineObservers(metrics, new GooseMetrics(meters.getMeter("simulate"), task)) : metrics,
    beginSpan: (departure) => {
      const span = beginSpan(departure);
      result.spans.made += span === undefined ? 0 : 1;
      return span;
    },
    finish: async () => {
      const ended = Promise.allSettled([tracers.shutdown(), meters.shutdown()]);
      await Promise.race([ended, sleep(flushTimeoutMs, undefined, { ref: false })]);
      metrics.close();
      result.spans.lost = result.spans.made - result.spans.exported;
      if (result.lastError !== null || result.spans.lost > 0) {
        log("warn", "telemetry did not reach the collector; results are not affected", { ...result });
      }
      return structuredClone(result);
    },
  };
}

type ExportListener<Batch> = (batch: Batch, error?: Error) => void;

function createProviders(
  task: TelemetryTask,
  noteSpans: ExportListener<readonly unknown[]>,
  noteMetrics: ExportListener<unknown>,
) {
  const { spec, worker, pod, node } = task;
  const to = (signal: "traces" | "metrics") => ({
    url: `${spec.telemetry.endpoint.replace(/\/$/, "")}/v1/${signal}`,
    timeoutMillis: exportTimeoutMs,
  });
  const resource = resourceFromAttributes({
    [ATTR_SERVICE_NAME]: "orrery-driver",
    "service.instance.id": String(worker),
    "orrery.run": spec.run,
    "orrery.experiment": spec.experiment,
    "k8s.pod.name": pod,
    "k8s.node.name": node,
  });
  const spans = new BatchSpanProcessor({
    exporter: reportExportResults(new OTLPTraceExporter(to("traces")), noteSpans),
    maxExportBatchSize: maxBatchSpans,
    maxQueueSize: maxQueuedSpans,
    scheduledDelayMillis: 500,
    exportTimeoutMillis: exportTimeoutMs + 500,
  });
  const reader = new PeriodicExportingMetricReader({
    exporter: reportExportResults(new OTLPMetricExporter(to("metrics")), noteMetrics),
    exportIntervalMillis: metricsEveryMs,
    exportTimeoutMillis: exportTimeoutMs,
  });
  return {
    tracers: new TracerProvider({ resource, spanProcessors: [spans] }),
    meters: new MeterProvider({ resource, readers: [reader] }),
  };
}
