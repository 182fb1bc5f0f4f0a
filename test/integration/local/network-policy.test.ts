import { spawn } from "node:child_process";
import { once } from "node:events";
import { basename } from "node:path";
import { type KubernetesObject, NetworkingV1Api, type V1PodSpec } from "@kubernetes/client-node";
import { beforeAll, describe, expect, test } from "vitest";
import { apiPort, apiServiceAddress } from "../../../local/cluster/addresses.ts";
import { findInit } from "../../../local/cluster/init.ts";
import { clusterPaths } from "../../../local/cluster/paths.ts";
import { allPids, namespaceOf, readProc } from "../../../local/cluster/processes.ts";
import { loadExperiment } from "../../../schema/load.ts";
import { sampleGraph } from "../../../stacks/sample.ts";
import { targetTraits } from "../../../targets/registry.ts";
import { run } from "../../../toolchain/exec.ts";
import { OrreryHome } from "../../../toolchain/home.ts";
import { cluster as shared } from "../../support/cluster.ts";
import { queryPod } from "../../support/pod-proxy.ts";
import { type Attempt, controlPort, type Port, stubPodScript } from "./stub-pod.ts";
import { create, restrictedNamespace, scriptPodSpec, startCluster, type TestCluster, until } from "./support.ts";

/** Reachable ports by source and destination, such as `{driver: {kv: "tcp 8080"}}`. */
type Traffic = Readonly<Record<string, Readonly<Record<string, string>>>>;

/** The ports of the API server: 443 at its Service address, and 6443 at the node's address. */
const api = "tcp 443, tcp 6443";

/**
 * The traffic that each example needs. Every connection that is not listed must fail. `stranger` is a pod in another
 * namespace that has the same labels as the example's driver. `outside` is an address outside the cluster.
 */
const needed: Readonly<Record<string, Traffic>> = {
  "kv-partition.yaml": {
    conductor: { api, "fault-agent": "tcp 8075", kv: "tcp 8080" },
    driver: { conductor: "tcp 8070", kv: "tcp 8080" },
    kv: { kv: "tcp 7000, udp 8076" },
  },
  "kv-observed.yaml": {
    conductor: { api, kv: "tcp 8080" },
    driver: { conductor: "tcp 8070", kv: "tcp 8080", "otel-collector": "tcp 4318" },
    kv: { kv: "tcp 7000", "otel-collector": "tcp 4318" },
    "otel-collector": { jaeger: "tcp 4317" },
    prometheus: {
      conductor: "tcp 8070",
      kubelet: "tcp 10250",
      kv: "tcp 8080",
      "otel-collector": "tcp 8888, tcp 8889",
    },
  },
  "quorum.yaml": {
    conductor: { api, quorum: "tcp 8545, tcp 8546, tcp 9080" },
    driver: { conductor: "tcp 8070", quorum: "tcp 8545, tcp 8546, tcp 9080", racecourse: "tcp 3000" },
    quorum: { quorum: "tcp 30303, tcp 8545, tcp 9000, udp 30303", "quorum-bootnode": "udp 30301" },
    "quorum-bootnode": { quorum: "udp 30303" },
    racecourse: { quorum: "tcp 8545" },
    stranger: { racecourse: "tcp 3000" }, // This web page must be reachable from any ingress controller.
  },
  "dht.yaml": {
    conductor: { api, dht: "tcp 7070" },
    dht: { dht: "tcp 4001", "dht-bootstrap": "tcp 4001", "dht-database": "tcp 5432" },
    "dht-bootstrap": { dht: "tcp 4001", "dht-database": "tcp 5432" },
    driver: { conductor: "tcp 8070", dht: "tcp 7070", "dht-database": "tcp 5432" },
  },
  "ceramic-anchoring.yaml": {
    bootstrap: { ceramic: "tcp 5101" },
    cas: { ganache: "tcp 8545" },
    ceramic: { cas: "tcp 8081", ceramic: "tcp 4101", ganache: "tcp 8545" },
    conductor: { api, ceramic: "tcp 5101, tcp 7007" },
    driver: { ceramic: "tcp 5101, tcp 7007", conductor: "tcp 8070" },
  },
  "mesh.yaml": {
    conductor: { api, "fault-agent": "tcp 8075", mesh: "tcp 8080" },
    driver: { conductor: "tcp 8070", mesh: "tcp 8080" },
    mesh: { mesh: "tcp 7000, udp 8076", "mesh-coordinator": "tcp 7000" },
  },
};

