import { expect, test } from "vitest";
import { judgeReplays } from "../../../../checkers/history-replay/judge.ts";
import type { ReplayEvidence } from "../../../../schema/results/replay.ts";
import type { Endpoint } from "../../../../schema/run/spec.ts";
import { compareHistory } from "../../../../workloads/conductor/replay/compare-history.ts";
import type { PresetBlockReader } from "../../../../workloads/core/whole-answers.ts";

interface Served {
  readonly hash: string;
  readonly parent: string;
  readonly state: string;
  readonly transactions: string[];
  readonly receipt: object;
}
/** Returns the changes to a sound block, or null if the pod has no block at the height. */
type Deviation = (height: number) => Partial<Served> | null;

const top = 100;
const synced: ReplayEvidence = {
  pod: "new",
  goal: top,
  reached: top,
  versions: [{ name: "node:2", fromHeight: 0 }],
  outcome: "synced",
};
const endpoint = (pod: string): Endpoint => ({ pod, group: "member", ordinal: 0, url: "http://unused" });
const at =
  (height: number, change: Partial<Served> | null): Deviation =>
  (asked) =>
    asked === height ? change : {};

async function compare(ofNode: Deviation, ofWitness: Deviation = () => ({}), isArchive = false) {
  const served = ({ pod }: Endpoint, height: number): Served => {
    const change = (pod === "new" ? ofNode : ofWitness)(height);
    if (change === null || height > top) throw new Error("not found");
    return {
      hash: `b${height}`,
      parent: `b${height - 1}`,
      state: `s${height}`,
      transactions: ["a", "b"],
      receipt: { gas: 1, size: 1 },
      ...change,
    };
  };
  const reader: PresetBlockReader = {
    head: async () => top,
    block: async (pod, height) => served(pod, height),
    state: async (pod, height) => served(pod, height).state,
    wholeAnswers: {
      mayDiffer: ["size"],
      requestsFor: (height) => [{ method: "receipt", params: height }],
      read: async (pod, { params }) => served(pod, Number(params)).receipt,
    },
  };
  const access = { reader, isArchive, settings: { limitMs: 0, stallMs: 0, depth: 0, skipsOldVersions: false } };
  return await compareHistory(access, endpoint("new"), [endpoint("old")], new AbortController().signal);
}

function resultOf(evidence: Partial<ReplayEvidence>, isBusy = false): string {
  const { held, violations, unknown } = judgeReplays([{ ...synced, ...evidence }], isBusy);
  if (violations !== undefined) return `violated: ${violations[0]?.text}`;
  return unknown === undefined ? `held: ${held?.replay}` : `unknown: ${unknown[0]?.text}`;
}

test.each<[string, Deviation, RegExp]>([
  ["the same history", () => ({}), /^held: new synced heights 1 to 100 .* state at 100 heights/],
  ["another value in a field that may differ", at(7, { receipt: { gas: 1, size: 2 } }), /^held/],
  ["only its latest state", (height) => (height < 95 ? { state: "" } : {}), /^held: .* state at 6 heights/],
  ["another block", at(7, { hash: "x" }), /^violated: .* height 7: the block is x, and b7 at old/],
  ["other state from a height on", (height) => (height < 7 ? {} : { state: "x" }), /^violated: .* height 7: the state/],
  ["another receipt", at(7, { receipt: { gas: 2 } }), /^violated: .* gas of receipt\(7\) is 2, and 1 at old/],
  ["another transaction", at(7, { transactions: ["a", "x"] }), /^violated: .* height 7: transaction b is missing/],
  ["fewer transactions", at(7, { transactions: ["a"] }), /^violated: .* number of transactions is 1, and 2 at old/],
  ["only the header of a block", at(7, { transactions: [] }), /^held/],
  ["no state", () => ({ state: "" }), /^unknown: the state of new could not be compared/],
  ["no early blocks", (height) => (height < 60 ? null : {}), /^unknown: new has no block below height 60/],
  ["no first block", at(1, null), /^unknown: new has no block below height 2/],
  ["a hole in its history", at(7, null), /^unknown: new does not return the block at height 7/],
  ["no block", () => null, /^unknown: .* returned no block/],
])("a node that has synced and serves %s", async (_, deviation, expected) => {
  expect(resultOf({ comparison: await compare(deviation) })).toMatch(expected);
});

test("an archive that has synced must serve the transactions of old blocks", async () => {
  const comparison = await compare(at(7, { transactions: [] }), undefined, true);
  expect(resultOf({ comparison })).toMatch(/^violated: .* number of transactions is 0, and 2 at old/);
});

test("the replay holds for a chain that starts at a later height and has empty slots", async () => {
  const shape: Deviation = (height) => (height < 50 || height % 7 === 0 ? null : at(50, { parent: "" })(height));
  expect(resultOf({ comparison: await compare(shape, shape) })).toMatch(/^held: new synced heights 50 to 100/);
});

test.each<[Partial<ReplayEvidence>, string]>([
  [{ outcome: "crashed", reached: 0 }, "violated"],
  [{ outcome: "stalled", reached: 40 }, "violated"],
  [{ outcome: "stalled", reached: 40, overranHeight: 30 }, "unknown"],
  [{ outcome: "stalled", reached: 20, overranHeight: 30 }, "violated"],
  [{ outcome: "stalled", reached: 0 }, "unknown"],
  [{ outcome: "stalled", reached: 0, peers: [] }, "unknown"],
  [{ outcome: "stalled", reached: 0, peers: ["old"] }, "violated"],
  [{ outcome: "pruned", reached: 40 }, "unknown"],
  [{ outcome: "incomplete" }, "unknown"],
])("a sync that ends with %j is %s", (evidence, state) => {
  expect(resultOf(evidence).split(":")[0]).toBe(state);
});

test("a stall on a busy machine, and a replay that never ran, are unknown", () => {
  expect(resultOf({ outcome: "stalled", reached: 40 }, true)).toMatch(/^unknown: .* CPU was short/);
  expect(judgeReplays(undefined, false).unknown).toHaveLength(1);
});

test("the replay holds only if it holds for every pod, and a violation takes precedence", async () => {
  const sound = { ...synced, comparison: await compare(() => ({})) };
  const pruned: ReplayEvidence = { ...synced, pod: "rpc-0", outcome: "pruned" };
  const crashed: ReplayEvidence = { ...synced, pod: "sentry-0", outcome: "crashed" };
  expect(judgeReplays([sound, { ...sound, pod: "rpc-0" }], false).held?.replay).toMatch(
    /^new synced .*\. rpc-0 synced/,
  );
  expect(judgeReplays([sound, pruned], false)).toMatchObject({ unknown: [{ text: expect.stringMatching(/^rpc-0/) }] });
  expect(judgeReplays([sound, pruned, crashed], false).violations?.[0]?.text).toMatch(/^sentry-0 crashed/);
});
