import * as k8s from "@pulumi/kubernetes";
import * as pulumi from "@pulumi/pulumi";
import { hasCollector } from "../../schema/observe/observe.ts";
import { notAwaited } from "../kubernetes/await.ts";
import { grantInCluster } from "../kubernetes/cluster-role.ts";
import { labelsOf } from "../kubernetes/labels.ts";
import { createNetworkPolicy, type PodTraffic, pods, tcp } from "../kubernetes/network-policy.ts";
import type { NetworkHandle, ScrapeTarget } from "../network-handle.ts";
import type { TelemetryHandle } from "../telemetry.ts";
import { collectorName, ports, type ScrapeJob } from "./names.ts";
import { planCollector, planGrafana, planJaeger, planPrometheus } from "./observability-plan.ts";
import {
  createObservabilityService,
  type ObservabilityArgs,
  type ObservabilityScope,
  observabilitySelector,
} from "./observability-service.ts";

/**
 * The observability stack: an OpenTelemetry collector, Jaeger for traces, Prometheus for metrics, and Grafana. Only the
 * services that the experiment enables are deployed.
 *
 * For each service, it creates a single-pod StatefulSet, a ConfigMap, a Service and a NetworkPolicy. For Prometheus, it
 * also creates a ServiceAccount and the permissions to list nodes and read their metrics (five objects), and one
 * NetworkPolicy per scrape job. The count does not depend on the number of members.
 * Cost: Prometheus 0.1 cores, 512 MiB; collector 0.05 cores, 256 MiB; Jaeger 0.1 cores, 768 MiB; Grafana 0.1 cores, 512
 * MiB; a volume of `observe.storage` each for Prometheus and Jaeger.
 *
 * ```ts
 * const observability = new Observability("observability", {experiment: "kv", observe, namespace, target}, {provider});
 * observability.telemetry?.endpoint; // http://otel-collector.orrery-kv.svc.cluster.local:4318
 * observability.scrape(network, conductor);
 * ```
 */
export class Observability extends pulumi.ComponentResource {
  /** The collector that receives telemetry, or undefined if none is deployed. */
  readonly telemetry: TelemetryHandle | undefined;
  readonly #scope: ObservabilityScope;
  readonly #ready: pulumi.Resource[] = [];

