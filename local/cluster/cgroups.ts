import { mkdir, readdir, readFile, rmdir, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import { ifMissing } from "../../toolchain/files.ts";

/** The mount points of the kernel's cgroup hierarchies. */
export interface CgroupLayout {
  readonly version: 1 | 2;
  /** One folder for each hierarchy that enforces limits. cgroup v2 has only one. */
  readonly roots: readonly string[];
  /**
   * Every hierarchy in which the container runtime may create a folder. On a hybrid machine, this includes the v2
   * hierarchy.
   */
  readonly all: readonly string[];
}

/** The controllers that the kubelet requires. */
const neededControllers = ["cpu", "memory", "pids"] as const;

/** The mount point of cgroup v2 on a machine that uses the unified hierarchy. */
const unifiedMountPoint = "/sys/fs/cgroup";

/**
 * Parses the cgroup layout from the content of `/proc/self/mountinfo`. As in runc and the kubelet, the mount at
 * {@link unifiedMountPoint} determines the version. A hybrid machine counts as v1, but a v2 machine with an additional v1 mount
 * counts as v2.
 */
export function parseCgroupLayout(mountinfo: string): CgroupLayout | undefined {
  const roots = { cgroup: [] as string[], cgroup2: [] as string[] };
  for (const line of mountinfo.split("\n")) {
    const [before, after] = line.split(" - ");
    const place = before?.split(" ")[4];
    const type = after?.split(" ")[0];
    if (place !== undefined && (type === "cgroup" || type === "cgroup2") && !roots[type].includes(place)) {
      roots[type].push(place);
    }
  }
  const all = [...roots.cgroup, ...roots.cgroup2];
  if (roots.cgroup2.includes(unifiedMountPoint)) return { version: 2, roots: [unifiedMountPoint], all };
  if (roots.cgroup.length > 0) return { version: 1, roots: roots.cgroup, all };
  return roots.cgroup2[0] === undefined ? undefined : { version: 2, roots: [roots.cgroup2[0]], all };
}

/**
 * Returns this machine's cgroup layout.
 *
 * @throws EnvironmentError if no cgroups are mounted
 */
export async function cgroupLayout(): Promise<CgroupLayout> {
  const layout = parseCgroupLayout(await readFile("/proc/self/mountinfo", "utf8"));
  if (layout !== undefined) return layout;
  throw new EnvironmentError(
    "No control groups are mounted on this machine, so resources cannot be allocated to pods.",
    "Mount them (`mount -t cgroup2 none /sys/fs/cgroup`), or run on a machine that has them.",
  );
}

/** Returns the name of a cluster's folder in each hierarchy. */
export function cgroupName(id: string): string {
  return `orrery-${id}`;
}

/** Creates the cluster's cgroup in every hierarchy. The kubelet creates its cgroups below it. */
export async function createCgroups(layout: CgroupLayout, id: string): Promise<void> {
  for (const root of layout.roots) {
    const folder = join(root, cgroupName(id));
    await mkdir(folder, { recursive: true });
    if (layout.version === 2) {
      await enableControllers(root);
      await enableControllers(folder);
    } else {
      await inheritCpuset(root, folder);
      const shares = join(folder, "cpu.shares");
      if ((await readCgroupFile(shares)) !== undefined) await writeFile(shares, String(podSharesInV1));
    }
  }
}

/**
 * With cgroup v1, each thread outside the cluster's group has the default weight of a whole group, 1,024. A few deployments
 * would then leave all pods together a tenth of the machine. With v2, systemd keeps those threads in groups of their own.
 */
const podSharesInV1 = 4_096;

/**
 * Enables the controllers for a cgroup's children. cgroup v2 allows this only while the cgroup itself has no processes.
 * Inside a container, the root cgroup holds the container's processes, so they are moved to a child cgroup named
 * `init`.
 */
async function enableControllers(folder: string): Promise<void> {
  const available = (await readFile(join(folder, "cgroup.controllers"), "utf8")).trim().split(" ");
  const missing = neededControllers.filter((name) => !available.includes(name));
  if (missing.length > 0) {
    throw new EnvironmentError(
      `The control group ${folder} lacks the controllers ${missing.join(", ")}, so pods cannot be limited.`,
      "Boot with them enabled, or, in a container, delegate them to it.",
    );
  }
  const wanted = available.filter((name) => ["cpuset", "cpu", "io", "memory", "hugetlb", "pids"].includes(name));
  const enable = () => writeFile(join(folder, "cgroup.subtree_control"), wanted.map((name) => `+${name}`).join(" "));
  for (let attempt = 1; ; attempt += 1) {
    try {
      return await enable();
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "EBUSY" || attempt === maxMoveAttempts) throw error;
      await moveProcesses(folder, join(folder, "init"));
    }
  }
}

