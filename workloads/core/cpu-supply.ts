import { join } from "node:path";
import { performance } from "node:perf_hooks";
import type { WorkerResult } from "../../schema/results/run-files.ts";
import { type Clock, sleepUntil } from "./clock.ts";
import { readCpu, readText } from "./health.ts";

type Supply = NonNullable<WorkerResult["health"]["supply"]>;

const secondUs = 1_000_000;

/** Counters of CPU time at one moment; null where the kernel does not tell. */
export interface CpuTimes {
  /** The main thread could have run and got no CPU, ms: others had it, or a limit of some group held it up. */
  readonly waitedMs: number | null;
  /** The driver's own CPU limit held it up, ms. */
  readonly throttledMs: number | null;
  /** Time of all CPUs of the node, in ticks: all of it, the part nobody wanted, and the part the hypervisor kept. */
  readonly node: { readonly all: number; readonly idle: number; readonly stolen: number } | null;
}

/** @param root Folder that holds /proc and /sys. */
export function readCpuTimes(root = "/"): CpuTimes {
  const [, waitedNs] = readText(join(root, "proc/self/schedstat"))?.split(" ") ?? [];
  const line = /^cpu +(.+)$/m.exec(readText(join(root, "proc/stat")) ?? "")?.[1];
  const ticks = line?.split(" ").slice(0, 8).map(Number); // what follows is in the first two already
  const [idle = 0, iowait = 0, , , stolen = 0] = ticks?.slice(3) ?? [];
  const throttledSeconds = readCpu(root)?.throttledSeconds;
  return {
    waitedMs: waitedNs === undefined ? null : Number(waitedNs) / 1e6,
    throttledMs: throttledSeconds === undefined ? null : throttledSeconds * 1000,
    node: ticks === undefined ? null : { all: ticks.reduce((sum, part) => sum + part, 0), idle: idle + iowait, stolen },
  };
}

/** Shares of the time between two readings, `forMs` apart. */
export function sharesBetween(
  before: CpuTimes,
  after: CpuTimes,
  forMs: number,
): Pick<Supply[number], "waited" | "throttled" | "nodeBusy" | "nodeStolen"> {
  const share = (from: number | null, to: number | null, of: number): number | null =>
    from === null || to === null || of <= 0 ? null : Math.min(1, Math.max(0, (to - from) / of));
  const all = (after.node?.all ?? 0) - (before.node?.all ?? 0);
  const idle = share(before.node?.idle ?? null, after.node?.idle ?? null, all);
  const wanted = idle === null ? 0 : all * (1 - idle);
  return {
    waited: share(before.waitedMs, after.waitedMs, forMs),
    throttled: share(before.throttledMs, after.throttledMs, forMs),
    nodeBusy: idle === null ? null : 1 - idle,
    nodeStolen: share(before.node?.stolen ?? null, after.node?.stolen ?? null, wanted),
  };
}

/** Notes second by second whether driver and node had the CPU they wanted. A driver that was held up notes less often. */
export async function watchCpuSupply(
  clock: Clock,
  { startUs, fromUs, toUs }: { readonly startUs: number; readonly fromUs: number; readonly toUs: number },
  stop: AbortSignal,
): Promise<Supply> {
  const supply: Supply = [];
  let beganUs = clock.nowUs();
  let times = readCpuTimes();
  let loop = performance.eventLoopUtilization();
  while (beganUs < toUs && !stop.aborted) {
    const seconds = Math.round((beganUs - fromUs) / secondUs) + 1; // rounded: a timer may be a little early
    await sleepUntil(clock, Math.min(toUs, fromUs + seconds * secondUs), stop);
    const nowUs = clock.nowUs();
    const nowTimes = readCpuTimes();
    const nowLoop = performance.eventLoopUtilization();
    supply.push({
      fromMs: (beganUs - startUs) / 1000,
      toMs: (nowUs - startUs) / 1000,
      loopBusy: performance.eventLoopUtilization(nowLoop, loop).utilization,
      ...sharesBetween(times, nowTimes, (nowUs - beganUs) / 1000),
    });
    [beganUs, times, loop] = [nowUs, nowTimes, nowLoop];
  }
  return supply;
}
