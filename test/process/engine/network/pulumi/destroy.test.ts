import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { createReporter } from "../../../../../engine/events.ts";
import { acquireNetwork } from "../../../../../engine/network/lease.ts";
import type { StackLocks } from "../../../../../engine/network/locks.ts";
import { withStackLocks } from "../../../../../engine/network/locks.ts";
import { EnvironmentError } from "../../../../../schema/errors.ts";
import { deployedState, fakeHome, fakePulumi } from "../../../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../../../support/stubs/stub-cluster.ts";

// These tests check when `orrery destroy` runs Pulumi, using a fake Pulumi and stub clusters.
// test/e2e/error-recovery.test.ts covers the rest of the command.
const context = "default";
const stack = `destroyed-${process.pid}-context-default`;
const namespace = { name: "orrery-destroyed", uid: "1b6a" };

let folder: string;
beforeEach(async () => {
  folder = await fakeHome();
});

/** Destroys a stack that was deployed with this kubeconfig. Returns any error, the messages and the Pulumi calls. */
async function destroyStack(kubeconfig: string, state = deployedState(stack, namespace, { kubeconfig, context })) {
  const changes = await fakePulumi(folder, state);
  const messages: string[] = [];
  const session = {
    reporter: { ...createReporter(() => {}), info: (text: string) => void messages.push(text) },
    signals: { command: new AbortController().signal, children: new AbortController().signal },
  };
  const destroy = async (locks: StackLocks) => (await acquireNetwork(stack, locks, session)).destroyOnRequest();
  const error: unknown = await withStackLocks(destroy).catch((reason: unknown) => reason);
  return { error, messages, changes: await changes() };
}

const kubeconfig = async (server: string) => await writeKubeconfig(join(folder, "kubeconfig"), context, server);

test("destroy deletes the stack's namespace from the cluster, and then destroys the stack", async () => {
  const requestedPaths: string[] = [];
  const server = await stubCluster({
    namespaces: { [namespace.name]: "1b6a" },
    onRequest: (path) => requestedPaths.push(path),
  });
  const { error, changes } = await destroyStack(await kubeconfig(server));
  expect(error).toBeUndefined();
  expect(requestedPaths).toEqual([
    "/api/v1/namespaces",
    `/api/v1/namespaces/${namespace.name}`,
    `/api/v1/namespaces/${namespace.name}/configmaps`,
  ]);
  expect(changes).toEqual(["destroy"]);
});

/** Starts a stub cluster that lists the namespace but rejects its deletion. */
async function startRejectingCluster(): Promise<string> {
  const server = createServer(({ method }, response) => {
    const items = [{ metadata: namespace }];
    const refusal = { kind: "Status", code: 403, message: 'namespaces "orrery-destroyed" is protected' };
    response.writeHead(method === "DELETE" ? 403 : 200, { "content-type": "application/json" });
    response.end(JSON.stringify(method === "DELETE" ? refusal : { items }));
  });
  await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

test.each([
  [
    "is unreachable",
    async () => await kubeconfig("http://127.0.0.1:9"),
    /is unreachable.*\s.*PULUMI_K8S_DELETE_UNREACHABLE/,
  ],
  ["rejects the deletion", async () => await kubeconfig(await startRejectingCluster()), /is protected/],
  [
    "has no readable kubeconfig",
    async () => join(folder, "nowhere"),
    /cannot be read.*\s.*PULUMI_K8S_DELETE_UNREACHABLE/,
  ],
])("destroy changes nothing if the cluster %s", async (_, access, reason) => {
  const { error, changes } = await destroyStack(await access());
  expect(error).toBeInstanceOf(EnvironmentError);
  expect(String(error)).toMatch(/cannot be destroyed now, and nothing was changed/);
  expect(String(error)).toMatch(reason);
  expect(changes).toEqual([]);
});

test.each([
  ["the cluster was deleted", async () => join(folder, "home/clusters/local/kubeconfig")],
  [
    "the namespace now belongs to another stack",
    async () => await kubeconfig(await stubCluster({ namespaces: { [namespace.name]: "2c7b" } })),
  ],
  [
    "the cluster is unreachable and PULUMI_K8S_DELETE_UNREACHABLE is set",
    async () => {
      vi.stubEnv("PULUMI_K8S_DELETE_UNREACHABLE", "true");
      return await kubeconfig("http://127.0.0.1:9");
    },
  ],
])("destroy clears the stack's state without deleting resources if %s", async (_, access) => {
  const { error, messages, changes } = await destroyStack(await access());
  expect(error).toBeUndefined();
  expect(messages.at(-1)).toMatch(/the resources and data of stack .* no longer exist/);
  expect(changes).toEqual(["stack import"]);
});

test("destroy refuses to run if the cluster is unreachable, even if the deployment was killed before it created the namespace", async () => {
  const access = { kubeconfig: await kubeconfig("http://127.0.0.1:9"), context };
  const { version, deployment } = deployedState(stack, namespace, access);
  const state = { version, deployment: { resources: deployment.resources.slice(0, 2) } };
  const { error, changes } = await destroyStack(access.kubeconfig, state);
  expect(String(error)).toMatch(/nothing was changed/);
  expect(changes).toEqual([]);
});
