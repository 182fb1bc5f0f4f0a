import { expect, test } from "vitest";
import { judgeSimulated, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

/** Judges a growing chain that includes a transaction after the returned delay, or never. */
function judgeDelays(delayOf: (sentMs: number) => number | undefined, changes: Partial<SimulatedChain> = {}) {
  const chain = plainChain(changes);
  const inclusionHeights = (_: string, sentMs: number) => {
    const delayMs = delayOf(sentMs);
    return delayMs === undefined ? [] : [chain.heightAt(sentMs + delayMs) + 1];
  };
  return judgeSimulated({ ...chain, inclusionHeights });
}

const neverFrom = (fromMs: number) => (sentMs: number) => (sentMs < fromMs ? 0 : undefined);

test("empty blocks are no progress for acknowledged transactions, even if an objective allows their loss", async () => {
  const { verdict, texts } = await judgeDelays(neverFrom(10_000), {
    objectives: [{ metric: "lost_transactions", max: 99 }],
  });
  expect([verdict, texts.recovery]).toEqual([
    "fail",
    "none of the last 12 acknowledged transactions reached the chain, although it grew to final height 48",
  ]);
});

test("transactions that time out for 10 s and never reach a block are a halt", async () => {
  const { verdict, texts } = await judgeDelays(neverFrom(2_000), { isAcknowledged: (sentMs) => sentMs < 2_000 });
  expect([verdict, texts.recovery]).toEqual(["fail", expect.stringContaining("44 transactions, sent over 10.8 s")]);
});

test("transactions that time out and reach a block during the wait are no halt", async () => {
  const delayOf = (sentMs: number) => (sentMs < 2_000 ? 0 : 20_000 - sentMs);
  expect((await judgeDelays(delayOf, { isAcknowledged: (sentMs) => sentMs < 2_000 })).states.recovery).toBe("held");
});

test("a shorter streak of failed transactions is left to the probes", async () => {
  const { states } = await judgeDelays(neverFrom(11_000), { isAcknowledged: (sentMs) => sentMs < 11_000 });
  expect(states.recovery).toBe("not-checked");
});

test("a share of lost transactions that stays until the end fails the run", async () => {
  const { verdict, texts } = await judgeDelays((sentMs) => (sentMs > 6_000 && sentMs % 750 !== 0 ? undefined : 0));
  expect([verdict, texts.recovery]).toEqual([
    "fail",
    expect.stringMatching(/lost 1\d of 15 .* and 0 of 17 at the start/),
  ]);
});

test("a backlog that is still being included when the wait ends makes the run invalid", async () => {
  const { verdict, texts } = await judgeDelays((sentMs) => 4 * (sentMs - 1_000));
  expect([verdict, texts.recovery]).toEqual(["invalid", expect.stringContaining("still being included")]);
});
