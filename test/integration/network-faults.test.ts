import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { KubeConfig } from "@kubernetes/client-node";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { parse } from "yaml";
import { agentObjects } from "../../components/workload/fault-agents.ts";
import { faultSchema } from "../../schema/faults/faults.ts";
import { shapeOf } from "../../schema/faults/link-faults.ts";
import type { PlannedFault } from "../../schema/run/spec.ts";
import { linkAgentCheck } from "../../targets/preflight/link-access.ts";
import { OrreryHome } from "../../toolchain/home.ts";
import { Kubernetes } from "../../workloads/conductor/kubernetes.ts";
import { ChaosMesh } from "../../workloads/conductor/network/chaos-mesh.ts";
import { execute } from "../support/cli.ts";
import { goEnvironment } from "../support/go.ts";
import { BareApiServer } from "../support/stubs/api-server.ts";

/** Its CRDs come with the module. Its images are in no package registry, so the test plays its controller. */
const chaosMeshModule = "github.com/chaos-mesh/chaos-mesh@v0.9.1-0.20260902003049-47411975a8cb";
const chaosPath = "/apis/chaos-mesh.org/v1alpha1/namespaces/default/networkchaos";

const patience = { timeout: 30_000, interval: 100 };
const merge = "application/merge-patch+json";

let server: BareApiServer;
let folder: string;
let config: KubeConfig;

beforeAll(async () => {
  server = await BareApiServer.start(OrreryHome.fromEnvironment());
  folder = await mkdtemp(join(tmpdir(), "orrery-network-faults-"));
  config = new KubeConfig();
  config.loadFromString(server.kubeconfig());
});

afterAll(async () => {
  await server?.stop();
  if (folder !== undefined) await rm(folder, { recursive: true, force: true });
});

const made = async (path: string, body: object): Promise<void> => {
  const answer = await server.send("POST", path, body);
  expect(answer.status, JSON.stringify(answer.body)).toBe(201);
};

describe("whether agents may change links", () => {
  const check = () =>
    linkAgentCheck(
      config,
      agentObjects("orrery-kv", (name) => `example.org/${name}:1`),
    );
  const addNode = async (name: string, operatingSystem: string): Promise<void> => {
    const conditions = [{ type: "Ready", status: "True" }];
    const status = { conditions, nodeInfo: { operatingSystem, kernelVersion: "4.18.0" } };
    await made("/api/v1/nodes", { metadata: { name }, status });
    await server.send("PATCH", `/api/v1/nodes/${name}`, { spec: { taints: null } }, merge); // each comes with one
  };

  test("a node without Linux is named, and the kernel version decides nothing", async () => {
    await addNode("one", "linux");
    expect(await check()).toMatchObject({ status: "ok" });
    await addNode("other", "windows");
    expect(await check()).toMatchObject({ status: "fail", found: "node other runs windows" });
    await server.send("DELETE", "/api/v1/nodes/other");
  });

  test("a policy of the cluster is asked, and its reason told", async () => {
    const api = "/apis/admissionregistration.k8s.io/v1";
    const metadata = { name: "no-host-processes" };
    await made(`${api}/validatingadmissionpolicies`, {
      metadata,
      spec: {
        matchConstraints: {
          resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
        },
        validations: [{ expression: "!has(object.spec.hostPID)", message: "pods may not see the node's processes" }],
      },
    });
    await made(`${api}/validatingadmissionpolicybindings`, {
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    });
    await expect
      .poll(check, patience)
      .toMatchObject({ status: "fail", found: expect.stringContaining("pods may not see the node's processes") });
  });
});

