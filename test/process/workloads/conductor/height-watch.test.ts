import { setTimeout as sleep } from "node:timers/promises";
import { expect, onTestFinished, test, vi } from "vitest";
import type { BlockEvent } from "../../../../schema/faults/timing.ts";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../schema/run/spec.ts";
import { createAgentFaultInjector } from "../../../../workloads/conductor/faults/agent-faults.ts";
import { initialEvidence, runAndRecordEvidence } from "../../../../workloads/conductor/faults/execute-fault.ts";
import { HeightWatch } from "../../../../workloads/conductor/height-watch.ts";
import { initialRunState } from "../../../../workloads/conductor/result-store.ts";
import { ScheduledFaults } from "../../../../workloads/conductor/scheduled-faults.ts";

const endpoints = [0, 1, 2].map((ordinal) => ({ group: "node", ordinal, pod: `node-${ordinal}`, url: "http://node" }));
const measureAtMs = 10_000;
const deadlineMs = 60_000;

/**
 * Simulates a chain whose clock and block heights the test controls. An undefined height means that the member is down.
 * The member node-2 never responds.
 */
function chain(nowMs: number, ...heads: (number | undefined)[]) {
  const state = { nowMs, heads, polls: 0, roleQueries: 0 };
  const over = new AbortController();
  onTestFinished(() => over.abort());
  const clock = { now: () => state.nowMs, over: over.signal };
  const head = async ({ ordinal }: Endpoint) => {
    if (ordinal === 2) await new Promise(() => undefined);
    state.polls += 1;
    return state.heads[ordinal] ?? Promise.reject(new Error("connection refused"));
  };
  const watch = new HeightWatch(head, endpoints, measureAtMs, clock);
  /** Sets the time and the members' block heights, and waits until the watch has polled the new heights. */
  const advance = async (toMs: number, ...next: (number | undefined)[]) => {
    Object.assign(state, { nowMs: toMs, heads: next, polls: 0 });
    await vi.waitUntil(() => state.polls >= 4, { timeout: 30_000 });
  };
  const start = (when: BlockEvent, savedEvidence?: FaultEvidence, beforeInjection = async () => {}) => {
    const fault: PlannedMemberFault = { index: 0, kind: "kill", atMs: 50_000, when, target: { ordinals: [0] } };
    const saved: FaultEvidence[] = [];
    const storeEvidence = async (evidence: FaultEvidence) => void saved.push(structuredClone(evidence));
    const { event, save } = watch.trigger(when, deadlineMs, savedEvidence ?? initialEvidence(fault, 0), storeEvidence);
    const context = {
      ...clock,
      save,
      spec: { endpoints } as RunSpec,
      kubernetes: {} as never,
      hit: new Set<string>(),
      byAgent: createAgentFaultInjector({}, ""),
      role: async () => {
        state.roleQueries += 1;
        return undefined;
      },
    };
    const times = { plannedAtMs: deadlineMs, latestAtMs: deadlineMs, event };
    const done = runAndRecordEvidence(fault, times, context, undefined, async (evidence) => {
      await beforeInjection();
      Object.assign(evidence, { actedAtMs: state.nowMs, applied: true });
    });
    return { saved, result: done.then(() => saved.at(-1)) };
  };
  return { state, watch, advance, start };
}

test("a fault starts when the first member reaches the height, although others are down or behind", async () => {
  const { state, advance, start } = chain(9_000, 13, 13);
  const { result, saved } = start({ height: 20 });
  await advance(9_000, 13, 13);
  await advance(10_000, 13, 13);
  await advance(20_000, 14, undefined);
  expect(state.roleQueries).toBe(0);
  await advance(30_000, 19, undefined);
  await vi.waitUntil(() => state.roleQueries > 0); // Roles are queried before the target block arrives.
  expect(saved.at(-1)).toMatchObject({ actedAtMs: null });
  await advance(31_000, 19, 20);
  expect(await result).toMatchObject({ applied: true, plannedAtMs: 31_000, height: { wanted: 20, seen: 20 } });
});

test("a `blocks` trigger counts from the chain's first block, not from 0, if that block has a large height", async () => {
  const { advance, start } = chain(9_000, 0, 0);
  const { result } = start({ blocks: 5 });
  await advance(10_000, 0, 0);
  await advance(11_000, 5_000_000, 0);
  await advance(20_000, 5_000_004, 0);
  expect(await result).toMatchObject({ actedAtMs: 20_000, height: { wanted: 5_000_004 } });
});