/** A destination: an address and the ports that it listens on. */
interface Destination {
  readonly role: string;
  readonly address: string;
  readonly ports: readonly Port[];
}

/** A stub pod that replaces one of the example's pods. */
interface StubPod extends Destination {
  readonly namespace: string;
  readonly name: string;
}

interface PolicyPort {
  readonly port: number;
  readonly protocol: string;
}

/** The fields of an example's Kubernetes objects that the tests read. */
interface Rendered extends KubernetesObject {
  readonly metadata: { readonly name: string; readonly namespace?: string };
  readonly spec?: {
    readonly replicas?: number;
    readonly ingress?: readonly { readonly from?: unknown; readonly ports?: readonly PolicyPort[] }[];
    readonly template?: {
      readonly metadata: { readonly labels: Readonly<Record<string, string>> };
      readonly spec: V1PodSpec;
    };
  };
}

const strangers = "strangers";
const kubeletPort = 10_250;

describe.skipIf(!shared.available)("NetworkPolicies on the local cluster", () => {
  let cluster: TestCluster;

  beforeAll(async () => {
    cluster = await startCluster(OrreryHome.fromEnvironment({ ...process.env, ...shared.environment() }));
    await restrictedNamespace(cluster, strangers);
  });

  test.each(Object.keys(needed))("%s: allows the required traffic and blocks all other traffic", async (example) => {
    const objects = await render(example);
    const ports = portsOf(objects);
    await using outside = await startOutside(cluster, ports);
    const namespaces = objects.filter(({ kind }) => kind === "Namespace").map(({ metadata }) => metadata.name);
    try {
      for (const object of objects) {
        if (object.kind === "Namespace") await create(cluster, object);
        if (object.kind === "NetworkPolicy") await create(cluster, forClient(object));
      }
      const pods = await startPods(cluster, objects, ports);
      const destinations: readonly Destination[] = [
        ...pods,
        { role: "outside", address: outside.address, ports },
        { role: "api", address: apiServiceAddress, ports: [{ protocol: "tcp", port: 443 }] },
        { role: "api", address: cluster.nodeAddress, ports: [{ protocol: "tcp", port: apiPort }] },
        { role: "kubelet", address: cluster.nodeAddress, ports: [{ protocol: "tcp", port: kubeletPort }] },
      ];
      // The second replica of a workload only receives connections; it opens none.
      const sources = pods.filter(({ name }) => !name.endsWith("-1"));
      const pollOptions = { timeout: 60_000, interval: 1_000 };
      await expect.poll(() => traffic(cluster, sources, destinations), pollOptions).toEqual(needed[example]);

      // Without the policies every connection succeeds, which shows that the policies blocked the other traffic.
      const networking = cluster.config.makeApiClient(NetworkingV1Api);
      for (const namespace of namespaces) await networking.deleteCollectionNamespacedNetworkPolicy({ namespace });
      const all = describeTraffic(sources.map((from) => [from, attemptsOf(from, destinations)] as const));
      await expect.poll(() => traffic(cluster, sources, destinations), pollOptions).toEqual(all);
    } finally {
      for (const name of namespaces) await cluster.core.deleteNamespace({ name });
      await cluster.core.deleteCollectionNamespacedPod({ namespace: strangers });
    }
  });

  test("policies stay enforced for old and new pods after the controller is killed, and later changes apply", async () => {
    const namespace = "unwatched";
    const ports: Port[] = [{ protocol: "tcp", port: 7000 }];
    const start = async (role: string): Promise<StubPod[]> => {
      const template = { metadata: { labels: { "app.kubernetes.io/name": role } }, spec: { containers: [] } };
      return await startPods(cluster, [{ metadata: { name: role, namespace }, spec: { template } }], ports);
    };
    const denyAll = { podSelector: {}, policyTypes: ["Ingress"] };
    await restrictedNamespace(cluster, namespace);
    try {
      const kind = { apiVersion: "networking.k8s.io/v1", kind: "NetworkPolicy" };
      await create(cluster, { ...kind, metadata: { name: "refuse-all", namespace }, spec: denyAll });
      const before = [...(await start("one")), ...(await start("two"))];
      expect(await traffic(cluster, before, before)).toEqual({});
      await killInside(cluster, "network-policy");
      expect(await traffic(cluster, before, before)).toEqual({});
      const after = [...before, ...(await start("three"))];
      expect(await traffic(cluster, after, after)).toEqual({});
      await cluster.config.makeApiClient(NetworkingV1Api).deleteCollectionNamespacedNetworkPolicy({ namespace });
      await expect
        .poll(() => traffic(cluster, after, after), { timeout: 60_000, interval: 1_000 })
        .toEqual({
          one: { two: "tcp 7000", three: "tcp 7000" },
          two: { one: "tcp 7000", three: "tcp 7000" },
          three: { one: "tcp 7000", two: "tcp 7000" },
        });
    } finally {
      await cluster.core.deleteNamespace({ name: namespace });
    }
  });
});

