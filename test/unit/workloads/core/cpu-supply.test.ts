import { mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { cpuSharesBetween, readCpuTimes, watchCpuSupply } from "../../../../workloads/core/cpu-supply.ts";
import { VirtualClock } from "../../../support/virtual-clock.ts";

let root: string;

beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), "orrery-supply-"));
  await mkdir(join(root, "proc/self"), { recursive: true });
});

afterEach(async () => {
  await rm(root, { recursive: true, force: true });
});

/** Returns the contents of /proc/stat. Two CPUs accumulate 2,000 ticks in ten seconds. */
const stat = (user: number, idle: number, iowait: number, stolen: number): string =>
  `cpu  ${user} 0 0 ${idle} ${iowait} 0 0 ${stolen} ${user} 0\ncpu0 1 2 3 4 5 6 7 8 9 0\nctxt 7\n`;

test("computes the shares of run-queue wait, busy time and steal time from kernel counters", async () => {
  await writeFile(join(root, "proc/self/schedstat"), "5000000000 1000000000 900\n");
  await writeFile(join(root, "proc/stat"), stat(1_000, 4_000, 100, 50));
  const before = readCpuTimes(root);
  await writeFile(join(root, "proc/self/schedstat"), "6000000000 5000000000 999\n");
  await writeFile(join(root, "proc/stat"), stat(2_200, 4_300, 200, 450));
  const shares = cpuSharesBetween(before, readCpuTimes(root), 10_000);
  expect(shares).toEqual({ waited: 0.4, throttled: null, nodeBusy: 0.8, nodeStolen: 0.25 });
});

test("returns null shares if the kernel counters are unavailable", () => {
  const unknown = readCpuTimes(root);
  expect(cpuSharesBetween(unknown, unknown, 1_000)).toEqual({
    waited: null,
    throttled: null,
    nodeBusy: null,
    nodeStolen: null,
  });
});

test("records one sample for each second of the time span", async () => {
  const clock = new VirtualClock(7_000_000);
  const span = { startUs: 5_000_000, fromUs: 7_000_000, toUs: 9_500_000 };
  const samples = watchCpuSupply(clock, span, new AbortController().signal);
  await clock.runUntil(samples);
  expect((await samples).map(({ fromMs, toMs }) => [fromMs, toMs])).toEqual([
    [2_000, 3_000],
    [3_000, 4_000],
    [4_000, 4_500],
  ]);
});
