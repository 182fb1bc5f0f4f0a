import { expect, test } from "vitest";
import { type ChosenKey, SampledKeys } from "../../../../checkers/durability/sampled-keys.ts";
import { sampledKeysPerWorker } from "../../../../schema/workload/key-sample.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { createValueGenerator, isFromEarlierRun } from "../../../../workloads/core/values.ts";

const spec = { workers: 1, arrival: { kind: "open", ratePerSecond: 100, process: "uniform" } } as const;

/**
 * Returns the keys that are chosen for a number of writes. With `deletes`, every third write is a delete. With `repeats`,
 * the experiment has only one key.
 */
function chooseKeys(writes: number, { seed = 1, valueSize = 64, deletes = false, repeats = false } = {}): ChosenKey[] {
  const keys = new SampledKeys({ ...spec, parameters: { valueSize } }, (index) => `sampled-${index}`, deletes);
  return Array.from({ length: writes }, (_, sequence) => {
    const context = { sequence, random: seededRandom(seed, sequence) };
    const key = repeats ? "usual" : `usual-${sequence}`;
    return deletes && sequence % 3 === 2 ? keys.forDelete(key, context) : keys.forWrite(key, context);
  });
}

test("half of the writes use unique sampled keys, and the same seed selects the same keys", () => {
  const keys = chooseKeys(2_000);
  const sampledKeys = keys.filter(({ sampled }) => sampled).map(({ key }) => key);
  expect(Math.abs(sampledKeys.length - 1_000)).toBeLessThan(120);
  expect(new Set(sampledKeys).size).toBe(sampledKeys.length);
  expect(keys.filter(({ sampled }) => !sampled).every(({ key }) => key.startsWith("usual"))).toBe(true);
  expect(chooseKeys(2_000)).toEqual(keys);
  expect(chooseKeys(2_000, { seed: 2 })).not.toEqual(keys);
});

test("the number of sampled keys is capped, and the sample is spread evenly over the run", () => {
  const quarters = [0, 0, 0, 0];
  for (let seed = 0; seed < 20; seed += 1) {
    const last = new Map<string, number>();
    for (const [write, { key, sampled }] of chooseKeys(4_000, { seed, valueSize: 2 ** 20 }).entries()) {
      if (sampled) last.set(key, write);
    }
    expect(last.size).toBe(128);
    for (const write of last.values())
      quarters[Math.floor(write / 1_000)] = (quarters[Math.floor(write / 1_000)] ?? 0) + 1;
  }
  for (const count of quarters) expect(Math.abs(count - 640)).toBeLessThan(5 * Math.sqrt(640));
});

test("a load that repeats its keys has sampled updates throughout, each of data that is at least one second old", () => {
  const keys = chooseKeys(4_000, { repeats: true }).map((chosen, index) => ({ ...chosen, index }));
  const byKey = Map.groupBy(
    keys.filter(({ sampled }) => sampled),
    ({ key }) => key,
  );
  const updates = [...byKey.values()].filter(({ length }) => length > 1).map((uses) => uses.map(({ index }) => index));
  expect(updates.every((uses) => uses.length === 2)).toBe(true);
  expect(Math.min(...updates.map(([first = 0, second = 0]) => second - first))).toBeGreaterThanOrEqual(100);
  const byQuarter = Map.groupBy(updates, ([, second = 0]) => Math.floor(second / 1_000));
  expect([...byQuarter.values()].map(({ length }) => length > 85)).toEqual([true, true, true, true]);
});

test("a sampled delete targets a key that was written at least one second earlier and is never written again", () => {
  const keys = chooseKeys(3_000, { deletes: true });
  const deleted = keys.flatMap(({ key, sampled }, index) => (index % 3 === 2 && sampled ? [{ key, index }] : []));
  expect(deleted.length).toBeGreaterThan(300);
  for (const { key, index } of deleted) {
    const uses = keys.flatMap((choice, position) => (choice.key === key ? [position] : []));
    expect(uses).toEqual([expect.any(Number), index]);
    expect(index - (uses[0] ?? index)).toBeGreaterThanOrEqual(100);
  }
});

test("values of different runs differ at any size, and long values are recognized as coming from an earlier run", () => {
  for (const size of [8, 9, 12, 16, 200]) {
    const [before, now] = ["run-a", "run-b"].map((run) =>
      Array.from({ length: 3_000 }, (_, write) => createValueGenerator(0, run, size)(write)),
    );
    expect(new Set([...(before ?? []), ...(now ?? [])]).size).toBe(6_000);
    expect(now?.every((value) => value.length === size && !isFromEarlierRun(value, "run-b"))).toBe(true);
    if (size > 16) expect(before?.every((value) => isFromEarlierRun(value, "run-b"))).toBe(true);
  }
});

test.each([
  ["use little storage if values are large and the experiment has few keys", 12, 2 ** 20, 6],
  ["use half as much storage as the experiment's keys", 100, 2 ** 20, 50],
  ["are limited to 5,000", 1_000_000, 32, 5_000],
])("the keys that are sampled for the read-back %s", (_, keys, valueSize, expected) => {
  expect(sampledKeysPerWorker(1, { keys, valueSize })).toBe(expected);
});
