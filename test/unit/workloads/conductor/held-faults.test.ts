import { describe, expect, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../schema/run/spec.ts";
import {
  type AgentFault,
  type AgentFaultInjector,
  createAgentFaultInjector,
} from "../../../../workloads/conductor/faults/agent-faults.ts";
import { clockFault } from "../../../../workloads/conductor/faults/clock.ts";
import type { FaultContext } from "../../../../workloads/conductor/faults/context.ts";
import { diskFault } from "../../../../workloads/conductor/faults/disk.ts";
import { executeFault } from "../../../../workloads/conductor/faults/execute-fault.ts";

const endpoints: Endpoint[] = [{ group: "replica", ordinal: 0, pod: "kv-0", url: "http://kv-0:8080" }];
const planned = { index: 0, atMs: 0, forMs: 500, target: { ordinals: [0] } };
const wrongClock: PlannedMemberFault = { ...planned, kind: "clock", clock: { offsetMs: -300_000, drift: 0 } };
const badDisk: PlannedMemberFault = { ...planned, kind: "disk", disk: { sync: "fails" } };

/** Carries a fault out with an agent that sees these things, the last of them after the fault. */
async function carriedOut(fault: PlannedMemberFault, agent: AgentFaultInjector): Promise<FaultEvidence | undefined> {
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
  const program = fault.kind === "clock" ? clockFault : diskFault;
  await executeFault(program, fault, { plannedAtMs, latestAtMs: plannedAtMs + 10_000 }, context, undefined);
  return last;
}

/** An agent that answers by what it is asked, and counts the faults that it has not been told to end. */
function agentThat(sees: (when: "during" | "after", lastedMs: number) => unknown) {
  const agent = { held: 0, faults: [] as AgentFault[] };
  const hit: AgentFaultInjector = async (_, fault) => {
    agent.held += 1;
    agent.faults.push(fault);
    const fromMs = Date.now();
    return {
      seen: async (schema) => schema.parse(sees("during", Date.now() - fromMs)),
      release: async (schema) => {
        agent.held -= 1;
        return schema.parse(sees("after", Date.now() - fromMs));
      },
    };
  };
  return { agent, hit };
}

const reading = (aheadMs: number, beforeMs: number | null = 0) => [{ process: "orrery-kv", beforeMs, aheadMs }];

describe("a wrong clock", () => {
  test("is proved by the time that processes read before, during and after the fault", async () => {
    const drifting = { ...wrongClock, clock: { offsetMs: -300_000, drift: 0.5 } };
    const { agent, hit } = agentThat((when, lastedMs) => reading(when === "during" ? -300_000 + 0.5 * lastedMs : 0.01));
    const evidence = await carriedOut(drifting, hit);
    expect(evidence).toMatchObject({ applied: true, clock: drifting.clock });
    expect(evidence?.reason).toBeUndefined();
    const { clocks = [] } = evidence?.members[0] ?? {};
    expect(clocks.map(({ when }) => when)).toEqual(["before", "during", "during", "after"]);
    expect(agent).toEqual({ held: 0, faults: [{ clock: drifting.clock }] });
  });

  test.each([
    ["the agent does nothing", () => reading(0), "its clock is not as was asked for"],
    [
      "one of several processes keeps the right time",
      () => [...reading(-300_000), ...reading(0)],
      "not as was asked for",
    ],
    ["no process can be asked", () => [], "is not as was asked for"],
    ["it was wrong before", () => reading(-300_000, 50), "its clock was wrong before the fault"],
    ["it stays wrong", () => reading(-300_000), "its clock is still wrong"],
    ["the agent finds a problem", () => expect.fail("it has no vDSO"), "it has no vDSO"],
  ])("does not count when %s", async (_, sees, reason) => {
    const { agent, hit } = agentThat(sees);
    const evidence = await carriedOut(wrongClock, hit);
    expect(evidence).toMatchObject({ applied: false, reason: expect.stringContaining(reason) });
    expect(agent.held).toBe(0);
  });

  test("does not count when it was right again before the end", async () => {
    let looks = 0;
    const { hit } = agentThat(() => reading(looks++ === 0 ? -300_000 : 0));
    expect((await carriedOut(wrongClock, hit))?.applied).toBe(false);
  });

  test("does not count without an agent", async () => {
    expect(await carriedOut(wrongClock, createAgentFaultInjector({}, ""))).toMatchObject({
      applied: false,
      reason: "kv-0: no agent of this run can reach it",
    });
    const refused = await carriedOut(wrongClock, async () => expect.fail("there is no agent on n1"));
    expect(refused).toMatchObject({ applied: false, reason: expect.stringContaining("there is no agent on n1") });
  });
});

describe("a bad disk", () => {
  test("is proved by the calls that it hit", async () => {
    const { agent, hit } = agentThat((when) => ({ calls: when === "during" ? 3 : 7 }));
    expect(await carriedOut(badDisk, hit)).toMatchObject({ applied: true, members: [{ calls: 7 }] });
    expect(agent).toEqual({ held: 0, faults: [{ disk: { sync: "fails" } }] });
  });

  test("does not count when no call was hit", async () => {
    const { hit } = agentThat(() => ({ calls: 0 }));
    expect(await carriedOut(badDisk, hit)).toMatchObject({ applied: false, reason: diskFault.unverifiedReason });
  });

  test("does not count when the agent has given it up in the middle", async () => {
    let looks = 0;
    const { hit } = agentThat(() => (looks++ === 1 ? expect.fail("a thread is traced") : { calls: 3 }));
    expect(await carriedOut(badDisk, hit)).toMatchObject({
      applied: false,
      reason: expect.stringContaining("a thread is traced"),
    });
  });

  test("does not count when the agent is gone before the end", async () => {
    const { hit } = agentThat((when) => (when === "during" ? { calls: 3 } : expect.fail("the connection ended")));
    expect(await carriedOut(badDisk, hit)).toMatchObject({
      applied: false,
      reason: expect.stringContaining("the connection ended"),
    });
  });
});
