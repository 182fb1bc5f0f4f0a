import { expect, test } from "vitest";
import { newChainLog } from "../../../../../checkers/chain/record/observation-log.ts";
import { ReorgLog } from "../../../../../checkers/chain/record/reorg-log.ts";
import { VirtualClock } from "../../../../support/virtual-clock.ts";

/** Each round replaces the blocks of one branch at some heights with those of another. Returns `[height, depth]` rows. */
function rowsAfter(...rounds: (readonly [from: string, to: string, heights: number[]])[]): number[][] {
  const log = newChainLog(0);
  const reorgs = new ReorgLog(0, { log, clock: new VirtualClock(0) });
  for (const [from, to, heights] of rounds) {
    for (const height of heights) reorgs.addBlock(`${to}${height}`);
    reorgs.addReplaced(Math.min(...heights), new Set(heights.map((height) => `${from}${height}`)));
    reorgs.endRound();
  }
  const { rows, data } = log.chain_reorgs.table;
  return Array.from({ length: rows }, (_, row) => [data.height[row] ?? 0, data.depth[row] ?? 0]);
}

test("a reorg that is found in parts is one row, whether the parts go up or down", () => {
  expect(rowsAfter(["a", "b", [5, 6, 7]], ["a", "b", [8, 9]], ["a", "b", [4]])).toEqual([[4, 6]]);
});

test("a reorg that replaces a block of the new branch is another one", () => {
  expect(rowsAfter(["a", "b", [5, 6]], ["b", "c", [6]])).toEqual([
    [5, 2],
    [6, 1],
  ]);
});
