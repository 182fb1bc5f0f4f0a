import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { monitorEventLoopDelay } from "node:perf_hooks";
import type { WorkerResult } from "../../schema/results/run-files.ts";

type Health = WorkerResult["health"];

const resolutionMs = 5;

/** Measures how long callbacks wait for the event loop, excluding the interval of the sampling timer. */
export class EventLoopWatch {
  readonly #histogram = monitorEventLoopDelay({ resolution: resolutionMs });

  start(): void {
    this.#histogram.reset();
    this.#histogram.enable();
  }

  stop(): Health["eventLoopDelayMs"] {
    this.#histogram.disable();
    const own = (ns: number): number => Math.max(0, ns / 1e6 - resolutionMs);
    return this.#histogram.count === 0
      ? { p50: 0, p99: 0, max: 0 }
      : {
          p50: own(this.#histogram.percentile(50)),
          p99: own(this.#histogram.percentile(99)),
          max: own(this.#histogram.max),
        };
  }
}

/** A snapshot of a container's CPU accounting. */
export interface CpuReading {
  readonly usedSeconds: number;
  readonly throttledSeconds: number;
  readonly limitCores: number | null;
}

/**
 * Reads the CPU accounting of this process's cgroup (v2 or v1). Returns null if it is not available.
 *
 * @param root The folder that contains /proc and /sys
 */
export function readCpu(root = "/"): CpuReading | null {
  const membership = tryReadText(join(root, "proc/self/cgroup"));
  if (membership === undefined) {
    return null;
  }
  const lines = [...membership.matchAll(/^\d+:([^:]*):(.*)$/gm)];
  const groups = new Map(lines.map(([, controllers = "", path = "/"]): [string, string] => [controllers, path]));
  return readCgroupV2(root, groups) ?? readCgroupV1(root, groups);
}

function readCgroupV2(root: string, groups: ReadonlyMap<string, string>): CpuReading | null {
  const mount = join(root, "sys/fs/cgroup");
  const folder = findCgroupFolder(mount, groups.get(""), "cpu.stat");
  const stat = folder === undefined ? undefined : tryReadText(join(folder, "cpu.stat"));
  const used = readStatField(stat, "usage_usec");
  if (folder === undefined || used === undefined) {
    return null;
  }
  const [quota = "max", period = "100000"] = (tryReadText(join(folder, "cpu.max")) ?? "max").trim().split(" ");
  return {
    usedSeconds: used / 1e6,
    throttledSeconds: (readStatField(stat, "throttled_usec") ?? 0) / 1e6,
    limitCores: quota === "max" ? null : Number(quota) / Number(period),
  };
}

function readCgroupV1(root: string, groups: ReadonlyMap<string, string>): CpuReading | null {
  const own = (controller: string, file: string): string | undefined => {
    for (const [controllers, path] of groups) {
      if (controllers.split(",").includes(controller)) {
        const mounts = [controllers, controller].map((name) => join(root, "sys/fs/cgroup", name));
        const folder = mounts.map((mount) => findCgroupFolder(mount, path, file)).find((found) => found !== undefined);
        return folder === undefined ? undefined : tryReadText(join(folder, file));
      }
    }
    return undefined;
  };
  const usedNs = own("cpuacct", "cpuacct.usage");
  if (usedNs === undefined) {
    return null;
  }
  const quota = Number(own("cpu", "cpu.cfs_quota_us") ?? "-1");
  const period = Number(own("cpu", "cpu.cfs_period_us") ?? "100000");
  return {
    usedSeconds: Number(usedNs) / 1e9,
    throttledSeconds: (readStatField(own("cpu", "cpu.stat"), "throttled_time") ?? 0) / 1e9,
    limitCores: quota > 0 ? quota / period : null,
  };
}

/**
 * Finds the cgroup folder that has a file. In a container, the cgroup is at the mount root regardless of
 * /proc/self/cgroup.
 */
function findCgroupFolder(mount: string, path: string | undefined, file: string): string | undefined {
  return path === undefined ? undefined : [join(mount, path), mount].find((folder) => existsSync(join(folder, file)));
}

export function tryReadText(file: string): string | undefined {
  try {
    return readFileSync(file, "utf8");
  } catch {
    return undefined; // Callers treat missing and unreadable files the same way.
  }
}

function readStatField(text: string | undefined, name: string): number | undefined {
  const found = new RegExp(`^${name} (\\d+)$`, "m").exec(text ?? "")?.[1];
  return found === undefined ? undefined : Number(found);
}

/** Returns the CPU usage between two readings, or null if either is missing. */
export function cpuBetween(before: CpuReading | null, after: CpuReading | null): Health["cpu"] {
  return before === null || after === null
    ? null
    : {
        usedSeconds: after.usedSeconds - before.usedSeconds,
        throttledSeconds: after.throttledSeconds - before.throttledSeconds,
        limitCores: after.limitCores,
      };
}
