import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import type { Connector, Outcome } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { connect } from "../../../../workloads/kv/connector.ts";
import { until } from "../../../support/process-harness.ts";
import { type StubMember, startStubNetwork } from "../../../support/stubs/stub-kv.ts";

// The driver must not add load to a failing network. The stub members count connections and requests to verify this.

/** A timeout that is long enough for a machine that is busy with other tests. */
const timeoutMs = 100_000;
let members: StubMember[];
let connector: Connector;
let sequence = 0;

beforeEach(async () => {
  members = await startStubNetwork(3);
  const spec = {
    seed: 7,
    run: "storm",
    operations: { get: 1 },
    arrival: { kind: "open", ratePerSecond: 10 },
    phases: { warmupMs: 0, measureMs: 60_000 },
    faults: [],
    parameters: { keys: 100, valueSize: 16, distribution: "uniform" },
    endpoints: members.map(({ endpoint }) => endpoint),
  } as unknown as RunSpec;
  connector = await connect(spec, { worker: 0 });
});

afterEach(async () => {
  await connector.close();
  await Promise.all(members.map((member) => member.stop()));
});

async function get(): Promise<Outcome> {
  const endMs = performance.now() + timeoutMs;
  sequence += 1;
  const remainingMs = () => endMs - performance.now();
  const outcome = connector.operations.get?.({ sequence, random: seededRandom(sequence), headers: {}, remainingMs });
  return outcome ?? Promise.reject(new Error("no operation get"));
}

const getMany = (count: number): Promise<Outcome[]> => Promise.all(Array.from({ length: count }, get));
const sum = (pick: (member: StubMember) => number): number => members.reduce((all, member) => all + pick(member), 0);
const requests = (): number => sum((member) => member.requests.length);
const failed = (outcomes: readonly Outcome[]): Outcome[] => outcomes.filter(({ ok }) => !ok);

test("after a member hangs, sends it only health probes and no further operations", async () => {
  const [hung] = members;
  if (hung === undefined) throw new Error("there are no members");
  await getMany(30);
  hung.behaviour = "hang";
  expect(failed(await getMany(30))).toEqual([]);
  const before = hung.requests.length;
  const connections = hung.connections;
  const fromMs = performance.now();
  for (let round = 0; round < 20; round += 1) {
    expect(failed(await getMany(10))).toEqual([]);
    await sleep(150); // The loop lasts three seconds in total.
  }
  expect(hung.requests.length).toBe(before);
  const seconds = (performance.now() - fromMs) / 1000;
  expect(hung.connections - connections).toBeLessThan(2 + seconds); // Probes are sequential and time out after 1 s.
}, 120_000);

test("does not resend requests or replace connections while all members delay their responses for seconds", async () => {
  await getMany(30);
  for (const member of members) member.behaviour = "hold";
  const outcomes = getMany(450); // This exceeds the connection limit.
  await until(() => requests() >= 30 + 3 * 128);
  await sleep(2_500);
  expect(requests()).toBe(30 + 3 * 128);
  for (const member of members) member.release();
  expect(failed(await outcomes)).toEqual([]);
  expect(failed(await getMany(300))).toEqual([]);
  expect(requests()).toBe(30 + 450 + 300);
  expect(sum((member) => member.connections)).toBe(3 * 128);
}, 120_000);

test("operations queue without retrying while no member can serve, and after recovery new operations skip that queue", async () => {
  await getMany(30);
  for (const member of members) member.behaviour = "503";
  const before = requests();
  let waiting = 400;
  const outcomes = Array.from({ length: waiting }, async () => {
    const outcome = await get();
    waiting -= 1;
    return outcome;
  });
  await sleep(1_500);
  expect(requests() - before).toBeLessThan(500);
  for (const member of members) member.release();
  await until(() => waiting < 400);
  expect(await get()).toMatchObject({ ok: true, attempts: 1 });
  expect(waiting).toBeGreaterThan(0);
  expect(failed(await getMany(400))).toEqual([]); // Each success releases one waiting operation.
  expect(failed(await Promise.all(outcomes))).toEqual([]);
}, 120_000);
