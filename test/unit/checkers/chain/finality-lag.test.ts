import { expect, test } from "vitest";
import { findTrailingFinality } from "../../../../checkers/chain/finality-lag.ts";
import { judgeSimulated, plainChain, type SimulatedChain } from "../../../support/chains/simulated-chain.ts";

/** Judges a chain with two blocks per second, whose final height follows from its head. */
function judgeFinality(finalOf: (head: number) => number, changes: Partial<SimulatedChain> = {}) {
  const chain = plainChain({ blockMs: 500, reportsFinal: true, ...changes }, 50);
  const headAt = (ms: number) => 50 + Math.floor(ms / 500);
  return judgeSimulated({ ...chain, view: (_, ms) => ({ head: headAt(ms), final: finalOf(headAt(ms)) }) });
}

test.each([
  ["advances at half the rate of the head", (head: number) => Math.min(head, 33 + Math.floor(head / 2)) - 2],
  ["stays 14 blocks further behind after a pause", (head: number) => Math.min(head, Math.max(66, head - 14)) - 2],
])("a final height that %s fails the run", async (_, finalOf) => {
  const { verdict, texts } = await judgeFinality(finalOf);
  expect([verdict, texts.recovery]).toEqual(["fail", expect.stringMatching(/blocks behind the head, after at most 2/)]);
});

test.each([
  ["advances in epochs", (head: number) => 8 * Math.floor(head / 8) - 16],
  ["falls behind and catches up", (head: number) => (head < 66 || head > 90 ? head : 33 + Math.floor(head / 2)) - 2],
])("a final height that %s passes", async (_, finalOf) => {
  const { verdict, texts } = await judgeFinality(finalOf);
  expect(verdict, JSON.stringify(texts)).toBe("pass");
});

test("a short streak of failed transactions does not hide a trailing final height", async () => {
  const { verdict, texts } = await judgeFinality((head) => Math.min(head, 33 + Math.floor(head / 2)) - 2, {
    isAcknowledged: (sentMs) => sentMs < 11_000,
    inclusionHeights: (_, sentMs) => (sentMs < 11_000 ? [51 + Math.floor(sentMs / 500)] : []),
  });
  expect([verdict, texts.recovery]).toEqual(["fail", expect.stringContaining("blocks behind the head")]);
});

test("faster blocks do not make a fixed delay look like trailing finality", () => {
  const heads = Array.from({ length: 200 }, (_, height) => ({
    height,
    atMs: height < 20 ? 1_000 * height : 20_000 + 100 * (height - 20),
  }));
  const finals = heads.slice(0, 150).map(({ height, atMs }) => ({ height, atMs: atMs + 3_000 }));
  expect(findTrailingFinality(heads, finals)).toBeUndefined();
});
