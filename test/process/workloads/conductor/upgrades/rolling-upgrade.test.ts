import { expect, test } from "vitest";
import { crashLoop, startUpgradeCluster } from "../../../../support/stubs/upgrade-cluster.ts";

test("upgrades members one at a time in reverse order, using Pulumi's field manager", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  const evidence = await upgradeTo("node:two");
  expect(evidence).toMatchObject({ applied: true, image: "node:two" });
  expect(evidence.reason).toBeUndefined();
  expect(evidence.members.map(({ pod, replacementUid }) => [pod, replacementUid])).toEqual(
    ["kv-2", "kv-1", "kv-0"].map((name) => [name, cluster.pods.get(name)?.uid]),
  );
  const [first, second, third] = evidence.members;
  expect(second?.goneAtMs).toBeGreaterThanOrEqual(first?.readyAtMs ?? Infinity);
  expect(third?.goneAtMs).toBeGreaterThanOrEqual(second?.readyAtMs ?? Infinity);
  expect(new Set(cluster.statefulSet.changes.map(({ manager }) => manager))).toEqual(new Set(["pulumi-kubernetes"]));
  expect(cluster.statefulSet.labels).toEqual({ "app.kubernetes.io/managed-by": "conductor" });
  expect(cluster.configMaps.get("stored-data")).toEqual({ name: "kv" });
});

test("upgrades only the requested number of members, and can roll them back", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  expect(await upgradeTo("node:two", { members: 1 })).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(await upgradeTo("node:one")).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(cluster.statefulSet.started).toEqual(["kv-2 node:two", "kv-2 node:one"]);
});

test("stops after the first member if the new version does not start, and still allows a rollback", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  cluster.statefulSet.broken.set("node:broken", { ...crashLoop, log: ["panic: unknown format", "goroutine 1"] });
  const reason =
    'kv-2 does not serve with node:broken: container node does not start: it exited with code 1 after "panic: unknown format"';
  const broken = await upgradeTo("node:broken", { oneWay: true });
  expect(broken).toMatchObject({
    applied: false,
    reason,
    members: [{ pod: "kv-2", readyAtMs: null, startFailure: { hasRun: true } }],
  });
  expect(cluster.configMaps.get("stored-data")).toEqual({ name: "kv" });
  expect(await upgradeTo("node:one")).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(cluster.statefulSet.started).toEqual(["kv-2 node:broken", "kv-2 node:one"]);
});

test("records the versions that can no longer read the data after a one-way upgrade", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  await upgradeTo("node:two", { oneWay: true, members: 1 });
  const { outgrown = "" } = cluster.configMaps.get("stored-data") ?? {};
  expect(JSON.parse(outgrown)).toEqual({ "node:one": "node:two" });
});

test("does not count an upgrade as applied if every member already has the version", async () => {
  const { upgradeTo } = await startUpgradeCluster();
  const reason = "every member had this version already";
  expect(await upgradeTo("node:one")).toMatchObject({ applied: false, reason, members: [] });
});

test("records that the program never ran if its image cannot be pulled", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  cluster.statefulSet.broken.set("node:missing", { waiting: "ImagePullBackOff" });
  expect((await upgradeTo("node:missing")).members).toMatchObject([{ startFailure: { hasRun: false } }]);
});

test("members with three versions keep them when all pods are deleted at once", async () => {
  const { cluster, upgradeTo } = await startUpgradeCluster();
  await upgradeTo("node:two", { pods: ["kv-0"] });
  await upgradeTo("node:three", { pods: ["kv-1"] });
  for (const name of cluster.pods.keys()) cluster.statefulSet.recreate(name);
  await expect
    .poll(() => cluster.statefulSet.started.slice(2).sort(), { timeout: 10_000 })
    .toEqual(["kv-0 node:two", "kv-1 node:three", "kv-2 node:one"]);
});

test("after the run, no pod waits at the gate and the template has the last version", async () => {
  const { cluster, context, upgradeTo } = await startUpgradeCluster();
  await upgradeTo("node:two", { members: 1 });
  cluster.statefulSet.recreate("kv-0");
  await context.versions.release(context.over);
  expect(cluster.statefulSet.started).toEqual(["kv-2 node:two", "kv-0 node:one"]);
  expect(cluster.statefulSet.template).toMatchObject({ image: "node:two", isGated: false });
});
