import type { V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import { expect, test } from "vitest";
import { replaceOutdated } from "../../../../cli/stages/deploy/outdated-members.ts";

const image = "registry.test/kv:1";

function member(name: string, revision: string, status: Partial<V1ContainerStatus>): V1Pod {
  const ownerReferences = [{ apiVersion: "apps/v1", kind: "StatefulSet", name: "kv", uid: "s" }];
  const container = { name: "kv", image, imageID: "", ready: false, restartCount: 0, ...status };
  return {
    metadata: { name, uid: name, labels: { "controller-revision-hash": revision }, ownerReferences },
    spec: { containers: [{ name: "kv", image }] },
    status: { containerStatuses: [container] },
  };
}

const pulling = { state: { waiting: { reason: "ImagePullBackOff" } } };
const crashing = {
  restartCount: 7,
  state: { waiting: { reason: "CrashLoopBackOff" } },
  lastState: { terminated: { exitCode: 2, finishedAt: new Date(0) } },
};

test("members of an earlier deployment that do not start are replaced at once, and nothing more is said of them", async () => {
  const leaving = member("kv-5", "old", crashing);
  const pods = [
    member("kv-0", "old", pulling),
    member("kv-1", "new", pulling),
    member("kv-2", "old", crashing),
    member("kv-3", "new", crashing),
    member("kv-4", "old", { ready: true, state: { running: { startedAt: new Date(0) } } }),
    { ...leaving, metadata: { ...leaving.metadata, deletionTimestamp: new Date(0) } },
  ];
  const deleted: string[] = [];
  const core = { deleteNamespacedPod: async ({ name }: { name: string }) => void deleted.push(name) };
  const apps = { readNamespacedStatefulSet: async () => ({ status: { updateRevision: "new" } }) };
  const others = await replaceOutdated(core as never, apps as never, "orrery-kv", pods, []);
  expect(deleted).toEqual(["kv-0", "kv-2"]);
  expect(others.map(({ metadata }) => metadata?.name)).toEqual(["kv-1", "kv-3", "kv-4"]);
});
