import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { PlannedUpgrade } from "../../../../../schema/run/spec.ts";
import { crashLoop, startUpgradeCluster } from "../../../../support/stubs/upgrade-cluster.ts";

const timeout = 10_000;
/** Several polls of heights and pods. */
const observedMs = 700;

/** Starts an upgrade at height 20, and returns once the conductor waits for that height. */
async function startUpgrade(fields: Partial<PlannedUpgrade>) {
  const network = await startUpgradeCluster();
  const ended = network.upgradeTo("node:two", { when: { height: 20 }, ...fields });
  await expect.poll(() => network.saved[0]?.height, { timeout }).toBeDefined();
  const switched = () => network.saved[0]?.members.filter(({ readyAtMs }) => readyAtMs !== null).map(({ pod }) => pod);
  return {
    ...network,
    ended,
    expectSwitched: (...pods: string[]) => expect.poll(() => switched()?.sort(), { timeout }).toEqual(pods),
    growTo: async (height: number, pods = Object.keys(network.heads)) => {
      for (const pod of pods) network.heads[pod] = height;
      await sleep(observedMs);
    },
  };
}

test("each member switches at its own height, and a late one after its delay", async () => {
  const { ended, growTo, expectSwitched } = await startUpgrade({ switch: "height", delaysMs: { "kv-1": 300 } });
  await growTo(20, ["kv-0"]);
  await expectSwitched("kv-0");
  await growTo(21);
  const { applied, members } = await ended;
  expect(applied).toBe(true);
  expect(members.map(({ passedAtMs }) => passedAtMs)).toEqual(Array(3).fill(expect.any(Number)));
  const late = members.find(({ pod }) => pod === "kv-1");
  expect(late?.goneAtMs).toBeGreaterThan((late?.dueAtMs ?? Infinity) + 290);
});

test.each([
  [{ kills: true }, 137],
  [{}, 143],
] as const)("with %j, the old version exits with code %i", async (fields, code) => {
  const { cluster, ended, growTo } = await startUpgrade({ switch: "height", pods: ["kv-0"], ...fields });
  await growTo(21);
  expect((await ended).applied).toBe(true);
  expect(cluster.exitCode).toBe(code);
});

test("a member that is ready but halted at the height has not passed it", async () => {
  const { ended, growTo, expectSwitched, endRun } = await startUpgrade({ switch: "height", pods: ["kv-0"] });
  await growTo(20);
  await expectSwitched("kv-0");
  endRun();
  expect((await ended).members[0]).not.toHaveProperty("passedAtMs");
});

test("an exit is the planned stop only at the height, and only if the program was not killed", async () => {
  const { ended, growTo, expectSwitched, changePod, endRun } = await startUpgrade({ switch: "exit" });
  changePod("kv-0", crashLoop);
  await growTo(5);
  await growTo(19);
  changePod("kv-1", crashLoop);
  changePod("kv-2", { ...crashLoop, lastTermination: { exitCode: 137, reason: "OOMKilled" } });
  await expectSwitched("kv-1");
  endRun();
  expect(await ended).toMatchObject({
    applied: false,
    reason: expect.stringMatching(/^kv-[02] did not exit at height 20: it was at 19$/),
    members: [{ pod: "kv-1", plannedStop: { revision: "one", container: "node" } }],
  });
});

test("the exit of a member that is far behind the height is not planned, even if it is ready before it reports a height", async () => {
  const { ended, heads, saved, growTo, expectSwitched, changePod } = await startUpgrade({
    switch: "exit",
    pods: ["kv-0"],
  });
  await growTo(20, ["kv-1"]);
  delete heads["kv-0"];
  changePod("kv-0", crashLoop);
  await expectSwitched("kv-0");
  heads["kv-0"] = 1;
  await expect.poll(() => saved[0]?.applied, { timeout }).toBe(true);
  await growTo(21);
  expect((await ended).members[0]).not.toHaveProperty("plannedStop");
});

test("a member that keeps running switches at its log line", async () => {
  const { ended, growTo, expectSwitched, changePod, endRun } = await startUpgrade({ switch: { log: "v2 NEEDED" } });
  changePod("kv-0", { log: ["UPGRADE v2 scheduled"] });
  await growTo(19);
  changePod("kv-1", { log: ["UPGRADE v2 NEEDED"] });
  await expectSwitched("kv-1");
  endRun();
  expect((await ended).members).toHaveLength(1);
});

test("members switch even if the chain was at the height before the measure phase, but the upgrade is not applied", async () => {
  const { upgradeTo } = await startUpgradeCluster();
  const { applied, reason, members } = await upgradeTo("node:two", { when: { height: 1 }, switch: "height" });
  expect([applied, members.length]).toEqual([false, 3]);
  expect(reason).toContain("already at 1");
});
