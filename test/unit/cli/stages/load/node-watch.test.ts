import { ApiException, type V1Node, type V1Pod } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { formatMemberStatuses, memberStatuses } from "../../../../../cli/cluster/member-status.ts";
import { nodeFailureBetween } from "../../../../../cli/cluster/node-health.ts";
import { createStuckPodFinder } from "../../../../../cli/pulumi/deletion-watch.ts";
import { NodeWatch } from "../../../../../cli/stages/load/node-watch.ts";
import { zoneLabel } from "../../../../../schema/placement/zones.ts";

const notReady = { status: "Unknown", reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." };
const notReadyText = "became NotReady (NodeStatusUnknown: Kubelet stopped posting node status)";
const node = (name: string, ready: object = {}): V1Node => ({
  metadata: { name, labels: { [zoneLabel]: `zone-of-${name}` } },
  status: { conditions: [{ type: "Ready", status: "True", ...ready }] },
});
const pod = (name: string, nodeName: string, metadata: object = {}): V1Pod => ({
  metadata: { name, uid: name, namespace: "orrery-kv", ...metadata },
  spec: { nodeName, containers: [] },
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
});

/**
 * Watches two stub nodes: `busy`, which runs kv-0, and `idle`. Each kubelet renews its lease every 10 s unless the
 * node is frozen.
 */
function createFixture() {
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

describe("NodeWatch", () => {
  test("reports a node that freezes for 30 s, although Kubernetes never marks it NotReady", async () => {
    const { state, watch, warnings, stops, advance, record } = createFixture();
    record();
    await advance(60);
    expect(warnings).toEqual([]);
    state.frozenAtMs.set("busy", state.nowMs);
    await advance(30);
    state.frozenAtMs.clear();
    await advance(10);
    expect(warnings).toEqual([expect.stringMatching(/^node busy, which runs kv-0, stopped responding/)]);
    expect(stops).toEqual(warnings);
    expect(watch.incidents).toMatchObject([{ node: "busy", fromAtMs: 60_000, pods: ["kv-0"] }]);
  });

  test("adds the reason to an incident once Kubernetes marks the node NotReady, but still dates it from the last heartbeat", async () => {
    const { state, watch, advance, record } = createFixture();
    record();
    state.frozenAtMs.set("busy", 0);
    await advance(50);
    state.nodes = [node("busy", { ...notReady, lastTransitionTime: new Date(50_000) })];
    await advance(2);
    expect(watch.incidents).toEqual([{ node: "busy", what: notReadyText, fromAtMs: 0, pods: ["kv-0"] }]);
  });

  test("records no incident for a node without experiment pods, or for a failure that ends before the load", async () => {
    const { state, watch, warnings, advance, record } = createFixture();
    state.nodes = [node("busy", notReady), node("idle", notReady)];
    await advance(2);
    state.nodes = [node("busy"), node("idle", notReady)];
    record();
    await advance(2);
    expect([warnings, watch.incidents]).toEqual([[`node busy, which runs kv-0, ${notReadyText}`], []]);
  });

  test("does not count an API server outage as missed node heartbeats", async () => {
    const { state, watch, advance, record } = createFixture();
    record();
    await advance(2);
    state.frozenAtMs.set("busy", 0);
    state.leaseError = new Error("connection refused");
    await advance(60);
    state.leaseError = undefined;
    await advance(10);
    expect(watch.observations).toEqual({ incidents: [], problem: "connection refused" });
  });

  test("if a node's heartbeat is overdue when the run ends, waits to see whether the node has failed", async () => {
    const { state, watch, advance, record } = createFixture();
    record();
    state.frozenAtMs.set("busy", 0);
    await advance(16);
    const settled = watch.settle(new AbortController().signal);
    expect(watch.incidents).toEqual([]);
    state.nowMs += 10_000;
    await settled;
    expect(watch.incidents).toHaveLength(1);
  });

  test("does not warn about a kubelet that is configured with a long lease duration", async () => {
    const { state, warnings, advance } = createFixture();
    state.leaseSeconds = 160;
    await advance(120);
    expect(warnings).toEqual([]);
  });

  test("warns if reading leases is forbidden, and still detects a NotReady node", async () => {
    const { state, watch, warnings, advance, record } = createFixture();
    record();
    Object.assign(state, { leaseError: new ApiException(403, "", {}, {}), nodes: [node("busy", notReady)] });
    await advance(4);
    expect([warnings.length, watch.incidents.length]).toEqual([2, 1]);
    expect(warnings[0]).toContain("kube-node-lease");
  });

  test("if results are collected later, detects node failures from the last transition time of the Ready condition", () => {
    const changedAt = (ms: number, ready = {}) =>
      nodeFailureBetween(node("n", { ...ready, lastTransitionTime: new Date(ms) }), 100, 200)?.what;
    expect([changedAt(50), changedAt(150), changedAt(250)]).toEqual([
      undefined,
      "was NotReady and recovered",
      undefined,
    ]);
    expect([changedAt(150, notReady), changedAt(250, notReady)]).toEqual([notReadyText, undefined]);
  });
});

test("destroy reports a terminating pod as stuck immediately if its node is NotReady, and otherwise after the grace period", async () => {
  const terminating = { deletionTimestamp: new Date(), deletionGracePeriodSeconds: 5 };
  const api = {
    listNode: async () => ({ items: [node("down", notReady), node("silent")] }),
    listNamespacedPod: async () => ({ items: [pod("kv-0", "down", terminating), pod("kv-1", "silent", terminating)] }),
  };
  let nowMs = 0;
  const findStuckPods = createStuckPodFinder(api, ["orrery-kv"], () => nowMs);
  expect([...(await findStuckPods()).values()]).toEqual([
    `waiting for the pods kv-0 on node down, which ${notReadyText}. Start the node again or, if it is gone for good, run \`kubectl delete pods -n orrery-kv --field-selector spec.nodeName=down --force\``,
  ]);
  nowMs = 21_000;
  expect((await findStuckPods()).get("silent")).toMatch(
    /kv-1 on node silent, which has not removed them.* may only be busy/,
  );
});

describe("member status", () => {
  const members = (count: number) =>
    Array.from({ length: count }, (_, ordinal) => ({ group: "g", ordinal, pod: `g-${ordinal}`, url: "http://g" }));
  const lines = (count: number, declared = {}) => {
    const pods = members(count).map(({ pod: name, ordinal }) => pod(name, ordinal % 2 === 0 ? "a" : "b"));
    const all = members(count).map((member) => ({ ...member, ...declared }));
    return formatMemberStatuses(memberStatuses(all, pods, new Map(), [node("a"), node("b", notReady)])).split("\n");
  };

  test("shows each member's node and zone, and prefers a declared zone to the node's label", () => {
    expect(lines(2).slice(1)).toEqual([
      expect.stringMatching(/node a, zone zone-of-a$/),
      expect.stringContaining(`node b, zone zone-of-b  its node ${notReadyText}`),
    ]);
    expect(lines(1, { zone: "east" })[1]).toMatch(/node a, zone east$/);
  });

  test("counts the members of a large network by node", () => {
    expect(lines(1_000).slice(1)).toEqual([
      "node a, zone zone-of-a  500 of 500 members ready",
      `node b, zone zone-of-b  500 of 500 members ready; its node ${notReadyText}`,
    ]);
  });
});