/** Kills a cluster process by its executable name. Ignores children that it just forked, which have the same name. */
async function killInside({ home }: TestCluster, program: string): Promise<void> {
  const { init } = await findInit(clusterPaths(home));
  const inside = await namespaceOf(init?.pid ?? 0, "pid");
  const parents = new Map<number, string | undefined>();
  for (const pid of await allPids()) {
    const [file = ""] = (await readProc(`${pid}/cmdline`))?.split("\0") ?? [];
    if (basename(file) !== program || (await namespaceOf(pid, "pid")) !== inside) continue;
    parents.set(pid, /^PPid:\t(\d+)$/m.exec((await readProc(`${pid}/status`)) ?? "")?.[1]);
  }
  const found = [...parents].flatMap(([pid, parent]) => (parents.has(Number(parent)) ? [] : pid));
  for (const pid of found) process.kill(pid, "SIGKILL");
  expect(found).toHaveLength(1);
}

/** Returns the example's objects for the local target, including the objects of a run. */
async function render(example: string): Promise<Rendered[]> {
  const { experiment } = await loadExperiment(`examples/${example}`);
  const graph = await sampleGraph(experiment, { run: "sample", target: await targetTraits("local") });
  return graph
    .filter(({ type }) => type.startsWith("kubernetes:"))
    .map(({ name, inputs }) => ({ ...inputs, metadata: { name, ...(inputs.metadata as object) } }) as Rendered);
}

/** Renames `from` to `_from`, because the Kubernetes client uses that name and drops unknown fields. */
function forClient(policy: Rendered): KubernetesObject {
  const ingress = policy.spec?.ingress?.map(({ from, ports }) => ({ _from: from, ports }));
  return { ...policy, spec: { ...policy.spec, ...(ingress === undefined ? {} : { ingress }) } } as KubernetesObject;
}

/** Returns every port that a container of the example exposes or a policy names. Each port is tried on each pod. */
function portsOf(objects: readonly Rendered[]): Port[] {
  const found = objects.flatMap(({ spec }) => [
    ...(spec?.ingress ?? []).flatMap(({ ports = [] }) => ports),
    ...[...(spec?.template?.spec.containers ?? []), ...(spec?.template?.spec.initContainers ?? [])]
      .flatMap(({ ports = [] }) => ports)
      .map(({ containerPort: port, protocol = "TCP" }) => ({ port, protocol })),
  ]);
  const names = new Set(found.map(({ port, protocol }) => `${protocol.toLowerCase()} ${port}`));
  return [...names].sort().map((name) => {
    const [protocol, port] = name.split(" ") as [Port["protocol"], string];
    return { protocol, port: Number(port) };
  });
}

