import { describe, expect, test } from "vitest";
import { parse } from "yaml";
import { imagesOf } from "../../../../components/images.ts";
import { configPath } from "../../../../components/observability/names.ts";
import type { Experiment } from "../../../../schema/experiment.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { runSpecSchema } from "../../../../schema/run/spec.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import { loadExample } from "../../../support/experiments.ts";
import { objectsOf } from "../../../support/graph.ts";

const experiment = await loadExample("kv", "kv-observed.yaml");
const observing = (observe: Partial<typeof experiment.observe>): typeof experiment => ({
  ...experiment,
  observe: { prometheus: false, goose: false, grafana: false, retention: 3_600_000, storage: 2 ** 30, ...observe },
});
const fullyObserved = observing({ prometheus: true, grafana: true, traces: { sample: 0.5 } });
const fullGraph = await sampleGraph(fullyObserved, { run: "a" });
const objects = objectsOf(fullGraph);

/** Returns the data of a ConfigMap from the deployment with all observability features enabled. */
const dataOf = (name: string) => (objects.get(`ConfigMap ${name}`)?.data ?? {}) as Record<string, string>;

interface WithTemplate {
  readonly template: {
    readonly spec: {
      readonly containers: readonly { readonly env: readonly { readonly name: string; readonly value?: string }[] }[];
      readonly volumes: readonly { readonly configMap?: { readonly items: { key: string; path: string }[] } }[];
    };
  };
}
/** Returns the pod spec from an object's pod template. */
function podOf(from: ReadonlyMap<string, Record<string, unknown>>, key: string): WithTemplate["template"]["spec"] {
  const object = from.get(key);
  if (object === undefined) throw new Error(`there is no ${key}`);
  return (object.spec as WithTemplate).template.spec;
}

type Rule = { readonly ports: { readonly port: number }[]; readonly from?: unknown; readonly to?: unknown };
interface Policy {
  readonly podSelector: { readonly matchLabels?: Record<string, string> };
  readonly ingress?: Rule[];
  readonly egress?: Rule[];
}

/** Returns the ports on which both the egress and the ingress policies let application `from` connect to `to`. */
function openPorts(policies: readonly Policy[], from: string, to: string): number[] {
  const rules = (pod: string, side: "ingress" | "egress", other: string) =>
    policies
      .filter((policy) => policy.podSelector.matchLabels?.["app.kubernetes.io/name"] === pod)
      .flatMap((policy) => policy[side] ?? [])
      .filter((rule) => mentions(rule[side === "ingress" ? "from" : "to"], other))
      .flatMap((rule) => rule.ports.map(({ port }) => port));
  const ingressPorts = rules(to, "ingress", from);
  return [...new Set(rules(from, "egress", to).filter((port) => ingressPorts.includes(port)))].sort((a, b) => a - b);
}

function mentions(peers: unknown, pod: string): boolean {
  const text = JSON.stringify(peers ?? []);
  return text.includes(`"app.kubernetes.io/name":"${pod}"`) || text.includes('{"podSelector":{}}');
}

