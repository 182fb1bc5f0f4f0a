import { ApiException, type V1ContainerStatus, type V1Pod } from "@kubernetes/client-node";
import { expect, test, vi } from "vitest";
import { createMemberReplacer } from "../../../../../engine/run/deploy/outdated-members.ts";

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

function replacerWith(deleteNamespacedPod: (request: { name: string }) => Promise<unknown>) {
  const apps = { readNamespacedStatefulSet: async () => ({ status: { updateRevision: "new" } }) };
  const reporter = { info: vi.fn(), warn: vi.fn() };
  const replacer = createMemberReplacer({ core: { deleteNamespacedPod }, apps } as never, "orrery-kv", reporter);
  const replace = async (pods: V1Pod[]) =>
    (await replacer({ pods, warnings: [] })).map(({ metadata }) => metadata?.name);
  return { replace, reporter };
}

const refusing = (code: number) => () => Promise.reject(new ApiException(code, "", { message: "not allowed" }, {}));

test("deletes the stuck pods of an earlier revision, reports each deletion, and returns the other pods", async () => {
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
  const { replace, reporter } = replacerWith(async ({ name }) => deleted.push(name));
  expect(await replace(pods)).toEqual(["kv-1", "kv-3", "kv-4"]);
  expect(deleted).toEqual(["kv-0", "kv-2"]);
  expect(reporter.info.mock.calls).toEqual([[expect.stringContaining("kv-0")], [expect.stringContaining("kv-2")]]);
});

test("deletes a pod of an earlier revision that has no node, because its new settings may fit", async () => {
  const status = { conditions: [{ type: "PodScheduled", status: "False", reason: "Unschedulable" }] };
  const pods = [member("kv-0", "old", {}), member("kv-1", "new", {})].map((pod) => ({ ...pod, status }));
  expect(await replacerWith(async () => undefined).replace(pods)).toEqual(["kv-1"]);
});

test("warns once if a pod cannot be deleted, and keeps checking that pod", async () => {
  const pods = [member("kv-0", "old", pulling), member("kv-1", "new", pulling)];
  const { replace, reporter } = replacerWith(refusing(403));
  expect(await replace(pods)).toEqual(["kv-0", "kv-1"]);
  expect(await replace(pods)).toEqual(["kv-0", "kv-1"]);
  expect(reporter.warn).toHaveBeenCalledExactlyOnceWith(
    expect.stringMatching(/not allowed \(HTTP 403\).*permission to delete pods in orrery-kv/),
  );
});

test.each([404, 409])("does not warn if the pod was already deleted or replaced (HTTP %i)", async (code) => {
  const { replace, reporter } = replacerWith(refusing(code));
  expect(await replace([member("kv-0", "old", pulling)])).toEqual([]);
  expect(reporter.warn).not.toHaveBeenCalled();
});
