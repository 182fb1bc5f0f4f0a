import { ApiException, type V1Node, type V1Pod } from "@kubernetes/client-node";
import { describe, expect, test } from "vitest";
import { formatMemberStatuses, memberStatuses } from "../../../../cli/cluster/member-status.ts";
import { nodeFailureBetween } from "../../../../cli/cluster/node-health.ts";
import { createStuckPodFinder } from "../../../../cli/pulumi/deletion-watch.ts";
import { NodeWatch } from "../../../../cli/stages/load/node-watch.ts";
import { zoneLabel } from "../../../../schema/placement/zones.ts";

const lost = { status: "Unknown", reason: "NodeStatusUnknown", message: "Kubelet stopped posting node status." };
const lostText = "became NotReady (NodeStatusUnknown: Kubelet stopped posting node status)";
const node = (name: string, ready: object = {}): V1Node => ({
  metadata: { name, labels: { [zoneLabel]: `zone-of-${name}` } },
  status: { conditions: [{ type: "Ready", status: "True", ...ready }] },
});
const pod = (name: string, nodeName: string, metadata: object = {}): V1Pod => ({
  metadata: { name, uid: name, namespace: "orrery-kv", ...metadata },
  spec: { nodeName, containers: [] },
  status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] },
});

/** The nodes `busy`, which has kv-0, and `idle`. Their kubelets renew a lease every 10 s unless they are frozen. */
function scene() {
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
  const pass = async (seconds: number) => {
    for (let left = seconds; left > 0; left -= 2) {
      await watch.poll();
      state.nowMs += 2_000;
    }
  };
  return { state, watch, warnings, stops, pass, record: () => watch.record((text) => stops.push(text)) };
}

describe("the nodes of a run", () => {
  test("a node that freezes for 30 s is named, although Kubernetes never marks it NotReady", async () => {
    const { state, watch, warnings, stops, pass, record } = scene();
    record();
    await pass(60);
    expect(warnings).toEqual([]);
    state.frozenAtMs.set("busy", state.nowMs);
    await pass(30);
    state.frozenAtMs.clear();
    await pass(10);
    expect(warnings).toEqual([expect.stringMatching(/^node busy, which runs kv-0, stopped responding/)]);
    expect(stops).toEqual(warnings);
    expect(watch.incidents).toMatchObject([{ node: "busy", fromAtMs: 60_000, pods: ["kv-0"] }]);
  });

  test("Kubernetes' reason replaces the silence, and the time stays that of the last heartbeat", async () => {
    const { state, watch, pass, record } = scene();
    record();
    state.frozenAtMs.set("busy", 0);
    await pass(50);
    state.nodes = [node("busy", { ...lost, lastTransitionTime: new Date(50_000) })];
    await pass(2);
    expect(watch.incidents).toEqual([{ node: "busy", what: lostText, fromAtMs: 0, pods: ["kv-0"] }]);
  });

  test("a node without pods of the experiment, and a failure that ends before the load, do not count", async () => {
    const { state, watch, warnings, pass, record } = scene();
    state.nodes = [node("busy", lost), node("idle", lost)];
    await pass(2);
    state.nodes = [node("busy"), node("idle", lost)];
    record();
    await pass(2);
    expect([warnings, watch.incidents]).toEqual([[`node busy, which runs kv-0, ${lostText}`], []]);
  });

  test("the time in which the API server was down is not silence of a node", async () => {
    const { state, watch, pass, record } = scene();
    record();
    await pass(2);
    state.frozenAtMs.set("busy", 0);
    state.leaseError = new Error("connection refused");
    await pass(60);
    state.leaseError = undefined;
    await pass(10);
    expect(watch.observations).toEqual({ incidents: [], problem: "connection refused" });
  });

  test("the verdict waits for a heartbeat that is late when the run ends", async () => {
    const { state, watch, pass, record } = scene();
    record();
    state.frozenAtMs.set("busy", 0);
    await pass(16);
    const settled = watch.settle(new AbortController().signal);
    expect(watch.incidents).toEqual([]);
    state.nowMs += 10_000;
    await settled;
    expect(watch.incidents).toHaveLength(1);
  });

  test("a kubelet that is configured to renew its lease rarely does not count as silent", async () => {
    const { state, warnings, pass } = scene();
    state.leaseSeconds = 160;
    await pass(120);
    expect(warnings).toEqual([]);
  });

  test("a user who may not read leases is told so, and still learns of a node that is NotReady", async () => {
    const { state, watch, warnings, pass, record } = scene();
    record();
    Object.assign(state, { leaseError: new ApiException(403, "", {}, {}), nodes: [node("busy", lost)] });
    await pass(4);
    expect([warnings.length, watch.incidents.length]).toEqual([2, 1]);
    expect(warnings[0]).toContain("kube-node-lease");
  });

  test("a run that is collected later is judged by the last change of each node", () => {
    const changedAt = (ms: number, ready = {}) =>
      nodeFailureBetween(node("n", { ...ready, lastTransitionTime: new Date(ms) }), 100, 200)?.what;
    expect([changedAt(50), changedAt(150), changedAt(250)]).toEqual([
      undefined,
      "was NotReady and recovered",
      undefined,
    ]);
    expect([changedAt(150, lost), changedAt(250, lost)]).toEqual([lostText, undefined]);
  });
});

test("destroy names the pods on a node that is NotReady at once, and those on a silent node after their grace period", async () => {
  const leaving = { deletionTimestamp: new Date(), deletionGracePeriodSeconds: 5 };
  const api = {
    listNode: async () => ({ items: [node("down", lost), node("silent")] }),
    listNamespacedPod: async () => ({ items: [pod("kv-0", "down", leaving), pod("kv-1", "silent", leaving)] }),
  };
  let nowMs = 0;
  const look = createStuckPodFinder(api, ["orrery-kv"], () => nowMs);
  expect([...(await look()).values()]).toEqual([
    `waiting for the pods kv-0 on node down, which ${lostText}. Start the node again or, if it is gone for good, run \`kubectl delete pods -n orrery-kv --field-selector spec.nodeName=down --force\``,
  ]);
  nowMs = 21_000;
  expect((await look()).get("silent")).toMatch(/kv-1 on node silent, which has not removed them.* may only be busy/);
});

describe("status", () => {
  const members = (count: number) =>
    Array.from({ length: count }, (_, ordinal) => ({ group: "g", ordinal, pod: `g-${ordinal}`, url: "http://g" }));
  const lines = (count: number, declared = {}) => {
    const pods = members(count).map(({ pod: name, ordinal }) => pod(name, ordinal % 2 === 0 ? "a" : "b"));
    const all = members(count).map((member) => ({ ...member, ...declared }));
    return formatMemberStatuses(memberStatuses(all, pods, new Map(), [node("a"), node("b", lost)])).split("\n");
  };

  test("shows the node and zone of each member, and a declared zone in place of the label", () => {
    expect(lines(2).slice(1)).toEqual([
      expect.stringMatching(/node a, zone zone-of-a$/),
      expect.stringContaining(`node b, zone zone-of-b  its node ${lostText}`),
    ]);
    expect(lines(1, { zone: "east" })[1]).toMatch(/node a, zone east$/);
  });

  test("counts the members of a large network by node", () => {
    expect(lines(1_000).slice(1)).toEqual([
      "node a, zone zone-of-a  500 of 500 members ready",
      `node b, zone zone-of-b  500 of 500 members ready; its node ${lostText}`,
    ]);
  });
});
