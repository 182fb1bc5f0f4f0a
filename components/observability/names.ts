import type { ScrapeTarget } from "../network-handle.ts";

/** The ports of the observability services. User-facing ports are the upstream defaults. */
export const ports = {
  prometheus: 9090,
  jaeger: 16_686,
  grafana: 3000,
  otlpGrpc: 4317,
  otlpHttp: 4318,
  /**
   * Prometheus scrapes the collector's internal metrics from this port, and the metrics that it received from
   * `sentMetrics`.
   */
  collectorMetrics: 8888,
  sentMetrics: 8889,
  health: 13_133,
} as const;

/** The name of the collector's Service, StatefulSet and image. The other services are named after their programs. */
export const collectorName = "otel-collector";

/** Returns the URL of Prometheus inside the cluster. */
export const prometheusUrl = (namespace: string): string =>
  `http://prometheus.${namespace}.svc.cluster.local:${ports.prometheus}`;

/** The mount path of the configuration in each observability container. */
export const configPath = "/etc/orrery";
export const dataPath = "/data";

/** A Prometheus scrape job: a named scrape target. */
export interface ScrapeJob extends ScrapeTarget {
  readonly name: string;
  /**
   * True if labels in the samples override the target's labels, because they identify the pod that sent the samples to
   * the collector.
   */
  readonly honorLabels?: true;
}
