import { describe, expect, test } from "vitest";
import type { TimedWrite } from "../../../analysis/metrics/failover.ts";
import { longestHalt } from "../../../analysis/metrics/longest-halt.ts";
import { analysed } from "./run.ts";

/** Ten writes a second for a minute, each in the next block; none is made between two instants. */
function blocks(
  periodMs: number,
  haltMs?: readonly [number, number],
  timeoutMs = Number.POSITIVE_INFINITY,
): TimedWrite[] {
  const [from, to] = haltMs ?? [0, 0];
  return Array.from({ length: 600 }, (_, index) => {
    const intendedMs = index * 100;
    const next = Math.ceil((intendedMs + 1) / periodMs) * periodMs;
    const blockMs = next > from && next < to ? to : next;
    const ok = blockMs - intendedMs <= timeoutMs;
    return { intendedMs, completedMs: ok ? blockMs : intendedMs + timeoutMs, ok };
  });
}

/** The same writes, each answered after 2 ms, or when the outage that it falls in ends. */
function outages(...spans: readonly (readonly [number, number])[]): TimedWrite[] {
  return blocks(1_000).map(({ intendedMs }) => {
    const outage = spans.find(([from, to]) => intendedMs >= from && intendedMs < to);
    return { intendedMs, completedMs: (outage?.[1] ?? intendedMs) + 2, ok: true };
  });
}

/** Four users, each of which writes again once its write is in a block; answers to a block come 1 ms apart. */
const usersOfBlocks = (periodMs: number): TimedWrite[] =>
  Array.from({ length: 40 }, (_, index) => {
    const block = Math.floor(index / 4) * periodMs + (index % 4);
    return { intendedMs: block, completedMs: block + periodMs, ok: true };
  });

/** A write every 9.1 s, and a block every 8 s. */
const fewWrites = Array.from({ length: 60 }, (_, index) => {
  const intendedMs = index * 9_100;
  return { intendedMs, completedMs: Math.ceil((intendedMs + 1) / 8_000) * 8_000, ok: true };
});

describe("the longest halt", () => {
  test.each([
    ["blocks every second", blocks(1_000), undefined],
    ["blocks every fifteen seconds", blocks(15_000), undefined],
    ["no blocks for 3 s", blocks(1_000, [20_000, 23_000]), undefined],
    ["no blocks for 14 s", blocks(1_000, [20_000, 34_000]), { fromMs: 20_000, forMs: 14_000 }],
    ["the same, writes given up", blocks(1_000, [20_000, 34_000], 2_000), { fromMs: 20_000, forMs: 14_000 }],
    ["no block from 40 s on", blocks(1_000, [40_000, 99_000], 2_000), { fromMs: 40_000, forMs: 21_900 }],
    ["never a block", blocks(1_000, [0, 99_000], 2_000), { fromMs: 0, forMs: 61_900 }],
    ["two outages of 12 s", outages([10_000, 22_000], [30_000, 42_000]), { fromMs: 10_000, forMs: 12_002 }],
    ["outages of 12 s and 3 s", outages([10_000, 22_000], [30_000, 33_000]), { fromMs: 10_000, forMs: 12_002 }],
    ["a few users, blocks every fifteen seconds", usersOfBlocks(15_000), undefined],
    ["few writes, blocks every eight seconds", fewWrites, undefined],
    ["nothing to write for long", [...blocks(1_000), { intendedMs: 99_000, completedMs: 99_900, ok: true }], undefined],
    ["nothing to write", [], undefined],
  ])("%s", (_, writes, halt) => {
    expect(longestHalt(writes)).toEqual(halt);
  });
});

test("a network that halted is said to have, and can be judged by it", async () => {
  const { summary } = await analysed({
    outage: { fromMs: 2_002, forMs: 6_000, manner: "refused" },
    objectives: [{ metric: "halt", max: "5s" }],
  });
  expect(summary.metrics.halt).toBeGreaterThanOrEqual(6_000);
  expect(summary.verdict).toBe("fail");
  const remark = summary.warnings.find(({ check }) => check === "halt");
  expect(remark?.text).toMatch(/halted for 6(\.\d+)? s, starting 2(\.\d+)? s into the measure phase/);
  expect((await analysed()).summary.metrics.halt).toBe(0);
});
