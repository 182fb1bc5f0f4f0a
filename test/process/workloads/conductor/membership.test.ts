import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { membersSchema, type Resizable } from "../../../../schema/actions/membership-api.ts";
import { MembershipController, type MembershipDependencies } from "../../../../workloads/conductor/membership.ts";
import type { Runs } from "../../../../workloads/conductor/runs.ts";
import { createServer } from "../../../../workloads/conductor/server.ts";
import type { Group } from "../../../../workloads/core/connector.ts";
import { until } from "../../../support/process-harness.ts";

const firstOrdinals = (count: number): number[] => Array.from({ length: count }, (_, ordinal) => ordinal);
const endpoints = firstOrdinals(9).map((ordinal) => ({
  group: "g",
  ordinal,
  pod: `n-${ordinal}`,
  url: `http://n-${ordinal}`,
}));
const network: Resizable = { system: "s", set: "n", record: "n-config", least: 2, most: 9, endpoints };

/** Simulates a consensus group with its StatefulSet and membership ConfigMap. Pods start immediately. */
class Cluster {
  scale = 3;
  members = firstOrdinals(3);
  change: number[] | null = null;
  record: Record<string, string> = {};
  /** Members that have a pod but never start. */
  readonly broken = new Set<number>();
  /** If true, a member claims to be the leader even without a majority. */
  hasLeader = false;
  /** Members whose pods were removed before they had left the group. */
  readonly removedEarly: number[] = [];

  #isRunning = (ordinal: number): boolean => ordinal < this.scale && !this.broken.has(ordinal);
  #hasMajority = (members: readonly number[]): boolean => members.filter(this.#isRunning).length > members.length / 2;
  #canTakeOver = (next: readonly number[]): boolean =>
    this.#hasMajority(next) && next.every((ordinal) => this.members.includes(ordinal) || this.#isRunning(ordinal));

