import { expect, test } from "vitest";
import { heightsChart } from "../../../../../analysis/report/charts/block-heights.ts";
import { createTimeSeries } from "../../../../../cli/ui/time-series.ts";
import { specOf } from "../../../../support/chains/simulated-chain.ts";

const progress = {
  phase: "measure",
  offered: 0,
  completed: 0,
  failed: 0,
  inFlight: 0,
  ratePerSecond: 0,
  p99Ms: null,
} as const;
const chartOf = (samples: Parameters<typeof heightsChart>[0], members: number) =>
  heightsChart(samples, { spec: specOf(members, 0), measureFromMs: 0 }, { faults: [] }, 10_000);

test("the block height chart has a series for the final height only if the samples include it", () => {
  const sample = { atMs: 1_000, heights: [40, 40] };
  expect(chartOf([sample], 2).series).toHaveLength(2);
  const { series, y } = chartOf([{ ...sample, final: 16 }], 2);
  expect(series.at(-1)).toMatchObject({ name: "final", points: [[1, 16]] });
  expect(y.min).toBe(10);
});

test("the live page plots the heights that the first worker reports, including those after the load", () => {
  const timeSeries = createTimeSeries();
  for (const [state, second, heights] of [
    ["running", 1, [4, 4]],
    ["running", 1, [4, 4]],
    ["collecting", 2, [5, null]],
  ] as const) {
    const worker = { index: 0, joinedAtMs: 0, doneAtMs: null, lastSeenAtMs: 1_000 * second };
    timeSeries.add({ startAtMs: 0, state, workers: [{ ...worker, progress: { ...progress, heights: [...heights] } }] });
  }
  expect(chartOf(timeSeries.heights(1_000), 2).series).toMatchObject([
    {
      name: "member-0",
      points: [
        [0, 4],
        [1, 5],
      ],
    },
    {
      name: "member-1",
      points: [
        [0, 4],
        [1, null],
      ],
    },
  ]);
});

test("the chart of a large network shows only the highest, median and lowest height", () => {
  const { series } = chartOf([{ atMs: 0, heights: [9, 9, 9, 8, 8, 8, 8, 2, null] }], 9);
  expect(series.map(({ name, points }) => [name, points[0]?.[1]])).toEqual([
    ["highest", 9],
    ["median", 8],
    ["lowest", 2],
  ]);
});
