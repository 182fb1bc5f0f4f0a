/**
 * Measures the CPU of a run whose pods are on this Linux machine. Their cgroups are exact after a few seconds, whereas the
 * figures of a kubelet are up to 15 s old.
 */
import { existsSync } from "node:fs";
import { glob, readFile } from "node:fs/promises";
import { cpus } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { CoreV1Api } from "@kubernetes/client-node";
import { runsNetworkPrograms } from "../../../schema/network/member-pods.ts";
import { quantityToNumber, sum } from "../../../targets/preflight/resource-requirements.ts";
import { ifMissing } from "../../../toolchain/files.ts";
import type { CpuUsage } from "./cpu-usage.ts";

export interface LocalUsage extends CpuUsage {
  /** The share of this machine's CPU time in which it was busy. */
  readonly busyShare: number;
  /** True if each pod of the network requests what it uses. Otherwise, other work on the machine can slow it down. */
  readonly isReserved: boolean;
}

interface Sampling {
  readonly cgroups?: string;
  readonly wait?: (ms: number) => Promise<unknown>;
}

/** The drivers need more CPU at first, while they connect and Node.js optimizes their code. */
const settlingMs = 2_000;
const windowMs = 6_000;

/**
 * Samples the running pods in a namespace.
 *
 * @returns undefined if a pod is not on this machine, or has ended before the end of the sample
 */
export async function measureLocalUsage(
  api: Pick<CoreV1Api, "listNamespacedPod">,
  namespace: string,
  { cgroups = "/sys/fs/cgroup", wait = delay }: Sampling = {},
): Promise<LocalUsage | undefined> {
  await wait(settlingMs);
  const { items } = await api.listNamespacedPod({ namespace, fieldSelector: "status.phase=Running" });
  const root = existsSync(join(cgroups, "cpuacct")) ? join(cgroups, "cpuacct") : cgroups;
  const folders: string[] = [];
  for await (const folder of glob("**/*pod*", { cwd: root })) folders.push(folder);
  // The systemd driver writes UIDs with underscores. The groups of a pod's containers are below its own.
  const groupOf = (uid = "") =>
    folders.filter((one) => one.replaceAll("_", "-").includes(uid)).sort((a, b) => a.length - b.length)[0];
  const groups = items.flatMap(({ metadata }) => groupOf(metadata?.uid) ?? []);
  if (groups.length === 0 || groups.length < items.length) return undefined;
  const sample = async () => ({
    seconds: await Promise.all(groups.map((group) => usedSeconds(join(root, group)))),
    machine: machineTimes(),
  });
  const before = await sample();
  await wait(windowMs);
  const after = await sample();
  const cores = after.seconds.map((seconds, index) => (1000 * (seconds - (before.seconds[index] ?? 0))) / windowMs);
  if (cores.some(Number.isNaN)) return undefined;
  const ofNetwork = items.flatMap(({ metadata, spec }, index) => {
    const requested = sum((spec?.containers ?? []).map(({ resources }) => quantityToNumber(resources?.requests?.cpu)));
    return runsNetworkPrograms(metadata?.labels) ? { used: cores[index] ?? 0, requested } : [];
  });
  return {
    total: sum(cores),
    busiestPod: Math.max(0, ...ofNetwork.map(({ used }) => used)),
    isReserved: ofNetwork.every(({ used, requested }) => used <= requested),
    busyShare: 1 - (after.machine.idle - before.machine.idle) / Math.max(1, after.machine.all - before.machine.all),
  };
}

/** Returns the CPU time of a group in cgroup v1 or v2, or NaN if the group is gone. */
async function usedSeconds(folder: string): Promise<number> {
  const read = (file: string) => ifMissing(readFile(join(folder, file), "utf8"), "");
  const nanoseconds = await read("cpuacct.usage");
  if (nanoseconds !== "") return Number(nanoseconds) / 1e9;
  return Number(/^usage_usec (\d+)/m.exec(await read("cpu.stat"))?.[1]) / 1e6;
}

function machineTimes(): { readonly idle: number; readonly all: number } {
  const times = cpus().map((cpu) => cpu.times);
  return { idle: sum(times.map(({ idle }) => idle)), all: sum(times.flatMap(Object.values)) };
}
