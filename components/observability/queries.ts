import { memberJobPattern, membersScrapedSeries } from "../../schema/results/telemetry-files.ts";
import type { Series } from "../../schema/systems/system.ts";

/**
 * Returns a query that yields 1 for each member whose metrics were scraped successfully. The scrape jobs are named
 * after the system.
 */
export const membersScrapedQuery = (system: string) => ({
  name: membersScrapedSeries,
  query: `max by (pod) (up{job=~"${memberJobPattern(system)}"})`,
});

const containers = 'container!="",container!="POD"';

/** The series that every experiment records: the resource usage of its pods and nodes. */
export const usageSeries: readonly Series[] = [
  {
    name: "pod_cpu_cores",
    title: "CPU by pod",
    unit: "short",
    query: `sum by (pod) (rate(container_cpu_usage_seconds_total{${containers}}[30s]))`,
    label: "pod",
  },
  {
    name: "pod_cpu_throttled_ratio",
    title: "Throttled share of the time, by pod",
    unit: "percentunit",
    query: `sum by (pod) (rate(container_cpu_cfs_throttled_seconds_total{${containers}}[30s]))`,
    label: "pod",
  },
  {
    name: "pod_memory_bytes",
    title: "Memory by pod",
    unit: "bytes",
    query: `sum by (pod) (container_memory_working_set_bytes{${containers}})`,
    label: "pod",
  },
  {
    name: "pod_received_bytes_per_second",
    title: "Received by pod",
    unit: "Bps",
    query: 'sum by (pod) (rate(container_network_receive_bytes_total{pod!=""}[30s]))',
    label: "pod",
  },
  {
    name: "node_cpu_cores",
    title: "Cores in use by node",
    unit: "short",
    query: "sum by (node) (rate(node_cpu_usage_seconds_total[30s]))",
    label: "node",
  },
  {
    name: "node_memory_bytes",
    title: "Memory in use by node",
    unit: "bytes",
    query: "sum by (node) (node_memory_working_set_bytes)",
    label: "node",
  },
];
