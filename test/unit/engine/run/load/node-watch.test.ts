import { ApiException } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { formatMemberStatuses, memberStatuses } from "../../../../../engine/network/cluster/member-status.ts";
import { nodeFailureBetween } from "../../../../../engine/network/cluster/node-health.ts";
import { createStuckPodFinder } from "../../../../../engine/network/pulumi/deletion-watch.ts";
import { createNodeWatchFixture, node, pod } from "../../../../support/node-watch.ts";

const notReady = { status: "Unknown", reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." };
const notReadyText = "became NotReady (NodeStatusUnknown: Kubelet stopped posting node status)";

describe("NodeWatch", () => {
  test("reports a node that freezes for 30 s, although Kubernetes never marks it NotReady", async () => {
    const { state, watch, warnings, stops, advance, record } = createNodeWatchFixture();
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
    const { state, watch, advance, record } = createNodeWatchFixture();
    record();
    state.frozenAtMs.set("busy", 0);
    await advance(50);
    state.nodes = [node("busy", { ...notReady, lastTransitionTime: new Date(50_000) })];
    await advance(2);
    expect(watch.incidents).toEqual([{ node: "busy", what: notReadyText, fromAtMs: 0, pods: ["kv-0"] }]);
  });

  test("records no incident for a node without experiment pods, or for a failure that ends before the load", async () => {
    const { state, watch, warnings, advance, record } = createNodeWatchFixture();
    state.nodes = [node("busy", notReady), node("idle", notReady)];
    await advance(2);
    state.nodes = [node("busy"), node("idle", notReady)];
    record();
    await advance(2);
    expect([warnings, watch.incidents]).toEqual([[`node busy, which runs kv-0, ${notReadyText}`], []]);
  });

  test("does not count an API server outage as missed node heartbeats", async () => {
    const { state, watch, advance, record } = createNodeWatchFixture();
    record();
    await advance(2);
    state.frozenAtMs.set("busy", 0);
    state.leaseError = new Error("connection refused");
    await advance(60);
    state.leaseError = undefined;
    await advance(10);
    expect(watch.observations).toEqual({ incidents: [], problem: "connection refused" });
  });

  test("does not warn about a kubelet that is configured with a long lease duration", async () => {
    const { state, warnings, advance } = createNodeWatchFixture();
    state.leaseSeconds = 160;
    await advance(120);
    expect(warnings).toEqual([]);
  });

  test("warns if reading leases is forbidden, and still detects a NotReady node", async () => {
    const { state, watch, warnings, advance, record } = createNodeWatchFixture();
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