/** Starts a stub pod with the labels of each workload in the example, or two pods if the workload has replicas. */
async function startPods(
  cluster: TestCluster,
  objects: readonly Rendered[],
  ports: readonly Port[],
): Promise<StubPod[]> {
  const wanted = new Map<string, { role: string; namespace: string; labels: Readonly<Record<string, string>> }>();
  for (const { metadata, spec } of objects) {
    if (spec?.template === undefined) continue;
    const { labels } = spec.template.metadata;
    const role = labels["app.kubernetes.io/name"] ?? "";
    const pod = { role, namespace: metadata.namespace ?? "", labels };
    wanted.set(`${role}-0`, pod);
    if ((spec.replicas ?? 1) > 1) wanted.set(`${role}-1`, pod);
    if (role === "driver") {
      const name = `stranger-${labels["app.kubernetes.io/instance"]}`;
      wanted.set(name, { ...pod, role: "stranger", namespace: strangers });
    }
  }
  for (const [name, { namespace, labels }] of wanted) {
    const spec = scriptPodSpec(cluster.image, { script: stubPodScript(ports) });
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { name, namespace, labels: { ...labels } }, spec };
    await create(cluster, pod);
  }
  return await Promise.all(
    [...wanted].map(async ([name, { role, namespace }]) => {
      let address = "";
      await until(`address of ${name}`, async () => {
        address = (await cluster.core.readNamespacedPod({ name, namespace })).status?.podIP ?? "";
        return address !== "";
      });
      await until(`${name} answers`, async () => {
        const response = queryPod(cluster.config, { namespace, pod: name, port: controlPort }, "", []);
        return await response.then(
          () => true,
          () => false, // The pod is not listening yet.
        );
      });
      return { role, namespace, name, address, ports };
    }),
  );
}

/**
 * Returns the connections that a pod tries, which excludes its own address. The `stranger` pod tries only other pods,
 * because no policy protects the remaining destinations from it.
 */
const attemptsOf = (from: StubPod, destinations: readonly Destination[]): (Attempt & { readonly role: string })[] =>
  destinations
    .filter(
      (destination) => destination.address !== from.address && (from.role !== "stranger" || "namespace" in destination),
    )
    .flatMap(({ role, address, ports }) => ports.map((port) => ({ role, address, ...port })));

/** Tries every port of every destination from every pod, and returns the traffic that succeeded. */
async function traffic(
  cluster: TestCluster,
  pods: readonly StubPod[],
  destinations: readonly Destination[],
): Promise<Traffic> {
  const results = pods.map(async (from) => {
    const controlEndpoint = { namespace: from.namespace, pod: from.name, port: controlPort };
    const attempts = await queryPod(cluster.config, controlEndpoint, "", attemptsOf(from, destinations));
    return [from, attempts as ReturnType<typeof attemptsOf>] as const;
  });
  return describeTraffic(await Promise.all(results));
}

function describeTraffic(
  results: readonly (readonly [from: StubPod, attempts: ReturnType<typeof attemptsOf>])[],
): Traffic {
  const traffic: Record<string, Record<string, string>> = {};
  for (const [from, attempts] of results) {
    const open = Map.groupBy(attempts, ({ role }) => role);
    for (const [role, list] of open) {
      const ports = new Set(list.map(({ protocol, port }) => `${protocol} ${port}`));
      traffic[from.role] = { ...traffic[from.role], [role]: [...ports].join(", ") };
    }
  }
  return traffic;
}

/** Starts a stub behind a separate veth link on the node, so that its address belongs to no pod or node. */
async function startOutside(
  { home }: TestCluster,
  ports: readonly Port[],
): Promise<{ readonly address: string; [Symbol.asyncDispose](): Promise<void> }> {
  const { init } = await findInit(clusterPaths(home));
  const near = "198.18.16.1";
  const far = "198.18.16.2";
  const enter = (pid: number | undefined) => ["--net", "--target", String(pid)];
  const node = enter(init?.pid);
  const child = spawn("nsenter", [...node, "unshare", "--net", process.execPath, "-e", stubPodScript(ports)]);
  const networkOf = (pid = 0) => namespaceOf(pid, "net");
  const others = [undefined, await networkOf(process.pid), await networkOf(init?.pid)];
  await until("a network namespace of its own", async () => !others.includes(await networkOf(child.pid)));
  const link = `ip link add outside type veth peer name eth0 netns ${child.pid}
    ip address add ${near}/30 dev outside
    ip link set outside up`;
  const farEndSetup = `ip address add ${far}/30 dev eth0
    ip link set eth0 up
    ip route add default via ${near}`;
  await run("nsenter", [...node, "sh", "-ec", link]);
  await run("nsenter", [...enter(child.pid), "sh", "-ec", farEndSetup]);
  return {
    address: far,
    [Symbol.asyncDispose]: async () => {
      await run("nsenter", [...node, "ip", "link", "delete", "outside"]);
      const exited = once(child, "exit");
      child.kill("SIGKILL");
      await exited;
    },
  };
}
