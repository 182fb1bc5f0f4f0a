import { exec } from "../../toolchain/exec.ts";
import { ifMissing } from "../../toolchain/files.ts";
import { linkOf } from "./addresses.ts";
import { cgroupLayout, cgroupPids, existingCgroups } from "./cgroups.ts";
import { findInit } from "./init.ts";
import { findClusterInterfaces } from "./network.ts";
import type { ClusterPaths } from "./paths.ts";
import { allPids, identifyProcess, namespaceOf, readProc } from "./processes.ts";
import { readIfExists } from "./state.ts";

/** A cluster resource that exists on the host outside the cluster's folder. */
export interface Leftover {
  readonly kind: "process" | "mount" | "namespace" | "interface" | "cgroup" | "iptables";
  readonly what: string;
}

/**
 * Returns all resources that a cluster currently has outside ORRERY_HOME. The list is empty for a cleanly stopped
 * cluster.
 */
export async function leftoversOf(paths: ClusterPaths): Promise<Leftover[]> {
  const layout = await cgroupLayout();
  return [
    ...(await leftoverProcesses(paths, await cgroupPids(layout, paths.id))),
    ...(await leftoverMounts(paths)),
    ...(await leftoverInterfaces(paths)),
    ...(await existingCgroups(layout, paths.id)).map((what): Leftover => ({ kind: "cgroup", what })),
    ...(await hostRules(paths)),
  ];
}

/** Returns the processes in the cluster's cgroups or namespaces, and the namespaces that they keep alive. */
async function leftoverProcesses(paths: ClusterPaths, inCgroups: readonly number[]): Promise<Leftover[]> {
  const { init, parents } = await findInit(paths);
  const own = await namespaceOf("self", "mnt");
  const pids = new Set([...inCgroups, ...parents.map((parent) => parent.pid)]);
  if (init !== undefined) pids.add(init.pid);
  const spaces = new Set<string>();
  for (const pid of await allPids()) {
    const space = await namespaceOf(pid, "mnt");
    if (space === undefined || space === own) continue;
    if ((await readProc(`${pid}/mountinfo`))?.includes(`${paths.folder}/`)) pids.add(pid);
  }
  const found: Leftover[] = [];
  for (const pid of pids) {
    if ((await identifyProcess(pid)) === undefined) continue;
    found.push({ kind: "process", what: `${pid} ${(await readProc(`${pid}/comm`))?.trim() ?? "?"}` });
    for (const kind of ["pid", "net", "mnt"] as const) {
      const space = await namespaceOf(pid, kind);
      if (space !== undefined && space !== (await namespaceOf("self", kind))) spaces.add(space);
    }
  }
  return [...found, ...[...spaces].map((what): Leftover => ({ kind: "namespace", what }))];
}

/** Returns the mounts below the cluster's folder that are visible on the host. */
async function leftoverMounts(paths: ClusterPaths): Promise<Leftover[]> {
  const lines = ((await readProc("self/mountinfo")) ?? "").split("\n");
  const places = lines.map((line) => line.split(" ")[4] ?? "");
  const below = places.filter((place) => place === paths.folder || place.startsWith(`${paths.folder}/`));
  return below.map((what): Leftover => ({ kind: "mount", what }));
}

async function leftoverInterfaces(paths: ClusterPaths): Promise<Leftover[]> {
  return (await findClusterInterfaces("ip", paths.id)).map((what): Leftover => ({ kind: "interface", what }));
}

/**
 * Returns the host's iptables rules that mention the cluster's interface. The cluster should create none, and this
 * verifies it.
 */
async function hostRules(paths: ClusterPaths): Promise<Leftover[]> {
  const name = await recordedInterface(paths);
  if (name === undefined) return [];
  const saved = await ifMissing(exec("iptables-save", []), { stdout: "" }); // A host without iptables has no rules.
  const lines = saved.stdout.split("\n").filter((line) => line.split(/\s+/).includes(name));
  return lines.map((what): Leftover => ({ kind: "iptables", what }));
}

async function recordedInterface(paths: ClusterPaths): Promise<string | undefined> {
  const match = /"linkIndex":\s*(\d+)/.exec((await readIfExists(paths.state)) ?? "");
  return match?.[1] === undefined ? undefined : linkOf(Number(match[1])).hostInterface;
}
