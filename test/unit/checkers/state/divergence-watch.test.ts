import { expect, test } from "vitest";
import { DivergenceWatch } from "../../../../checkers/state/divergence-watch.ts";
import type { Endpoint, FaultEvidence } from "../../../../schema/run/spec.ts";

/** Three members share the blocks up to height 5. The last one has other blocks above it, or none. */
function network(outcomeOf: (member: number, hash: string) => string, lastHead: number) {
  const state = { isSplit: true };
  const members = [20, 20, lastHead].map((head, ordinal) => ({
    member: { ordinal, pod: `member-${ordinal}` } as Endpoint,
    head,
  }));
  const blocks = {
    head: async () => 0,
    block: async ({ ordinal }: Endpoint, height: number) => ({
      hash: `${state.isSplit && ordinal === 2 && height > 5 ? "side" : "main"} ${height}`,
      transactions: [],
    }),
  };
  const watch = new DivergenceWatch(
    blocks,
    {
      replaysOf: async (_, height) =>
        ["a", "b", "c"].map((name) => ({ hash: `${height}${name}`, request: { method: "call", params: [name] } })),
      execute: async ({ ordinal }, { hash }) => outcomeOf(ordinal, hash),
    },
    members,
  );
  const observe = async (...timesMs: number[]) => {
    for (const atMs of timesMs) await watch.update(atMs);
    return watch.differences;
  };
  return { state, members, observe, watch };
}

const lastDiffersFromB = (member: number, hash: string): string => (member === 2 && hash !== "6a" ? "other" : "same");

test.each([5, 7])("names the first transaction that a member at height %i executes differently", async (lastHead) => {
  expect(await network(lastDiffersFromB, lastHead).observe(0, 10_000)).toMatchObject([
    {
      pod: "member-2",
      height: 6,
      served: "other",
      transaction: { hash: "6b", request: expect.stringContaining('"params":["b"]') },
    },
  ]);
});

test("reports nothing for a short split, or if the members execute every transaction alike", async () => {
  expect(await network(lastDiffersFromB, 7).observe(0, 2_000)).toEqual([]);
  expect(await network(() => "same", 7).observe(0, 10_000)).toEqual([]);
});

test("keeps its finding while the member is down, and withdraws it when the members share a later block", async () => {
  const { state, members, observe } = network(lastDiffersFromB, 7);
  await observe(0, 10_000);
  Object.assign(members[2] ?? {}, { head: -1 });
  expect(await observe(12_000)).toHaveLength(1);
  Object.assign(members[2] ?? {}, { head: 20 });
  state.isSplit = false;
  expect(await observe(14_000)).toEqual([]);
});

const fault = (fields: object) =>
  ({ index: 0, actedAtMs: 0, applied: true, members: [], ...fields }) as unknown as FaultEvidence;
const partition = (healedAtMs: number | null) =>
  fault({ kind: "partition", links: [{ from: "member-0", to: "member-2" }], healedAtMs });
const restart = fault({ kind: "kill", members: [{ pod: "member-2", readyAtMs: 5_000 }] });

test.each<[string, FaultEvidence[], number, boolean]>([
  ["without faults", [], 10_000, true],
  ["during a partition", [partition(null)], 100_000, false],
  ["soon after a partition", [partition(5_000)], 30_000, false],
  ["long after a partition", [partition(5_000)], 70_000, true],
  ["soon after a restart", [restart], 10_000, false],
  ["long after a restart", [restart], 30_000, true],
])("decides whether the refusal of a block is permanent %s", async (_, faults, nowMs, expected) => {
  const { observe, watch } = network(lastDiffersFromB, 5);
  await observe(0, 10_000);
  expect(watch.isPermanent(nowMs, faults, 60_000)).toBe(expected);
});

test("a member that is only behind is no permanent split", async () => {
  const { observe, watch } = network(() => "same", 5);
  await observe(0, 100_000);
  expect(watch.isPermanent(100_000, [], 60_000)).toBe(false);
});
