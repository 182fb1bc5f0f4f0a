import { join } from "node:path";
import { performance } from "node:perf_hooks";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import { readCpu, tryReadText } from "./driver-overload.ts";

type CpuSupplySamples = NonNullable<WorkerResult["health"]["supply"]>;

const secondUs = 1_000_000;

/** A snapshot of CPU time counters. A counter is null if the kernel does not expose it. */
export interface CpuTimes {
  /** The time that the main thread was runnable but got no CPU, because of contention or a cgroup limit, in ms. */
  readonly waitedMs: number | null;
  /** The time that the driver was throttled by its own CPU limit, in ms. */
  readonly throttledMs: number | null;
  /** The CPU time of the node in ticks: total, idle, and stolen by the hypervisor. */
  readonly node: { readonly all: number; readonly idle: number; readonly stolen: number } | null;
}

/** @param root The folder that contains /proc and /sys */
export function readCpuTimes(root = "/"): CpuTimes {
  const [, waitedNs] = tryReadText(join(root, "proc/self/schedstat"))?.split(" ") ?? [];
  const line = /^cpu +(.+)$/m.exec(tryReadText(join(root, "proc/stat")) ?? "")?.[1];
  // The remaining columns (guest time) are already included in the first two.
  const ticks = line?.split(" ").slice(0, 8).map(Number);
  const [idle = 0, iowait = 0, , , stolen = 0] = ticks?.slice(3) ?? [];
  const throttledSeconds = readCpu(root)?.throttledSeconds;
  return {
    waitedMs: waitedNs === undefined ? null : Number(waitedNs) / 1e6,
    throttledMs: throttledSeconds === undefined ? null : throttledSeconds * 1000,
    node: ticks === undefined ? null : { all: ticks.reduce((sum, part) => sum + part, 0), idle: idle + iowait, stolen },
  };
}

/**
 * Returns the waiting, throttled, busy and stolen fractions of the time between two readings that are `forMs` apart.
 */
export function cpuSharesBetween(
  before: CpuTimes,
  after: CpuTimes,
  forMs: number,
): Pick<CpuSupplySamples[number], "waited" | "throttled" | "nodeBusy" | "nodeStolen"> {
  const share = (from: number | null, to: number | null, of: number): number | null =>
    from === null || to === null || of <= 0 ? null : Math.min(1, Math.max(0, (to - from) / of));
  const all = (after.node?.all ?? 0) - (before.node?.all ?? 0);
  const idle = share(before.node?.idle ?? null, after.node?.idle ?? null, all);
  const busyTicks = idle === null ? 0 : all * (1 - idle);
  return {
    waited: share(before.waitedMs, after.waitedMs, forMs),
    throttled: share(before.throttledMs, after.throttledMs, forMs),
    nodeBusy: idle === null ? null : 1 - idle,
    nodeStolen: share(before.node?.stolen ?? null, after.node?.stolen ?? null, busyTicks),
  };
}

/** Samples once per second whether the driver and its node had enough CPU. A stalled driver produces fewer samples. */
export async function watchCpuSupply(
  clock: Clock,
  { startUs, fromUs, toUs }: { readonly startUs: number; readonly fromUs: number; readonly toUs: number },
  stop: AbortSignal,
): Promise<CpuSupplySamples> {
  const supply: CpuSupplySamples = [];
  let beganUs = clock.nowUs();
  let times = readCpuTimes();
  let loop = performance.eventLoopUtilization();
  while (beganUs < toUs && !stop.aborted) {
    const seconds = Math.round((beganUs - fromUs) / secondUs) + 1; // Round, because a timer may fire slightly early.
    await sleepUntil(clock, Math.min(toUs, fromUs + seconds * secondUs), stop);
    const nowUs = clock.nowUs();
    const nowTimes = readCpuTimes();
    const nowLoop = performance.eventLoopUtilization();
    supply.push({
      fromMs: (beganUs - startUs) / 1000,
      toMs: (nowUs - startUs) / 1000,
      loopBusy: performance.eventLoopUtilization(nowLoop, loop).utilization || 0,
      ...cpuSharesBetween(times, nowTimes, (nowUs - beganUs) / 1000),
    });
    [beganUs, times, loop] = [nowUs, nowTimes, nowLoop];
  }
  return supply;
}
