import { expect, test } from "vitest";
import type { PodRecord, WatchedPods } from "../../../../schema/network/member-pods.ts";
import { podNoticesOf } from "../../../../workloads/conductor/interference.ts";
import { type PodObject, podSchema } from "../../../../workloads/conductor/pod.ts";
import { PodWatch } from "../../../../workloads/conductor/pod-watch.ts";

const digest = `sha256:${"a".repeat(64)}`;
type Status = NonNullable<PodObject["status"]>;
type Container = NonNullable<Status["containerStatuses"]>[number];

function podOf(
  name: string,
  changes: { uid?: string; revision?: string; gone?: true; status?: Status } = {},
): PodObject {
  const { uid = name, revision = "one", gone, status = {} } = changes;
  const labels = { "app.kubernetes.io/component": "network", "controller-revision-hash": revision };
  return {
    metadata: { name, uid, labels, ...(gone && { deletionTimestamp: "2026-01-15T12:00:00Z" }) },
    spec: { nodeName: "node-a", containers: [{ name: "kv", image: `kv:${revision}` }, { name: "shell" }] },
    status: { conditions: [{ type: "Ready", status: "True" }], ...status },
  };
}

const container = (changes: Partial<Container>): Status => ({
  containerStatuses: [
    { name: "kv", imageID: `kv@${digest}`, state: { running: {} }, ...changes },
    { name: "shell", restartCount: 7, lastState: { terminated: { exitCode: 1 } } },
  ],
});

/** Shows the watch one state of all pods after the other, each by a look at all of them. */
async function watched(states: readonly (readonly PodObject[])[], records: PodRecord[] = []): Promise<WatchedPods> {
  let turn = 0;
  const seen = Promise.withResolvers<void>();
  const kubernetes = {
    pods: async () => ({ pods: states[Math.min(turn++, states.length - 1)] ?? [], version: "1" }),
    podChanges: async function* () {
      if (turn >= states.length) seen.resolve();
      yield* []; // the server ends the connection at once
    },
  };
  const watch = new PodWatch({ namespace: "test", selector: { app: "kv" } }, records, {
    kubernetes,
    now: () => turn * 1000,
    save: async () => undefined,
  });
  await seen.promise;
  return await watch.end();
}

test("a pod that another took the place of has a record of its own, with its version", async () => {
  const other = podOf("kv-0", { uid: "second", revision: "two" });
  const { pods } = await watched([
    [podOf("kv-0"), podOf("kv-1")],
    [podOf("kv-0", { gone: true }), podOf("kv-1")],
    [other, podOf("kv-1")],
  ]);
  expect(pods).toMatchObject([
    {
      pod: "kv-0",
      revision: "one",
      containers: [{ image: "kv:one" }],
      seenAtMs: 1000,
      readyAtMs: 1000,
      goneAtMs: 2000,
    },
    { pod: "kv-1", goneAtMs: null, ends: [] },
    { pod: "kv-0", uid: "second", revision: "two", containers: [{ image: "kv:two" }], readyAtMs: 3000, goneAtMs: null },
  ]);
});

