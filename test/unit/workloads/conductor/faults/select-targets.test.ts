import { expect, test } from "vitest";
import type { PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import type { RoleWatch } from "../../../../../workloads/conductor/faults/role-watch.ts";
import { selectTargets } from "../../../../../workloads/conductor/faults/select-targets.ts";

const endpoints = [0, 1, 2, 3].map((ordinal) => ({
  group: "m",
  ordinal,
  pod: `m-${ordinal}`,
  url: `http://m-${ordinal}`,
}));
const members = endpoints.map(({ pod, ordinal }) => ({ pod, ordinal, role: ordinal === 0 ? "leader" : "follower" }));
const watch = { members: () => members, complete: true } as unknown as RoleWatch;
const slow = (index: number, target: PlannedMemberFault["target"]): PlannedMemberFault => ({
  index,
  kind: "slow",
  atMs: 1_000,
  forMs: 5_000,
  cpu: 0.1,
  target,
});

/** Starts these faults in order, and returns the pods that each fault selects. */
async function selectedPods(seed: number, faults: readonly PlannedMemberFault[]): Promise<string[][]> {
  const context = {
    spec: { seed, endpoints, faults } as unknown as RunSpec,
    hit: new Set<string>(),
    now: () => 0,
    over: new AbortController().signal,
  } as unknown as FaultContext;
  const found: string[][] = [];
  for (const fault of faults) {
    const victims = await selectTargets(fault, { plannedAtMs: 0, latestAtMs: 1 }, context, watch);
    found.push(typeof victims === "string" ? [victims] : victims.map(({ endpoint }) => endpoint.pod));
  }
  return found;
}

test("overlapping faults select different members for every seed", async () => {
  const oneFollower = { role: "follower", count: 1 };
  for (let seed = 0; seed < 50; seed += 1) {
    const hit = (
      await selectedPods(seed, [slow(0, oneFollower), slow(1, oneFollower), slow(2, { ordinals: [3] })])
    ).flat();
    expect(new Set(hit).size, `seed ${seed}: ${hit.join()}`).toBe(3);
  }
});

test("overlapping faults select the same members if no others match", async () => {
  const allFollowers = { role: "follower", count: 3 };
  expect(
    (await selectedPods(1, [slow(0, allFollowers), slow(1, allFollowers)])).map((pods) => [...pods].sort()),
  ).toEqual([
    ["m-1", "m-2", "m-3"],
    ["m-1", "m-2", "m-3"],
  ]);
});

test("a target that did not report its role in time gets the generic role `member`", async () => {
  const context = { spec: { seed: 1, endpoints }, hit: new Set(), now: () => 0, over: new AbortController().signal };
  const silent = { members: () => [], complete: true } as unknown as RoleWatch;
  const times = { plannedAtMs: 0, latestAtMs: 1 };
  const victims = await selectTargets(slow(0, { ordinals: [3] }), times, context as unknown as FaultContext, silent);
  expect(victims).toEqual([{ endpoint: endpoints[3], role: "member" }]);
});
