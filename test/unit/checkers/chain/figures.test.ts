import { describe, expect, test } from "vitest";
import { describeFaults } from "../../../../analysis/report/fault-narrative.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { judgeSimulated, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";
import { summaryWithOutage } from "../../../support/results/analysed-run.ts";

const template = await summaryWithOutage();

function crash(ordinals: number[], actedAtMs: number, readyAtMs: number, changes: object = {}): Partial<FaultEvidence> {
  const pod = { role: "member", uid: "old", replacementUid: "new", goneAtMs: readyAtMs - 500, readyAtMs };
  const members = ordinals.map((ordinal) => ({ ...pod, pod: `member-${ordinal}`, ordinal }));
  return { index: 0, kind: "kill", applied: true, actedAtMs, members, ...changes };
}

/** Judges a chain, and lets the checker amend a summary with the chain's faults. */
async function judged(changes: Partial<SimulatedChain>) {
  const judgement = await judgeSimulated(plainChain(changes));
  const faults = (changes.faults ?? []).flatMap((fault) => template.faults.map((one) => ({ ...one, ...fault })));
  return { ...judgement, summary: judgement.amend?.({ ...template, faults }) ?? { ...template, faults } };
}

const heightAt = (ms: number) => 5 + Math.floor(ms / 1_000);
const haltedBetween = (fromMs: number, toMs: number) => (ms: number) =>
  heightAt(Math.min(ms, fromMs) + Math.max(0, ms - toMs));

describe("a final height that fell", () => {
  /** Members 2 and 3 serve height 9, are down, and return at height 8. */
  const view: SimulatedChain["view"] = (member, ms) => {
    if (member < 2 || ms < 4_500 || ms >= 7_000) return { head: heightAt(ms) };
    return ms < 6_000 ? undefined : { head: 8 };
  };

  test.each([
    [0, "9", "8"],
    [2, "7", "6"],
  ])("is reported without a violation, with finality at depth %i", async (depth, from, to) => {
    const { verdict, text, notes, tables } = await judged({
      view,
      depth,
      faults: [crash([2, 3], 4_500, 6_000, { kind: "power" })],
    });
    const note = `the final height of member-2 and member-3 fell from ${from} to ${to}`;
    expect([verdict, notes]).toEqual(["pass", [note]]);
    expect(text).toContain(note);
    expect(tables?.find(({ caption }) => caption.includes("fell"))?.rows[0]?.slice(2)).toEqual([from, to, "1 s"]);
  });

  test("is not reported for a member whose disk was erased", async () => {
    const { notes } = await judged({
      view,
      faults: [crash([2], 4_500, 6_000), crash([3], 4_500, 6_000, { kind: "wipe" })],
    });
    expect(notes).toEqual(["the final height of member-2 fell from 9 to 8"]);
  });

  test("is reported without an outage for a member, but not for a pod that may be a load balancer", async () => {
    const { notes } = await judged({
      groupPods: [{ group: "rpc", followsChain: true }],
      view: (member, ms) => ({ head: member >= 3 && ms > 4_500 && ms < 5_000 ? 8 : heightAt(ms) }),
    });
    expect(notes).toEqual(["the final height of member-3 fell from 9 to 8"]);
  });
});

describe("a halt", () => {
  test("has a recovery time that excludes the start of the pods", async () => {
    const { texts, summary } = await judged({
      heightAt: haltedBetween(4_000, 10_000),
      faults: [crash([0, 1], 4_200, 10_300)],
    });
    expect(texts.recovery).toContain("a block became final 700 ms after the last fault");
    expect(summary.faults[0]?.finality?.halt?.recovery_ms).toBeCloseTo(700, -2);
  });

  test("belongs to a fault that ended just before it, unless it reaches into the next fault", async () => {
    const gapsOf = async (...faults: SimulatedChain["faults"]) => {
      const { summary } = await judged({ heightAt: haltedBetween(5_000, 11_000), faults });
      return summary.faults.map(({ finality }) => Math.round((finality?.gap_ms ?? 0) / 1_000));
    };
    expect(await gapsOf(crash([0], 3_000, 4_500))).toEqual([7]);
    expect(await gapsOf(crash([0], 3_000, 4_500), crash([1, 2], 5_500, 11_000))).toEqual([1, 7]);
  });

  test.each([
    ["the later fault if its last block preceded the end of the earlier one", 5_400, 5_500, 11_000, [false, true]],
    ["the earlier fault if the later one started shortly before its end", 10_000, 11_500, 13_000, [true, false]],
  ])("belongs only to %s", async (_, firstEndMs, secondStartMs, secondEndMs, expected) => {
    const faults = [crash([0], 3_000, firstEndMs), crash([1, 2], secondStartMs, secondEndMs)];
    const { summary } = await judged({ heightAt: haltedBetween(5_000, 11_000), faults });
    expect(summary.faults.map(({ finality }) => finality?.halt !== undefined)).toEqual(expected);
  });

  test("belongs to two faults if it lasted through both", async () => {
    const faults = [crash([0, 1], 1_200, 7_000), crash([2, 3], 7_500, 13_500)];
    const { summary } = await judged({ heightAt: haltedBetween(1_000, 13_000), faults });
    expect(summary.faults.map(({ finality }) => finality?.halt !== undefined)).toEqual([true, true]);
  });
});

describe("a fault that the conductor started at its height", () => {
  const stoppingAt = (stopMs: number, when: object = { height: 8 }) =>
    judged({
      view: (member, ms) => (member === 3 && ms >= stopMs && ms < 7_000 ? undefined : { head: heightAt(ms) }),
      faults: [crash([3], 3_100, 8_000, { when, height: { wanted: 8, seen: 8 } })],
    });

  test("gets a warning if its member served two more blocks", async () => {
    const { verdict, warnings, summary } = await stoppingAt(5_500);
    expect([verdict, warnings]).toMatchObject([
      "pass",
      [{ text: "fault 1 (kill) took effect at height 10 instead of 8." }],
    ]);
    expect(describeFaults(summary)[0]).toContain("killed at height 10");
  });

  test("gets no warning for one more block, or if it has a delay", async () => {
    expect((await stoppingAt(4_500)).warnings).toEqual([]);
    expect((await stoppingAt(5_500, { height: 8, delay: 100 })).warnings).toEqual([]);
  });
});
