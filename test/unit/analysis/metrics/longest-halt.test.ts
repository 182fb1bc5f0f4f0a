import { describe, expect, test } from "vitest";
import type { TimedWrite } from "../../../../analysis/metrics/failover.ts";
import { haltsOfWrites, longestHalt } from "../../../../analysis/metrics/longest-halt.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

/**
 * Returns ten writes per second for a minute. Each write completes when the next block is produced. No blocks are
 * produced between the two times in `haltMs`.
 */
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

/**
 * Returns ten writes per second for a minute. Each write takes 2 ms, except that a write sent during an outage
 * completes 2 ms after the outage ends.
 */
function outages(...spans: readonly (readonly [number, number])[]): TimedWrite[] {
  return blocks(1_000).map(({ intendedMs }) => {
    const outage = spans.find(([from, to]) => intendedMs >= from && intendedMs < to);
    return { intendedMs, completedMs: (outage?.[1] ?? intendedMs) + 2, ok: true };
  });
}

/** Returns the writes of four users, 1 ms apart. Each user writes again when its previous write is in a block. */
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
    ["is not reported if a block is produced every second", blocks(1_000), undefined],
    ["is not reported if a block is produced every 15 s", blocks(15_000), undefined],
    ["is not reported if blocks stop for 3 s", blocks(1_000, [20_000, 23_000]), undefined],
    ["is 14 s if blocks stop for 14 s", blocks(1_000, [20_000, 34_000]), { fromMs: 20_000, forMs: 14_000 }],
    [
      "is 14 s if blocks stop for 14 s and writes time out",
      blocks(1_000, [20_000, 34_000], 2_000),
      { fromMs: 20_000, forMs: 14_000 },
    ],
    [
      "lasts until the end if blocks stop at 40 s",
      blocks(1_000, [40_000, 99_000], 2_000),
      { fromMs: 40_000, forMs: 21_900 },
    ],
    ["covers the entire run if no block is produced", blocks(1_000, [0, 99_000], 2_000), { fromMs: 0, forMs: 61_900 }],
    [
      "is the first of two outages of 12 s",
      outages([10_000, 22_000], [30_000, 42_000]),
      { fromMs: 10_000, forMs: 12_002 },
    ],
    [
      "is the longer of two outages of 12 s and 3 s",
      outages([10_000, 22_000], [30_000, 33_000]),
      { fromMs: 10_000, forMs: 12_002 },
    ],
    ["is not reported for four users with a block every 15 s", usersOfBlocks(15_000), undefined],
    ["is not reported for infrequent writes with a block every 8 s", fewWrites, undefined],
    [
      "is not reported for a long period without writes",
      [...blocks(1_000), { intendedMs: 99_000, completedMs: 99_900, ok: true }],
      undefined,
    ],
    ["is not reported if there are no writes", [], undefined],
  ])("%s", (_, writes, halt) => {
    expect(longestHalt(haltsOfWrites(writes))).toEqual(halt);
  });
});

test("a halt appears in the evidence and can fail an objective on the halt metric", async () => {
  const { summary } = await analyseSimulatedRun({
    measureMs: 15_000,
    outage: { fromMs: 2_002, forMs: 6_000, manner: "refused" },
    objectives: [{ metric: "halt", max: "5s" }],
  });
  expect(summary.metrics.halt).toBeGreaterThanOrEqual(6_000);
  expect(summary.verdict).toBe("fail");
  const service = summary.properties?.find(({ name }) => name === "service");
  expect(service?.text).toMatch(/no write succeeded for 6(\.\d+)? s, starting 2(\.\d+)? s into the measure phase/);
  expect((await analyseSimulatedRun()).summary.metrics.halt).toBe(0);
});
