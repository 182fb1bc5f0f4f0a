import { exec } from "../../toolchain/exec.ts";
import { type CgroupLayout, cgroupLayout, cgroupPids, removeCgroups } from "./cgroups.ts";
import { enterCommand, findInit, readClusterPathVariable } from "./init.ts";
import { deleteLinks } from "./network.ts";
import type { ClusterPaths } from "./paths.ts";
import { isAlive, type ProcessIdentity, readProc, sendSignal, waitUntil } from "./processes.ts";

/** The grace period for pods to exit, in milliseconds. */
export const podGraceMs = 4_000;
/** The time allowed for etcd and containerd to flush their data, in milliseconds. */
const flushMs = 4_000;

/** The system programs needed to stop a cluster. They are looked up on PATH if the toolchain has not been resolved. */
export interface StopPrograms {
  readonly ip: string;
  readonly nsenter: string;
}

/** The default {@link StopPrograms}, which are looked up on PATH. */
export const systemPrograms: StopPrograms = { ip: "ip", nsenter: "nsenter" };

/**
 * Stops a cluster and removes its processes, interfaces and cgroups, but keeps its data. The cluster may be running,
 * partially started or killed.
 *
 * @param graceful If true, lets pods exit and data be flushed first. Otherwise, kills everything immediately.
 */
export async function stopCluster(
  paths: ClusterPaths,
  graceful: boolean,
  programs: StopPrograms = systemPrograms,
): Promise<void> {
  const { init, parents } = await findInit(paths);
  const layout = await cgroupLayout();
  if (init !== undefined) {
    if (graceful) await stopServices(paths, init, layout, programs);
    sendSignal(init.pid, "SIGKILL");
    await waitUntil(async () => !(await isAlive(init)), 10_000, { intervalMs: 20 });
  }
  for (const parent of parents) sendSignal(parent.pid, "SIGKILL");
  await deleteLinks(programs.ip, paths.id);
  await waitUntil(
    async () => {
      await removeCgroups(layout, paths.id);
      return (await cgroupPids(layout, paths.id)).length === 0;
    },
    5_000,
    { intervalMs: 50 },
  );
  await removeCgroups(layout, paths.id);
}

/** Stops the services that would restart pods, then the pods, and finally the services that store data. */
async function stopServices(
  paths: ClusterPaths,
  init: ProcessIdentity,
  layout: CgroupLayout,
  programs: StopPrograms,
): Promise<void> {
  const control = async (services: readonly string[], waitMs: number) => {
    const [program = "", ...args] = enterCommand(programs.nsenter, init);
    const lines = services.map((name) => `[ ! -d ${name}/supervise ] || s6-svc -wd -T ${waitMs} -d ${name} &`);
    const script = `cd "$0" || exit 1\n${lines.join("\n")}\nwait`;
    await exec(program, [...args, "/bin/sh", "-c", script, paths.services], {
      env: { PATH: await readClusterPathVariable(init) },
      timeoutMs: waitMs + 2_000,
    });
  };
  await control(
    ["kubelet", "kube-scheduler", "kube-controller-manager", "kube-proxy", "network-policy", "volume-provisioner"],
    1_000,
  );
  await stopPods(layout, paths.id);
  await control(["etcd", "containerd"], flushMs);
}

/** Sends SIGTERM to every pod process and waits up to {@link podGraceMs} for them to exit. */
async function stopPods(layout: CgroupLayout, id: string): Promise<void> {
  const pids = await cgroupPids(layout, id);
  const waiting: number[] = [];
  for (const pid of pids) {
    const name = (await readProc(`${pid}/comm`))?.trim();
    if (name === undefined || name === "pause") continue;
    sendSignal(pid, "SIGTERM");
    waiting.push(pid);
  }
  if (waiting.length === 0) return;
  await waitUntil(async () => {
    const left = new Set(await cgroupPids(layout, id));
    return waiting.every((pid) => !left.has(pid));
  }, podGraceMs);
}
