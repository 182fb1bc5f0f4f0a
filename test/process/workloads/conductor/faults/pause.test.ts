import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { Endpoint, FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import type { ExecResult } from "../../../../../workloads/conductor/exec-result.ts";
import { createAgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { pauseFault } from "../../../../../workloads/conductor/faults/pause.ts";
import { timedPauseCommand } from "../../../../../workloads/conductor/faults/signal-scripts.ts";
import type { Pod } from "../../../../../workloads/conductor/pod.ts";
import type { Member } from "../../../../../workloads/core/connector.ts";

const endpoints: Endpoint[] = [0, 1, 2].map((ordinal) => ({
  group: "replica",
  ordinal,
  pod: `kv-${ordinal}`,
  url: `http://kv-${ordinal}:8080`,
}));
const fault: PlannedMemberFault = {
  index: 0,
  kind: "pause",
  atMs: 0,
  forMs: 300,
  target: { role: "leader", count: 1 },
};

/** Simulates three members. The pause command freezes a member for the requested time. */
class Network {
  readonly frozen = new Set<string>();
  restarts = 0;
  /** Runs the command in a pod. */
  exec = async (pod: string, ms: number): Promise<ExecResult> => {
    this.frozen.add(pod);
    await sleep(ms);
    this.frozen.delete(pod);
    return { output: `paused 1 of orrery-kv for ${ms} ms` };
  };

  get leader(): string {
    return this.frozen.has("kv-0") ? "kv-1" : "kv-0";
  }

  context(over: AbortSignal = AbortSignal.timeout(20_000)): FaultContext & { readonly saved: FaultEvidence[] } {
    const saved: FaultEvidence[] = [];
    const spec = { run: "r", seed: 1, endpoints, faults: [], pods: { namespace: "n", selector: {} } };
    return {
      spec: spec as unknown as RunSpec,
      kubernetes: {
        pod: async (_, name): Promise<Pod> => ({
          name,
          uid: name,
          ready: true,
          killed: false,
          revision: null,
          set: null,
          startFailure: null,
          restarts: this.restarts,
          cpu: [],
          appliedCpu: new Map(),
          claims: [],
        }),
        lastState: async () => expect.fail("a pause must not terminate a pod"),
        delete: async () => expect.fail("a pause must not delete a pod"),
        resize: async () => expect.fail("a pause must not change CPU limits"),
        setImage: async () => expect.fail("a pause must not change an image"),
        claims: async () => expect.fail("a pause must not list claims"),
        deleteClaim: async () => expect.fail("a pause must not delete a claim"),
        changeConfigMap: async () => expect.fail("a pause must not hold a pod"),
        exec: async (_, pod, command) => {
          expect(command).toEqual(timedPauseCommand(300));
          return await this.exec(pod, 300);
        },
      },
      role: async ({ pod, ordinal }): Promise<Member | undefined> => {
        const { leader, frozen } = this;
        return frozen.has(pod) ? undefined : { pod, ordinal, role: pod === leader ? "leader" : "follower", leader };
      },
      now: () => performance.timeOrigin + performance.now(),
      hit: new Set<string>(),
      byAgent: createAgentFaultInjector({}, ""),
      save: async (evidence) => {
        saved.push(structuredClone(evidence));
      },
      over,
      saved,
    };
  }
}

async function executePause(network: Network, over?: AbortSignal): Promise<FaultEvidence> {
  const context = network.context(over);
  const plannedAtMs = context.now() + 50;
  await executeFault(pauseFault, fault, { plannedAtMs, latestAtMs: plannedAtMs + 10_000 }, context, undefined);
  const last = context.saved.at(-1);
  return last ?? expect.fail("no evidence was saved");
}

describe("a pause fault", () => {
  test("is verified when the member stops responding and then resumes, and records the new leader", async () => {
    const network = new Network();
    const evidence = await executePause(network);
    expect(evidence).toMatchObject({ kind: "pause", forMs: 300, applied: true, leaderBefore: "kv-0" });
    expect(evidence).toMatchObject({ leaderAfter: "kv-1" });
    expect(evidence.reason).toBeUndefined();
    const [member] = evidence.members;
    expect(member).toMatchObject({ pod: "kv-0", role: "leader", paused: true, replacementUid: null });
    const actedAtMs = evidence.actedAtMs ?? Number.NaN;
    expect(member?.goneAtMs ?? 0).toBeGreaterThanOrEqual(actedAtMs);
    expect((member?.readyAtMs ?? 0) - actedAtMs).toBeGreaterThanOrEqual(300);
  });

  test("is not counted as applied if the pause command fails", async () => {
    const network = new Network();
    network.exec = async () => ({ output: "", failure: "exit code 1" });
    const evidence = await executePause(network, AbortSignal.timeout(1_500));
    expect(evidence).toMatchObject({ applied: false, reason: "the members were not seen silent and answering again" });
    expect(evidence.observations.map(({ what }) => what).join()).toContain("exit code 1");
    expect(evidence.cutShort).toBeUndefined();
  });

  test("is recorded as cut short if the run ends while the member is paused", async () => {
    const network = new Network();
    const over = new AbortController();
    const freeze = network.exec;
    network.exec = (pod, ms) => {
      over.abort();
      return freeze(pod, ms);
    };
    expect(await executePause(network, over.signal)).toMatchObject({ applied: false, cutShort: true });
  });

  test("is not counted as applied if the kubelet restarts the container during the pause", async () => {
    const network = new Network();
    const freeze = network.exec;
    network.exec = async (pod, ms) => {
      const result = await freeze(pod, ms);
      network.restarts += 1;
      return result;
    };
    const evidence = await executePause(network);
    expect(evidence.applied).toBe(false);
    expect(evidence.reason).toContain("kv-0 was started again while it was paused");
  });
});