describe("the observability stack", () => {
  test("adds no objects or images unless it is enabled", async () => {
    const kinds = [...objectsOf(await sampleGraph(observing({}), { run: "a" })).keys()];
    expect(kinds.filter((key) => /prometheus|jaeger|collector|grafana/.test(key))).toEqual([]);
    expect(imagesOf(observing({}), false)).toEqual(["kv", "shell", "driver"]);
  });

  test.each([
    [{ prometheus: true }, ["otel-collector", "prometheus"]],
    [{ prometheus: true, collector: false }, ["prometheus"]],
    [{ traces: { sample: 1 } }, ["jaeger", "otel-collector"]],
    [{ prometheus: true, grafana: true }, ["grafana", "otel-collector", "prometheus"]],
  ])("with the settings %j deploys %j", async (observe, names) => {
    const graph = await sampleGraph(observing(observe), { run: "a" });
    const sets = [...objectsOf(graph).keys()].filter((key) => key.startsWith("StatefulSet") && !key.endsWith(" kv"));
    expect(sets.map((key) => key.split(" ")[1]).sort()).toEqual(names);
    expect(imagesOf(observing(observe), false).slice(3).sort()).toEqual(names);
  });

  test("has the same number of objects for any number of members and workers", async () => {
    const network = { ...fullyObserved.network, replicas: 9 };
    const large = await sampleGraph(
      { ...fullyObserved, network, workload: { ...experiment.workload, workers: 64 } },
      { run: "a" },
    );
    expect(large.map((resource) => resource.urn)).toEqual(fullGraph.map((resource) => resource.urn));
  });

  test("shares no cluster-scoped objects between two experiments", async () => {
    const clusterWide = (all: ReadonlyMap<string, unknown>) =>
      [...all.keys()].filter((key) => key.startsWith("ClusterRole"));
    expect(clusterWide(objects)).toHaveLength(4);
    const other = clusterWide(objectsOf(await sampleGraph({ ...fullyObserved, name: "other" })));
    expect(other.filter((key) => objects.has(key))).toEqual([]);
  });

  test("has ClusterRoles that only allow reading nodes and their metrics", () => {
    const roles = [...objects].filter(([key]) => key.startsWith("ClusterRole "));
    expect(roles.map(([, role]) => role.rules)).toEqual([
      [{ apiGroups: [""], resources: ["nodes/metrics"], verbs: ["get"] }],
      [{ apiGroups: [""], resources: ["nodes"], verbs: ["get", "list"] }],
    ]);
  });

  test("changes the pod template when its configuration changes", async () => {
    const template = async (retention: number) => {
      const graph = objectsOf(await sampleGraph(observing({ traces: { sample: 1 }, retention })));
      return JSON.stringify(graph.get("StatefulSet jaeger")?.spec);
    };
    expect(await template(3_600_000)).toBe(await template(3_600_000));
    expect(await template(3_600_000)).not.toBe(await template(7_200_000));
  });
});

test("NetworkPolicies allow only the required traffic between the components", () => {
  const policies = fullGraph
    .filter((resource) => resource.type.endsWith(":NetworkPolicy"))
    .map((resource) => resource.inputs.spec as Policy);
  const flows: [string, string, number[]][] = [
    ["driver", "otel-collector", [4318]],
    ["kv", "otel-collector", [4318]],
    ["otel-collector", "jaeger", [4317]],
    ["prometheus", "otel-collector", [8888, 8889]],
    ["prometheus", "kv", [8080]],
    ["prometheus", "conductor", [8070]],
    ["grafana", "prometheus", [9090]],
    ["grafana", "jaeger", []],
    ["kv", "prometheus", []],
    ["driver", "jaeger", []],
  ];
  expect(flows.map(([from, to]) => [from, to, openPorts(policies, from, to)])).toEqual(flows);
});

test("Prometheus scrapes the network's members, the conductor, the collector and the kubelets", () => {
  const { scrape_configs } = parse(dataOf("prometheus")["prometheus.yml"] ?? "") as {
    scrape_configs: { job_name: string; dns_sd_configs?: { names: string[] }[]; http_sd_configs?: { url: string }[] }[];
  };
  expect(
    scrape_configs.map((job) => [job.job_name, job.dns_sd_configs?.[0]?.names[0] ?? job.http_sd_configs?.[0]?.url]),
  ).toEqual([
    ["kv", "_http._tcp.kv.orrery-kv-observed.svc.cluster.local"],
    ["conductor", "_http._tcp.conductor.orrery-kv-observed.svc.cluster.local"],
    ["collector", "_metrics._tcp.otel-collector.orrery-kv-observed.svc.cluster.local"],
    ["telemetry", "_sent._tcp.otel-collector.orrery-kv-observed.svc.cluster.local"],
    ["containers", "http://conductor.orrery-kv-observed.svc.cluster.local:8070/v1/nodes"],
    ["container-memory", "http://conductor.orrery-kv-observed.svc.cluster.local:8070/v1/nodes"],
    ["nodes", "http://conductor.orrery-kv-observed.svc.cluster.local:8070/v1/nodes"],
  ]);
});

