import { stringify } from "yaml";
import { scrapeIntervalMs, scrapeTimeoutMs } from "../../schema/results/telemetry-files.ts";
import type { ScrapeJob } from "./names.ts";

const tokenFile = "/var/run/secrets/kubernetes.io/serviceaccount/token";

/**
 * Returns the Prometheus configuration, with one job for each kind of pod and three jobs for the kubelets.
 *
 * Pods are discovered through the cluster's DNS, and nodes through the conductor. Debian's build of Prometheus lacks
 * Kubernetes service discovery, and this way Prometheus needs no permission to read pods.
 *
 * @param namespace The namespace of the pods. Container metrics from other namespaces are dropped.
 * @param nodes The URL of the list of kubelets, in the format of Prometheus's HTTP service discovery
 */
export function prometheusConfig(namespace: string, jobs: readonly ScrapeJob[], nodes: string): string {
  return stringify(
    {
      global: { scrape_interval: `${scrapeIntervalMs / 1000}s`, scrape_timeout: `${scrapeTimeoutMs / 1000}s` },
      scrape_configs: [
        ...jobs.map((job) => podJob(namespace, job)),
        ...containerJobs(namespace, nodes),
        nodesJob(nodes),
      ],
    },
    { lineWidth: 0, aliasDuplicateObjects: false },
  );
}

/**
 * Returns the job that scrapes the pods behind a Service port. The first segment of a pod's DNS name becomes the `pod`
 * label.
 */
function podJob(namespace: string, { name, service, portName, path, container, honorLabels }: ScrapeJob) {
  return {
    job_name: name,
    metrics_path: path,
    ...(honorLabels === undefined ? {} : { honor_labels: true }),
    dns_sd_configs: [
      {
        names: [`_${portName}._tcp.${service}.${namespace}.svc.cluster.local`],
        type: "SRV",
        refresh_interval: "5s",
      },
    ],
    relabel_configs: [
      { source_labels: ["__address__"], regex: "([^.]+)\\..*", target_label: "pod" },
      ...(container === undefined ? [] : [{ target_label: "container", replacement: container }]),
    ],
  };
}

const memoryGauges = "container_memory_(.*_bytes|rss|cache|swap|mapped_file)";

/**
 * Returns the jobs that scrape each kubelet's cAdvisor for the namespace's containers and for the whole node
 * (`id="/"`).
 *
 * cAdvisor timestamps its samples. Rates need these timestamps, but Prometheus never marks such series stale, so the
 * memory of a killed container would be added to that of its replacement for five minutes. A second job therefore reads
 * the memory gauges without the timestamps, and stores them under the name of the first.
 */
function containerJobs(namespace: string, nodes: string) {
  const cadvisor = { metrics_path: "/metrics/cadvisor", ...kubeletScrapeSettings(nodes) };
  const ours = { source_labels: ["namespace", "id"], separator: ";", regex: `${namespace};.*|;/`, action: "keep" };
  const memory = { source_labels: ["__name__"], regex: memoryGauges };
  return [
    { job_name: "containers", ...cadvisor, metric_relabel_configs: [ours, { ...memory, action: "drop" }] },
    {
      job_name: "container-memory",
      ...cadvisor,
      honor_timestamps: false,
      metric_relabel_configs: [ours, { ...memory, action: "keep" }, { target_label: "job", replacement: "containers" }],
    },
  ];
}

/** Returns the job that scrapes each node's CPU and memory usage from its kubelet. */
function nodesJob(nodes: string) {
  return {
    job_name: "nodes",
    metrics_path: "/metrics/resource",
    ...kubeletScrapeSettings(nodes),
    metric_relabel_configs: [{ source_labels: ["__name__"], regex: "node_.*|scrape_error", action: "keep" }],
  };
}

/**
 * Returns the common settings for scraping kubelets. Most kubelets use self-signed certificates, so TLS verification is
 * disabled.
 */
const kubeletScrapeSettings = (nodes: string) => ({
  scheme: "https",
  authorization: { credentials_file: tokenFile },
  tls_config: { insecure_skip_verify: true },
  // Refresh often: the first request fails if the conductor starts after Prometheus, and container metrics are missing
  // until the next one.
  http_sd_configs: [{ url: nodes, refresh_interval: "5s" }],
});
