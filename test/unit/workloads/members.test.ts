import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { membersSchema, type Resizable } from "../../../schema/actions/membership-api.ts";
import { MembershipController, type MembershipDependencies } from "../../../workloads/conductor/membership.ts";
import type { Runs } from "../../../workloads/conductor/runs.ts";
import { createServer } from "../../../workloads/conductor/server.ts";
import type { Group } from "../../../workloads/core/connector.ts";
import { until } from "./support/processes.ts";

const first = (count: number): number[] => Array.from({ length: count }, (_, ordinal) => ordinal);
const endpoints = first(9).map((ordinal) => ({ group: "g", ordinal, pod: `n-${ordinal}`, url: `http://n-${ordinal}` }));
const network: Resizable = { system: "s", set: "n", record: "n-config", least: 2, most: 9, endpoints };

/** A group of members, its StatefulSet and its record, as the conductor reaches them. Pods start at once. */
class Cluster {
  scale = 3;
  members = first(3);
  change: number[] | null = null;
  record: Record<string, string> = {};
  /** Members that do not start, though they have a pod. */
  readonly broken = new Set<number>();
  /** A member takes itself for the leader, whoever else is there. */
  hasLeader = false;
  /** Members that lost their pods before they had left. */
  readonly tornOut: number[] = [];

  #isThere = (ordinal: number): boolean => ordinal < this.scale && !this.broken.has(ordinal);
  #hasMajority = (members: readonly number[]): boolean => members.filter(this.#isThere).length > members.length / 2;
  #canTakeOver = (next: readonly number[]): boolean =>
    this.#hasMajority(next) && next.every((ordinal) => this.members.includes(ordinal) || this.#isThere(ordinal));

  readonly dependencies: MembershipDependencies = {
    namespace: "test",
    connector: async () => ({
      group: async (): Promise<Group | undefined> => {
        if (!this.members.some(this.#isThere)) return undefined;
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
        this.change = replicas === this.members.length ? null : first(replicas);
      },
    }),
    kubernetes: {
      scale: async () => ({ replicas: this.scale, version: String(this.scale) }),
      setScale: async (_, set, { replicas, version }) => {
        expect([set, version]).toEqual(["n", String(this.scale)]);
        this.tornOut.push(...this.members.filter((ordinal) => ordinal >= replicas));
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

/** A conductor that watches over the members, and requests to it. */
function conduct() {
  const members = new MembershipController(network, cluster.dependencies);
  void members.watch();
  const app = serve(members);
  return {
    post: async (replicas: number) => {
      const answer = await app.request("/members", { method: "POST", body: JSON.stringify({ replicas }) });
      return { status: answer.status, body: await answer.text() };
    },
    state: async () => membersSchema.parse(await (await app.request("/members")).json()),
  };
}

const settledAt = (count: number) =>
  until(
    () => cluster.scale === count && cluster.members.length === count && cluster.record.NODES === first(count).join(),
    () => JSON.stringify(cluster),
  );

test("members come after their pods, and leave before them", async () => {
  const conductor = conduct();
  expect(await conductor.post(5)).toMatchObject({ status: 202 });
  await settledAt(5);
  expect(await conductor.state()).toEqual({ members: first(5), wished: 5, change: null, problem: null });
  expect(await conductor.post(3)).toMatchObject({ status: 202 });
  expect((await conductor.state()).wished).toBe(3);
  await settledAt(3);
  expect(cluster.tornOut).toEqual([]);
  expect(cluster.record).toEqual({ NODES: "0,1,2" });
});

test.each([
  ["more pods", 3, 5],
  ["fewer, of which a majority is left", 5, 3],
  ["so few that no majority is left", 9, 2],
])("a scale that others changed is the desired number: %s", async (_, before, after) => {
  [cluster.scale, cluster.members] = [before, first(before)];
  conduct();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = after;
  await settledAt(after);
});

test.each([
  ["elect no leader", false],
  ["have a leader without a majority", true],
])("pods come back when the members that are left %s, and go when all have agreed", async (_, hasLeader) => {
  cluster.hasLeader = hasLeader;
  [cluster.scale, cluster.members] = [5, first(5)];
  cluster.broken.add(1);
  const scales = vi.spyOn(cluster.dependencies.kubernetes, "setScale");
  const { state } = conduct();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = 3;
  await until(async () => (await state()).problem === "no leader is known");
  expect(scales).not.toHaveBeenCalled(); // they have time for an election
  const { now } = performance;
  vi.spyOn(performance, "now").mockImplementation(() => now.call(performance) + 60_000);
  await settledAt(3);
  expect(scales.mock.calls.map(([, , { replicas }]) => replicas)).toEqual([5, 3]);
  expect(await state()).toEqual({ members: first(3), wished: 3, change: null, problem: null });
});

test("a scale that is set back gives the change up", async () => {
  cluster.broken.add(4);
  conduct();
  await until(() => cluster.record.NODES !== undefined);
  cluster.scale = 5;
  await until(() => cluster.change !== null);
  cluster.scale = 3;
  await until(() => cluster.change === null);
  expect(cluster).toMatchObject({ scale: 3, members: first(3) });
});

test("a conductor that is started again goes on with the desired number", async () => {
  [cluster.scale, cluster.members] = [5, first(5)];
  await new MembershipController(network, cluster.dependencies).resize(3); // and dies
  conduct();
  await settledAt(3);
});

describe("what cannot be is said, and changes nothing", () => {
  test.each([
    [0, 400, "there cannot be 0 members; a network of this kind has 2 to 9"],
    [10, 400, "there cannot be 10 members"],
    [3, 409, "there are 3 members already: 0, 1, 2"],
  ])("%d members", async (replicas, status, reason) => {
    const answer = await conduct().post(replicas);
    expect(answer).toMatchObject({ status, body: expect.stringContaining(reason) });
    expect([cluster.scale, cluster.change, cluster.record.WISHED]).toEqual([3, null, undefined]);
  });

  test("another change while one is under way, but for going back", async () => {
    cluster.broken.add(3);
    const conductor = conduct();
    await conductor.post(4);
    await until(() => cluster.change !== null);
    expect((await conductor.state()).change).toEqual({ members: first(4), waitsFor: "member 3 is not connected" });
    const reason = "a change from 3 to 4 members is in progress; wait for it, or request 3 to cancel it";
    expect(await conductor.post(5)).toMatchObject({ status: 409, body: expect.stringContaining(reason) });
    expect(await conductor.post(3)).toMatchObject({ status: 202 });
    await settledAt(3);
  });

  test("a change while no majority serves", async () => {
    cluster.broken.add(0).add(1);
    const conductor = conduct();
    const reason = "no majority of the members 0, 1, 2 is serving";
    expect(await conductor.post(5)).toMatchObject({ status: 503, body: expect.stringContaining(reason) });
    expect((await conductor.state()).problem).toBe(reason);
  });

  test("a scale of 1, which is taken back, and of 0, which stops the network", async () => {
    const conductor = conduct();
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

  test("anything, for a network whose members cannot change", async () => {
    const answer = await serve(undefined).request("/members");
    expect(answer.status).toBe(400);
    expect(await answer.text()).toContain("does not support membership changes");
  });
});