  constructor(name: string, args: ObservabilityArgs, opts?: pulumi.ComponentResourceOptions) {
    super("orrery:observability:Observability", name, {}, opts);
    const { observe } = args;
    this.#scope = { ...args, name, parent: this };
    if (observe.traces !== undefined)
      this.#ready.push(createObservabilityService(this.#scope, planJaeger(this.#scope)));
    if (hasCollector(observe)) this.#ready.push(createObservabilityService(this.#scope, planCollector(this.#scope)));
    this.telemetry = hasCollector(observe) ? telemetryOf(args) : undefined;
    createIngress(this.#scope);
    this.registerOutputs({ endpoint: this.telemetry?.endpoint });
  }

  /** The resources that must be ready before a run starts. */
  get ready(): readonly pulumi.Resource[] {
    return this.#ready;
  }

  /**
   * Deploys Prometheus to scrape the network, the conductor, the collector and the kubelets. Does nothing if Prometheus
   * is disabled.
   */
  scrape(network: Pick<NetworkHandle, "system" | "scrapeTargets">, conductor: Conductor): void {
    const { observe, experiment, isAwaited } = this.#scope;
    if (!observe.prometheus) return;
    const jobs: ScrapeJob[] = [
      ...network.scrapeTargets.map((target, index) => ({ ...target, name: jobName(network.system, index) })),
      { ...conductor.scrapeTarget, name: "conductor" },
      ...(hasCollector(observe) ? collectorJobs(experiment) : []),
    ];
    for (const job of jobs) allowScraping(this.#scope, job);
    const rights = createAccount(this.#scope, conductor);
    const prometheus = planPrometheus(this.#scope, jobs, `${conductor.url}/v1/nodes`);
    this.#ready.push(createObservabilityService(this.#scope, { ...prometheus, ...rights }));
    if (isAwaited) allowConductorQueries(this.#scope, conductor);
    if (observe.grafana) this.#ready.push(createObservabilityService(this.#scope, planGrafana(this.#scope)));
  }
}

/** The subset of the `Conductor` component that observability uses. */
interface Conductor {
  readonly url: string;
  readonly account: pulumi.Output<string>;
  readonly scrapeTarget: ScrapeTarget;
  readonly allow: (resource: string, egress: PodTraffic["egress"]) => void;
}

const jobName = (system: string, index: number): string => (index === 0 ? system : `${system}-${index}`);

function telemetryOf({ experiment, namespace, observe }: ObservabilityArgs): TelemetryHandle {
  return {
    endpoint: pulumi.output(`http://${collectorName}.${namespace.name}.svc.cluster.local:${ports.otlpHttp}`),
    sampleRatio: observe.traces?.sample ?? 0,
    port: ports.otlpHttp,
    podSelector: observabilitySelector(experiment, collectorName),
  };
}

/**
 * Returns the collector's two scrape jobs: one for its internal metrics, and one for the metrics that drivers and
 * members sent to it.
 */
function collectorJobs(experiment: string): ScrapeJob[] {
  const pod = { selector: observabilitySelector(experiment, collectorName), service: collectorName, path: "/metrics" };
  return [
    { ...pod, name: "collector", portName: "metrics", port: ports.collectorMetrics },
    { ...pod, name: "telemetry", portName: "sent", port: ports.sentMetrics, honorLabels: true },
  ];
}

/**
 * Allows Prometheus to scrape the pods of a job. The component that owns the pods defines the rest of their traffic.
 */
function allowScraping({ name, experiment, namespace, parent }: ObservabilityScope, job: ScrapeJob): void {
  const prometheus = observabilitySelector(experiment, "prometheus");
  createNetworkPolicy(
    `${name}-read-${job.name}`,
    {
      namespace: namespace.created,
      labels: prometheusLabels(experiment),
      selector: { ...job.selector },
      ingress: [{ from: [pods(prometheus)], ports: tcp(job.port) }],
      egress: [],
    },
    { parent },
  );
}

/** Allows the conductor to query Prometheus, to evaluate the PromQL expressions of objectives and faults. */
function allowConductorQueries(
  { name, experiment, namespace, parent }: ObservabilityScope,
  conductor: Conductor,
): void {
  const selector = observabilitySelector(experiment, "prometheus");
  conductor.allow("to-prometheus", [{ to: [pods(selector)], ports: tcp(ports.prometheus) }]);
  const ingress = [{ from: [pods(conductor.scrapeTarget.selector)], ports: tcp(ports.prometheus) }];
  const labels = prometheusLabels(experiment);
  createNetworkPolicy(
    `${name}-ask-prometheus`,
    { namespace: namespace.created, labels, selector, ingress, egress: [] },
    { parent },
  );
}

const prometheusLabels = (instance: string) => labelsOf({ instance, name: "prometheus", component: "observability" });

/**
 * Creates Prometheus's ServiceAccount, lets it read node metrics, and lets the conductor list nodes. Neither gets
 * `nodes/proxy`, which would allow running commands in every pod of a node. Cluster-scoped objects are named after the
 * namespace, so that experiments do not share them.
 */
function createAccount(scope: ObservabilityScope, conductor: Conductor) {
  const { name, experiment, namespace, parent } = scope;
  const metadata = { name: "prometheus", namespace: namespace.created, labels: prometheusLabels(experiment) };
  const { metadata: accountMetadata } = new k8s.core.v1.ServiceAccount(
    `${name}-prometheus-account`,
    { metadata, automountServiceAccountToken: false },
    { parent },
  );
  const reader = { apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] };
  const lister = { apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] };
  return {
    account: accountMetadata.name,
    dependsOn: [
      grantClusterPermission(scope, "metrics-reader", reader, accountMetadata.name),
      grantClusterPermission(scope, "node-lister", lister, conductor.account),
    ],
  };
}

/** Grants a cluster-wide permission to one ServiceAccount of the namespace. */
function grantClusterPermission(
  { name, experiment, namespace, parent }: ObservabilityScope,
  right: string,
  rule: k8s.types.input.rbac.v1.PolicyRule,
  account: pulumi.Output<string>,
): pulumi.Resource {
  const metadata = { name: `${namespace.name}-${right}`, labels: prometheusLabels(experiment) };
  return grantInCluster(
    `${name}-${right}`,
    metadata,
    rule,
    { name: account, namespace: namespace.created },
    { parent },
  );
}

/** Exposes each web UI as a subdomain of the experiment's domain, if the cluster has an ingress controller. */
function createIngress({ name, experiment, namespace, target, observe, parent }: ObservabilityScope): void {
  const { ingress: domain } = observe;
  const pages = [
    ...(observe.prometheus ? (["prometheus"] as const) : []),
    ...(observe.traces === undefined ? [] : (["jaeger"] as const)),
    ...(observe.grafana ? (["grafana"] as const) : []),
  ];
  if (domain === undefined || target.ingressClass === undefined || pages.length === 0) return;
  new k8s.networking.v1.Ingress(
    `${name}-pages`,
    {
      metadata: {
        name: "observability",
        namespace: namespace.created,
        labels: labelsOf({ instance: experiment, name: "pages", component: "observability" }),
        annotations: notAwaited, // Assigning an address can take minutes, and runs do not need one.
      },
      spec: {
        ingressClassName: target.ingressClass,
        rules: pages.map((page) => {
          const backend = { service: { name: page, port: { number: ports[page] } } };
          return { host: `${page}.${domain}`, http: { paths: [{ path: "/", pathType: "Prefix", backend }] } };
        }),
      },
    },
    { parent },
  );
}
