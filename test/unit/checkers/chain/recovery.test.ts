import { describe, expect, test } from "vitest";
import { unshapedLink } from "../../../../schema/links/links.ts";
import { judgeSimulated, loadToMs, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

/** Returns a chain that halts between two times. Operations wait for their block, so a permanent halt fails them. */
function halting(fromMs: number, untilMs = Infinity, changes: Partial<SimulatedChain> = {}) {
  const runningMs = (ms: number) => Math.min(ms, fromMs) + Math.max(0, ms - untilMs);
  return plainChain({
    heightAt: (ms) => 5 + Math.floor(runningMs(ms) / 1_000),
    isAcknowledged: (sentMs) => sentMs < fromMs || untilMs < Infinity,
    ...changes,
  });
}
const partition = (actedAtMs: number, healedAtMs: number | null) => ({
  actedAtMs,
  healedAtMs,
  links: [],
  shape: { ...unshapedLink, cut: true },
});

describe("the recovery property is violated", () => {
  test("by a halt shortly before the load ends, although no acknowledged transaction is lost", async () => {
    const { verdict, texts, metrics } = await judgeSimulated(halting(11_000));
    expect([verdict, metrics.lost_transactions, metrics.finality_gap]).toEqual(["fail", 0, Infinity]);
    expect(texts.recovery).toBe(
      "the chain halted at height 16: no block became final for 30.5 s, against 750 ms at the start; if that is normal, increase `recover` or `chain.settle`",
    );
  });

  test("by a halt that outlasts its fault", async () => {
    const { texts } = await judgeSimulated(halting(5_000, Infinity, { faults: [partition(5_000, 9_000)] }));
    expect(texts.recovery).toContain("no block became final for 36.8 s after the last fault");
  });

  test("by a halt of a chain that receives no transactions", async () => {
    const { states } = await judgeSimulated(halting(8_000, Infinity, { operations: [] }));
    expect(states).toEqual({ agreement: "held", retention: "held", recovery: "violated", "catch-up": "not-checked" });
  });

  test("by blocks that never become final", async () => {
    const { texts } = await judgeSimulated(plainChain({ reportsFinal: true, finalAtMost: 12 }));
    expect(texts.recovery).toContain("the chain halted at height 12");
  });

  test("by a recovery that takes longer than the `recover` setting allows", async () => {
    const slow = (recover?: number) =>
      judgeSimulated(halting(5_000, 22_000, { faults: [partition(5_000, 7_000)], ...(recover && { recover }) }));
    expect((await slow()).texts.recovery).toContain("a block became final 16 s after the last fault");
    expect((await slow(20_000)).verdict).toBe("pass");
    expect((await slow(10_000)).texts.recovery).toContain("13 s after the last fault, and `recover` allows 10 s");
  });

  test("by a halt, even if members restart after the load and then report a higher block that was produced before the halt", async () => {
    const chain = halting(8_000, Infinity);
    chain.view = (_, ms) => (ms >= 7_900 && ms < loadToMs + 1_000 ? undefined : { head: chain.heightAt(ms) });
    expect((await judgeSimulated(chain)).states.recovery).toBe("violated");
  });
});

test.each([
  ["fails the run if the chain never resumes", loadToMs, Infinity, "fail"],
  ["passes if the chain resumes", loadToMs, loadToMs + 5_000, "pass"],
  ["makes the run invalid if its end is not observed", null, Infinity, "invalid"],
])("a fault that lasts until the load ends %s", async (_, healedAtMs, resumesAtMs, expected) => {
  const { verdict } = await judgeSimulated(halting(5_000, resumesAtMs, { faults: [partition(5_000, healedAtMs)] }));
  expect(verdict).toBe(expected);
});

test("a run with a halt passes if recovery is waived", async () => {
  const { verdict, states } = await judgeSimulated(halting(8_000, Infinity, { waive: ["recovery"] }));
  expect([verdict, states.recovery]).toEqual(["pass", "not-checked"]);
});

test("recovery is unknown if the chain produced no blocks and the load has no transactions", async () => {
  const { states, violations } = await judgeSimulated(halting(0, Infinity, { operations: [] }));
  expect([states.recovery, violations]).toEqual(["unknown", []]);
});
