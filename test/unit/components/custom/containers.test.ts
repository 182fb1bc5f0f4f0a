import type {
  KubernetesObject,
  V1ConfigMap,
  V1Container,
  V1PodSpec,
  V1Service,
  V1StatefulSet,
} from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { parse, stringify } from "yaml";
import { buildDataRecord, dataChangesOf } from "../../../../components/kubernetes/stored-data.ts";
import { storedData } from "../../../../components/systems.ts";
import { incompatibleVersionsKey } from "../../../../schema/actions/upgrades.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { type PlannedUpgrade, runSpecSchema } from "../../../../schema/run/spec.ts";
import { sampleGraph } from "../../../../stacks/sample.ts";
import {
  type ResourceRequirements,
  resourceRequirementsOf,
} from "../../../../targets/preflight/resource-requirements.ts";

const consensus = {
  image: "beacon:1",
  args: ["--enr={ip}"],
  env: { TOKEN: { secret: "default/beacon", key: "token" } },
  files: { "/etc/node.conf": "of consensus" },
  ports: { beacon: 9596, gossip: "9000/udp" },
  volume: { path: "/beacon", folder: "consensus" },
  ready: { get: "/health" },
  cpu: "300m",
  memory: "128Mi",
};
const pair = {
  system: "custom",
  image: "geth:1",
  replicas: 2,
  containerName: "execution",
  env: { CHAIN: "dev" },
  files: { "/etc/node.conf": "of execution" },
  ports: { rpc: 8545 },
  volume: { path: "/data" },
  containers: { consensus, signer: { command: ["sign"] } },
  operations: { get: { get: "/" } },
};

function experimentOf(network: object = {}, fields: object = {}) {
  const workload = { operations: { get: 1 }, arrival: { rate: "1/s" }, phases: { measure: "60s" } };
  const written = { schema: "orrery/v1", name: "x", network: { ...pair, ...network }, workload, ...fields };
  return parseExperiment(stringify(written, { aliasDuplicateObjects: false }), "x.yaml").experiment;
}

async function render(network: object = {}, fields: object = {}) {
  const graph = await sampleGraph(experimentOf(network, fields), { run: "r" });
  const objects = graph.map(({ inputs }) => inputs as KubernetesObject);
  const find = <Found>(kind: string, name: string) =>
    objects.find((one) => one.kind === kind && one.metadata?.name === name) as Found;
  const templateOf = (set: string) => find<V1StatefulSet>("StatefulSet", set).spec?.template;
  const pod = templateOf("member")?.spec as V1PodSpec;
  const container = (name: string) =>
    [...pod.containers, ...(pod.initContainers ?? [])].find((one) => one.name === name) as V1Container;
  const spec = runSpecSchema.parse(JSON.parse(find<V1ConfigMap>("ConfigMap", "run-r").data?.["spec.json"] ?? ""));
  return { graph, objects, find, templateOf, pod, container, spec };
}

const names = (list: readonly { name?: string }[] = []) => list.map(({ name }) => name);

