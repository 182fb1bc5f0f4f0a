import type { Observe } from "../../schema/observe/observe.ts";
import { ingressControllerOf } from "../kubernetes/ingress.ts";
import { ipRange, pods, tcp, toDns } from "../kubernetes/network-policy.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import type { SizedVolume } from "../kubernetes/stored-data.ts";
import { collectorConfig, jaegerConfig } from "./collector-config.ts";
import { grafanaFiles, homeDashboardPath } from "./dashboards.ts";
import { collectorName, configPath, dataPath, ports, prometheusUrl, type ScrapeJob } from "./names.ts";
import { type ObservabilityScope, type ObservabilityService, observabilitySelector } from "./observability-service.ts";
import { prometheusConfig } from "./prometheus-config.ts";

const mebibyte = 2 ** 20;

/** Returns the volumes of Prometheus and Jaeger, if they are enabled. */
export const observabilityVolumes = ({ prometheus, traces, storage }: Observe): SizedVolume[] =>
  [...(prometheus ? ["prometheus"] : []), ...(traces === undefined ? [] : ["jaeger"])].map((set) => ({
    field: "observe.storage",
    bytes: storage,
    claim: dataVolume,
    set,
  }));

/** Formats a duration as whole seconds, in a syntax that both Prometheus and the collector accept. */
const formatWholeSeconds = (milliseconds: number): string => `${Math.round(milliseconds / 1000)}s`;

const kubeletPort = 10_250;

const podsOf = ({ experiment }: ObservabilityScope, part: string) => pods(observabilitySelector(experiment, part));

/**
 * Returns the NetworkPolicy peers that may access a web UI: the API server's proxy and, if there is an Ingress, the
 * ingress controller in any namespace.
 */
function webUiClients({ target, observe }: ObservabilityScope) {
  return [ipRange(target.apiServerCidr), ...(observe.ingress === undefined ? [] : ingressControllerOf(target))];
}

/**
 * Plans Prometheus. Retention is limited by time, and to 80% of the volume to leave space for compaction.
 *
 * @param nodesUrl The URL of the list of kubelets
 */
export function planPrometheus(
  scope: ObservabilityScope,
  jobs: readonly ScrapeJob[],
  nodesUrl: string,
): ObservabilityService {
  const { observe, namespace } = scope;
  return {
    name: "prometheus",
    args: [
      `--config.file=${configPath}/prometheus.yml`,
      `--storage.tsdb.path=${dataPath}`,
      `--storage.tsdb.retention.time=${formatWholeSeconds(observe.retention)}`,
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
      { from: webUiClients(scope), ports: tcp(ports.prometheus) },
      ...(observe.grafana ? [{ from: [podsOf(scope, "grafana")], ports: tcp(ports.prometheus) }] : []),
    ],
    egress: [
      toDns,
      { ports: tcp(kubeletPort) }, // Node addresses are not known in advance.
      ...jobs.map((job) => ({ to: [pods({ ...job.selector })], ports: tcp(job.port) })),
    ],
  };
}

/**
 * Plans the collector. It receives OTLP from every pod of the experiment, forwards traces to Jaeger and exposes metrics
 * to Prometheus.
 */
export function planCollector(scope: ObservabilityScope): ObservabilityService {
  const { prometheus, traces } = scope.observe;
  const memory = 256 * mebibyte;
  return {
    name: collectorName,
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

/** Plans Jaeger, which stores spans on its volume for the retention period. */
export function planJaeger(scope: ObservabilityScope): ObservabilityService {
  const { observe } = scope;
  const memory = 768 * mebibyte;
  return {
    name: "jaeger",
    args: [`--config=file:${configPath}/jaeger.yaml`],
    environment: { GOMEMLIMIT: String(Math.floor(memory * 0.8)) },
    files: { "jaeger.yaml": jaegerConfig(formatWholeSeconds(observe.retention)) },
    ports: { http: ports.jaeger, "otlp-grpc": ports.otlpGrpc },
    probe: { path: "/status", port: ports.health },
    cpu: 0.1,
    memory,
    storage: observe.storage,
    ingress: [
      { from: [podsOf(scope, collectorName)], ports: tcp(ports.otlpGrpc) },
      { from: webUiClients(scope), ports: tcp(ports.jaeger) },
    ],
    egress: [],
  };
}

/** Plans Grafana with anonymous read-only access, the built-in dashboards, and Prometheus as its data source. */
export function planGrafana(scope: ObservabilityScope): ObservabilityService {
  return {
    name: "grafana",
    args: [],
    environment: {
      GF_PATHS_PROVISIONING: configPath,
      GF_PATHS_DATA: dataPath,
      GF_AUTH_ANONYMOUS_ENABLED: "true",
      GF_AUTH_ANONYMOUS_ORG_ROLE: "Viewer",
      GF_AUTH_DISABLE_LOGIN_FORM: "true",
      // Without the login form, the API would still accept the default account admin:admin.
      GF_AUTH_BASIC_ENABLED: "false",
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true",
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: homeDashboardPath(scope.hasBlocks === true),
      GF_ANALYTICS_REPORTING_ENABLED: "false",
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false",
    },
    files: grafanaFiles(prometheusUrl(scope.namespace.name)),
    ports: { http: ports.grafana },
    probe: { path: "/api/health", port: ports.grafana },
    cpu: 0.1,
    memory: 512 * mebibyte, // The minimum that Grafana's documentation recommends.
    ingress: [{ from: webUiClients(scope), ports: tcp(ports.grafana) }],
    egress: [toDns, { to: [podsOf(scope, "prometheus")], ports: tcp(ports.prometheus) }],
  };
}
