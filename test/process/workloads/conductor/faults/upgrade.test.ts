import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { FaultEvidence, PlannedUpgrade, RunSpec } from "../../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import { executeUpgrade, type UpgradeContext } from "../../../../../workloads/conductor/faults/upgrade.ts";
import { IncompatibleVersions } from "../../../../../workloads/conductor/incompatible-versions.ts";
import { Kubernetes } from "../../../../../workloads/conductor/kubernetes.ts";
import { FakeKubernetes } from "../../../../support/stubs/fake-kubernetes.ts";

const names = ["kv-2", "kv-1", "kv-0"];
let cluster: FakeKubernetes;
let kubernetes: Kubernetes;
let folder: string;

beforeEach(async () => {
  cluster = new FakeKubernetes();
  await cluster.start();
  for (const name of names) cluster.create(name, true);
  cluster.configMaps.set("stored-data", { name: "kv" });
  folder = await mkdtemp(join(tmpdir(), "orrery-upgrade-"));
  await writeFile(join(folder, "token"), cluster.token);
  kubernetes = new Kubernetes({ url: cluster.url, tokenFile: join(folder, "token") });
});

afterEach(async () => {
  await kubernetes.close();
  await cluster.stop();
  await rm(folder, { recursive: true });
});

/** Upgrades the members as a run does, and returns the last saved evidence. */
async function upgradeTo(image: string, changes: Partial<PlannedUpgrade> = {}): Promise<FaultEvidence | undefined> {
  const fault: PlannedUpgrade = {
    index: 0,
    kind: "upgrade",
    atMs: 0,
    pods: names,
    program: { image },
    version: image,
    before: ["node:one"],
    oneWay: false,
    ...changes,
  };
  const endpoints = names.map((pod, position) => ({ group: "", ordinal: 2 - position, pod, url: "http://unused" }));
  const spec = { run: "r", endpoints, pods: { namespace: "test", selector: {} } } as unknown as RunSpec;
  let last: FaultEvidence | undefined;
  const context: UpgradeContext = {
    spec,
    kubernetes,
    outgrown: new IncompatibleVersions(spec, kubernetes, undefined),
    hit: new Set(),
    byAgent: createAgentFaultInjector(spec, ""),
    role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "follower" }),
    now: Date.now,
    over: new AbortController().signal,
    save: async (evidence) => {
      last = structuredClone(evidence);
    },
  };
  await executeUpgrade(fault, { plannedAtMs: Date.now(), latestAtMs: Number.POSITIVE_INFINITY }, context, undefined);
  return last;
}

test("upgrades members one at a time in reverse order, using Pulumi's field manager", async () => {
  const evidence = await upgradeTo("node:two");
  expect(evidence).toMatchObject({ applied: true, image: "node:two" });
  expect(evidence?.reason).toBeUndefined();
  expect(evidence?.members.map(({ pod, replacementUid }) => [pod, replacementUid])).toEqual(
    names.map((name) => [name, cluster.pods.get(name)?.uid]),
  );
  const [first, second, third] = evidence?.members ?? [];
  expect(second?.goneAtMs).toBeGreaterThanOrEqual(first?.readyAtMs ?? Infinity);
  expect(third?.goneAtMs).toBeGreaterThanOrEqual(second?.readyAtMs ?? Infinity);
  expect(new Set(cluster.statefulSet.changes.map(({ manager }) => manager))).toEqual(new Set(["pulumi-kubernetes"]));
  expect(cluster.statefulSet.labels).toEqual({ "app.kubernetes.io/managed-by": "conductor" });
  expect(cluster.configMaps.get("stored-data")).toEqual({ name: "kv" });
});

test("the StatefulSet patch identifies the upgraded container by name, and puts init containers in their own list", async () => {
  const initContainers = [{ name: "init-0", image: "node:two" }];
  await upgradeTo("node:two", { members: 1, program: { name: "side", image: "node:two", initContainers } });
  expect(cluster.statefulSet.changes[0]?.body.spec?.template).toEqual({
    spec: { containers: [{ name: "side", image: "node:two" }], initContainers },
  });
});

test("upgrades only the requested number of members, and can roll them back", async () => {
  expect(await upgradeTo("node:two", { members: 1 })).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(await upgradeTo("node:one")).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(cluster.statefulSet.replaced).toEqual(["kv-2", "kv-2"]);
});

test("stops after the first member if the new version does not start, and still allows a rollback", async () => {
  cluster.statefulSet.broken.set("node:broken", "CrashLoopBackOff");
  const reason = "kv-2 does not serve with node:broken: container node does not start: CrashLoopBackOff";
  const broken = await upgradeTo("node:broken", { oneWay: true });
  expect(broken).toMatchObject({ applied: false, reason, members: [{ pod: "kv-2", readyAtMs: null }] });
  expect(cluster.configMaps.get("stored-data")).toEqual({ name: "kv" });
  expect(await upgradeTo("node:one")).toMatchObject({ applied: true, members: [{ pod: "kv-2" }] });
  expect(cluster.statefulSet.replaced).toEqual(["kv-2", "kv-2"]);
});

test("records the versions that can no longer read the data after a one-way upgrade", async () => {
  await upgradeTo("node:two", { oneWay: true, members: 1 });
  const { outgrown = "" } = cluster.configMaps.get("stored-data") ?? {};
  expect(JSON.parse(outgrown)).toEqual({ "node:one": "node:two" });
});

test("does not count an upgrade as applied if every member already has the version", async () => {
  const reason = "every member had this version already";
  expect(await upgradeTo("node:one")).toMatchObject({ applied: false, reason, members: [] });
});
