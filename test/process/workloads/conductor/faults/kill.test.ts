import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { ConductorResult } from "../../../../../schema/results/run-files.ts";
import type { FaultEvidence, PlannedFault, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import { ProcessHarness } from "../../../../support/process-harness.ts";

let stage: ProcessHarness;

beforeEach(async () => {
  stage = await ProcessHarness.create();
});

afterEach(async () => {
  await stage.destroy();
});

const kill = (index: number, atMs: number, target: PlannedMemberFault["target"]): PlannedFault => ({
  index,
  kind: "kill",
  atMs,
  target,
});

/** Simulates recovery from a kill: the pod dies, the other members elect a leader, and the member restarts. */
function simulateRecovery(electMs: number, readyMs: number): void {
  stage.kubernetes.onDeleted = (name) => {
    const victim = stage.members.find(({ endpoint }) => endpoint.pod === name);
    void (async () => {
      await sleep(50); // The process briefly outlives its pod object and keeps reporting its role.
      const wasLeader = victim?.role === "leader";
      await victim?.stop();
      await sleep(electMs);
      if (wasLeader) {
        const next = stage.members.find((member) => member !== victim);
        for (const member of stage.members) {
          member.role = member === next ? "leader" : "follower";
          member.leaderPid = (next?.ordinal ?? 0) + 1;
        }
      }
      await sleep(readyMs - electMs);
      const uid = stage.kubernetes.create(name, false);
      await victim?.restart();
      await sleep(100);
      stage.kubernetes.update(name, { uid, ready: true });
    })();
  };
}

async function runWith(faults: PlannedFault[], changes: Partial<RunSpec> = {}): Promise<ConductorResult> {
  const spec = stage.publish({ faults, phases: { warmupMs: 200, measureMs: 3000, cooldownMs: 500 }, ...changes });
  const conductor = await stage.startConductor();
  const driver = await stage.startDriver(spec);
  expect(await driver.exitCode(), driver.output).toBe(0);
  return await stage.untilComplete(spec.run, conductor);
}

test("kills the leader on schedule, records its replacement and the new leader, and loses no write", async () => {
  simulateRecovery(300, 600);
  const originalUid = stage.kubernetes.pods.get("kv-0")?.uid;
  const { faults, startAtMs } = await runWith([kill(0, 800, { role: "leader", count: 1 })]);
  const evidence = faults[0] as FaultEvidence;
  expect(evidence).toMatchObject({ applied: true, leaderBefore: "kv-0", leaderAfter: "kv-1" });
  expect(evidence.reason).toBeUndefined();
  expect(evidence.plannedAtMs).toBe((startAtMs ?? 0) + 1000);
  const injectedAtMs = evidence.actedAtMs ?? 0;
  expect(injectedAtMs - evidence.plannedAtMs).toBeGreaterThanOrEqual(0);
  const [member] = evidence.members;
  expect(member).toMatchObject({ pod: "kv-0", ordinal: 0, role: "leader", uid: originalUid });
  expect(member?.replacementUid).not.toBe(originalUid);
  // The old leader still reports its role for 50 ms, which must not count as an election.
  expect((evidence.leaderAfterAtMs ?? 0) - injectedAtMs).toBeGreaterThan(300);
  expect((member?.readyAtMs ?? 0) - injectedAtMs).toBeGreaterThan(600);
  expect(stage.kubernetes.deletions).toEqual([
    {
      name: "kv-0",
      body: {
        kind: "DeleteOptions",
        apiVersion: "v1",
        gracePeriodSeconds: 1,
        preconditions: { uid: originalUid },
      },
    },
  ]);
  const { operations, durability } = await stage.workerResult("test-1");
  expect(operations.put?.errors).toEqual({});
  expect(durability).toMatchObject({ lost: 0, keysUnread: 0 });
});

test("records a new leader that is elected only after the killed member has restarted", async () => {
  stage.kubernetes.onDeleted = async (name) => {
    await Promise.all(stage.members.map((member) => member.stop()));
    stage.kubernetes.create(name, true);
    await sleep(250);
    for (const member of stage.members)
      Object.assign(member, { role: member.ordinal === 2 ? "leader" : "follower", leaderPid: 3 });
    await Promise.all(stage.members.map((member) => member.restart()));
  };
  const { faults } = await runWith([kill(0, 300, { role: "leader", count: 1 })]);
  expect(faults[0]).toMatchObject({ leaderBefore: "kv-0", leaderAfter: "kv-2" });
});

test("kills the requested number of followers", async () => {
  simulateRecovery(50, 200);
  const { faults } = await runWith([kill(0, 500, { role: "follower", count: 2 })]);
  expect(faults[0]?.applied).toBe(true);
  expect(faults[0]?.members.map(({ pod }) => pod).sort()).toEqual(["kv-1", "kv-2"]);
  expect(faults[0]?.members.map(({ role }) => role)).toEqual(["follower", "follower"]);
});

test("reports why a fault cannot be applied, and still injects later faults", async () => {
  simulateRecovery(50, 200);
  stage.kubernetes.pods.delete("kv-1");
  const { faults } = await runWith([
    kill(0, 300, { ordinals: [9] }),
    kill(1, 400, { ordinals: [1] }),
    kill(2, 500, { role: "candidate", count: 1 }),
    kill(3, 600, { ordinals: [2] }),
  ]);
  expect(faults.map(({ applied }) => applied)).toEqual([false, false, false, true]);
  expect(faults[0]?.reason).toBe("the network has no member with ordinal 9");
  expect(faults[1]?.reason).toBe("there is no pod kv-1 in test");
  expect(faults[2]?.reason).toContain("1 candidate could not be found before the measure phase ended");
  expect(faults[2]?.actedAtMs).toBeNull();
});

test("does not count a kill as applied if the API server accepts the deletion but the pod remains", async () => {
  stage.kubernetes.ignoreDeletions = true;
  const { faults } = await runWith([kill(0, 300, { ordinals: [2] })]);
  expect(faults[0]).toMatchObject({ applied: false, reason: "the pods were not seen gone and replaced" });
});

test("reports the API server's status if a deletion is rejected", async () => {
  stage.kubernetes.refuseDeletions = 403;
  const { faults } = await runWith([kill(0, 300, { ordinals: [2] })]);
  expect(faults[0]?.applied).toBe(false);
  expect(faults[0]?.reason).toContain("the API server returned 403 for deleting pod kv-2");
});