test.each<[string, Status, string]>([
  [
    "a drained node",
    {
      conditions: [{ type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI", message: "evicting" }],
    },
    "EvictionByEvictionAPI: evicting",
  ],
  ["a full node", { phase: "Failed", reason: "Evicted", message: "low on memory" }, "Evicted: low on memory"],
])("the reason of Kubernetes is kept: %s", async (_what, status, goneBecause) => {
  const { pods } = await watched([[podOf("kv-0")], [podOf("kv-0", { gone: true, status })], []]);
  expect(pods).toMatchObject([{ goneAtMs: 2000, goneBecause }]);
});

test("each end of a container is kept once, those before the watch and those of the shell are not", async () => {
  const oom = { exitCode: 137, reason: "OOMKilled" };
  const failed = { exitCode: 3, reason: "Error" };
  const { pods } = await watched(
    [
      container({ restartCount: 2, lastState: { terminated: failed } }),
      container({ restartCount: 2, state: { terminated: oom } }),
      container({ restartCount: 2, state: {}, lastState: { terminated: oom } }), // waits to be started again
      container({ restartCount: 3, lastState: { terminated: oom } }),
      container({ restartCount: 5, lastState: { terminated: failed } }), // one was missed
    ].map((status) => [podOf("kv-0", { status })]),
  );
  expect(pods[0]?.containers).toEqual([{ name: "kv", image: "kv:one", digest, endedBefore: 2 }]);
  expect(pods[0]?.ends).toEqual([
    { container: "kv", atMs: 2000, ...oom },
    { container: "kv", atMs: 5000, ...failed },
    { container: "kv", atMs: 5000, ...failed },
  ]);
});

test("a member that is down when the watch begins has ended", async () => {
  const status = container({ restartCount: 4, state: {}, lastState: { terminated: { exitCode: 1, reason: "Error" } } });
  const { pods } = await watched([[podOf("kv-0", { status })]]);
  expect(pods).toMatchObject([{ ends: [{ exitCode: 1 }] }]);
});

test("pods of Jobs and of other programs are no members", async () => {
  const job = podOf("setup");
  const driver = podOf("driver");
  Object.assign(job.metadata, { ownerReferences: [{ kind: "Job" }] });
  Object.assign(driver.metadata, { labels: { "app.kubernetes.io/component": "workload" } });
  const own = podOf("own");
  Object.assign(own.metadata, { labels: { app: "kv" } });
  expect((await watched([[job, driver, own]])).pods.map(({ pod }) => pod)).toEqual(["own"]);
});

test("a conductor that is started again goes on with the records", async () => {
  const { pods } = await watched([[podOf("kv-0"), podOf("kv-1")]]);
  const later = await watched([[podOf("kv-0", { uid: "second" }), podOf("kv-1")]], pods);
  expect(later.pods).toMatchObject([{ goneAtMs: 1000 }, { goneAtMs: null }, { uid: "second", goneAtMs: null }]);
});

test("sidecars are recorded with their crashes, and init containers that are meant to end are not", async () => {
  const withSidecar = (ipfs: Partial<Container>): PodObject => {
    const prepare = { name: "prepare", state: { terminated: { exitCode: 0 } } };
    const pod = podOf("kv-0", {
      status: { initContainerStatuses: [prepare, { name: "ipfs", state: { running: {} }, ...ipfs }] },
    });
    const initContainers = [{ name: "prepare" }, { name: "ipfs", restartPolicy: "Always" }];
    return podSchema.parse({ ...pod, spec: { ...pod.spec, initContainers } });
  };
  const panic = { exitCode: 2, reason: "Error" };
  const { pods } = await watched([
    [withSidecar({})],
    [withSidecar({ restartCount: 1, lastState: { terminated: panic } })],
  ]);
  expect(pods).toMatchObject([
    { containers: [{ name: "kv" }, { name: "ipfs" }], ends: [{ container: "ipfs", ...panic }] },
  ]);
});

test("a pod for which the scheduler finds no node is recorded with the reason, but not at once", async () => {
  const message = "0/3 nodes are available: 1 node(s) were unschedulable. preemption: 0/3 nodes are available.";
  const { spec, ...pod } = podOf("kv-0", {
    status: { conditions: [{ type: "PodScheduled", status: "False", message }] },
  });
  const pending = [{ ...pod, spec: { containers: spec.containers } }];
  expect((await watched([pending])).pods[0]?.unschedulable).toBeUndefined();
  const { pods } = await watched(Array.from({ length: 7 }, () => pending));
  expect(podNoticesOf({ pods })).toEqual([
    "pod kv-0: cannot be scheduled (0/3 nodes are available: 1 node(s) were unschedulable)",
  ]);
  expect(podNoticesOf(await watched([[podOf("kv-0")]], [...pods]))).toEqual([]);
});

test("records since when a container has not been ready, until it recovers", async () => {
  const states = [true, false, false, true].map((ready) => [podOf("kv-0", { status: container({ ready }) })]);
  const sinceAfter = async (count: number) =>
    (await watched(states.slice(0, count))).pods[0]?.containers[0]?.unreadySinceMs;
  expect([await sinceAfter(3), await sinceAfter(4)]).toEqual([2000, undefined]);
});
