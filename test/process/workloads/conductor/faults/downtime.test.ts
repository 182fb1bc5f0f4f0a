import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import { type FaultEvidence, holdName, type PlannedMemberFault, type RunSpec } from "../../../../../schema/run/spec.ts";
import { barrierLimitMs } from "../../../../../schema/run/time-limits.ts";
import type { AgentFaultInjector } from "../../../../../workloads/conductor/faults/agent-faults.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { executeFault, initialEvidence } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { faultHandlers } from "../../../../../workloads/conductor/faults/handlers.ts";
import { crashCommand } from "../../../../../workloads/conductor/faults/signal-scripts.ts";
import type { Pod } from "../../../../../workloads/conductor/pod.ts";
import type { RunState } from "../../../../../workloads/conductor/result-store.ts";
import { prepareFaults, type RunDependencies } from "../../../../../workloads/conductor/scheduled-faults.ts";

const target = { ordinals: [0] };
const planned = (
  kind: PlannedMemberFault["kind"],
  overrides: Partial<PlannedMemberFault> = {},
): PlannedMemberFault => ({
  index: 0,
  atMs: 0,
  kind,
  target,
  ...overrides,
});

/** Simulates one member with its StatefulSet, kubelet and fault agent. */
class Cluster {
  generation = 1;
  claim = 1;
  state: "runs" | "stopped" | "killed" | "held" = "runs";
  cpu = 1;
  holds: Record<string, string | null> = {};
  /** The member's events, in order. */
  readonly events: string[] = [];
  readonly saved: FaultEvidence[] = [];
  readonly over = new AbortController();
  obeysHolds = true;
  hasHoldContainer = true;
  deletesClaims = true;
  /** The time that passes on the conductor's clock while the pod is replaced before the load. */
  replacementMs = 0;
  /** The number of system calls that a disk fault affects. */
  calls = 3;
  #isWiped = false;