describe("additional containers", () => {
  test("each have a separate image, ports, readiness probe, resources, files and volume folder", async () => {
    const { pod, container, find } = await render();
    expect(names(pod.containers)).toEqual(["execution", "consensus", "signer", "shell"]);
    expect(container("execution")).toMatchObject({
      ports: [{ name: "rpc" }],
      readinessProbe: { tcpSocket: { port: 8545 } },
    });
    expect(container("consensus")).toMatchObject({
      image: "beacon:1",
      ports: [{ containerPort: 9596 }, { containerPort: 9000, protocol: "UDP" }],
      readinessProbe: { httpGet: { path: "/health", port: 9596 } },
      resources: { requests: { cpu: "300m", memory: "128Mi" } },
      securityContext: { readOnlyRootFilesystem: true, capabilities: { drop: ["ALL"] } },
    });
    expect(container("consensus").volumeMounts).toContainEqual({
      name: "data",
      mountPath: "/beacon",
      subPath: "consensus",
    });
    const { data } = find<V1ConfigMap>("ConfigMap", "member-files");
    const fileOf = (name: string) => data?.[container(name).volumeMounts?.at(-1)?.subPath ?? ""];
    expect(["execution", "consensus"].map(fileOf)).toEqual(["of execution", "of consensus"]);
    const secretKeyRef = { name: "secret-0", key: "token" };
    expect(container("consensus").env).toContainEqual({ name: "TOKEN", valueFrom: { secretKeyRef } });
    expect(find("Secret", "secret-0")).toBeDefined();
  });

  test("inherit only the image from the main container, and have no readiness probe if they declare no ports", async () => {
    const signer = (await render()).container("signer");
    expect(signer).toMatchObject({ image: "geth:1", command: ["sign"], volumeMounts: [{ name: "tmp" }] });
    expect(signer).not.toHaveProperty("readinessProbe");
    expect(signer).not.toHaveProperty("ports");
    expect(names(signer.env)).not.toContain("CHAIN");
  });

  test("default to the group's image when they are declared in a group", async () => {
    const groups = { boot: { image: "boot:1", ports: { peer: 1 }, containers: { side: {} } } };
    const containers = (await render({ groups })).templateOf("member-boot")?.spec?.containers;
    expect(containers?.slice(0, 2)).toMatchObject([{ name: "boot" }, { name: "side", image: "boot:1" }]);
  });

  test("have their ports in the Service, the NetworkPolicies and the run spec", async () => {
    const { find, objects, spec } = await render();
    expect(names(find<V1Service>("Service", "member").spec?.ports)).toEqual(["rpc", "beacon", "gossip"]);
    const policies = objects.filter(({ kind }) => kind === "NetworkPolicy").map((one) => JSON.stringify(one));
    const withRpc = policies.filter((text) => text.includes("8545"));
    expect(withRpc.length).toBeGreaterThan(1);
    for (const text of withRpc) expect(text).toContain("9596");
    expect(policies.join()).toContain("9000");
    expect(spec.parameters).toMatchObject({ ports: { rpc: 8545, beacon: 9596 } });
    expect(spec.endpoints[0]?.url).toMatch(/:8545$/);
  });

  test("count toward the resources and images of the preflight check", async () => {
    const cpuOf = ({ pods }: ResourceRequirements) => pods.reduce((sum, { cpu }) => sum + cpu, 0);
    const before = resourceRequirementsOf((await render({ containers: {} })).graph);
    const after = resourceRequirementsOf((await render()).graph);
    expect(cpuOf(after) - cpuOf(before)).toBeCloseTo(2 * (0.3 + 0.25));
    expect(after.images).toContain("beacon:1");
  });

  test("restart the pods when one of their files changes", async () => {
    const hashOf = async (text: string) =>
      (await render({ files: {}, containers: { side: { files: { "/a": text } } } })).templateOf("member")?.metadata
        ?.annotations;
    expect(await hashOf("one")).not.toEqual(await hashOf("two"));
  });

  test("are scraped by Prometheus if they declare metrics, with the container name as a label", async () => {
    const network = { metrics: {}, containers: { consensus: { ...consensus, metrics: { path: "/m" } } } };
    const { objects } = await render(network, { observe: { charts: { A: "a" } } });
    const texts = objects.flatMap((one) => Object.values((one as V1ConfigMap).data ?? {}));
    const jobs = parse(texts.find((text) => String(text).includes("scrape_configs")) ?? "").scrape_configs;
    const job = (port: string, path: string, container: string) => ({
      metrics_path: path,
      dns_sd_configs: [{ names: [`_${port}._tcp.member.orrery-x.svc.cluster.local`] }],
      relabel_configs: [{ target_label: "pod" }, { target_label: "container", replacement: container }],
    });
    expect(jobs.slice(0, 2)).toMatchObject([job("rpc", "/metrics", "execution"), job("beacon", "/m", "consensus")]);
  });

  test("store long arguments in a ConfigMap, as init containers do", async () => {
    const side = "s".repeat(9_000);
    const init = "i".repeat(9_000);
    const { pod, find } = await render({ containers: { side: { args: [side] } }, init: [{ command: [init] }] });
    expect(Object.values(find<V1ConfigMap>("ConfigMap", "member-texts").data ?? {})).toEqual([side, init]);
    expect(JSON.stringify(pod)).not.toMatch(/s{100}|i{100}/);
  });
});

test("init containers run in order after the setup output is unpacked, with the main container's settings", async () => {
  const init = [{ command: ["geth", "init", "{name}"] }, { image: "tools:1", command: ["check"] }];
  const { pod, container } = await render({ init, args: ["--http"], setup: { command: ["keys"] } });
  expect(names(pod.initContainers)).toEqual(["orrery-start", "init-0", "init-1"]);
  const { env, volumeMounts, resources, securityContext, imagePullPolicy } = container("execution");
  const shared = { env, volumeMounts, resources, securityContext, imagePullPolicy };
  expect(pod.initContainers?.slice(1)).toEqual([
    { ...shared, name: "init-0", image: "geth:1", command: ["geth", "init", "$(ORRERY_POD)"] },
    { ...shared, name: "init-1", image: "tools:1", command: ["check"] },
  ]);
  for (const name of ["init-0", "consensus", "signer"]) {
    expect(container(name).volumeMounts).toContainEqual({ name: "setup", mountPath: "/setup", readOnly: true });
    expect(names(container(name).volumeMounts)).not.toContain("archive");
  }
});

