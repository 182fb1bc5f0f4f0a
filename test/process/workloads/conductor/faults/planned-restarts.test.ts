import { setTimeout as sleep } from "node:timers/promises";
import { expect, test } from "vitest";
import type { PodRecord } from "../../../../../schema/network/member-pods.ts";
import type { FaultEvidence, PlannedMemberFault, RunSpec } from "../../../../../schema/run/spec.ts";
import type { FaultContext } from "../../../../../workloads/conductor/faults/context.ts";
import { executeFault } from "../../../../../workloads/conductor/faults/execute-fault.ts";
import { faultHandlers } from "../../../../../workloads/conductor/faults/handlers.ts";
import type { StatefulSet } from "../../../../../workloads/conductor/kubernetes-objects.ts";
import type { Pod } from "../../../../../workloads/conductor/pod.ts";
import { podRecord } from "../../../../support/results/conductor-results.ts";

const names = ["kv-0", "kv-1", "kv-2"];

/** Simulates a StatefulSet of three members with its controller and a disruption budget. Its clock runs 20 times too fast. */
class Cluster {
  readonly pods: PodRecord[] = names.map((name) => podRecord(name, { seenAtMs: 0, readyAtMs: 0 }));
  readonly over = new AbortController();
  readonly restarts = new Set<number>();
  strategy: StatefulSet["spec"]["updateStrategy"];
  maxUnavailable = 1;
  brokenPod: string | undefined;
  heights = new Map<string, number>();
  saved: FaultEvidence | undefined;
  onSave: (evidence: FaultEvidence) => void = () => undefined;
  readonly #startedMs = performance.now();
  readonly now = (): number => 20 * (performance.now() - this.#startedMs);

  #current(name: string): PodRecord {
    return this.pods.findLast(({ pod }) => pod === name) as PodRecord;
  }

  async #replace(name: string): Promise<void> {
    this.#current(name).goneAtMs = this.now();
    await sleep(60);
    const next = podRecord(name, { uid: `new-${name}`, seenAtMs: this.now(), readyAtMs: null });
    this.pods.push(next);
    await sleep(60);
    if (name === this.brokenPod) await new Promise(() => undefined);
    next.readyAtMs = this.now();
  }

  async #rollOut(): Promise<void> {
    for (const name of names.slice(this.strategy?.rollingUpdate?.partition).reverse()) await this.#replace(name);
  }

  readonly #planned: NonNullable<FaultContext["planned"]> = {
    pods: this.pods,
    heights: async () => this.heights,
    kubernetes: {
      request: () => Promise.reject(new Error("only a chart upgrade sends requests")),
      evict: async (_, { name }) => {
        const down = names.map((one) => this.#current(one)).filter((pod) => pod.goneAtMs ?? pod.readyAtMs === null);
        if (down.length >= this.maxUnavailable) return "the budget needs more healthy pods";
        void this.#replace(name);
        return undefined;
      },
      statefulSet: async () =>
        ({
          metadata: { generation: 1 },
          spec: { updateStrategy: this.strategy },
          status: { observedGeneration: 1, updateRevision: "kv-2" },
        }) as StatefulSet,
      restartStatefulSet: async (_namespace, _name, at) => {
        if (!this.restarts.has(Number(at))) void this.#rollOut();
        this.restarts.add(Number(at));
      },
    },
  };

  async run(kind: PlannedMemberFault["kind"], ordinals: number[], earlier?: FaultEvidence, over = this.over.signal) {
    const endpoints = names.map((pod, ordinal) => ({ pod, ordinal, group: "kv", url: "" }));
    const context = {
      spec: { endpoints, faults: [], pods: { namespace: "test" } } as unknown as RunSpec,
      kubernetes: {
        pod: async (_: string, name: string) => ({ name, uid: this.#current(name).uid }) as Pod,
        exec: async () => ({ output: "kv 7 0 0 4000 0 kv" }),
      },
      planned: this.#planned,
      role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "member" }),
      hit: new Set<string>(),
      now: this.now,
      over,
      save: async (evidence) => {
        this.saved = structuredClone(evidence);
        this.onSave(this.saved);
      },
    } satisfies Partial<Omit<FaultContext, "kubernetes">> & { kubernetes: object };
    const fault = { index: 0, atMs: 0, kind, target: { ordinals } };
    const times = { plannedAtMs: 0, latestAtMs: Infinity };
    await executeFault(faultHandlers[kind], fault, times, context as unknown as FaultContext, earlier);
    return this.saved as FaultEvidence;
  }
}

test("a rolling restart covers the whole StatefulSet of its target", async () => {
  const evidence = await new Cluster().run("rolling-restart", [1]);
  expect(evidence).toMatchObject({ applied: true, target: { ordinals: [0, 1, 2] }, revisions: ["kv-2"] });
  expect(evidence.members.map(({ replacementUid }) => replacementUid)).toEqual(names.map((name) => `new-${name}`));
  expect(evidence.blocked).toBeUndefined();
});

test("a rolling restart follows the partition of the strategy, and is not applied with OnDelete", async () => {
  const partitioned = Object.assign(new Cluster(), { strategy: { rollingUpdate: { partition: 2 } } });
  expect(await partitioned.run("rolling-restart", [0, 1, 2])).toMatchObject({
    applied: true,
    target: { ordinals: [2] },
  });
  const manual = Object.assign(new Cluster(), { strategy: { type: "OnDelete" } });
  expect(await manual.run("rolling-restart", [0])).toMatchObject({
    applied: false,
    reason: expect.stringContaining("OnDelete"),
  });
});

test("a restarted conductor follows a rollout to its end without starting another", async () => {
  const cluster = new Cluster();
  cluster.onSave = ({ revisions }) => revisions && cluster.over.abort();
  const interrupted = await cluster.run("rolling-restart", [0]);
  expect(interrupted.applied).toBe(false);
  expect((await cluster.run("rolling-restart", [0], interrupted, new AbortController().signal)).applied).toBe(true);
  expect(cluster.restarts.size).toBe(1);
});

test("a rollout records the pod that it waits for, and a member that was behind at the handover", async () => {
  const heights = new Map(Object.entries({ "kv-0": 40, "kv-2": 12 }));
  const cluster = Object.assign(new Cluster(), { brokenPod: "kv-1", heights });
  cluster.onSave = ({ blocked }) => blocked?.unreadyPod === "kv-1" && cluster.over.abort();
  expect(await cluster.run("rolling-restart", [0])).toMatchObject({
    applied: false,
    blocked: { unreadyPod: "kv-1" },
    members: [{ goneAtMs: null }, { readyAtMs: null }, { notRejoined: { sign: "was still at height 12 of 40" } }],
  });
});

test("an eviction is repeated until the budget allows it", async () => {
  const { applied, members } = await new Cluster().run("evict", [0, 1]);
  expect(applied).toBe(true);
  expect(members.map(({ refusal }) => refusal)).toEqual([undefined, "the budget needs more healthy pods"]);
});

test("an eviction is given up if the budget refuses it although every pod is ready", async () => {
  const { applied, blocked } = await Object.assign(new Cluster(), { maxUnavailable: 0 }).run("evict", [0]);
  expect(applied).toBe(false);
  expect(blocked).toEqual({ sinceMs: expect.any(Number) });
});