test("Prometheus ignores cAdvisor's timestamps for memory gauges, so that a killed container's gauges are marked stale", () => {
  const { scrape_configs: jobs } = parse(dataOf("prometheus")["prometheus.yml"] ?? "") as {
    scrape_configs: {
      metrics_path: string;
      honor_timestamps?: boolean;
      metric_relabel_configs: Record<string, string>[];
    }[];
  };
  const timestampsOf = (metric: string) =>
    jobs
      .filter(({ metrics_path }) => metrics_path === "/metrics/cadvisor")
      .filter(
        ({ metric_relabel_configs: [, rule] }) =>
          new RegExp(`^(${rule?.regex})$`).test(metric) === (rule?.action === "keep"),
      )
      .map(({ honor_timestamps = true }) => honor_timestamps);
  expect(timestampsOf("container_memory_working_set_bytes")).toEqual([false]);
  expect(timestampsOf("container_cpu_usage_seconds_total")).toEqual([true]);
});

test("removing the collector leaves the volume claims of members and Prometheus unchanged", async () => {
  const claimsOf = async (collector: boolean) =>
    (await sampleGraph(observing({ prometheus: true, collector }))).flatMap(({ urn, inputs }) => {
      const claims = (inputs.spec as { volumeClaimTemplates?: unknown[] } | undefined)?.volumeClaimTemplates ?? [];
      return claims.map((claim) => [urn, claim]);
    });
  const before = await claimsOf(true);
  expect(before).toHaveLength(2);
  expect(await claimsOf(false)).toEqual(before);
});

test("drivers and members receive the collector endpoint and the trace sampling ratio", async () => {
  const graph = objectsOf(await sampleGraph(observing({ traces: { sample: 0.25 } }), { run: "a" }));
  for (const [key, service] of [
    ["Job run-a", "orrery-driver"],
    ["StatefulSet kv", "orrery-kv"],
  ] as const) {
    const [container] = podOf(graph, key).containers;
    expect(Object.fromEntries(container?.env.map(({ name, value }) => [name, value]) ?? [])).toMatchObject({
      OTEL_SERVICE_NAME: service,
      OTEL_EXPORTER_OTLP_ENDPOINT: "http://otel-collector.orrery-kv-observed.svc.cluster.local:4318",
      OTEL_TRACES_SAMPLER_ARG: "0.25",
    });
  }
});

test("the run spec includes the collector endpoint, and enables Keramik's Goose metrics only on request", async () => {
  const specOf = async (observe: Partial<Experiment["observe"]>) => {
    const data = objectsOf(await sampleGraph(observing(observe), { run: "a" })).get("ConfigMap run-a")?.data;
    return runSpecSchema.parse(JSON.parse((data as Record<string, string>)["spec.json"] ?? "")).telemetry;
  };
  const endpoint = "http://otel-collector.orrery-kv-observed.svc.cluster.local:4318";
  expect(await specOf({})).toBeUndefined();
  expect(await specOf({ prometheus: true })).toEqual({ endpoint, sampleRatio: 0, gooseMetrics: false });
  expect(await specOf({ traces: { sample: 0.5 }, goose: true })).toEqual({
    endpoint,
    sampleRatio: 0.5,
    gooseMetrics: true,
  });
});

