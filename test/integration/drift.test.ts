import { randomUUID } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";
import { KubeConfig, PatchStrategy } from "@kubernetes/client-node";
import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";
import { createReporter } from "../../engine/events.ts";
import { isReady } from "../../engine/network/cluster/pods.ts";
import { describeDrift, findDrift } from "../../engine/network/drift/find-drift.ts";
import { restoreObjects, undoUpgrades } from "../../engine/network/drift/restore.ts";
import { waitForRollouts } from "../../engine/network/drift/rollouts.ts";
import { sessionOf } from "../../engine/session.ts";
import { versionText } from "../../schema/actions/upgrades.ts";
import { coreApi } from "../../targets/kube-client.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { statefulSetSchema } from "../../workloads/conductor/kubernetes-objects.ts";
import { templateOf } from "../../workloads/conductor/upgrades/pod-template.ts";
import { BareApiServer } from "../support/stubs/api-server.ts";

let server: BareApiServer;
const config = new KubeConfig();

beforeAll(async () => {
  server = await BareApiServer.start(OrreryHome.fromEnvironment(), { controllers: true });
  config.loadFromString(server.kubeconfig());
});
afterAll(() => server?.stop());

const pulumiManager = "pulumi-kubernetes-1a";
const member = {
  name: "member",
  image: "chain:1",
  readinessProbe: { tcpSocket: { port: 80 } },
  envFrom: [{ configMapRef: { name: "settings" } }],
};
const podSpec = (spec: object) => ({ spec: { template: { spec } } });
const inMember = (fields: object) => podSpec({ containers: [{ name: "member", ...fields }] });

function objectsIn(namespace: string) {
  const object = (
    apiVersion: string,
    kind: string,
    plural: string,
    name: string,
    content: object,
    annotations = {},
  ) => ({
    type: `kubernetes:${apiVersion}:${kind}`,
    inputs: {
      apiVersion,
      kind,
      metadata: { name, namespace, labels: { "app.kubernetes.io/managed-by": "pulumi" }, annotations },
      ...content,
    },
    path: `/${apiVersion === "v1" ? "api" : "apis"}/${apiVersion}/namespaces/${namespace}/${plural}/${name}`,
  });
  const configMap = (name: string, content: object) => object("v1", "ConfigMap", "configmaps", name, content);
  const labels = { app: "member" };
  const template = { metadata: { labels }, spec: { containers: [member], securityContext: {} } };
  const set = {
    replicas: 3,
    podManagementPolicy: "Parallel",
    serviceName: "member",
    selector: { matchLabels: labels },
    template,
  };
  return {
    settings: configMap("settings", { data: { PERIOD: "1" } }),
    hold: configMap("orrery-hold", {}),
    membership: configMap("kv-config", { data: {} }),
    record: configMap("stored-data", { data: { "network.storage": "1Gi" } }),
    secret: object("v1", "Secret", "secrets", "key", { stringData: { key: "a" } }),
    service: object("v1", "Service", "services", "member", { spec: { type: "LoadBalancer", ports: [{ port: 80 }] } }),
    policy: object("networking.k8s.io/v1", "NetworkPolicy", "networkpolicies", "traffic", {
      spec: { podSelector: {}, ingress: [{ ports: [{ port: 80 }] }] },
    }),
    set: object("apps/v1", "StatefulSet", "statefulsets", "member", { spec: set }, { "pulumi.com/patchForce": "true" }),
  };
}

async function send(...request: Parameters<BareApiServer["send"]>) {
  const { status, body } = await server.send(...request);
  expect(status, JSON.stringify(body)).toBeLessThan(300);
  return Object(body);
}