  readonly dependencies: MembershipDependencies = {
    namespace: "test",
    connector: async () => ({
      group: async (): Promise<Group | undefined> => {
        if (!this.members.some(this.#isRunning)) return undefined;
        const isAgreed = this.#hasMajority(this.members);
        const next = this.change;
        if (isAgreed && next && this.#canTakeOver(next)) [this.members, this.change] = [next, null];
        const change = this.change && { members: this.change, waitsFor: "member 3 is not connected" };
        return {
          members: this.members,
          change,
          isAgreed: isAgreed || this.hasLeader,
          record: { NODES: this.members.join() },
        };
      },
      resize: async (_, replicas) => {
        if (!this.#hasMajority(this.members)) throw new Error("no leader is known");
        this.change = replicas === this.members.length ? null : firstOrdinals(replicas);
      },
    }),
    kubernetes: {
      scale: async () => ({ replicas: this.scale, version: String(this.scale) }),
      setScale: async (_, set, { replicas, version }) => {
        expect([set, version]).toEqual(["n", String(this.scale)]);
        this.removedEarly.push(...this.members.filter((ordinal) => ordinal >= replicas));
        this.scale = replicas;
      },
      configMapValue: async (_, name, key) => (name === "n-config" ? this.record[key] : undefined),
      changeConfigMap: async (_, _name, data) => {
        const all = { ...this.record, ...data };
        this.record = Object.fromEntries(
          Object.entries(all).flatMap(([key, value]) => (value === null ? [] : [[key, value]])),
        );
      },
    },
  };
}

let cluster: Cluster;
beforeEach(() => {
  cluster = new Cluster();
});
afterEach(() => {
  vi.restoreAllMocks();
});

const serve = (members: MembershipController | undefined) =>
  createServer({
    runs: {} as Runs,
    members,
    runKey: "",
    now: Date.now,
    joinPollMs: 0,
    kubernetes: { kubelets: async () => [] },
  });

/** Starts a membership controller and its HTTP server, and returns functions that send requests to the server. */
function startConductor() {
  const members = new MembershipController(network, cluster.dependencies);
  void members.watch();
  const app = serve(members);
  return {
    post: async (replicas: number) => {
      const response = await app.request("/members", { method: "POST", body: JSON.stringify({ replicas }) });
      return { status: response.status, body: await response.text() };
    },
    state: async () => membersSchema.parse(await (await app.request("/members")).json()),
  };
}

const settledAt = (count: number) =>
  until(
    () =>
      cluster.scale === count &&
      cluster.members.length === count &&
      cluster.record.NODES === firstOrdinals(count).join(),
    () => JSON.stringify(cluster),
  );

test("creates pods before their members join, and removes pods only after their members leave", async () => {
  const conductor = startConductor();
  expect(await conductor.post(5)).toMatchObject({ status: 202 });
  await settledAt(5);
  expect(await conductor.state()).toEqual({ members: firstOrdinals(5), wished: 5, change: null, problem: null });
  expect(await conductor.post(3)).toMatchObject({ status: 202 });
  expect((await conductor.state()).wished).toBe(3);
  await settledAt(3);
  expect(cluster.removedEarly).toEqual([]);
  expect(cluster.record).toEqual({ NODES: "0,1,2" });
});

test.each([
  ["scaling up", 3, 5],
  ["scaling down with a majority remaining", 5, 3],
  ["scaling down with no majority remaining", 9, 2],
])("adopts an external change of the StatefulSet's replica count: %s", async (_, before, after) => {
  [cluster.scale, cluster.members] = [before, firstOrdinals(before)];
  startConductor();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = after;
  await settledAt(after);
});

test.each([
  ["elect no leader", false],
  ["have a leader without a majority", true],
])("restores removed pods if the remaining members %s, then scales down again", async (_, hasLeader) => {
  cluster.hasLeader = hasLeader;
  [cluster.scale, cluster.members] = [5, firstOrdinals(5)];
  cluster.broken.add(1);
  const setScaleSpy = vi.spyOn(cluster.dependencies.kubernetes, "setScale");
  const { state } = startConductor();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = 3;
  await until(async () => (await state()).problem === "no leader is known");
  expect(setScaleSpy).not.toHaveBeenCalled(); // The members first get time to hold an election.
  const { now } = performance;
  vi.spyOn(performance, "now").mockImplementation(() => now.call(performance) + 60_000);
  await settledAt(3);
  expect(setScaleSpy.mock.calls.map(([, , { replicas }]) => replicas)).toEqual([5, 3]);
  expect(await state()).toEqual({ members: firstOrdinals(3), wished: 3, change: null, problem: null });
});

test("cancels a pending membership change if the StatefulSet is scaled back to its original size", async () => {
  cluster.broken.add(4);
  startConductor();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = 5;
  await until(() => cluster.change !== null);
  cluster.scale = 3;
  await until(() => cluster.change === null);
  expect(cluster).toMatchObject({ scale: 3, members: firstOrdinals(3) });
});

test("a restarted conductor resumes the change to the desired member count", async () => {
  [cluster.scale, cluster.members] = [5, firstOrdinals(5)];
  // This controller only records the request and is never started, like a conductor that crashes at this point.
  await new MembershipController(network, cluster.dependencies).resize(3);
  startConductor();
  await settledAt(3);
});

describe("invalid membership changes", () => {
  test.each([
    [0, 400, "there cannot be 0 members; a network of this kind has 2 to 9"],
    [10, 400, "there cannot be 10 members"],
    [3, 409, "there are 3 members already: 0, 1, 2"],
  ])("rejects a request for %d members and changes nothing", async (replicas, status, reason) => {
    const response = await startConductor().post(replicas);
    expect(response).toMatchObject({ status, body: expect.stringContaining(reason) });
    expect([cluster.scale, cluster.change, cluster.record.WISHED]).toEqual([3, null, undefined]);
  });

  test("rejects a second change while one is in progress, unless it cancels the first", async () => {
    cluster.broken.add(3);
    const conductor = startConductor();
    await conductor.post(4);
    await until(() => cluster.change !== null);
    expect((await conductor.state()).change).toEqual({
      members: firstOrdinals(4),
      waitsFor: "member 3 is not connected",
    });
    const reason = "a change from 3 to 4 members is in progress; wait for it, or request 3 to cancel it";
    expect(await conductor.post(5)).toMatchObject({ status: 409, body: expect.stringContaining(reason) });
    expect(await conductor.post(3)).toMatchObject({ status: 202 });
    await settledAt(3);
  });

  test("rejects a change while no majority is serving", async () => {
    cluster.broken.add(0).add(1);
    const conductor = startConductor();
    const reason = "no majority of the members 0, 1, 2 is serving";
    expect(await conductor.post(5)).toMatchObject({ status: 503, body: expect.stringContaining(reason) });
    expect((await conductor.state()).problem).toBe(reason);
  });

  test("reverts scaling to 1 replica, and reports scaling to 0 without reverting it", async () => {
    const conductor = startConductor();
    await until(() => cluster.record.NODES !== undefined);
    cluster.scale = 1;
    await until(() => cluster.scale === 3);
    expect((await conductor.state()).problem).toMatch(/there cannot be 1 members.*reverting to 3 members/);
    cluster.scale = 0;
    await until(async () => (await conductor.state()).problem?.includes("scaled to 0") === true);
    expect(cluster.scale).toBe(0);
    cluster.scale = 3;
    await until(async () => (await conductor.state()).problem === null);
  });

  test("returns status 400 if the network does not support membership changes", async () => {
    const response = await serve(undefined).request("/members");
    expect(response.status).toBe(400);
    expect(await response.text()).toContain("does not support membership changes");
  });
});