describe("the {ip} placeholder", () => {
  const variable = { name: "ORRERY_POD_IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } };

  test("is passed as an environment variable only to containers that use it, even in a command with per-pod expressions", async () => {
    const { container } = await render({ command: ["geth", "--nat={ip}", "{int(ordinal) + 1}"] });
    expect(container("consensus").args).toEqual(["--enr=$(ORRERY_POD_IP)"]);
    expect(container("execution").command?.[2]).toContain(`'--nat='"$$ORRERY_POD_IP"`);
    for (const name of ["execution", "consensus"]) expect(container(name).env).toContainEqual(variable);
    expect(container("signer").env).not.toContainEqual(variable);
  });

  test("does not replace a shell variable of the same name", async () => {
    const script = `ip=$(hostname -i); geth --nat=$\{ip}`;
    expect((await render({ command: ["sh", "-c", script] })).container("execution").command?.[2]).toBe(script);
  });
});

test("only the pods that run a user-supplied image get the pull secret", async () => {
  const { objects, find } = await render({
    pullSecret: "default/registry",
    setup: { command: ["keys"] },
    afterStart: { command: ["deploy"] },
    groups: { boot: { ports: { peer: 1 } } },
  });
  expect(find("Secret", "pull-secret")).toMatchObject({ type: "kubernetes.io/dockerconfigjson" });
  const pods = objects.flatMap((one) => (one as V1StatefulSet).spec?.template?.spec ?? []);
  const runsUserImage = (pod: V1PodSpec) => JSON.stringify(pod).includes('"image":"geth:1"');
  expect(pods.filter(runsUserImage)).toHaveLength(4);
  for (const pod of pods) expect(names(pod.imagePullSecrets)).toEqual(runsUserImage(pod) ? ["pull-secret"] : []);
});

describe("upgrades", () => {
  const actionsOf = (...upgrades: object[]) => ({
    actions: upgrades.map((upgrade, index) => ({ at: `${5 + index}s`, upgrade })),
  });
  const plannedOf = async (network: object, ...upgrades: object[]) =>
    (await render(network, actionsOf(...upgrades))).spec.faults as PlannedUpgrade[];
  const imagesOf = ({ version }: PlannedUpgrade) => version.match(/(?<="image":")[^"]+/g);

  test("change one container at a time, and leave the other containers at their current version", async () => {
    const planned = await plannedOf(
      { init: [{ command: ["init"] }, { image: "tools:1", command: ["check"] }] },
      { container: "consensus", image: "beacon:2", env: { LOG: "debug" } },
      { image: "geth:2" },
      { container: "consensus", args: [] },
    );
    expect(planned.map(({ program }) => program)).toMatchObject([
      { name: "consensus", image: "beacon:2", args: ["--enr=$(ORRERY_POD_IP)"] },
      {
        name: "execution",
        image: "geth:2",
        initContainers: [{ name: "init-0", image: "geth:2" }, { image: "tools:1" }],
      },
      { name: "consensus", image: "beacon:1", args: [] },
    ]);
    expect(planned[0]?.program).not.toHaveProperty("initContainers");
    expect(JSON.stringify(planned[0]?.program.env)).toMatch(/ORRERY_POD_IP.*TOKEN.*secret-0.*LOG/);
    expect(planned.map(imagesOf)).toEqual([
      ["geth:1", "beacon:2", "geth:1"],
      ["geth:2", "beacon:2", "geth:1"],
      ["geth:2", "beacon:1", "geth:1"],
    ]);
  });

  test("rolling back a container after a one-way upgrade is reported as data loss, whatever images the other containers use", async () => {
    const [upgrade] = await plannedOf({}, { container: "consensus", image: "beacon:2", oneWay: true });
    const dataOf = (network: object) => storedData(experimentOf(network), { pullsImages: true });
    const incompatible = JSON.stringify({ [upgrade?.before[0] ?? ""]: upgrade?.version });
    const deployedRecord = { ...buildDataRecord(dataOf({})), [incompatibleVersionsKey]: incompatible };
    const dataLoss = {
      field: "network.containers.consensus.image",
      before: "beacon:2",
      after: "beacon:1",
      outcome: "lost",
    };
    expect(dataChangesOf(deployedRecord, dataOf({}))).toMatchObject([dataLoss]);
    expect(dataChangesOf(deployedRecord, dataOf({ image: "geth:2" }))).toMatchObject([dataLoss]);
    expect(
      dataChangesOf(deployedRecord, dataOf({ containers: { consensus: { ...consensus, image: "beacon:2" } } })),
    ).toEqual([]);
  });
});
