import type { Observe } from "../../schema/observe/observe.ts";
import { addresses, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { SizedVolume } from "../kubernetes/stored-data.ts";
import { collectorConfig, jaegerConfig } from "./collector-config.ts";
import { grafanaFiles } from "./dashboards.ts";
import { collector, configPath, dataPath, ports, prometheusUrl, type ScrapeJob } from "./names.ts";
import { type Part, partSelector, type Scope } from "./part.ts";
import { prometheusConfig } from "./prometheus-config.ts";

const mebibyte = 2 ** 20;

/** Volumes of the parts that keep what they saw. */
export const observedVolumes = ({ prometheus, traces, storage }: Observe): SizedVolume[] =>
  [...(prometheus ? ["prometheus"] : []), ...(traces === undefined ? [] : ["jaeger"])].map((set) => ({
    field: "observe.storage",
    bytes: storage,
    claim: dataVolume,
    set,
  }));

/** Seconds in the words of both Prometheus and the collector. */
const seconds = (milliseconds: number): string => `${Math.round(milliseconds / 1000)}s`;

const kubeletPort = 10_250;

const podsOf = ({ experiment }: Scope, part: string) => pods(partSelector(experiment, part));

/** Clients of a part's pages: the API server's proxy and, where there is an ingress, whatever serves it. */
function viewers({ target, observe }: Scope) {
  const ingress = observe.ingress !== undefined && target.ingressClass !== undefined;
  return [addresses(target.apiServerCidr), ...(ingress ? [{ namespaceSelector: {} }] : [])];
}

/**
 * Prometheus: its retention is by time, and by four fifths of its volume so that compaction has room.
 *
 * @param nodesUrl Where the list of kubelets is
 */
export function planPrometheus(scope: Scope, jobs: readonly ScrapeJob[], nodesUrl: string): Part {
  const { observe, namespace } = scope;
  return {
    name: "prometheus",
    args: [
      `--config.file=${configPath}/prometheus.yml`,
      `--storage.tsdb.path=${dataPath}`,
      `--storage.tsdb.retention.time=${seconds(observe.retention)}`,
      `--storage.tsdb.retention.size=${Math.floor(observe.storage * 0.8)}B`,
      `--web.listen-address=0.0.0.0:${ports.prometheus}`,
    ],
    files: { "prometheus.yml": prometheusConfig(namespace.name, jobs, nodesUrl) },
    ports: { http: ports.prometheus },
    probe: { path: "/-/ready", port: ports.prometheus },
    cpu: 0.1,
    memory: 512 * mebibyte,
    storage: observe.storage,
    ingress: [
      { from: viewers(scope), ports: tcp(ports.prometheus) },
      ...(observe.grafana ? [{ from: [podsOf(scope, "grafana")], ports: tcp(ports.prometheus) }] : []),
    ],
    egress: [
      toDns,
      { ports: tcp(kubeletPort) }, // the nodes, whose addresses nobody knows beforehand
      ...jobs.map((job) => ({ to: [pods({ ...job.selector })], ports: tcp(job.port) })),
    ],
  };
}

/** The collector: OTLP in, from every pod of the experiment; traces go on to Jaeger, metrics wait for Prometheus. */
export function planCollector(scope: Scope): Part {
  const { prometheus, traces } = scope.observe;
  const memory = 256 * mebibyte;
  return {
    name: collector,
    args: [`--config=file:${configPath}/collector.yaml`],
    environment: { GOMEMLIMIT: String(Math.floor(memory * 0.8)) },
    files: { "collector.yaml": collectorConfig({ traces: traces !== undefined, memory }) },
    ports: {
      "otlp-grpc": ports.otlpGrpc,
      "otlp-http": ports.otlpHttp,
      metrics: ports.collectorMetrics,
      sent: ports.sentMetrics,
    },
    probe: { path: "/", port: ports.health },
    cpu: 0.05,
    memory,
    ingress: [
      { from: [{ podSelector: {} }], ports: tcp(ports.otlpGrpc, ports.otlpHttp) },
      ...(prometheus
        ? [{ from: [podsOf(scope, "prometheus")], ports: tcp(ports.collectorMetrics, ports.sentMetrics) }]
        : []),
    ],
    egress: traces === undefined ? [] : [toDns, { to: [podsOf(scope, "jaeger")], ports: tcp(ports.otlpGrpc) }],
  };
}

/** Jaeger: spans on its volume for as long as the retention, then gone. */
export function planJaeger(scope: Scope): Part {
  const { observe } = scope;
  const memory = 768 * mebibyte;
  return {
    name: "jaeger",
    args: [`--config=file:${configPath}/jaeger.yaml`],
    environment: { GOMEMLIMIT: String(Math.floor(memory * 0.8)) },
    files: { "jaeger.yaml": jaegerConfig(seconds(observe.retention)) },
    ports: { http: ports.jaeger, "otlp-grpc": ports.otlpGrpc },
    probe: { path: "/status", port: ports.health },
    cpu: 0.1,
    memory,
    storage: observe.storage,
    ingress: [
      { from: [podsOf(scope, collector)], ports: tcp(ports.otlpGrpc) },
      { from: viewers(scope), ports: tcp(ports.jaeger) },
    ],
    egress: [],
  };
}

/** Grafana: anonymous and read-only, with the dashboards of this folder over Prometheus. */
export function planGrafana(scope: Scope): Part {
  return {
    name: "grafana",
    args: [],
    environment: {
      GF_PATHS_PROVISIONING: configPath,
      GF_PATHS_DATA: dataPath,
      GF_AUTH_ANONYMOUS_ENABLED: "true",
      GF_AUTH_ANONYMOUS_ORG_ROLE: "Viewer",
      GF_AUTH_DISABLE_LOGIN_FORM: "true",
      GF_ANALYTICS_REPORTING_ENABLED: "false",
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false",
    },
    files: grafanaFiles(prometheusUrl(scope.namespace.name)),
    ports: { http: ports.grafana },
    probe: { path: "/api/health", port: ports.grafana },
    cpu: 0.1,
    memory: 512 * mebibyte, // the least that Grafana's manual asks for
    ingress: [{ from: viewers(scope), ports: tcp(ports.grafana) }],
    egress: [toDns, { to: [podsOf(scope, "prometheus")], ports: tcp(ports.prometheus) }],
  };
}
