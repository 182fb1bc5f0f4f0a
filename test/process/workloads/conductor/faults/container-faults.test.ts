import { setTimeout as sleep } from "node:timers/promises";
import { describe, expect, test } from "vitest";
import type { FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { handlerOf } from "../../../../../workloads/conductor/faults/handlers.ts";
import { podOf } from "../../../../../workloads/conductor/pod.ts";

const image = "store:1";
const planned = (
  kind: PlannedMemberFault["kind"],
  overrides: Partial<PlannedMemberFault> = {},
): PlannedMemberFault => ({
  index: 0,
  atMs: 0,
  kind,
  target: { ordinals: [0] },
  container: "store",
  ...overrides,
});

/** A pod with the containers `front` and `store`, and its kubelet. The member responds as long as `front` runs. */
class Cluster {
  readonly front = { name: "front", image: "front:1", cpu: 1, restartCount: 0, isRunning: true };
  readonly store = { name: "store", image, cpu: 1, restartCount: 0, isRunning: true };
  /** The events of the container `store`, in order. */
  readonly events: string[] = [];
  readonly saved: FaultEvidence[] = [];
  readonly over = new AbortController();
  exit = { exitCode: 137, reason: "Error" };
  stoppedInFront = 0;
  obeysHolds = true;
  /** The requests to change the image that the API server rejects. For example, [2] rejects the second request. */
  rejectedChanges: number[] = [];
  #changes = 0;

  #pod() {
    const { store } = this;
    if (!store.isRunning && this.events.includes("killed") && (store.image === image || !this.obeysHolds)) {
      Object.assign(store, { isRunning: true, restartCount: store.restartCount + 1 });
      this.events.push("restarted");
    }
    const containers = [this.front, store].map((container) => ({
      ...container,
      resources: { limits: { cpu: `${container.cpu}` } },
    }));
    const containerStatuses = containers.map((container) => ({
      ...container,
      state: container.isRunning ? { running: {} } : { waiting: { reason: "InvalidImageName" } },
      lastState: container.isRunning && container.restartCount === 0 ? {} : { terminated: this.exit },
    }));
    const conditions = [{ type: "Ready", status: store.isRunning ? "True" : "False" }];
    return podOf({
      metadata: { name: "a-0", uid: "uid" },
      spec: { containers },
      status: { conditions, containerStatuses },
    });
  }

  #kill(): void {
    this.store.isRunning = false;
    this.events.push("killed");
  }

  readonly #kubernetes: Partial<FaultContext["kubernetes"]> = {
    pod: async () => this.#pod(),
    exec: async (_namespace, _pod, { command }, { onOutput } = {}) => {
      this.events.push("stopped");
      onOutput?.("stopped 1\n");
      await sleep(50);
      if (command.at(-1)?.includes("kill -KILL")) this.#kill();
      const front = `front has 1 running and ${this.stoppedInFront} stopped`;
      return { output: `stopped 1\n${front}\nstore has 0 running and 1 stopped` };
    },
    setImage: async (_namespace, _pod, container, changed) => {
      expect(container).toBe("store");
      this.#changes += 1;
      if (this.rejectedChanges.includes(this.#changes)) throw new Error("denied");
      this.store.image = changed;
      this.events.push(changed === image ? "released" : "held");
    },
    resize: async (_namespace, _pod, cpu) => {
      this.events.push(...cpu.map(({ container, limit }) => `${container} resized to ${limit}`));
      this.store.cpu = cpu[0]?.limit ?? 0;
      this.front.restartCount += 1;
    },
  };

  readonly #context: FaultContext = {
    spec: {
      faults: [],
      pods: { namespace: "n" },
      endpoints: [{ ordinal: 0, pod: "a-0" }],
    } as unknown as RunSpec,
    kubernetes: this.#kubernetes as FaultContext["kubernetes"],
    byAgent: async ({ selected }) => {
      expect(selected?.name).toBe("store");
      this.#kill();
      return { seen: async () => expect.fail(), release: async (schema) => schema.parse({ killed: 1 }) };
    },
    role: async () => ({ pod: "a-0", ordinal: 0, role: "member" }),
    hit: new Set(),
    now: Date.now,
    over: this.over.signal,
    save: async (evidence) => void this.saved.push(structuredClone(evidence)),
  };

  async execute(fault: PlannedMemberFault, earlier?: FaultEvidence): Promise<FaultEvidence> {
    const times = { plannedAtMs: Date.now(), latestAtMs: Date.now() + 60_000 };
    await executeFault(handlerOf(fault), fault, times, this.#context, earlier);
    return this.saved.at(-1) ?? expect.fail("no evidence was saved");
  }
}

const clusterWith = (changes: Partial<Cluster>): Cluster => Object.assign(new Cluster(), changes);

