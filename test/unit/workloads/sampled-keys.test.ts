import { expect, test } from "vitest";
import { type ChosenKey, SampledKeys } from "../../../checkers/durability/sampled-keys.ts";
import { sampledKeysPerWorker } from "../../../schema/workload/key-sample.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { createValueGenerator, isFromEarlierRun } from "../../../workloads/core/values.ts";

const spec = { workers: 1, arrival: { kind: "open", ratePerSecond: 100, process: "uniform" } } as const;

/** The keys of so many writes; each third one is a delete if there are deletes. */
function chosen(writes: number, { seed = 1, valueSize = 64, deletes = false } = {}): ChosenKey[] {
  const keys = new SampledKeys({ ...spec, parameters: { valueSize } }, (place) => `sampled-${place}`, deletes);
  return Array.from({ length: writes }, (_, sequence) => {
    const context = { sequence, random: seededRandom(seed, sequence) };
    return deletes && sequence % 3 === 2 ? keys.forDelete("usual", context) : keys.forWrite("usual", context);
  });
}

test("half of the writes have keys of their own, the same ones for the same seed", () => {
  const keys = chosen(2_000);
  const own = keys.filter(({ sampled }) => sampled).map(({ key }) => key);
  expect(Math.abs(own.length - 1_000)).toBeLessThan(120);
  expect(new Set(own).size).toBe(own.length);
  expect(keys.filter(({ sampled }) => !sampled).every(({ key }) => key === "usual")).toBe(true);
  expect(chosen(2_000)).toEqual(keys);
  expect(chosen(2_000, { seed: 2 })).not.toEqual(keys);
});

test("however long the run is, the keys are as many, and hold writes of all its parts alike", () => {
  const quarters = [0, 0, 0, 0];
  for (let seed = 0; seed < 20; seed += 1) {
    const last = new Map<string, number>();
    for (const [write, { key, sampled }] of chosen(4_000, { seed, valueSize: 2 ** 20 }).entries()) {
      if (sampled) last.set(key, write);
    }
    expect(last.size).toBe(128);
    for (const write of last.values())
      quarters[Math.floor(write / 1_000)] = (quarters[Math.floor(write / 1_000)] ?? 0) + 1;
  }
  for (const count of quarters) expect(Math.abs(count - 640)).toBeLessThan(5 * Math.sqrt(640));
});

test("a sampled delete has a key that was written a second before, and that nobody writes again", () => {
  const keys = chosen(3_000, { deletes: true });
  const deleted = keys.flatMap(({ key, sampled }, place) => (place % 3 === 2 && sampled ? [{ key, place }] : []));
  expect(deleted.length).toBeGreaterThan(300);
  for (const { key, place } of deleted) {
    const uses = keys.flatMap((one, at) => (one.key === key ? [at] : []));
    expect(uses).toEqual([expect.any(Number), place]);
    expect(place - (uses[0] ?? place)).toBeGreaterThanOrEqual(100);
  }
});

test("a value of another run is told from this one's, and differs from it however short it is", () => {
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
  ["take little room where values are large and keys are few", 12, 2 ** 20, 6],
  ["take half as much as the experiment's own keys", 100, 2 ** 20, 50],
  ["are 5,000 at most", 1_000_000, 32, 5_000],
])("sampled keys %s", (_, keys, valueSize, expected) => {
  expect(sampledKeysPerWorker(1, { keys, valueSize })).toBe(expected);
});
