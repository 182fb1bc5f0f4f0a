import type { V1Node, V1Pod } from "@kubernetes/client-node";
import { NodeWatch } from "../../engine/run/load/node-watch.ts";
import { zoneLabel } from "../../schema/placement/zones.ts";

export const node = (name: string, ready: object = {}): V1Node => ({
  metadata: { name, labels: { [zoneLabel]: `zone-of-${name}` } },
  status: { conditions: [{ type: "Ready", status: "True", ...ready }] },
});
export const pod = (name: string, nodeName: string, metadata: object = {}): V1Pod => ({
  metadata: { name, uid: name, namespace: "orrery-kv", ...metadata },
  spec: { nodeName, containers: [] },
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
});

/**
 * Watches two stub nodes: `busy`, which runs kv-0, and `idle`. Each kubelet renews its lease every 10 s unless the
 * node is frozen.
 */
export function createNodeWatchFixture() {
  const state = {
    nowMs: 0,
    nodes: [node("busy"), node("idle")],
    frozenAtMs: new Map<string, number>(),
    leaseSeconds: 40,
    leaseError: undefined as Error | undefined,
  };
  const leases = () =>
    ["busy", "idle"].map((name) => {
      const everyMs = 250 * state.leaseSeconds;
      const renewed = new Date(everyMs * Math.floor((state.frozenAtMs.get(name) ?? state.nowMs) / everyMs));
      // The Kubernetes client leaves this time as a string, despite its type.
      const renewTime = renewed.toISOString().replace("Z", "000Z") as unknown as Date;
      return { metadata: { name }, spec: { renewTime, leaseDurationSeconds: state.leaseSeconds } };
    });
  const warnings: string[] = [];
  const stops: string[] = [];
  const api = {
    listNode: async () => ({ items: state.nodes }),
    listNamespacedPod: async () => ({ items: [pod("kv-0", "busy")] }),
    listNamespacedLease: async () => (state.leaseError ? Promise.reject(state.leaseError) : { items: leases() }),
  };
  const watch = new NodeWatch(
    api,
    "orrery-kv",
    (text) => warnings.push(text),
    () => state.nowMs,
  );
  const advance = async (seconds: number) => {
    for (let left = seconds; left > 0; left -= 2) {
      await watch.poll();
      state.nowMs += 2_000;
    }
  };
  return { state, watch, warnings, stops, advance, record: () => watch.record((text) => stops.push(text)) };
}