/** Deploys a network, and acts as its kubelet: a pod becomes ready a moment after its creation, unless it is broken. */
async function deployNetwork() {
  const namespace = `drift-${randomUUID()}`;
  await send("POST", "/api/v1/namespaces", { metadata: { name: namespace } });
  const objects = objectsIn(namespace);
  type Name = keyof typeof objects;
  const apply = (name: Name, inputs: object = objects[name].inputs) =>
    send("PATCH", `${objects[name].path}?fieldManager=${pulumiManager}`, inputs, PatchStrategy.ServerSideApply);
  for (const name of Object.keys(objects)) await apply(name as Name);
  const pods = async () => (await coreApi(config).listNamespacedPod({ namespace })).items;
  const setReady = (name = "", status = "True") =>
    server.send(
      "PATCH",
      `/api/v1/namespaces/${namespace}/pods/${name}/status`,
      { status: { phase: "Running", conditions: [{ type: "Ready", status }] } },
      PatchStrategy.MergePatch,
    );
  const seen = { fewestReady: 3, texts: [] as string[] };
  const ended = new AbortController();
  const kubelet = (async () => {
    for (const started = new Set<unknown>(); !ended.signal.aborted; await delay(100)) {
      const current = await pods();
      seen.fewestReady = Math.min(seen.fewestReady, current.filter(isReady).length);
      const fresh = current.filter(({ metadata, spec }) => !started.has(metadata?.uid) && !spec?.schedulingGates);
      if (fresh.length > 0) await delay(600);
      for (const { metadata, spec } of fresh) {
        started.add(metadata?.uid);
        if (spec?.containers[0]?.image !== "broken") await setReady(metadata?.name);
      }
    }
  })();
  onTestFinished(async () => {
    ended.abort();
    await kubelet;
  });
  const place = { config, namespace };
  const reporter = createReporter((event) => "text" in event && seen.texts.push(event.text));
  const session = {
    ...sessionOf(reporter, AbortSignal.timeout(50_000)),
    loaded: { experiment: { network: { image: "chain:1" } } },
  };
  await waitForRollouts(place, session);
  Object.assign(seen, { fewestReady: 3, texts: [] });
  const resources = Object.values(objects).map(({ type, inputs }) => ({ type, inputs }));
  const read = (name: Name) => send("GET", objects[name].path);
  const edit = (name: Name, patch: object, manager = "kubectl-patch") =>
    send("PATCH", `${objects[name].path}?fieldManager=${manager}`, patch, PatchStrategy.StrategicMergePatch);
  return {
    ...{ place, session, objects, seen, apply, read, edit, pods, setReady },
    uids: async () => (await pods()).map(({ metadata }) => metadata?.uid),
    drift: async () => describeDrift(await findDrift(config, resources)),
    restore: async () => restoreObjects(place, await findDrift(config, resources), session),
    undo: () => undoUpgrades(place, resources, session),
    /** Leaves the StatefulSet as a conductor does that is killed during an upgrade of one member. */
    async upgrade() {
      const planned = [{ index: 0, program: { image: "chain:2", args: ["--new"] } }];
      const { patches } = templateOf(statefulSetSchema.parse(await read("set")), { upgrades: [0] }, planned as never);
      for (const patch of patches) await edit("set", patch, "pulumi-kubernetes");
      await expect.poll(async () => (await read("set")).status.updatedReplicas ?? 0, { timeout: 10_000 }).toBe(0);
      await coreApi(config).deleteNamespacedPod({ namespace, name: "member-0" });
      await expect.poll(async () => (await pods())[0]?.spec?.schedulingGates, { timeout: 10_000 }).toHaveLength(1);
    },
  };
}

test("everything that is added by hand is drift, and a restoration removes it", async () => {
  const { edit, read, drift, restore } = await deployNetwork();
  const contents = async () =>
    (await Promise.all((["set", "policy", "settings", "secret"] as const).map(read))).map(
      ({ spec, data }) => spec ?? data,
    );
  const before = await contents();
  const command = { exec: { command: ["true"] } };
  await edit(
    "set",
    inMember({ livenessProbe: command, lifecycle: { preStop: command }, securityContext: { runAsNonRoot: false } }),
  );
  await edit(
    "set",
    podSpec({
      volumes: [{ name: "extra", emptyDir: {} }],
      securityContext: { runAsUser: 0 },
      tolerations: [{ operator: "Exists" }],
    }),
  );
  await edit(
    "set",
    inMember({
      readinessProbe: { tcpSocket: null, ...command },
      volumeMounts: [{ name: "extra", mountPath: "/extra" }],
    }),
  );
  await edit(
    "set",
    podSpec({
      containers: [{ name: "sidecar", image: "a" }],
      initContainers: [{ name: "first", image: "a" }],
      dnsPolicy: "Default",
    }),
  );
  await edit("policy", { spec: { ingress: [{ ports: [{ port: 80, endPort: 90 }] }], egress: [{}] } });
  await edit("settings", { data: { EXTRA: "" } });
  await edit("secret", { data: { key: btoa("b"), other: btoa("c") } });

  const paths = (await drift()).map((line) => line.split(" ")[2]?.replace("spec.template.spec.", ""));
  const inContainer = [
    "livenessProbe",
    "lifecycle",
    "securityContext",
    "volumeMounts",
    "readinessProbe.exec",
    "readinessProbe.tcpSocket",
  ];
  expect(paths.toSorted()).toEqual(
    [
      ...inContainer.map((field) => `containers[member].${field}`),
      ...["containers[sidecar]", "initContainers", "volumes", "securityContext.runAsUser", "tolerations", "dnsPolicy"],
      ...["spec.ingress", "spec.egress", "data.EXTRA", "data.key", "data.other"],
    ].toSorted(),
  );
  await restore();
  expect(await drift()).toEqual([]);
  expect(await contents()).toEqual(before);
});

