import { expect, test } from "vitest";
import { PeakHeight } from "../../../../checkers/chain/heights.ts";
import { blockPeriods, joinPeriods } from "../../../../checkers/chain/report/block-periods.ts";

const heads = new PeakHeight([], "head");
const secondsByHeight = { 0: 0, 1: 1, 2: 2, 3: 3, 4: 30, 6: 31 };
for (const [height, seconds] of Object.entries(secondsByHeight))
  heads.steps.push({ height: Number(height), atMs: seconds * 1_000 });
const { periods, pauses } = blockPeriods(heads, [1, 2, 3, 4, 5, 6], 60_000);
const barsWithout = (missed: number) =>
  joinPeriods(periods.toSpliced(missed - 1, 1)).map(({ fromMs, toMs }) => `${fromMs / 1_000}-${toMs / 1_000}`);

test("halts belong to no block, also at the end of the run", () => {
  expect(pauses).toEqual([
    { fromMs: 3_000, toMs: 29_000 },
    { fromMs: 31_000, toMs: 60_000 },
  ]);
});

test("a missed block leaves a hole of one block, after a halt and among blocks that were seen together", () => {
  expect(barsWithout(4)).toEqual(["0-3", "30-31"]);
  expect(barsWithout(5)).toEqual(["0-3", "29-30", "30.5-31"]);
});
