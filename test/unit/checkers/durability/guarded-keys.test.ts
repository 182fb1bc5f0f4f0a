import { expect, test } from "vitest";
import { GuardedKeys } from "../../../../checkers/durability/guarded-keys.ts";
import { type ChosenKey, SampledKeys } from "../../../../checkers/durability/sampled-keys.ts";
import { WriteLog } from "../../../../checkers/durability/write-log.ts";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

const specOf = (faults: object[], valueSize = 64) =>
  ({
    workers: 1,
    faults,
    phases: { warmupMs: 1_000, measureMs: 19_000 },
    parameters: { valueSize },
    arrival: { kind: "open", ratePerSecond: 100 },
  }) as unknown as RunSpec;
const crash = { kind: "power", atMs: 4_000 };

/**
 * Simulates a write every 10 ms for 20 s, either to one shared key or to a key sampled for the read-back. The store
 * loses the last write before `crashMs`. Returns true if the read-back detects the loss.
 */
function isLossDetected(spec: RunSpec, crashMs: number, seed: number): boolean {
  const guarded = new GuardedKeys(spec);
  const sampled = new SampledKeys(spec, (index) => `sampled-${index}`, false, guarded);
  const log = new WriteLog();
  const store = new Map<string, string>();
  for (let elapsedMs = 0; elapsedMs < 20_000; elapsedMs += 10) {
    const context = { sequence: elapsedMs, elapsedMs, random: seededRandom(seed, elapsedMs) };
    const { key, ...traits } = guarded.forWrite(sampled.forWrite("key", context), context);
    const value = String(elapsedMs);
    const startUs = elapsedMs * 1000;
    log.add(key, { value, startUs, acknowledgedUs: startUs + 1, settledUs: startUs + 1 }, traits);
    if (elapsedMs !== crashMs - 10) store.set(key, value);
  }
  return log.selectKeys(seededRandom(seed, 0)).some(({ key, possible }) => !possible.has(store.get(key) ?? null));
}

test.each([0, 300, 2_000])(
  "always reads back the last write before a fault, even if the fault starts %i ms late",
  (lateMs) => {
    const detections = (faults: object[]) =>
      Array.from({ length: 20 }, (_, seed) => isLossDetected(specOf(faults), 5_000 + lateMs, seed)).filter(Boolean)
        .length;
    expect(detections([crash])).toBe(20);
    expect(detections([])).toBeLessThan(17);
  },
);

test("when writes move to a new version of a key after a fault, reads move too, so they can still detect stale values", () => {
  const keys = new GuardedKeys(specOf([crash]));
  const steps = [1_000, 4_500, 4_900, 9_000, 9_500].map((elapsedMs) => [
    keys.forWrite({ key: "key" }, { elapsedMs }).key,
    keys.forRead("key"),
  ]);
  expect(steps).toEqual(["key", "key", "key", "key-v1", "key-v1"].map((key) => [key, key]));
});

test("limits how many new key versions are created around a fault, based on the total size of their values", () => {
  const keys = new GuardedKeys(specOf([crash], 2 ** 20));
  const names = Array.from({ length: 2_000 }, (_, ms) => keys.forWrite({ key: "key" }, { elapsedMs: 5_000 + ms }).key);
  expect(new Set(names).size).toBe(1 + 128);
});

test("long after the start of a rollout, the experiment's keys are protected, and sampled keys get their second write", () => {
  const keys = new GuardedKeys(specOf([{ kind: "rolling-restart", atMs: 4_000 }]));
  const write = (chosen: ChosenKey) => [11_500, 13_500].map((elapsedMs) => keys.forWrite(chosen, { elapsedMs }).key);
  expect([keys.isNearFault(5_500), keys.isNearFault(11_500)]).toEqual([true, false]);
  expect(write({ key: "key" })).toEqual(["key", "key-v1"]);
  expect(write({ key: "sampled-1", sampled: true })).toEqual(["sampled-1", "sampled-1"]);
});

test("the recovery phase writes to new versions of the experiment's keys, and still updates a sampled key in place", () => {
  const keys = new GuardedKeys(specOf([]));
  const written = [19_000, 21_000, 22_000].map((elapsedMs) => keys.forWrite({ key: "key" }, { elapsedMs }).key);
  expect(written).toEqual(["key", "key-v1", "key-v1"]);
  expect(keys.forWrite({ key: "sampled-1", sampled: true }, { elapsedMs: 23_000 }).key).toBe("sampled-1");
});
