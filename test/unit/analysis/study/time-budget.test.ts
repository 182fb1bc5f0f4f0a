import { expect, test } from "vitest";
import { estimateRemainingWork, fitToBudget } from "../../../../analysis/study/next-run.ts";
import { combinationsOf } from "../../../../schema/study/record.ts";

const vary = { "network.replicas": ["3", "5", "7"], "workload.arrival.rate": ["30/s", "100/s", "300/s"] };
const points = combinationsOf(vary).map((settings) => ({
  settings,
  deployment: settings["network.replicas"] ?? "",
}));
const plan = { points, repeat: 4, seed: 1 };
const loadMs = () => 20_000;

test("fits a study to a time budget by reducing repetitions first, then dropping intermediate values", () => {
  const fitToMinutes = (count: number) => fitToBudget(plan, [], { vary, loadMs, budgetMs: count * 60_000 });
  expect(fitToMinutes(120)).toBe(plan);
  expect(fitToMinutes(22)).toMatchObject({ repeat: 3, points });
  const small = fitToMinutes(8);
  expect(small.repeat).toBe(2);
  expect(small.points.map(({ settings }) => Object.values(settings).join())).toEqual([
    "3,30/s",
    "3,300/s",
    "7,30/s",
    "7,300/s",
  ]);
  expect(estimateRemainingWork(small, [], loadMs).ms).toBeLessThanOrEqual(8 * 60_000);
});