describe("a kill of one container", () => {
  const withDowntime = planned("kill", { forMs: 300 });

  test("restarts the container in the same pod", async () => {
    const cluster = new Cluster();
    expect(await cluster.execute(planned("kill"))).toMatchObject({
      applied: true,
      container: "store",
      members: [{ exitCode: 137, replacementUid: null, restartedAtMs: expect.any(Number) }],
    });
    expect(cluster.events).toEqual(["stopped", "killed", "restarted"]);
  });

  test("blocks the container's restart from before the kill until the downtime ends", async () => {
    const cluster = new Cluster();
    const { applied, members } = await cluster.execute(withDowntime);
    const { down, restartedAtMs } = members[0] ?? expect.fail();
    expect(applied).toBe(true);
    expect(Number(down?.untilMs) - Number(down?.fromMs)).toBeGreaterThanOrEqual(300);
    expect(restartedAtMs).toBeGreaterThanOrEqual(Number(down?.untilMs));
    expect(cluster.events).toEqual(["stopped", "held", "killed", "released", "restarted"]);
  });

  test.each<[string, Partial<Cluster>, string]>([
    ["the container restarts early", { obeysHolds: false }, "was not observed to stay down"],
    ["the container's restart cannot be blocked", { rejectedChanges: [1] }, "could not be killed as requested: denied"],
    ["another container was stopped too", { stoppedInFront: 1 }, "front has 1 running and 1 stopped"],
    ["the container exits without SIGKILL", { exit: { exitCode: 0, reason: "Completed" } }, "exited with SIGKILL"],
  ])("is not counted as applied if %s", async (_, changes, reason) => {
    const cluster = clusterWith(changes);
    expect(await cluster.execute(withDowntime)).toMatchObject({
      applied: false,
      reason: expect.stringContaining(reason),
    });
    expect(cluster.store.image).toBe(image);
  });

  test("is not injected if the container is missing or already down", async () => {
    const cluster = new Cluster();
    expect((await cluster.execute(planned("kill", { container: "db" }))).reason).toBe("pod a-0 has no container db");
    cluster.store.isRunning = false;
    expect((await cluster.execute(planned("kill"))).reason).toBe("container store of a-0 was not running");
    expect(cluster.events).toEqual([]);
  });

  test("retries if unblocking the restart fails", async () => {
    expect((await clusterWith({ rejectedChanges: [2] }).execute(withDowntime)).applied).toBe(true);
  });

  test("unblocks the restart if the run ends early, and is then not counted as applied", async () => {
    const cluster = new Cluster();
    const done = cluster.execute(planned("kill", { forMs: 3_600_000 }));
    await expect.poll(() => cluster.events, { timeout: 20_000 }).toContain("killed");
    cluster.over.abort();
    expect([(await done).applied, cluster.store.image]).toEqual([false, image]);
  });

  test("is finished after a conductor restart if it was in progress, and otherwise does not unblock the container again", async () => {
    const first = new Cluster();
    const finished = await first.execute(withDowntime);
    const second = clusterWith({ events: ["killed"] });
    Object.assign(second.store, { isRunning: false, image: `orrery-hold!${image}` });
    await second.execute(withDowntime, finished);
    expect(second.events).toEqual(["killed"]);
    const inProgress = first.saved.find(({ members }) => members[0]?.crashed);
    expect((await second.execute(withDowntime, inProgress)).applied).toBe(true);
    expect(second.events).toEqual(["killed", "released", "restarted"]);
  });
});

test("a pause of one container is verified by its process states, although the member keeps responding", async () => {
  const fault = planned("pause", { forMs: 50 });
  expect(await new Cluster().execute(fault)).toMatchObject({ applied: true, members: [{ paused: true }] });
  const cluster = clusterWith({ stoppedInFront: 1 });
  const done = cluster.execute(fault);
  await expect.poll(() => cluster.events, { timeout: 20_000 }).toContain("stopped");
  cluster.over.abort();
  expect(await done).toMatchObject({ applied: false, reason: expect.stringContaining("only stopped container") });
});

test("a slow fault limits one container's CPU, and still counts as applied if another container restarts", async () => {
  const cluster = new Cluster();
  expect((await cluster.execute(planned("slow", { forMs: 1_000, cpu: 0.05 }))).applied).toBe(true);
  expect(cluster.events).toEqual(["store resized to 0.05", "store resized to 1"]);
});

test("an OOM kill is verified by the exit status of the selected container", async () => {
  const cluster = clusterWith({ exit: { exitCode: 137, reason: "OOMKilled" } });
  cluster.front.restartCount = 2;
  expect(await cluster.execute(planned("memory"))).toMatchObject({
    applied: true,
    members: [{ restarts: 0, ended: "OOMKilled", restartedAtMs: expect.any(Number) }],
  });
});
