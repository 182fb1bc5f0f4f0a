import { expect, test } from "vitest";
import { orderEvents } from "../../../../analysis/damage/order.ts";

const halt = { earliestMs: 10, latestMs: 25 };
const crashAt = (ms: number) => ({ earliestMs: ms, latestMs: ms });

test("a cause precedes a symptom unless it certainly came later", () => {
  expect(orderEvents([crashAt(12), halt])).toEqual([crashAt(12), halt]);
  expect(orderEvents([crashAt(26), halt])).toEqual([halt, crashAt(26)]);
});

test("an event without a time keeps its place", () => {
  const untimed = { earliestMs: -Infinity, latestMs: Infinity };
  expect(orderEvents([crashAt(12), untimed, halt])).toEqual([crashAt(12), untimed, halt]);
});
