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

/** Feeds the watch a sequence of pod lists, one for each list request, and returns its records. */
async function watchPods(states: readonly (readonly PodObject[])[], records: PodRecord[] = []): Promise<WatchedPods> {
  let listCount = 0;
  const allListed = Promise.withResolvers<void>();
  const kubernetes = {
    pods: async () => ({ pods: states[Math.min(listCount++, states.length - 1)] ?? [], version: "1" }),
    podChanges: async function* () {
      if (listCount >= states.length) allListed.resolve();
      yield* []; // The server closes the watch immediately, which forces a new list request.
    },
    podEvents: async function* () {
      yield* [];
    },
  };
  const watch = new PodWatch({ namespace: "test", selector: { app: "kv" } }, records, {
    kubernetes,
    now: () => listCount * 1000,
    save: async () => undefined,
  });
  await allListed.promise;
  return await watch.end();
}

test("keeps separate records for a pod and its replacement, each with its revision", async () => {
  const other = podOf("kv-0", { uid: "second", revision: "two" });
  const { pods } = await watchPods([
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
  [
    "a node under memory pressure",
    { phase: "Failed", reason: "Evicted", message: "low on memory" },
    "Evicted: low on memory",
  ],
])("records Kubernetes' reason for an eviction from %s", async (_label, status, goneBecause) => {
  const { pods } = await watchPods([[podOf("kv-0")], [podOf("kv-0", { gone: true, status })], []]);
  expect(pods).toMatchObject([{ goneAtMs: 2000, goneBecause }]);
});

test("records each container exit once, and ignores earlier exits and the shell container", async () => {
  const oom = { exitCode: 137, reason: "OOMKilled" };
  const failed = { exitCode: 3, reason: "Error" };
  const { pods } = await watchPods(
    [
      container({ restartCount: 2, lastState: { terminated: failed } }),
      container({ restartCount: 2, state: { terminated: oom } }),
      container({ restartCount: 2, state: {}, lastState: { terminated: oom } }), // The restart is pending.
      container({ restartCount: 3, lastState: { terminated: oom } }),
      container({ restartCount: 5, lastState: { terminated: failed } }), // The watch missed one restart.
    ].map((status) => [podOf("kv-0", { status })]),
  );
  expect(pods[0]?.containers).toEqual([{ name: "kv", image: "kv:one", digest, endedBefore: 2 }]);
  expect(pods[0]?.ends).toEqual([
    { container: "kv", atMs: 2000, ...oom },
    { container: "kv", atMs: 5000, ...failed },
    { container: "kv", atMs: 5000, ...failed },
  ]);
});

test("records an exit for a container that is already down when the watch starts", async () => {
  const status = container({ restartCount: 4, state: {}, lastState: { terminated: { exitCode: 1, reason: "Error" } } });
  const { pods } = await watchPods([[podOf("kv-0", { status })]]);
  expect(pods).toMatchObject([{ ends: [{ exitCode: 1 }] }]);
});

test("ignores pods of Jobs and pods that do not belong to the network", async () => {
  const job = podOf("setup");
  const driver = podOf("driver");
  Object.assign(job.metadata, { ownerReferences: [{ kind: "Job" }] });
  Object.assign(driver.metadata, { labels: { "app.kubernetes.io/component": "workload" } });
  const memberPod = podOf("own");
  Object.assign(memberPod.metadata, { labels: { app: "kv" } });
  expect((await watchPods([[job, driver, memberPod]])).pods.map(({ pod }) => pod)).toEqual(["own"]);
});

test("continues the existing records after a conductor restart", async () => {
  const { pods } = await watchPods([[podOf("kv-0"), podOf("kv-1")]]);
  const later = await watchPods([[podOf("kv-0", { uid: "second" }), podOf("kv-1")]], pods);
  expect(later.pods).toMatchObject([{ goneAtMs: 1000 }, { goneAtMs: null }, { uid: "second", goneAtMs: null }]);
});

test("records sidecars and their crashes, but not ordinary init containers", async () => {
  const withSidecar = (ipfs: Partial<Container>): PodObject => {
    const prepare = { name: "prepare", state: { terminated: { exitCode: 0 } } };
    const pod = podOf("kv-0", {
      status: { initContainerStatuses: [prepare, { name: "ipfs", state: { running: {} }, ...ipfs }] },
    });
    const initContainers = [{ name: "prepare" }, { name: "ipfs", restartPolicy: "Always" }];
    return podSchema.parse({ ...pod, spec: { ...pod.spec, initContainers } });
  };
  const panic = { exitCode: 2, reason: "Error" };
  const { pods } = await watchPods([
    [withSidecar({})],
    [withSidecar({ restartCount: 1, lastState: { terminated: panic } })],
  ]);
  expect(pods).toMatchObject([
    { containers: [{ name: "kv" }, { name: "ipfs" }], ends: [{ container: "ipfs", ...panic }] },
  ]);
});

test("reports an unschedulable pod with the scheduler's reason, but only after a grace period", async () => {
  const message = "0/3 nodes are available: 1 node(s) were unschedulable. preemption: 0/3 nodes are available.";
  const { spec, ...pod } = podOf("kv-0", {
    status: { conditions: [{ type: "PodScheduled", status: "False", message }] },
  });
  const pending = [{ ...pod, spec: { containers: spec.containers } }];
  expect((await watchPods([pending])).pods[0]?.unschedulable).toBeUndefined();
  const { pods } = await watchPods(Array.from({ length: 7 }, () => pending));
  expect(podNoticesOf({ pods, faults: [] })).toEqual([
    "pod kv-0: cannot be scheduled (0/3 nodes are available: 1 node(s) were unschedulable)",
  ]);
  expect(podNoticesOf({ ...(await watchPods([[podOf("kv-0")]], [...pods])), faults: [] })).toEqual([]);
});

test("records when a container became unready, and clears the time when it recovers", async () => {
  const states = [true, false, false, true].map((ready) => [podOf("kv-0", { status: container({ ready }) })]);
  const sinceAfter = async (count: number) =>
    (await watchPods(states.slice(0, count))).pods[0]?.containers[0]?.unreadySinceMs;
  expect([await sinceAfter(3), await sinceAfter(4)]).toEqual([2000, undefined]);
  expect((await watchPods(states)).pods[0]?.unreadyPeriods).toEqual([{ fromMs: 2000, toMs: 4000 }]);
});