describe("resources of Chaos Mesh", () => {
  const written = [
    { kind: "delay", delay: "50ms", jitter: "10ms" },
    { kind: "loss", share: 0.05 },
    { kind: "duplicate", share: 0.015 },
    { kind: "reorder", share: 0.05, by: "20ms" },
    { kind: "bandwidth", rate: "10Mbit/s" },
    { kind: "partition" },
  ];
  const faults = written.map((fault, index) => {
    const read = faultSchema(["leader"], ["kill"]).parse({ at: "1s", for: "10s", ...fault });
    if (!("links" in read)) throw new Error("not a fault on links");
    return { index, kind: read.kind, atMs: read.at, forMs: read.for, links: read.links, shape: shapeOf(read) };
  });
  const links = [
    { from: "kv-0", to: "kv-1" },
    { from: "kv-0", to: "kv-2" },
    { from: "kv-1", to: "kv-0" },
    { from: "kv-2", to: "kv-0" },
  ];
  let kubernetes: Kubernetes;
  let chaosMesh: ChaosMesh;

  beforeAll(async () => {
    const download = await execute("go", ["mod", "download", "-json", chaosMeshModule], { env: goEnvironment });
    expect(download.code, download.stderr).toBe(0);
    const { Dir } = JSON.parse(download.stdout) as { readonly Dir: string };
    const crd = await readFile(join(Dir, "config/crd/bases/chaos-mesh.org_networkchaos.yaml"), "utf8");
    await made("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", parse(crd));
    const isServed = async () => expect(await server.send("GET", chaosPath)).toMatchObject({ status: 200 });
    await vi.waitFor(isServed, patience);
    const { clusters, users } = JSON.parse(server.kubeconfig());
    const tokenFile = join(folder, "token");
    await writeFile(tokenFile, users[0].user.token);
    const ca = Buffer.from(clusters[0].cluster["certificate-authority-data"], "base64").toString();
    kubernetes = new Kubernetes({ url: clusters[0].cluster.server, tokenFile, ca });
    const pods = { namespace: "default", selector: {} };
    chaosMesh = new ChaosMesh({ run: "r1", pods, faults: faults as PlannedFault[] }, kubernetes);
  });

  afterAll(async () => await kubernetes?.close());

  interface NetworkChaos {
    readonly metadata: { readonly name: string };
  }
  const present = async (): Promise<NetworkChaos[]> =>
    ((await server.send("GET", chaosPath)).body as { items: NetworkChaos[] }).items;

  /** Does to the objects what Chaos Mesh's controller does when it has changed the links. */
  async function inject(count: number): Promise<NetworkChaos[]> {
    await expect.poll(async () => (await present()).length, patience).toBe(count);
    const objects = await present();
    const conditions = [{ type: "AllInjected", status: "True" }];
    const change = { metadata: { finalizers: ["chaos-mesh/records"] }, status: { conditions, experiment: {} } };
    for (const { metadata } of objects) {
      const path = `${chaosPath}/${metadata.name}`;
      expect(await server.send("PATCH", path, change, merge)).toMatchObject({ status: 200 });
    }
    return objects;
  }

  test.each(faults)("$kind is accepted, and waited for until it is there and gone", async ({ index, shape }) => {
    const putting = chaosMesh.put(index, links, shape);
    const objects = await inject(2); // one for the leader's links to both others, one for theirs to it
    await putting;
    let isLifted = false;
    const lifting = chaosMesh.lift(index).then(() => {
      isLifted = true;
    });
    const isEnding = async () => JSON.stringify(await present()).match(/deletionTimestamp/g)?.length;
    await expect.poll(isEnding, patience).toBe(2);
    expect(isLifted).toBe(false);
    for (const { metadata } of objects) {
      const change = { metadata: { finalizers: null } };
      await server.send("PATCH", `${chaosPath}/${metadata.name}`, change, merge);
    }
    await lifting;
    expect(await present()).toEqual([]);
  });

  test("what an API server refuses is an error with its reason, and leaves nothing", async () => {
    const wrong = shapeOf({ kind: "delay", delay: 5, jitter: -1, inOrder: false });
    await expect(chaosMesh.put(0, links, wrong)).rejects.toThrow(/returned 422 .*spec\.delay\.jitter/);
    expect(await present()).toEqual([]);
  });
});
