import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { text } from "node:stream/consumers";
import { KubeConfig } from "@kubernetes/client-node";
import { expect, onTestFinished, test } from "vitest";
import { removeKindnetLimits } from "../../../targets/kindnet.ts";
import { silentProgress } from "../../../toolchain/progress.ts";

const requests = { cpu: "100m", memory: "50Mi" };
const rolledOut = { observedGeneration: 2, desiredNumberScheduled: 2, updatedNumberScheduled: 2 };

const daemonSet = (resources: object, status: object, name = "kindnet") => ({
  metadata: { name, generation: 2 },
  spec: { template: { spec: { containers: [{ name: "kindnet-cni", resources }] } } },
  status: { ...rolledOut, ...status },
});

/**
 * Runs removeKindnetLimits against a stub API server that answers each list request with the next DaemonSet state.
 * Returns the patches that the server received and the states that were never requested.
 */
async function removeFrom(...states: object[]) {
  const patches: unknown[] = [];
  const server = createServer(async (request, response) => {
    const isPatch = request.method === "PATCH";
    if (isPatch) patches.push([request.url, request.headers["content-type"], JSON.parse(await text(request))]);
    response.writeHead(200, { "content-type": "application/json" });
    response.end(JSON.stringify(isPatch ? {} : { items: states.splice(0, 1) }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const config = new KubeConfig();
  const address = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  config.loadFromClusterAndUser({ name: "stub", server: address, skipTLSVerify: true }, { name: "user" });
  await removeKindnetLimits(config, { progress: silentProgress, signal: new AbortController().signal });
  return { patches, unread: states };
}

test("removes kindnet's resource limits, keeps its requests, and waits for the rollout", async () => {
  const rollout = [{ observedGeneration: 1 }, { updatedNumberScheduled: 1 }, { numberUnavailable: 1 }, {}];
  const states = rollout.map((status) => daemonSet({ requests }, status));
  const patch = [{ op: "replace", path: "/spec/template/spec/containers/0/resources", value: { requests } }];
  expect(await removeFrom(daemonSet({ requests, limits: requests }, {}), ...states)).toEqual({
    patches: [["/apis/apps/v1/namespaces/kube-system/daemonsets/kindnet", "application/json-patch+json", patch]],
    unread: [],
  });
});

test("waits for a rollout that an interrupted command started", async () => {
  const states = [{ updatedNumberScheduled: 1 }, {}].map((status) => daemonSet({ requests }, status));
  expect(await removeFrom(...states)).toEqual({ patches: [], unread: [] });
});

test("patches nothing if kindnet has no resource limits, or if the cluster uses a different network plugin", async () => {
  expect((await removeFrom(daemonSet({ requests }, {}))).patches).toEqual([]);
  expect((await removeFrom(daemonSet({ limits: requests }, {}, "calico-node"))).patches).toEqual([]);
});
