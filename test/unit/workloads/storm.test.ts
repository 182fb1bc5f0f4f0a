import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { RunSpec } from "../../../schema/run/spec.ts";
import type { Connector, Outcome } from "../../../workloads/core/connector.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { connect } from "../../../workloads/kv/connector.ts";
import { until } from "./support/processes.ts";
import { type StubMember, startStubNetwork } from "./support/stub-kv.ts";

// A network in trouble must not get more of it from drivers: members count connections, requests and repeats.

/** Long enough for a machine that is busy with other tests. */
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

test("a silent member costs the first requests that go to it, and none when its turn comes again", async () => {
  const [silent] = members;
  if (silent === undefined) throw new Error("there are no members");
  await getMany(30);
  silent.behaviour = "hang";
  expect(failed(await getMany(30))).toEqual([]);
  const before = silent.requests.length;
  const connections = silent.connections;
  const fromMs = performance.now();
  for (let round = 0; round < 20; round += 1) {
    expect(failed(await getMany(10))).toEqual([]);
    await sleep(150); // three seconds in all
  }
  expect(silent.requests.length).toBe(before);
  const seconds = (performance.now() - fromMs) / 1000;
  expect(silent.connections - connections).toBeLessThan(2 + seconds); // one probe at a time, each given a second
}, 120_000);

test("requests that a network holds for seconds are not sent again, and their connections stay", async () => {
  await getMany(30);
  for (const member of members) member.behaviour = "hold";
  const outcomes = getMany(450); // more than there may be connections
  await until(() => requests() >= 30 + 3 * 128);
  await sleep(2_500);
  expect(requests()).toBe(30 + 3 * 128);
  for (const member of members) member.release();
  expect(failed(await outcomes)).toEqual([]);
  expect(failed(await getMany(300))).toEqual([]);
  expect(requests()).toBe(30 + 450 + 300);
  expect(sum((member) => member.connections)).toBe(3 * 128);
}, 120_000);

test("while no member can serve, operations wait without asking; then new ones do not queue behind them", async () => {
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
  expect(failed(await getMany(400))).toEqual([]); // each lets one of those go that wait
  expect(failed(await Promise.all(outcomes))).toEqual([]);
}, 120_000);
