import { expect, test } from "vitest";
import { conclusion } from "../../../../analysis/report/conclusion.ts";
import {
  type ReceivedWrite,
  runAgainstStore,
  type Store,
  type StoreRun,
} from "../../../support/stubs/simulated-store.ts";

/** A store that keeps all writes of the current run. Some members can lose the older data halfway through a run. */
class SnapshotStore implements Store {
  readonly members = [new Map<string, string>(), new Map<string, string>(), new Map<string, string>()];
  #snapshot = new Set<string>();
  #damaged: readonly number[] = [];

  loseSnapshotInNextRun(...members: number[]): void {
    this.#snapshot = new Set(this.members[0]?.keys());
    this.#damaged = members;
  }

  write({ key, value, at }: ReceivedWrite): void {
    this.#snapshot.delete(key);
    for (const copy of this.members) copy.set(key, value ?? "");
    if (at < 0.5) return;
    for (const member of this.#damaged) {
      for (const old of this.#snapshot) this.members[member]?.delete(old);
    }
    this.#damaged = [];
  }
}

const run = (store: Store, number: number, settings: Partial<StoreRun> = {}) =>
  runAgainstStore(store, {
    seed: 1,
    run: `20260115-12000${number}-ab12`,
    operations: { put: 1, get: 1 },
    keys: 2,
    workers: 2,
    measureMs: 12_000,
    killAtMs: 1_500,
    arrival: { ratePerSecond: 50 },
    mayBeStale: true,
    earlierWrites: true,
    ...settings,
  });

test("the oldest writes survive several runs on a correct store, and only the first run cannot check them", async () => {
  const store = new SnapshotStore();
  const first = await run(store, 1);
  expect(first.blind_spots).toContainEqual(expect.stringContaining("the loss of older data"));
  const oldest = store.members[0]?.get("w0-sampled-0") ?? expect.fail();
  for (const number of [2, 3]) {
    const summary = await run(store, number);
    expect(summary).toMatchObject({ verdict: "pass", durability: { earlier: { keys: 40, lost: 0, missing: 0 } } });
    expect(summary.properties?.[0]?.text).toMatch(/^40 writes of earlier runs and \d+ of \d+ acknowledged writes were/);
    expect(summary.blind_spots).not.toContainEqual(expect.stringContaining("older data"));
  }
  expect(store.members[0]?.get("w0-sampled-0")).toBe(oldest);
});

test.each([
  { members: [0, 1, 2], cause: "the network lost 40 of 40 writes of earlier runs" },
  { members: [2], cause: "40 of 40 writes of earlier runs are missing at member 2" },
])("a run fails if members $members lose only the data of earlier runs", async ({ members, cause }) => {
  const store = new SnapshotStore();
  await run(store, 1);
  store.loseSnapshotInNextRun(...members);
  const summary = await run(store, 2);
  expect(summary.verdict).toBe("fail");
  expect(conclusion(summary)).toContain(cause);
});

test("a run does not read earlier writes unless it is asked to", async () => {
  const store = new SnapshotStore();
  await run(store, 1);
  store.loseSnapshotInNextRun(0, 1, 2);
  const summary = await run(store, 2, { earlierWrites: false });
  expect(summary.verdict).toBe("pass");
  expect(summary.durability?.earlier).toBeUndefined();
});

test("a pass says that members may answer from their peers if every read must return the latest value", async () => {
  const peers = expect.stringContaining("whether each member stores the data");
  expect((await run(new SnapshotStore(), 1, { mayBeStale: false })).blind_spots).toContainEqual(peers);
  expect((await run(new SnapshotStore(), 1)).blind_spots).not.toContainEqual(peers);
});