test("a `blocks` trigger counts from the start of the measure phase, and records the height at injection", async () => {
  const { advance, start } = chain(9_000, 98, 90);
  const { result } = start({ blocks: 5 }, undefined, () => advance(22_000, 108, 108));
  await advance(9_000, 98, 90);
  await advance(9_900, 100, 90);
  await advance(10_000, 100, 90);
  await advance(20_000, 105, 90);
  expect(await result).toMatchObject({ actedAtMs: 22_000, height: { wanted: 105, seen: 108 } });
});

test.each([20, 500])(
  "a fault for height 20 is not injected if the chain is already at height %i when the measure phase starts",
  async (height) => {
    const evidence = await chain(10_000, height, height).start({ height: 20 }).result;
    expect(evidence).toMatchObject({ applied: false, actedAtMs: null });
    expect(evidence?.reason).toContain(`the chain was already at ${height} when the measure phase began`);
  },
);

test("a height that is reached in the warm-up does not start the fault", async () => {
  const { advance, start } = chain(9_000, 19, 19);
  const { result } = start({ height: 20 });
  await advance(9_000, 19, 19);
  await advance(9_500, 20, 20);
  await advance(10_000, 20, 20);
  expect(await result).toMatchObject({ applied: false, reason: expect.stringContaining("already at 20") });
});

test("if the chain does not reach the trigger height by the deadline, the error includes the last height that was read", async () => {
  const { advance, start } = chain(10_000, 5, 5);
  const { result } = start({ height: 20 });
  await advance(20_000, 12, 11);
  await advance(deadlineMs, 12, 11);
  const reason = "the chain did not reach height 20 by the deadline; it was at 12";
  expect(await result).toMatchObject({ applied: false, reason, height: { wanted: 20, seen: null } });
});

test("a `blocks` trigger fails if the first height was read long after the measure phase started", async () => {
  const { advance, start } = chain(10_000, undefined, undefined);
  const { result } = start({ blocks: 5 });
  await advance(10_000, undefined, undefined);
  await advance(15_000, 40, 40);
  expect((await result)?.reason).toMatch(/could not be read \(node-\d: connection refused\)/);
});

test("after a conductor restart, a `blocks` trigger waits for the same target height as before", async () => {
  const first = chain(10_000, 100, 100);
  const { saved } = first.start({ blocks: 5 });
  await vi.waitUntil(() => saved.length > 0, { timeout: 30_000 });
  const { advance, start } = chain(13_000, 103, 103);
  const { result } = start({ blocks: 5 }, saved[0]);
  await advance(15_000, 105, 105);
  expect(await result).toMatchObject({ applied: true, height: { wanted: 105, seen: 105 } });
});

test("polling stops when the watch ends", async () => {
  const { state, watch, advance } = chain(10_000, 1, 1);
  await advance(10_000, 1, 1);
  watch.end();
  const { polls } = state;
  await sleep(200);
  expect(state.polls).toBe(polls);
});

test("a restarted conductor resumes an injected fault immediately instead of waiting for the trigger's deadline", async () => {
  const hourMs = 3_600_000;
  const fault = {
    index: 0,
    kind: "pause",
    atMs: hourMs,
    forMs: 2_000,
    when: { height: 20 },
    target: { ordinals: [0] },
  };
  const spec = {
    workers: 1,
    endpoints,
    faults: [fault],
    pods: { namespace: "x", selector: {} },
    phases: { warmupMs: 0, measureMs: 2 * hourMs },
  } as unknown as RunSpec;
  const state = initialRunState(spec);
  const height = { wanted: 20, seen: 20 };
  Object.assign(state.faults[0] ?? {}, { plannedAtMs: 5_000, actedAtMs: 5_000, height });
  const kubernetes = { pods: () => new Promise(() => undefined) } as never;
  const blocks = () => ({ head: async () => 25, block: () => expect.fail("no block should be read") });
  const connector = async () => ({ role: async () => undefined, blocks });
  const runControl = {
    over: new AbortController().signal,
    events: {} as never,
    save: async () => {},
    versions: undefined as never,
    fail: expect.fail,
  };
  await new ScheduledFaults(
    spec,
    state,
    0,
    { runKey: "00".repeat(32), kubernetes, connector, now: () => 9_000 },
    runControl,
  ).done;
  expect(state.faults).toMatchObject([{ height, observations: [{ what: expect.stringContaining("started again") }] }]);
});