test("exposes the web UIs on subdomains only if the cluster has an ingress class", async () => {
  const withIngress = { ...fullyObserved, observe: { ...fullyObserved.observe, ingress: "kv.example.org" } };
  const ingressOf = async (ingressClass?: string) =>
    objectsOf(await sampleGraph(withIngress, ingressClass === undefined ? {} : { target: { ingressClass } })).get(
      "Ingress observability",
    );
  expect(await ingressOf()).toBeUndefined();
  const { rules, ingressClassName } = ((await ingressOf("nginx"))?.spec ?? {}) as {
    ingressClassName: string;
    rules: { host: string }[];
  };
  expect(ingressClassName).toBe("nginx");
  expect(rules.map(({ host }) => host)).toEqual(
    ["prometheus", "jaeger", "grafana"].map((page) => `${page}.kv.example.org`),
  );
});

test("every configuration file has a valid ConfigMap key, and every key is mounted", () => {
  for (const part of ["prometheus", "otel-collector", "jaeger", "grafana"]) {
    const keys = Object.keys(dataOf(part));
    const items = podOf(objects, `StatefulSet ${part}`).volumes.flatMap((volume) => volume.configMap?.items ?? []);
    expect(items.map(({ key }) => key).sort()).toEqual(keys.sort());
    expect(keys.every((key) => /^[-._a-zA-Z0-9]+$/.test(key))).toBe(true);
  }
});

test("each Grafana dashboard is a separate file, and no panel has an empty query", () => {
  const dashboards = Object.entries(dataOf("grafana")).filter(([key]) => key.endsWith(".json"));
  expect(dashboards.map(([key]) => key).sort()).toEqual(
    ["chain", "dht", "kv", "mesh", "quorum", "run"].map((system) => `dashboards.orrery-${system}.json`),
  );
  for (const [, text] of dashboards) {
    const { panels } = JSON.parse(text) as { panels: { targets: { expr: string }[] }[] };
    expect(panels.length).toBeGreaterThan(3);
    for (const panel of panels) expect(panel.targets.every(({ expr }) => expr !== "")).toBe(true);
  }
});

describe("Grafana", () => {
  const settingsOf = (from: typeof objects) =>
    Object.fromEntries(
      podOf(from, "StatefulSet grafana").containers[0]?.env.map(({ name, value }) => [name, value]) ?? [],
    );

  test("has only anonymous viewers, and neither creates nor accepts its default account", () => {
    expect(settingsOf(objects)).toMatchObject({
      GF_AUTH_ANONYMOUS_ORG_ROLE: "Viewer",
      GF_AUTH_DISABLE_LOGIN_FORM: "true",
      GF_AUTH_BASIC_ENABLED: "false",
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true",
    });
  });

  test("draws panels in steps of Prometheus's scrape interval", () => {
    const { datasources } = parse(dataOf("grafana")["datasources.prometheus.yaml"] ?? "");
    const { global } = parse(dataOf("prometheus")["prometheus.yml"] ?? "");
    expect([datasources[0].jsonData.timeInterval, global.scrape_interval]).toEqual(["5s", "5s"]);
  });

  test.each([
    ["kv-observed.yaml", "Run"],
    ["quorum.yaml", "Chain"],
    ["evm-stack.yaml", "Chain"],
  ])("of %s has the dashboard %s as its home page", async (file, title) => {
    const loaded = await loadExperiment(`examples/${file}`, {
      "observe.prometheus": "true",
      "observe.grafana": "true",
    });
    const deployed = objectsOf(await sampleGraph(loaded.experiment));
    const mounted = podOf(deployed, "StatefulSet grafana").volumes.flatMap(({ configMap }) => configMap?.items ?? []);
    const home = settingsOf(deployed).GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH;
    const key = mounted.find(({ path }) => `${configPath}/${path}` === home)?.key ?? "";
    expect(JSON.parse(Object(deployed.get("ConfigMap grafana")?.data)[key]).title).toBe(title);
  });
});

test("Prometheus enables none of its APIs that change data or stop it", () => {
  const [container] = podOf(objects, "StatefulSet prometheus").containers;
  const flags = Object(container).args.filter((flag: string) => flag.startsWith("--web."));
  expect(flags).toEqual(["--web.listen-address=0.0.0.0:9090"]);
});
