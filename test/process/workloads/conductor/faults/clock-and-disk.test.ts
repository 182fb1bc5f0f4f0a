import { describe, expect, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import {
  type AgentFault,
  type AgentFaultInjector,
  createAgentFaultInjector,
} from "../../../../../workloads/conductor/faults/agent-faults.ts";
import { clockFault } from "../../../../../workloads/conductor/faults/clock.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { diskFault } from "../../../../../workloads/conductor/faults/disk.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";

const endpoints: Endpoint[] = [{ group: "replica", ordinal: 0, pod: "kv-0", url: "http://kv-0:8080" }];
const planned = { index: 0, atMs: 0, forMs: 500, target: { ordinals: [0] } };
const wrongClock: PlannedMemberFault = { ...planned, kind: "clock", clock: { offsetMs: -300_000, drift: 0 } };
const badDisk: PlannedMemberFault = { ...planned, kind: "disk", disk: { sync: "fails" } };

/** Executes a fault with this agent and returns the last saved evidence. */
async function execute(fault: PlannedMemberFault, agent: AgentFaultInjector): Promise<FaultEvidence | undefined> {
  let last: FaultEvidence | undefined;
  const context = {
    spec: { run: "r", seed: 1, endpoints, faults: [], pods: { namespace: "n", selector: {} } } as unknown as RunSpec,
    kubernetes: { pod: async () => ({ name: "kv-0", uid: "u", node: "n1" }) },
    role: async () => ({ pod: "kv-0", ordinal: 0, role: "follower" }),
    byAgent: agent,
    hit: new Set<string>(),
    now: Date.now,
    save: async (evidence: FaultEvidence) => {
      last = structuredClone(evidence);
    },
    over: AbortSignal.timeout(20_000),
  } as unknown as FaultContext;
  const plannedAtMs = Date.now();
  const handler = fault.kind === "clock" ? clockFault : diskFault;
  await executeFault(handler, fault, { plannedAtMs, latestAtMs: plannedAtMs + 10_000 }, context, undefined);
  return last;
}

/** Returns a stub agent that reports the results of `observe` and counts the faults that have not been released. */
function stubAgent(observe: (when: "during" | "after", elapsedMs: number) => unknown) {
  const agent = { held: 0, faults: [] as AgentFault[] };
  const injector: AgentFaultInjector = async (_, fault) => {
    agent.held += 1;
    agent.faults.push(fault);
    const fromMs = Date.now();
    return {
      seen: async (schema) => schema.parse(observe("during", Date.now() - fromMs)),
      release: async (schema) => {
        agent.held -= 1;
        return schema.parse(observe("after", Date.now() - fromMs));
      },
    };
  };
  return { agent, injector };
}

const reading = (aheadMs: number, beforeMs: number | null = 0) => [{ process: "orrery-kv", beforeMs, aheadMs }];

describe("a clock fault", () => {
  test("is verified by reading the clock of the member's processes before, during and after the fault", async () => {
    const drifting = { ...wrongClock, clock: { offsetMs: -300_000, drift: 0.5 } };
    const { agent, injector } = stubAgent((when, elapsedMs) =>
      reading(when === "during" ? -300_000 + 0.5 * elapsedMs : 0.01),
    );
    const evidence = await execute(drifting, injector);
    expect(evidence).toMatchObject({ applied: true, clock: drifting.clock });
    expect(evidence?.reason).toBeUndefined();
    const { clocks = [] } = evidence?.members[0] ?? {};
    expect(clocks.map(({ when }) => when)).toEqual(["before", "during", "during", "after"]);
    expect(agent).toEqual({ held: 0, faults: [{ clock: drifting.clock }] });
  });

  test.each([
    ["the agent does nothing", () => reading(0), "its clock is not as was asked for"],
    [
      "one of several processes keeps the correct time",
      () => [...reading(-300_000), ...reading(0)],
      "not as was asked for",
    ],
    ["no process can be queried", () => [], "is not as was asked for"],
    [
      "the clock was already wrong before the fault",
      () => reading(-300_000, 50),
      "its clock was wrong before the fault",
    ],
    ["the clock stays wrong after the fault", () => reading(-300_000), "its clock is still wrong"],
    ["the agent reports an error", () => expect.fail("it has no vDSO"), "it has no vDSO"],
  ])("is not counted as applied if %s", async (_, observe, reason) => {
    const { agent, injector } = stubAgent(observe);
    const evidence = await execute(wrongClock, injector);
    expect(evidence).toMatchObject({ applied: false, reason: expect.stringContaining(reason) });
    expect(agent.held).toBe(0);
  });

  test("is not counted as applied if the clock is corrected before the fault ends", async () => {
    let observationCount = 0;
    const { injector } = stubAgent(() => reading(observationCount++ === 0 ? -300_000 : 0));
    expect((await execute(wrongClock, injector))?.applied).toBe(false);
  });

  test("is not counted as applied if no agent is available", async () => {
    expect(await execute(wrongClock, createAgentFaultInjector({}, ""))).toMatchObject({
      applied: false,
      reason: "kv-0: no agent of this run can reach it",
    });
    const evidence = await execute(wrongClock, async () => expect.fail("there is no agent on n1"));
    expect(evidence).toMatchObject({ applied: false, reason: expect.stringContaining("there is no agent on n1") });
  });
});

describe("a disk fault", () => {
  test("is verified by the number of system calls that it affected", async () => {
    const { agent, injector } = stubAgent((when) => ({ calls: when === "during" ? 3 : 7 }));
    expect(await execute(badDisk, injector)).toMatchObject({ applied: true, members: [{ calls: 7 }] });
    expect(agent).toEqual({ held: 0, faults: [{ disk: { sync: "fails" } }] });
  });

  test("is not counted as applied if it affected no system call", async () => {
    const { injector } = stubAgent(() => ({ calls: 0 }));
    expect(await execute(badDisk, injector)).toMatchObject({ applied: false, reason: diskFault.unverifiedReason });
  });

  test("is not counted as applied if the agent reports an error during the fault", async () => {
    let observationCount = 0;
    const { injector } = stubAgent(() => (observationCount++ === 1 ? expect.fail("a thread is traced") : { calls: 3 }));
    expect(await execute(badDisk, injector)).toMatchObject({
      applied: false,
      reason: expect.stringContaining("a thread is traced"),
    });
  });

  test("is not counted as applied if the connection to the agent is lost before the fault ends", async () => {
    const { injector } = stubAgent((when) => (when === "during" ? { calls: 3 } : expect.fail("the connection ended")));
    expect(await execute(badDisk, injector)).toMatchObject({
      applied: false,
      reason: expect.stringContaining("the connection ended"),
    });
  });
});
