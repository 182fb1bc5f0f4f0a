import type { CoreV1Event, V1Pod, V1StatefulSet } from "@kubernetes/client-node";
import { expect, test, vi } from "vitest";
import { createDeadlockFinder } from "../../../../../engine/run/deploy/peer-deadlock.ts";

const labels = { "orrery.dev/from-release": "true" };
const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "net", uid: "net" }];
const podOf = (name: string): V1Pod => ({ metadata: { name, uid: name, labels, ownerReferences } });
const warnings = [{ reason: "Unhealthy", involvedObject: { uid: "net-0" } }] as CoreV1Event[];

/** Returns what the finder says at the first failed probe and a minute later. */
async function examine(pods: readonly string[], log: string, { publishNotReadyAddresses = false, recover = 0 } = {}) {
  const warn = vi.fn();
  const cluster = {
    core: { readNamespacedService: async () => ({ spec: { publishNotReadyAddresses } }) },
    apps: { readNamespacedStatefulSet: async () => ({ spec: { replicas: 2, serviceName: "net" } }) as V1StatefulSet },
    access: { log: async () => log },
  };
  const find = createDeadlockFinder(cluster, { recover }, { warn });
  const snapshot = { pods: pods.map(podOf), warnings, beganAtMs: 0 };
  expect(await find(snapshot, 0)).toBeUndefined();
  return { reason: await find(snapshot, 60_000), warnings: warn.mock.calls.flat() };
}

test("names OrderedReady if the pod's log names a peer that does not exist", async () => {
  const { reason } = await examine(["net-0"], "lookup net-1.net: no such host");
  expect(reason).toContain("net-0 waits for a peer, but OrderedReady will not create net-1 until net-0 is ready");
});

test("names a Service that hides the peers", async () => {
  expect((await examine(["net-0", "net-1"], "dialing net-1")).reason).toContain("publishNotReadyAddresses");
  expect(await examine(["net-0", "net-1"], "dialing net-1", { publishNotReadyAddresses: true })).toEqual({
    warnings: [],
  });
});

test("keeps waiting for a pod that may only be slow", async () => {
  expect(await examine(["net-0"], "loading net-10")).toEqual({
    warnings: [expect.stringContaining("may wait for a peer")],
  });
  expect(await examine(["net-0"], "dialing net-1", { recover: 90_000 })).toEqual({ warnings: [] });
});
