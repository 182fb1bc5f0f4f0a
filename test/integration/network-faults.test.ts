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

/**
 * The Go module from which the tests read the Chaos Mesh CRDs. The tests simulate the Chaos Mesh controller, because
 * its images are not available from a package registry.
 */
const chaosMeshModule = "github.com/chaos-mesh/chaos-mesh@v0.9.1-0.20260902003049-47411975a8cb";
const chaosPath = "/apis/chaos-mesh.org/v1alpha1/namespaces/default/networkchaos";

const pollOptions = { timeout: 30_000, interval: 100 };
const mergePatch = "application/merge-patch+json";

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

const createObject = async (path: string, body: object): Promise<void> => {
  const response = await server.send("POST", path, body);
  expect(response.status, JSON.stringify(response.body)).toBe(201);
};

describe("preflight check for the fault agents that modify links", () => {
  const check = () =>
    linkAgentCheck(
      config,
      agentObjects("orrery-kv", (name) => `example.org/${name}:1`),
    );
  const addNode = async (name: string, operatingSystem: string): Promise<void> => {
    const conditions = [{ type: "Ready", status: "True" }];
    const status = { conditions, nodeInfo: { operatingSystem, kernelVersion: "4.18.0" } };
    await createObject("/api/v1/nodes", { metadata: { name }, status });
    // Removes the taint that the API server adds to new nodes.
    await server.send("PATCH", `/api/v1/nodes/${name}`, { spec: { taints: null } }, mergePatch);
  };

  test("reports a node that does not run Linux, and accepts an old kernel version", async () => {
    await addNode("one", "linux");
    expect(await check()).toMatchObject({ status: "ok" });
    await addNode("other", "windows");
    expect(await check()).toMatchObject({ status: "fail", found: "node other runs windows" });
    await server.send("DELETE", "/api/v1/nodes/other");
  });

  test("fails with the policy's message if an admission policy rejects the agent pods", async () => {
    const api = "/apis/admissionregistration.k8s.io/v1";
    const metadata = { name: "no-host-processes" };
    await createObject(`${api}/validatingadmissionpolicies`, {
      metadata,
      spec: {
        matchConstraints: {
          resourceRules: [{ apiGroups: [""], apiVersions: ["v1"], operations: ["CREATE"], resources: ["pods"] }],
        },
        validations: [{ expression: "!has(object.spec.hostPID)", message: "pods may not see the node's processes" }],
      },
    });
    await createObject(`${api}/validatingadmissionpolicybindings`, {
      metadata,
      spec: { policyName: metadata.name, validationActions: ["Deny"] },
    });
    await expect
      .poll(check, pollOptions)
      .toMatchObject({ status: "fail", found: expect.stringContaining("pods may not see the node's processes") });
  });
});

describe("Chaos Mesh resources", () => {
  const faultInputs = [
    { kind: "delay", delay: "50ms", jitter: "10ms" },
    { kind: "loss", share: 0.05 },
    { kind: "duplicate", share: 0.015 },
    { kind: "reorder", share: 0.05, by: "20ms" },
    { kind: "bandwidth", rate: "10Mbit/s" },
    { kind: "partition" },
  ];
  const faults = faultInputs.map((fault, index) => {
    const parsed = faultSchema(["leader"], ["kill"]).parse({ at: "1s", for: "10s", ...fault });
    if (!("links" in parsed)) throw new Error("not a link fault");
    return {
      index,
      kind: parsed.kind,
      atMs: parsed.at,
      forMs: parsed.for,
      links: parsed.links,
      shape: shapeOf(parsed),
    };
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
    await createObject("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", parse(crd));
    const isServed = async () => expect(await server.send("GET", chaosPath)).toMatchObject({ status: 200 });
    await vi.waitFor(isServed, pollOptions);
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
  const listChaosObjects = async (): Promise<NetworkChaos[]> =>
    ((await server.send("GET", chaosPath)).body as { items: NetworkChaos[] }).items;

  /** Updates the objects as the Chaos Mesh controller does after it has injected a fault. */
  async function inject(count: number): Promise<NetworkChaos[]> {
    await expect.poll(async () => (await listChaosObjects()).length, pollOptions).toBe(count);
    const objects = await listChaosObjects();
    const conditions = [{ type: "AllInjected", status: "True" }];
    const change = { metadata: { finalizers: ["chaos-mesh/records"] }, status: { conditions, experiment: {} } };
    for (const { metadata } of objects) {
      const path = `${chaosPath}/${metadata.name}`;
      expect(await server.send("PATCH", path, change, mergePatch)).toMatchObject({ status: 200 });
    }
    return objects;
  }

  test.each(faults)(
    "creates valid objects for a $kind fault, and waits until the fault is injected and later until they are deleted",
    async ({ index, shape }) => {
      const applying = chaosMesh.put(index, links, shape);
      const objects = await inject(2); // One object covers the links from the leader, and one the links to the leader.
      await applying;
      let isLifted = false;
      const lifting = chaosMesh.lift(index).then(() => {
        isLifted = true;
      });
      const countTerminating = async () => JSON.stringify(await listChaosObjects()).match(/deletionTimestamp/g)?.length;
      await expect.poll(countTerminating, pollOptions).toBe(2);
      expect(isLifted).toBe(false);
      for (const { metadata } of objects) {
        const change = { metadata: { finalizers: null } };
        await server.send("PATCH", `${chaosPath}/${metadata.name}`, change, mergePatch);
      }
      await lifting;
      expect(await listChaosObjects()).toEqual([]);
    },
  );

  test("reports the API server's reason for rejecting an object, and leaves no objects behind", async () => {
    const invalidShape = shapeOf({ kind: "delay", delay: 5, jitter: -1, inOrder: false });
    await expect(chaosMesh.put(0, links, invalidShape)).rejects.toThrow(/returned 422 .*spec\.delay\.jitter/);
    expect(await listChaosObjects()).toEqual([]);
  });
});
