import { expect, test } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { judgeSimulated, plainChain } from "../../../support/chains/simulated-chain.ts";

const podsOf = (ordinals: readonly number[]) => ordinals.map((ordinal) => `member-${ordinal}`);
const down = (...ordinals: number[]): Partial<FaultEvidence> => ({
  actedAtMs: 4_000,
  members: podsOf(ordinals).map((pod) => ({ pod, goneAtMs: 4_000, readyAtMs: 10_000 })) as FaultEvidence["members"],
});
const cut = (from: readonly number[], to: readonly number[]): Partial<FaultEvidence> => ({
  actedAtMs: 4_000,
  healedAtMs: 10_000,
  linkGroups: { from: podsOf(from), to: podsOf(to), bothWays: true },
  shape: { ...unshapedLink, cut: true },
});

/** Judges four members whose chain halts from 4 s to 10 s. */
const judgeHalt = (faults: Partial<FaultEvidence>[], quorum = "over 2/3") =>
  judgeSimulated(
    plainChain({
      faults,
      quorum,
      heightAt: (ms) => 5 + Math.floor((ms < 10_000 ? Math.min(ms, 4_000) : ms - 5_000) / 1_000),
    }),
  );

test.each([
  ["no fault", [], 6],
  ["one member down", [down(3)], 6],
  ["one member isolated", [cut([3], [0, 1, 2])], 6],
  ["one member both isolated and down", [down(3), cut([3], [0, 1, 2])], 6],
  ["one link cut", [cut([0], [1])], 6],
  ["a minority that is briefly isolated", [{ ...cut([3], [0, 1, 2]), actedAtMs: 6_000, healedAtMs: 8_000 }], 6],
  ["two members unavailable, of which one rejoins early", [down(3), { ...cut([2], [0, 1, 3]), healedAtMs: 6_000 }], 4],
  ["two members down", [down(2, 3)], 1],
  ["a partition into two halves", [cut([0, 1], [2, 3])], 1],
  ["all links cut", [cut([0, 1, 2, 3], [0, 1, 2, 3])], 1],
  ["one member isolated and another down", [down(0), cut([3], [0, 1, 2])], 1],
])("quorum_gap counts a halt only while a quorum is available: %s", async (_, faults, seconds) => {
  const { metrics } = await judgeHalt(faults);
  expect(Number(metrics?.quorum_gap) / 1_000).toBeCloseTo(seconds, 0);
});

test("quorum_gap has no value if the run never had a quorum", async () => {
  const { metrics, explain } = await judgeHalt([{ ...cut([0, 1], [2, 3]), actedAtMs: 0, healedAtMs: null }]);
  expect(metrics).not.toHaveProperty("quorum_gap");
  expect(explain?.("quorum_gap")).toContain("no quorum");
});

test.each([
  ["at least 3/4", [3], 6],
  ["over 3/4", [3], 1],
  ["at least 1/2", [2, 3], 6],
])("with a quorum of %s and the members %j down, quorum_gap is %d s", async (quorum, ordinals, seconds) => {
  const { metrics } = await judgeHalt([down(...ordinals)], quorum);
  expect(Number(metrics?.quorum_gap) / 1_000).toBeCloseTo(seconds, 0);
});

test("the part of the measure phase after an early end of the run is no gap", async () => {
  const { metrics } = await judgeSimulated(plainChain({ plannedMeasureMs: 600_000 }));
  expect(Math.max(Number(metrics?.finality_gap), Number(metrics?.quorum_gap))).toBeLessThan(10_000);
});
