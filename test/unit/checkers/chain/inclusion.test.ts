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
    expect.stringMatching(/^no transaction reached the chain for 32.8 s, against 1 s at the start/),
  ]);
});

test("transactions that time out and never reach a block are a halt", async () => {
  const { verdict, texts } = await judgeDelays(neverFrom(2_000), { isAcknowledged: (sentMs) => sentMs < 2_000 });
  expect([verdict, texts.recovery]).toEqual(["fail", expect.stringContaining("no transaction reached the chain")]);
});

test("transactions that time out and reach a block during the wait are no halt", async () => {
  const delayOf = (sentMs: number) => (sentMs < 2_000 ? 0 : Math.max(0, 20_000 - sentMs));
  expect((await judgeDelays(delayOf, { isAcknowledged: (sentMs) => delayOf(sentMs) === 0 })).states.recovery).toBe(
    "held",
  );
});

test("a share of lost transactions that stays until the end fails the run", async () => {
  const { verdict, texts } = await judgeDelays((sentMs) => (sentMs > 6_000 && sentMs % 750 !== 0 ? undefined : 0));
  expect([verdict, texts.recovery]).toEqual([
    "fail",
    expect.stringMatching(/^4\d of 12\d transactions reached .* against 22 of 24 at the start.*`lost_transactions`$/),
  ]);
});

test("a backlog that keeps growing fails the run, unless the load exceeded the chain's capacity from the start", async () => {
  const { verdict, texts } = await judgeDelays((sentMs) => Math.max(0, sentMs - 7_000));
  expect([verdict, texts.recovery]).toEqual(["fail", expect.stringContaining("the lag did not settle")]);
  expect((await judgeDelays((sentMs) => sentMs - 1_000)).verdict).toBe("pass");
});
