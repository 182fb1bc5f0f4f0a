import { expect, test } from "vitest";
import { levelsOf, namedWindows, nextTimeAbove, scheduleOf } from "../../../../schema/workload/rate-over-time.ts";

const phases = { warmup: 2_000, measure: 20_000 };
const ramp = [
  { from: 100, to: 100, ms: 5_000 },
  { from: 100, to: 300, ms: 10_000 },
];

test("with a changing rate, the number of operations scheduled in an interval equals the integral of the rate", () => {
  const { dueUs, dueBetween, mostWithin } = scheduleOf(levelsOf({ rate: 150, stages: ramp }, phases));
  expect(dueBetween(0, 2_000)).toBe(200); // The warm-up uses the first stage's rate.
  expect(dueBetween(7_000, 17_000)).toBeCloseTo(2_000);
  expect(dueBetween(17_000, 22_000)).toBeCloseTo(1_500); // After the last stage, the rate stays at its final value.
  expect(mostWithin(1_000)).toBe(300);
  for (const n of [0, 1, 699, 700, 1_234, 2_699, 2_700, 4_000, 12]) {
    expect(dueBetween(0, dueUs(n) / 1000)).toBeCloseTo(n, 6);
  }
});

test("returns the time windows of a named load stage or of the peaks, cut off at the bounds of the measure phase", () => {
  const stages = ["calm", "rush", "calm"].map((name) => ({ from: 1, to: 1, ms: 8_000, name }));
  const levels = levelsOf({ rate: 1, stages }, phases);
  expect(namedWindows("calm", levels, phases)).toEqual([
    { fromMs: 2_000, toMs: 10_000 },
    { fromMs: 18_000, toMs: 22_000 },
  ]);
  const peaks = levelsOf({ rate: 1, peaks: { every: 8_000, rate: 9, for: 1_000 } }, phases);
  expect(namedWindows("peaks", peaks, phases).map(({ fromMs }) => fromMs)).toEqual([10_000, 18_000]);
  expect(namedWindows("calm", 5, phases)).toEqual([]);
});

test("schedules operations at exact intervals for a constant rate", () => {
  const { dueUs } = scheduleOf(200);
  expect(Array.from({ length: 10_000 }, (_, n) => dueUs(n)).filter((us, n) => us !== n * 5_000)).toEqual([]);
});

test("repeats peaks periodically and returns to the base rate between them", () => {
  const { dueBetween } = scheduleOf(levelsOf({ rate: 10, peaks: { every: 8_000, rate: 100, for: 1_000 } }, phases));
  const perSecond = Array.from({ length: 20 }, (_, second) =>
    Math.round(dueBetween(2_000 + second * 1000, 3_000 + second * 1000)),
  );
  expect(perSecond.flatMap((count, second) => (count === 100 ? second : []))).toEqual([8, 16]);
  expect(perSecond.filter((count) => count === 10)).toHaveLength(18);
});

test("nextTimeAbove returns the next time at which the number of users exceeds a given value", () => {
  const levels = levelsOf(
    {
      users: 3,
      stages: [
        { from: 1, to: 3, ms: 2_000 },
        { from: 3, to: 1, ms: 2_000 },
        { from: 2, to: 2, ms: 1_000 },
      ],
    },
    { warmup: 0, measure: 6_000 },
  );
  expect(nextTimeAbove(levels, 0, 500)).toBe(500);
  expect(nextTimeAbove(levels, 1, 0)).toBeCloseTo(1, 6);
  expect(nextTimeAbove(levels, 2, 0)).toBeCloseTo(1_001, 6);
  expect(nextTimeAbove(levels, 2, 3_500)).toBeUndefined();
  expect(nextTimeAbove(levels, 1, 3_999.5)).toBeCloseTo(3_999.5, 3);
  expect(nextTimeAbove(5, 4, 7)).toBe(7);
  expect(nextTimeAbove(5, 5, 7)).toBeUndefined();
});