/** The maximum number of attempts to empty a cgroup. Processes may fork while they are being moved. */
const maxMoveAttempts = 20;

async function moveProcesses(from: string, to: string): Promise<void> {
  await mkdir(to, { recursive: true });
  const pids = (await readFile(join(from, "cgroup.procs"), "utf8")).split("\n").filter((pid) => pid !== "");
  for (const pid of pids) {
    await writeFile(join(to, "cgroup.procs"), pid).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ESRCH") throw error; // ESRCH means that the process has exited.
    });
  }
}

/** Copies the parent's cpuset settings. A new v1 cpuset has no CPUs, and no process can join it until it has some. */
async function inheritCpuset(root: string, folder: string): Promise<void> {
  for (const setting of ["cpuset.cpus", "cpuset.mems"]) {
    const value = await readCgroupFile(join(root, setting));
    if (value !== undefined && (await readFile(join(folder, setting), "utf8")).trim() === "") {
      await writeFile(join(folder, setting), value.trim());
    }
  }
}

/** Returns the IDs of the processes in the cluster's cgroups, as seen from the host. */
export async function cgroupPids(layout: CgroupLayout, id: string): Promise<number[]> {
  const pids = new Set<number>();
  for (const root of layout.all) {
    for (const folder of await cgroupFolders(join(root, cgroupName(id)))) {
      const text = (await readCgroupFile(join(folder, "cgroup.procs"))) ?? "";
      for (const line of text.split("\n")) {
        if (line !== "") pids.add(Number(line));
      }
    }
  }
  return [...pids];
}

/** Returns the cluster's existing cgroups, deepest first. */
export async function existingCgroups(layout: CgroupLayout, id: string): Promise<string[]> {
  const found: string[] = [];
  for (const root of layout.all) {
    found.push(...(await cgroupFolders(join(root, cgroupName(id)))));
  }
  return found;
}

/** Removes the cluster's cgroups. A cgroup that still contains a process remains, and the caller's check reports it. */
export async function removeCgroups(layout: CgroupLayout, id: string): Promise<void> {
  for (const folder of await existingCgroups(layout, id)) {
    try {
      await rmdir(folder);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      if (code !== "ENOENT" && code !== "EBUSY" && code !== "ENOTEMPTY") throw error;
    }
  }
}

/** Returns `top` and every folder below it, deepest first. The list is empty if `top` does not exist. */
async function cgroupFolders(top: string): Promise<string[]> {
  const entries = await ifMissing(readdir(top, { withFileTypes: true }), undefined);
  if (entries === undefined) return [];
  const below: string[] = [];
  for (const entry of entries) {
    if (entry.isDirectory()) below.push(...(await cgroupFolders(join(top, entry.name))));
  }
  return [...below, top];
}

async function readCgroupFile(file: string): Promise<string | undefined> {
  try {
    return await readFile(file, "utf8");
  } catch (error) {
    const code = (error as NodeJS.ErrnoException).code;
    if (code === "ENOENT" || code === "ENODEV") return undefined;
    throw error;
  }
}
