import { stringify } from "yaml";
import { dataPath, ports } from "./names.ts";

const onAllInterfaces = (port: number) => `0.0.0.0:${port}`;

/**
 * The settings that expose a collector's internal metrics. Jaeger uses them too, because it is built on the collector.
 */
const telemetry = {
  metrics: {
    readers: [{ pull: { exporter: { prometheus: { host: "0.0.0.0", port: ports.collectorMetrics } } } }],
  },
} as const;

const otlp = {
  protocols: {
    grpc: { endpoint: onAllInterfaces(ports.otlpGrpc) },
    http: { endpoint: onAllInterfaces(ports.otlpHttp) },
  },
} as const;

/**
 * Returns the collector's configuration. Metrics stay available for an hour after their last update, so that Prometheus
 * can still scrape the metrics of a driver that has exited.
 *
 * @param settings.memory The container's memory limit, in bytes
 */
export function collectorConfig(settings: { readonly traces: boolean; readonly memory: number }): string {
  const processors = ["memory_limiter", "batch"];
  return stringify({
    extensions: { health_check: { endpoint: onAllInterfaces(ports.health) } },
    receivers: { otlp },
    processors: {
      memory_limiter: {
        check_interval: "1s",
        limit_mib: Math.floor((settings.memory * 0.8) / 2 ** 20),
        spike_limit_mib: Math.floor((settings.memory * 0.2) / 2 ** 20),
      },
      batch: { timeout: "1s" },
    },
    exporters: {
      prometheus: { endpoint: onAllInterfaces(ports.sentMetrics), metric_expiration: "1h" },
      ...(settings.traces ? { otlp_grpc: { endpoint: `jaeger:${ports.otlpGrpc}`, tls: { insecure: true } } } : {}),
    },
    service: {
      extensions: ["health_check"],
      telemetry,
      pipelines: {
        metrics: { receivers: ["otlp"], processors, exporters: ["prometheus"] },
        ...(settings.traces ? { traces: { receivers: ["otlp"], processors, exporters: ["otlp_grpc"] } } : {}),
      },
    },
  });
}

/**
 * Returns Jaeger's configuration, which stores spans in Badger on its volume.
 *
 * @param retention How long spans are kept, e.g. `86400s`
 */
export function jaegerConfig(retention: string): string {
  const store = "spans";
  return stringify({
    extensions: {
      healthcheckv2: { use_v2: true, http: { endpoint: onAllInterfaces(ports.health) } },
      jaeger_query: { storage: { traces: store }, http: { endpoint: onAllInterfaces(ports.jaeger) } },
      jaeger_storage: {
        backends: {
          [store]: {
            badger: {
              directories: { keys: `${dataPath}/keys`, values: `${dataPath}/values` },
              ephemeral: false,
              ttl: { spans: retention },
            },
          },
        },
      },
    },
    receivers: { otlp: { protocols: { grpc: otlp.protocols.grpc } } },
    processors: { batch: { timeout: "1s" } },
    exporters: { jaeger_storage_exporter: { trace_storage: store } },
    service: {
      extensions: ["jaeger_storage", "jaeger_query", "healthcheckv2"],
      telemetry,
      pipelines: { traces: { receivers: ["otlp"], processors: ["batch"], exporters: ["jaeger_storage_exporter"] } },
    },
  });
}
