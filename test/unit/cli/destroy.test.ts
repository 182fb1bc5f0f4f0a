import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { beforeEach, expect, onTestFinished, test, vi } from "vitest";
import { findStack } from "../../../cli/pulumi/find-stack.ts";
import { createConsole } from "../../../cli/terminal/console.ts";
import { EnvironmentError } from "../../../schema/errors.ts";
import { deployedState, fakeHome, fakePulumi } from "../../support/stubs/fake-pulumi.ts";
import { stubCluster, writeKubeconfig } from "../../support/stubs/stub-cluster.ts";

/** `orrery destroy` with a fake pulumi and stub clusters: when it lets pulumi begin. test/e2e/error-recovery.test.ts has the rest. */
const context = "default";
const stack = `destroyed-${process.pid}-context-default`;
const namespace = { name: "orrery-destroyed", uid: "1b6a" };

let folder: string;
beforeEach(async () => {
  folder = await fakeHome();
});

/** Destroys a stack that was deployed by a kubeconfig; answers with the error, if any, and what was told. */
async function destroyed(kubeconfig: string, state = deployedState(stack, namespace, { kubeconfig, context })) {
  const changes = await fakePulumi(folder, state);
  const told: string[] = [];
  const session = {
    console: { ...createConsole(true), info: (text: string) => void told.push(text) },
    signals: { command: new AbortController().signal, children: new AbortController().signal },
  };
  const found = await findStack(stack, {}, session);
  const error: unknown = await found.destroy(session.signals).catch((reason: unknown) => reason);
  return { error, told, changes: await changes() };
}

const kubeconfig = async (server: string) => await writeKubeconfig(join(folder, "kubeconfig"), context, server);

test("a cluster that has the stack's namespace is asked, and then the stack is destroyed", async () => {
  const asked: string[] = [];
  const server = await stubCluster({ namespaces: { [namespace.name]: "1b6a" }, onRequest: (path) => asked.push(path) });
  const { error, changes } = await destroyed(await kubeconfig(server));
  expect(error).toBeUndefined();
  expect(asked).toEqual(["/api/v1/namespaces", `/api/v1/namespaces/${namespace.name}`]);
  expect(changes).toEqual(["destroy"]);
});

/** A cluster that shows the namespace and refuses its deletion. */
async function refusing(): Promise<string> {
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
    "does not answer",
    async () => await kubeconfig("http://127.0.0.1:9"),
    /is unreachable.*\s.*PULUMI_K8S_DELETE_UNREACHABLE/,
  ],
  ["refuses the deletion", async () => await kubeconfig(await refusing()), /is protected/],
  [
    "is unknown to this machine",
    async () => join(folder, "nowhere"),
    /cannot be read.*\s.*PULUMI_K8S_DELETE_UNREACHABLE/,
  ],
])("nothing is changed while the cluster %s", async (_, access, reason) => {
  const { error, changes } = await destroyed(await access());
  expect(error).toBeInstanceOf(EnvironmentError);
  expect(String(error)).toMatch(/cannot be destroyed now, and nothing was changed/);
  expect(String(error)).toMatch(reason);
  expect(changes).toEqual([]);
});

test.each([
  ["the cluster was deleted", async () => join(folder, "home/clusters/local/kubeconfig")],
  [
    "the namespace is another stack's by now",
    async () => await kubeconfig(await stubCluster({ namespaces: { [namespace.name]: "2c7b" } })),
  ],
  [
    "the user says that the cluster is gone",
    async () => {
      vi.stubEnv("PULUMI_K8S_DELETE_UNREACHABLE", "true");
      return await kubeconfig("http://127.0.0.1:9");
    },
  ],
])("a stack is forgotten, and nothing is deleted, where %s", async (_, access) => {
  const { error, told, changes } = await destroyed(await access());
  expect(error).toBeUndefined();
  expect(told.at(-1)).toMatch(/the resources and data of stack .* no longer exist/);
  expect(changes).toEqual(["stack import"]);
});

test("the cluster is asked also where a killed command had not made the namespace yet", async () => {
  const access = { kubeconfig: await kubeconfig("http://127.0.0.1:9"), context };
  const { version, deployment } = deployedState(stack, namespace, access);
  const state = { version, deployment: { resources: deployment.resources.slice(0, 2) } };
  const { error, changes } = await destroyed(access.kubeconfig, state);
  expect(String(error)).toMatch(/nothing was changed/);
  expect(changes).toEqual([]);
});
