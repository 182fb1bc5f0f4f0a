import { expect, test } from "vitest";
import { DivergenceWatch } from "../../../../checkers/state/divergence-watch.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";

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
  return { state, members, observe };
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