test("the changes of Orrery, Kubernetes and other tools are no drift, and survive a restoration", async () => {
  const { edit, read, drift, restore } = await deployNetwork();
  const annotations = { "kubectl.kubernetes.io/last-applied-configuration": "{}", "orrery.dev/kept": "true" };
  await edit("set", { metadata: { annotations, labels: { team: "a" }, finalizers: ["example.org/backup"] } });
  await edit("set", {
    spec: { template: { metadata: { annotations: { "kubectl.kubernetes.io/restartedAt": "now" } } } },
  });
  await edit("set", { spec: { replicas: 4 } }, "unknown");
  for (const whenDeleted of ["Delete", "Retain"])
    await edit("set", { spec: { persistentVolumeClaimRetentionPolicy: { whenDeleted } } }, "unknown");
  for (const port of [81, 80]) await edit("policy", { spec: { ingress: [{ ports: [{ port }] }] } });
  await edit("service", { spec: { loadBalancerIP: "192.0.2.1" } }, "balancer");
  await edit("hold", { data: { "member-0": "1" } }, "unknown");
  await edit("membership", { data: { NODES: "1,2" } }, "unknown");
  const written = { outgrown: "{}", "emptied.member-0": "true" };
  await edit("record", { data: written }, "unknown");
  expect(await drift()).toEqual([]);

  await edit("set", inMember({ workingDir: "/tmp" }));
  await edit("record", { data: { other: "1" } });
  expect(await drift()).toHaveLength(2);
  await restore();
  expect(await read("set")).toMatchObject({ metadata: { annotations }, spec: { replicas: 4 } });
  expect((await read("record")).data).toEqual({ "network.storage": "1Gi", ...written });
});

test("a deleted object is created again in the way that the plugin adopts", async () => {
  const { objects, read, drift, restore } = await deployNetwork();
  await send("DELETE", objects.policy.path);
  await restore();
  expect(await drift()).toEqual([]);
  expect((await read("policy")).metadata.managedFields).toMatchObject([
    { manager: "pulumi-kubernetes", operation: "Update" },
  ]);
});

test.each([
  { state: "all are ready", unready: [], order: [0, 1, 2], fewestReady: 2 },
  { state: "one is unready", unready: ["member-1"], order: [1, 0, 2], fewestReady: 2 },
  { state: "none is ready", unready: ["member-0", "member-1", "member-2"], order: [0, 1, 2], fewestReady: 0 },
])("the members that read a changed ConfigMap restart in turn if $state", async ({ unready, order, fewestReady }) => {
  const { edit, uids, restore, seen, setReady, place, session } = await deployNetwork();
  const before = await uids();
  await edit("settings", { data: { PERIOD: "2" } });
  for (const name of unready) await setReady(name, "False");
  await restore();
  await waitForRollouts(place, session);
  expect(new Set([...before, ...(await uids())]).size).toBe(6);
  expect(seen.fewestReady).toBe(fewestReady);
  expect(seen.texts.filter((text) => text.startsWith("restarting"))).toEqual(
    order.map((index) => `restarting pod member-${index}`),
  );
  expect(seen.texts).toContain("waiting for pod member-0 to be ready (0 s)");
});

test("a rollout that an edit has blocked ends after the restoration", async () => {
  const { edit, pods, restore, seen, place, session } = await deployNetwork();
  const images = async () => (await pods()).map(({ spec }) => spec?.containers[0]?.image);
  await edit("set", inMember({ image: "broken" }));
  await expect.poll(images, { timeout: 10_000 }).toContain("broken");
  await restore();
  await waitForRollouts(place, session);
  expect(await images()).toEqual(["chain:1", "chain:1", "chain:1"]);
  expect(seen.fewestReady).toBe(2);
});

test("an upgrade is undone with its strategy, gate and labels, and leaves no conflict for Pulumi", async () => {
  const { read, upgrade, undo, pods, apply, objects, seen } = await deployNetwork();
  const { spec, metadata } = await read("set");
  await undo();
  expect((await read("set")).metadata.generation).toBe(metadata.generation);
  expect(seen.texts).toEqual([]);

  await upgrade();
  await undo();
  const undone = await read("set");
  expect([undone.spec, undone.metadata.labels]).toEqual([spec, metadata.labels]);
  expect((await pods()).filter(isReady).map((pod) => pod.spec?.containers[0]?.image)).toEqual(Array(3).fill("chain:1"));
  await apply("set", JSON.parse(JSON.stringify(objects.set.inputs).replace("chain:1", "chain:3")));
});

test("a one-way upgrade is undone only for a version that can use the data", async () => {
  const { read, edit, upgrade, undo } = await deployNetwork();
  const recordUpgrade = (from: string, to: string) =>
    edit("record", {
      data: { outgrown: JSON.stringify({ [versionText({ image: from })]: versionText({ image: to }) }) },
    });
  await upgrade();
  await recordUpgrade("chain:1", "chain:2");
  await expect(undo()).rejects.toThrow(/chain:2.* changed the data on the volumes.*chain:1.* can no longer use it/);
  expect((await read("set")).spec.updateStrategy.type).toBe("OnDelete");
  await recordUpgrade("chain:0", "chain:1");
  await undo();
  expect((await read("set")).spec.updateStrategy.type).toBe("RollingUpdate");
});
