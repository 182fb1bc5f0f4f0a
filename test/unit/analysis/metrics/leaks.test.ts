import { expect, test } from "vitest";
import type { MeasuredRun } from "../../../../analysis/measured-run.ts";
import { describeFileGrowth, describeMemoryGrowth, memoryGrowth } from "../../../../analysis/metrics/leaks.ts";

function runWith(mebibytesAt: (second: number) => number, seconds = 40, ends: { atMs: number }[] = []) {
  const samples = Array.from({ length: seconds }, (_, second) => ({
    atMs: 1000 * second,
    bytes: 2 ** 20 * mebibytesAt(second),
    files: mebibytesAt(second),
  }));
  const conductor = { memory: [{ pod: "kv-0", uid: "one", samples }], members: { pods: [{ uid: "one", ends }] } };
  return { spec: { phases: { measureMs: 1000 * seconds } }, measureFromMs: 0, conductor } as MeasuredRun;
}

test.each<[string, (second: number) => number, number, boolean]>([
  ["a leak", (second) => 20 + 3 * second, 180, true],
  ["a leak under garbage collection", (second) => 20 + second + 10 * (second % 4), 60, true],
  ["garbage collection alone", (second) => 20 + 10 * (second % 7), 0, false],
  ["one step", (second) => (second < 20 ? 20 : 200), 0, false],
  ["a cache that fills", (second) => 20 + 5 * Math.min(second, 22), 0, false],
  ["a small log", (second) => 3 + second / 10, 6, false],
  ["a small share of a large heap", (second) => 2_000 + second, 60, false],
])("the growth of memory with %s", (_, mebibytesAt, perMinute, isStated) => {
  const run = runWith(mebibytesAt);
  expect(memoryGrowth(run)).toBeCloseTo(perMinute);
  expect(describeMemoryGrowth(run) !== undefined).toBe(isStated);
});

test("a restart does not hide a leak", () => {
  const run = runWith((second) => 20 + 3 * (second % 30), 40, [{ atMs: 31_000 }]);
  expect(describeMemoryGrowth(run)).toContain("kv-0 grew steadily from 20 to 104 MiB in 28 s");
});

test("a short run has no value", () => {
  expect(memoryGrowth(runWith((second) => 10 * second, 15))).toContain("no member's memory was sampled");
});

test.each<[string, (second: number) => number, string | undefined]>([
  ["a leak", (second) => 20 + 3 * second, "the number of open files of kv-0 grew steadily from 20 to 137 in 39 s"],
  ["a few new database files", (second) => 20 + second, undefined],
  ["connections that wait during a fault", (second) => (second > 25 ? 20 * (second - 25) : 20), undefined],
])("the growth of open files with %s", (_, filesAt, clause) => {
  expect(describeFileGrowth(runWith(filesAt))).toBe(clause);
});

test("samples that an outage of the API server delivered at once do not distort the growth", () => {
  const run = runWith((second) => 20 + 3 * second);
  for (const sample of run.conductor.memory?.[0]?.samples.slice(5, 30) ?? []) sample.atMs = 29_000;
  expect(memoryGrowth(run)).toBeCloseTo(180);
  const steady = runWith(() => 20);
  for (const sample of steady.conductor.memory?.[0]?.samples.slice(5, 30) ?? []) sample.atMs = 29_000;
  expect(memoryGrowth(steady)).toBe(0);
});
