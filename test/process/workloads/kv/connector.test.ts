import { afterEach, beforeEach, describe, expect, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { type Connector, loadConnector, type OperationContext } from "../../../../workloads/core/connector.ts";
import type { Random } from "../../../../workloads/core/random.ts";
import { createValueGenerator } from "../../../../workloads/core/values.ts";
import { connect, role } from "../../../../workloads/kv/connector.ts";
import { type Behaviour, type StubMember, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

let members: StubMember[];
let connector: Connector;

const specFor = (network: readonly StubMember[]): RunSpec => ({
  schema: "orrery/run/v1",
  run: "r",
  experiment: "kv",
  system: "kv",
  seed: 7,
  workers: 1,
  operations: { put: 1 },
  arrival: { kind: "open", ratePerSecond: 1, process: "uniform" },
  phases: { warmupMs: 0, measureMs: 1000, cooldownMs: 0 },
  timeoutMs: 1000,
  parameters: { keys: 1, valueSize: 16, distribution: "uniform" },
  endpoints: network.map(({ endpoint }) => endpoint),
  pods: { namespace: "n", selector: {} },
  faults: [],
  conductorUrl: "http://127.0.0.1:1",
});

beforeEach(async () => {
  members = await startStubNetwork(3);
  connector = await connect(specFor(members), { worker: 0 });
});

afterEach(async () => {
  await connector.close();
  await Promise.all(members.map((member) => member.stop()));
});

async function reconnect(): Promise<void> {
  await connector.close();
  connector = await connect(specFor(members), { worker: 0 });
}

/** A random source that always selects the first regular key, never a key reserved for the durability check. */
const alwaysFirst: Random = { next: () => 0, below: () => 0 };
let sequence = 0;

function contextWithTimeout(ms: number): OperationContext {
  const endMs = performance.now() + ms;
  sequence += 1;
  return { sequence, random: alwaysFirst, headers: {}, remainingMs: () => endMs - performance.now() };
}

const perform = async (name: string, ms = 3000) => {
  const operation = connector.operations[name];
  if (operation === undefined) {
    throw new Error(`no operation ${name}`);
  }
  return await operation(contextWithTimeout(ms));
};

const setBehaviours = (...behaviours: Behaviour[]): void => {
  for (const [index, behaviour] of behaviours.entries()) {
    const member = members[index];
    if (member !== undefined) {
      member.behaviour = behaviour;
    }
  }
};

describe("operations", () => {
  test("get returns the value of a put until the key is deleted, and the result of get_local is not recorded as a read", async () => {
    const put = await perform("put");
    expect(put).toMatchObject({ ok: true, attempts: 1, write: { key: "w0-0", lingering: false } });
    expect(await connector.readBackAt?.("w0-0", 0)).toBe(put.write?.value);
    expect(await perform("get")).toMatchObject({
      ok: true,
      attempts: 1,
      read: { key: "w0-0", value: put.write?.value },
    });
    const local = await perform("get_local");
    expect(local).toMatchObject({ ok: true });
    expect(local.read).toBeUndefined(); // A local read may be stale.
    expect(await perform("delete")).toMatchObject({ ok: true, write: { key: "w0-0", value: null } });
    expect(await connector.readBackAt?.("w0-0", 2)).toBeNull();
    expect(await perform("get")).toMatchObject({ ok: true, read: { key: "w0-0", value: null } });
    const requests = members.flatMap((member) => member.requests);
    expect(requests).toContain("GET /kv/w0-0?local=true");
    expect(requests).toContain("DELETE /kv/w0-0");
  });

  test("sends requests to the members in round-robin order", async () => {
    const endpoints = [];
    for (let turn = 0; turn < 6; turn += 1) {
      endpoints.push((await perform("get")).endpoint);
    }
    expect(endpoints.slice(0, 3).sort()).toEqual([0, 1, 2]);
    expect(endpoints.slice(3)).toEqual(endpoints.slice(0, 3));
  });

  test("generated values identify their write, have the requested size and differ between runs", () => {
    const generate = createValueGenerator(3, "run-a", 64);
    expect(generate(35)).toMatch(/^3-z\./);
    expect(new Set(Array.from({ length: 1000 }, (_, n) => generate(n))).size).toBe(1000);
    expect(generate(1)).toHaveLength(64);
    expect(createValueGenerator(3, "run-b", 64)(35)).not.toBe(generate(35));
    expect(createValueGenerator(0, "run-a", 8)(7)).toHaveLength(8);
  });
});

describe("failing members", () => {
  test.each<Behaviour>(["503", "504", "reset"])(
    "tries the next member if a member responds with %s",
    async (behaviour) => {
      setBehaviours(behaviour, behaviour, "serve");
      for (let turn = 0; turn < 3; turn += 1) {
        expect(await perform("put")).toMatchObject({ ok: true, endpoint: 2 });
      }
    },
  );

  test("skips a stopped member and uses it again after it restarts", async () => {
    await members[0]?.stop();
    for (let turn = 0; turn < 6; turn += 1) {
      expect(await perform("put")).toMatchObject({ ok: true });
    }
    const outcome = await perform("put");
    expect(outcome.attempts).toBe(1);
    await members[0]?.restart();
    await new Promise((resolve) => setTimeout(resolve, 600));
    const used = [];
    for (let turn = 0; turn < 3; turn += 1) {
      used.push((await perform("get")).endpoint);
    }
    expect(used.sort()).toEqual([0, 1, 2]);
  });

  test("tries the next member before the operation times out if a member hangs", async () => {
    setBehaviours("hang", "hang", "serve");
    const startMs = performance.now();
    const outcome = await perform("put", 10_000);
    expect(outcome).toMatchObject({ ok: true, endpoint: 2 });
    expect(performance.now() - startMs).toBeLessThan(10_000);
  });

  test("accepts a late response from a slow member after the request was resent to other members", async () => {
    setBehaviours("hold", "hold", "hold");
    const holding = () => members.filter(({ requests }) => requests.length > 0);
    const outcome = perform("put", 6_000);
    await expect.poll(holding, { interval: 10 }).toHaveLength(1);
    const [first] = holding();
    await expect.poll(() => holding().length, { timeout: 4_000 }).toBeGreaterThan(1);
    first?.release();
    expect(await outcome).toMatchObject({ ok: true, endpoint: first?.ordinal, write: { lingering: true } });
    expect(first?.requests).toHaveLength(1);
  });

  test("status 404 does not acknowledge a put", async () => {
    setBehaviours("404", "404", "404");
    expect(await perform("put")).toMatchObject({ ok: false, code: "http_404", answer: "no route" });
  });

  test("if no member can serve, fails at the timeout with the code of the last error", async () => {
    setBehaviours("503", "503", "503");
    const startMs = performance.now();
    const outcome = await perform("put", 300);
    const tookMs = performance.now() - startMs;
    expect(outcome).toMatchObject({ ok: false, code: "no_leader", write: { refused: true } });
    expect(tookMs).toBeGreaterThan(250);
    expect(tookMs).toBeLessThan(10_000);
    await reconnect();
    setBehaviours("hang", "hang", "hang");
    const hung = await perform("put", 200);
    expect(hung).toMatchObject({ ok: false, code: "timeout" });
    expect(hung.write?.refused).toBeUndefined(); // The write may still take effect.
    await reconnect();
    await Promise.all(members.map((member) => member.stop()));
    expect(await perform("get", 200)).toMatchObject({ ok: false, code: "refused" });
  });

  test("records that the first attempt of a retried write may still take effect after status 504, but not after status 503", async () => {
    setBehaviours("applied-504", "applied-504", "serve");
    expect(
      (await performThreeTimes("put")).some(({ write, attempts }) => attempts > 1 && write?.lingering === true),
    ).toBe(true);
    await reconnect();
    setBehaviours("503", "503", "serve");
    const outcomes = await performThreeTimes("put");
    expect(outcomes.some(({ attempts }) => attempts > 1)).toBe(true);
    expect(outcomes.every(({ write }) => write?.lingering === false)).toBe(true);
  });

  test("readBackAt throws if the member is unreachable", async () => {
    setBehaviours("reset", "reset", "reset");
    await Promise.all(members.map((member) => member.stop()));
    await expect(connector.readBackAt?.("w0-0", 1)).rejects.toThrow(/^refused at member \d$/);
  }, 10_000);
});

async function performThreeTimes(name: string) {
  const outcomes = [];
  for (let turn = 0; turn < 3; turn += 1) {
    outcomes.push(await perform(name));
  }
  return outcomes;
}

describe("roles", () => {
  test("reports each member's role and leader, and no role if the member is down or has left the group", async () => {
    await members[1]?.stop();
    expect(await Promise.all(members.map(({ endpoint }) => role(endpoint)))).toEqual([
      { pod: "kv-0", ordinal: 0, role: "leader", members: 3, leader: "kv-0" },
      undefined,
      { pod: "kv-2", ordinal: 2, role: "follower", members: 3, leader: "kv-0" },
    ]);
    const last = members[2];
    if (last !== undefined) {
      last.leaderPid = null;
      expect(await role(last.endpoint)).toMatchObject({ role: "follower", leader: null });
      last.group.members = [0, 1];
      expect(await role(last.endpoint)).toBeUndefined();
    }
  });
});

describe("loadConnector", () => {
  test("loads a connector by system name and explains why a name cannot be loaded", async () => {
    expect((await loadConnector("kv")).role).toBe(role);
    await expect(loadConnector("warp")).rejects.toThrow("workloads/warp/connector.ts cannot be loaded");
    await expect(loadConnector("../cli")).rejects.toThrow("is not a valid system name");
    await expect(loadConnector("core")).rejects.toThrow("must export connect(spec, options)");
  });
});
