import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { KubeConfig } from "@kubernetes/client-node";
import { afterEach, expect, test } from "vitest";
import { EnvironmentError } from "../../../../schema/errors.ts";
import { capacityChecks } from "../../../../targets/preflight/capacity-checks.ts";
import { freeCapacityOf } from "../../../../targets/preflight/free-capacity.ts";

/** A stub API server that imitates Kubernetes. These tests prove nothing about a real cluster. */
let server: Server;
afterEach(() => new Promise<void>((done) => server.close(() => done())));

const node = (name: string, spec: object = {}) => ({
  metadata: { name },
  spec,
  status: {
    allocatable: { cpu: "4", memory: "8Gi", pods: "110" },
    conditions: [{ type: "Ready", status: "True" }],
    images: [{ names: ["orrery.dev/kv:1"] }],
  },
});
const pod = (namespace: string, labels: object = {}) => ({
  metadata: { namespace, labels },
  spec: { nodeName: "one", containers: [{ resources: { requests: { cpu: "1", memory: "1Gi" } } }] },
});
const labels = { "app.kubernetes.io/part-of": "orrery", "app.kubernetes.io/instance": "ceramic" };
const responses: Readonly<Record<string, object>> = {
  "/api/v1/pods": { items: [pod("other"), pod("orrery-ceramic", labels), pod("mine"), pod("mine-faults")] },
  "/version": { gitVersion: "v1.34.4" },
  "/api/v1/nodes": { items: [node("one"), node("two", { unschedulable: true })] },
};

async function startStubCluster(respond: (path: string) => { readonly code: number; readonly body: object }) {
  server = createServer((request, response) => {
    const { code, body } = respond(new URL(request.url ?? "", "http://here").pathname);
    response.writeHead(code, { "content-type": "application/json" });
    response.end(JSON.stringify(body));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  const config = new KubeConfig();
  config.loadFromClusterAndUser(
    { name: "it", server: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, skipTLSVerify: true },
    { name: "me" },
  );
  return config;
}

test("counts how many more volumes can be attached to the schedulable nodes before the CSI driver's limit is reached", async () => {
  const attached = [{ name: "kubernetes.io/csi/ebs^vol-1" }, { name: "kubernetes.io/csi/other^vol-2" }];
  const limited = (name: string) => ({
    metadata: { name },
    spec: { drivers: [{ name: "ebs", allocatable: { count: 31 } }] },
  });
  const overrides: Readonly<Record<string, object>> = {
    "/api/v1/nodes": {
      items: [
        { ...node("one"), status: { ...node("one").status, volumesAttached: attached } },
        node("two", { unschedulable: true }),
      ],
    },
    "/apis/storage.k8s.io/v1/csinodes": { items: [limited("one"), limited("two")] },
    "/apis/storage.k8s.io/v1/storageclasses": {
      items: ["ebs", "nfs"].map((name) => ({ metadata: { name }, provisioner: name })),
    },
  };
  const config = await startStubCluster((path) => ({
    code: 200,
    body: overrides[path] ?? responses[path] ?? { items: [] },
  }));
  const free = await freeCapacityOf(config, []);
  expect(free.storageClasses.map(({ attachments }) => attachments)).toEqual([30, undefined]);
  const statusOf = (volumes: number, name: string, autoscales = false) =>
    capacityChecks(
      { pods: [], containers: 0, images: [], volumes: Array(volumes).fill(1), storageClasses: [name] },
      free,
      "",
      autoscales,
    ).find((check) => check.name === "volume attachments")?.status;
  expect([statusOf(30, "ebs"), statusOf(31, "ebs"), statusOf(31, "ebs", true), statusOf(31, "nfs")]).toEqual([
    "ok",
    "fail",
    "warn",
    undefined,
  ]);
});

test("subtracts the requests of other pods from schedulable nodes, and lists the experiments that use capacity", async () => {
  const config = await startStubCluster((path) => ({ code: 200, body: responses[path] ?? { items: [] } }));
  expect(await freeCapacityOf(config, ["mine", "mine-faults"])).toMatchObject({
    version: "v1.34.4",
    nodes: 1,
    closedNodes: ["two is cordoned"],
    cpu: 2,
    memory: 6 * 2 ** 30,
    pods: 108,
    holders: [{ experiment: "ceramic", cpu: 1, memory: 2 ** 30 }],
  });
});

/** `/version` needs no authentication, so bad credentials fail only on the first request that needs permissions. */
test.each([
  [401, "Unauthorized", /rejected the kubeconfig's credentials[\s\S]*may have expired: log in again/],
  [403, 'nodes is forbidden: User "me" cannot list', /denied a request: nodes is forbidden: User "me" cannot list/],
])("reports an HTTP %i from the API server as a clear EnvironmentError", async (code, message, expected) => {
  const status = { kind: "Status", apiVersion: "v1", status: "Failure", message, code };
  const config = await startStubCluster((path) =>
    path === "/version" ? { code: 200, body: { gitVersion: "v1.34.4" } } : { code, body: status },
  );
  const attempt = freeCapacityOf(config, ["mine", "mine-faults"]);
  await expect(attempt).rejects.toThrow(expected);
  await expect(attempt).rejects.toBeInstanceOf(EnvironmentError);
});