  #pod(): Pod {
    const { state } = this;
    return {
      name: "kv-0",
      uid: `pod-${this.generation}`,
      ready: state === "runs",
      killed: state === "killed",
      revision: null,
      set: null,
      startFailure: null,
      restarts: 0,
      claims: ["data-kv-0"],
      cpu: [{ container: "kv", request: 0.1, limit: 1 }],
      appliedCpu: new Map([["kv", this.cpu]]),
      ...(this.hasHoldContainer && { hold: state === "held" ? "running" : "ended" }),
    };
  }

  #enter(state: Cluster["state"]): void {
    this.state = state;
    this.events.push(state);
  }

  async #kill(): Promise<void> {
    await sleep(10);
    this.#enter("killed");
  }

  readonly kubernetes: FaultContext["kubernetes"] = {
    pod: async () => this.#pod(),
    lastState: async (_, pod) => {
      while (this.#pod().uid === pod.uid) await sleep(5);
      return { ...pod, killed: this.events.includes("killed") };
    },
    delete: async () => {
      void sleep(50).then(() => {
        this.generation += 1;
        this.cpu = 1;
        if (this.#isWiped) this.claim += 1;
        this.#enter(this.obeysHolds && Number(this.holds["kv-0"]) * 1000 > Date.now() ? "held" : "runs");
      });
      return true;
    },
    exec: async (_namespace, _pod, command, { onOutput } = {}) => {
      if (command.container === holdName) {
        if (this.state !== "held") return { output: "", failure: "container not found" };
        this.#enter("runs");
        return { output: "released" };
      }
      this.#enter("stopped");
      if (command.command.at(-1) !== crashCommand.command.at(-1)) {
        while (this.state === "stopped") await sleep(5);
        return { output: "", failure: "exit code 137" };
      }
      onOutput?.("stopped 1");
      await this.#kill();
      return { output: "stopped 1" };
    },
    resize: async (_namespace, _pod, [{ limit } = { limit: 0 }]) => {
      this.cpu = limit ?? 0;
      this.events.push(`resized to ${limit}`);
    },
    setImage: async () => expect.fail("a pod-level fault must not change an image"),
    claims: async (_, names) => new Map(names.map((name) => [name, `claim-${this.claim}`])),
    deleteClaim: async () => {
      this.#isWiped = this.deletesClaims;
    },
    changeConfigMap: async (_namespace, name, data) => {
      expect(name).toBe(holdName);
      Object.assign(this.holds, data);
    },
  };

  byAgent: AgentFaultInjector = async (_, fault) => {
    if (fault === "power") this.#enter("stopped");
    const clocks = () =>
      this.state === "runs" ? [{ process: "kv", beforeMs: 0, aheadMs: 5_000 }] : expect.fail("gone");
    const observation = () => (typeof fault === "object" && "clock" in fault ? clocks() : { calls: this.calls });
    return {
      seen: async (schema) => schema.parse(observation()),
      release: async (schema) => {
        if (fault !== "power") {
          this.events.push("released by the agent");
          return schema.parse(observation());
        }
        await this.#kill();
        return schema.parse({ volumes: [{ name: "data", isCut: true }] });
      },
    };
  };

  readonly context: FaultContext = {
    spec: {
      run: "r",
      seed: 1,
      faults: [],
      pods: { namespace: "n", selector: {} },
      phases: { warmupMs: 0 },
      endpoints: [{ group: "replica", ordinal: 0, pod: "kv-0", url: "http://kv-0:8080" }],
    } as unknown as RunSpec,
    kubernetes: this.kubernetes,
    byAgent: (pod, fault) => this.byAgent(pod, fault),
    role: async () => (this.state === "runs" ? { pod: "kv-0", ordinal: 0, role: "member" } : undefined),
    hit: new Set(),
    lasting: new Map(),
    now: Date.now,
    over: this.over.signal,
    save: async (evidence) => void this.saved.push(structuredClone(evidence)),
  };

  async execute(fault: PlannedMemberFault, earlier?: FaultEvidence): Promise<FaultEvidence> {
    const times = { plannedAtMs: Date.now(), latestAtMs: Date.now() + 60_000 };
    await executeFault(faultHandlers[fault.kind], fault, times, this.context, earlier);
    return this.saved.findLast(({ index }) => index === fault.index) ?? expect.fail("no evidence was saved");
  }

  /** Prepares a fault as the conductor does before the load starts. */
  async prepare(fault: PlannedMemberFault) {
    const state = { faults: [initialEvidence(fault, 0)] } as RunState;
    const now = () => Date.now() + (this.#isWiped ? this.replacementMs : 0);
    const dependencies = { kubernetes: this.kubernetes, runKey: "00".repeat(32), now } as RunDependencies;
    const runControl = { over: this.over.signal, save: async () => undefined };
    const refusal = await prepareFaults({ ...this.context.spec, faults: [fault] }, state, dependencies, runControl);
    return { refusal, evidence: state.faults[0] };
  }

  until(condition: () => boolean): Promise<void> {
    return expect.poll(condition, { timeout: 20_000, interval: 5 }).toBe(true);
  }
}

const released = { state: "runs", holds: { "kv-0": null } };

describe("a fault with a downtime", () => {
  test.each(["kill", "power", "wipe"] as const)(
    "keeps the replacement pod down after a %s fault, and counts as applied once the pod is allowed to start",
    async (kind) => {
      const cluster = new Cluster();
      const { applied, members } = await cluster.execute(planned(kind, { forMs: 300 }));
      const { down, readyAtMs } = members[0] ?? expect.fail();
      expect(applied).toBe(true);
      expect(Number(down?.untilMs) - Number(down?.fromMs)).toBeGreaterThanOrEqual(300);
      expect(readyAtMs).toBeGreaterThanOrEqual(Number(down?.untilMs));
      expect(cluster).toMatchObject({ ...released, events: ["stopped", "killed", "held", "runs"] });
    },
  );

  test("is not counted as applied if the member restarts early", async () => {
    const cluster = Object.assign(new Cluster(), { obeysHolds: false });
    expect(await cluster.execute(planned("kill", { forMs: 60_000 }))).toMatchObject({
      applied: false,
      reason: "kv-0 was not observed to stay down for 60000 ms",
    });
    expect(cluster).toMatchObject(released);
  });

  test("is not injected if the pod lacks the init container that delays its start", async () => {
    const cluster = Object.assign(new Cluster(), { hasHoldContainer: false });
    const { applied, reason } = await cluster.execute(planned("kill", { forMs: 300 }));
    expect([applied, reason, cluster.events]).toEqual([false, expect.stringContaining("has no init container"), []]);
  });

  test("lets the member start again if the run ends early, and is then not counted as applied", async () => {
    const cluster = new Cluster();
    const done = cluster.execute(planned("kill", { forMs: 3_600_000 }));
    await cluster.until(() => cluster.state === "held");
    cluster.over.abort();
    expect((await done).applied).toBe(false);
    expect(cluster).toMatchObject(released);
  });

  test("is completed and verified by a restarted conductor", async () => {
    const first = new Cluster();
    const fault = planned("kill", { forMs: 300 });
    await first.execute(fault);
    const earlier = first.saved.find(({ members }) => members[0]?.replacementUid != null);
    expect(earlier?.members[0]?.down?.untilMs).toBeNull();
    const second = Object.assign(new Cluster(), { generation: 2, state: "held" });
    expect((await second.execute(fault, earlier)).applied).toBe(true);
    expect(second).toMatchObject({ ...released, events: ["runs"] });
  });
});

describe("a late start", () => {
  const fault = planned("start", { atMs: 20_000 });

  test("wipes the member's volume before the load begins, and keeps the member down until its scheduled start", async () => {
    const cluster = new Cluster();
    const { refusal, evidence } = await cluster.prepare(fault);
    expect([refusal, cluster.state, evidence?.actedAtMs]).toEqual([undefined, "held", null]);
    const { applied, actedAtMs, plannedAtMs, members } = await cluster.execute(fault, evidence);
    expect([applied, members[0]?.claims]).toEqual([true, [{ name: "data-kv-0", uid: "claim-1", newUid: "claim-2" }]]);
    expect(plannedAtMs).toBeGreaterThan(0);
    expect(members[0]?.goneAtMs).toBeLessThanOrEqual(Number(actedAtMs));
    expect(cluster).toMatchObject(released);
  });

  test("aborts the run and lets the delayed member start if its volume could not be wiped", async () => {
    const cluster = Object.assign(new Cluster(), { deletesClaims: false });
    expect((await cluster.prepare(fault)).refusal).toContain("kv-0 did not get empty volumes");
    expect(cluster).toMatchObject(released);
  });

  test("waits for a pod whose replacement takes two minutes", async () => {
    const cluster = Object.assign(new Cluster(), { replacementMs: 120_000 });
    expect([(await cluster.prepare(fault)).refusal, cluster.state]).toEqual([undefined, "held"]);
  });

  test("aborts the run, and names the limit, if the replacement takes longer than the workers wait", async () => {
    const cluster = Object.assign(new Cluster(), { replacementMs: barrierLimitMs });
    expect((await cluster.prepare(fault)).refusal).toMatch(/kv-0 was not replaced within 150 s .*`orrery pods kv-0`/);
  });

  test("is not counted as applied if the member started early", async () => {
    const cluster = new Cluster();
    const { evidence } = await cluster.prepare(fault);
    cluster.state = "runs";
    const reason = "kv-0 was not observed to stay down until its start";
    expect(await cluster.execute(fault, evidence)).toMatchObject({ applied: false, reason });
  });

  test("lets the delayed member start if the run is stopped before the load begins", async () => {
    const cluster = new Cluster();
    const preparing = cluster.prepare(fault);
    await cluster.until(() => cluster.generation === 2);
    cluster.over.abort();
    await preparing;
    if (cluster.state === "held") expect.fail("the member is still held");
    expect(cluster).toMatchObject(released);
  });
});

describe.each(["kill", "power"] as const)("a %s during another fault", (kind) => {
  const long = { index: 1, forMs: 3_600_000 };
  const disk = planned("disk", { ...long, disk: { sync: 100 } });
  const clock = planned("clock", { ...long, clock: { offsetMs: 5_000, drift: 0 } });

  async function crashDuring(first: PlannedMemberFault, cluster = new Cluster()) {
    const firstFault = cluster.execute(first);
    const isObserved = () =>
      first.kind === "clock" || cluster.calls === 0 || cluster.saved.some(({ members }) => members[0]?.goneAtMs);
    await cluster.until(() => cluster.context.lasting?.size === 1 && isObserved());
    expect((await cluster.execute(planned(kind))).applied).toBe(true);
    cluster.over.abort();
    return { evidence: await firstFault, events: cluster.events };
  }

  test.each([disk, clock, planned("slow", { ...long, cpu: 0.05 }), planned("pause", long)])(
    "ends the ongoing $kind fault, which still counts as applied for the time before the crash",
    async (first) => {
      const { evidence, events } = await crashDuring(first);
      expect(evidence).toMatchObject({ applied: true, members: [{ endedByCrash: true }] });
      expect(events).not.toContain("resized to 1");
    },
  );

  test.each([disk, clock])("keeps the $kind fault active until the member is dead", async (first) => {
    expect((await crashDuring(first)).events.slice(0, 3)).toEqual(["stopped", "killed", "released by the agent"]);
  });

  test("does not count a disk fault as applied if the fault affected no system call", async () => {
    expect((await crashDuring(disk, Object.assign(new Cluster(), { calls: 0 }))).evidence.applied).toBe(false);
  });
});
