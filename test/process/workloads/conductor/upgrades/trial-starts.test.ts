import { expect, test } from "vitest";
import { executedUpgrades } from "../../../../../schema/results/upgrades.ts";
import { restartUpgradedPods } from "../../../../../workloads/conductor/upgrades/trial-starts.ts";
import type { FakePod } from "../../../../support/stubs/fake-kubernetes.ts";
import { crashLoop, startUpgradeCluster } from "../../../../support/stubs/upgrade-cluster.ts";

const restart = { uid: expect.any(String), fromMs: expect.any(Number), toMs: expect.any(Number) };

/** Upgrades all members, and returns the second starts that follow if the new version then has a state. */
async function secondStartsWith(state: Partial<FakePod>, claim: string | undefined, limitMs = 30_000) {
  const { cluster, context, saved, upgradeTo, changePod } = await startUpgradeCluster();
  const { members } = await upgradeTo("node:two");
  for (const { pod } of members) changePod(pod, claim === undefined ? {} : { claim });
  cluster.statefulSet.broken.set("node:two", state);
  const fastClock = { now: () => Date.now() * 50, over: AbortSignal.timeout(limitMs), save: async () => undefined };
  await restartUpgradedPods({ ...context, ...fastClock }, executedUpgrades(context.spec, { faults: saved }));
  return members.flatMap(({ pod, secondStart }) => (secondStart ? { pod, ...secondStart } : []));
}

test("the member that was upgraded last is restarted on its data", async () => {
  expect(await secondStartsWith({ ready: true }, "data")).toEqual([{ pod: "kv-0", outcome: "ready", restart }]);
});

test("a version that exits at its second start is recorded with its last error", async () => {
  expect(await secondStartsWith({ ...crashLoop, log: ["panic: migrated twice"] }, "data")).toEqual([
    { pod: "kv-0", outcome: "exited", detail: expect.stringContaining("panic: migrated twice"), restart },
  ]);
});

test("a version that runs but is not ready at its second start does not count as started", async () => {
  expect(await secondStartsWith({ ready: false }, "data", 1_000)).toMatchObject([{ outcome: "unobserved" }]);
});

test("members without a volume are not restarted", async () => {
  expect(await secondStartsWith(crashLoop, undefined)).toEqual([]);
});

test.each([null, 2])("a pod that was already restarted until %s is not deleted again", async (toMs) => {
  const { context, saved, upgradeTo, changePod } = await startUpgradeCluster();
  const member = (await upgradeTo("node:two")).members.at(-1) ?? expect.fail();
  changePod(member.pod, { claim: "data" });
  member.secondStart = { outcome: "unobserved", restart: { uid: "deleted", fromMs: 1, toMs } };
  const resumed = { ...context, now: () => Date.now() * 50, save: async () => undefined };
  await restartUpgradedPods(resumed, executedUpgrades(context.spec, { faults: saved }));
  expect(member.secondStart.outcome).toBe(toMs === null ? "ready" : "unobserved");
  expect((await context.kubernetes.pod("test", member.pod))?.uid).toBe(member.replacementUid);
});
