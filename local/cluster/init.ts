import { spawn } from "node:child_process";
import { mkdir, open, readFile } from "node:fs/promises";
import { dirname } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import type { ClusterPaths } from "./paths.ts";
import { allPids, hangTimeoutMs, identifyProcess, type ProcessIdentity, readProc, waitUntil } from "./processes.ts";

/** The Linux namespaces of a cluster, as options for `unshare` and `nsenter`. */
const namespaces = ["--mount", "--net", "--pid", "--uts", "--ipc"] as const;

/** The root processes of a cluster. */
export interface InitProcesses {
  /** The cluster's PID 1, or undefined if it has not started or has exited. */
  readonly init: ProcessIdentity | undefined;
  /** The host-side parent processes that created the namespaces. */
  readonly parents: readonly ProcessIdentity[];
}

/**
 * Finds a cluster's root processes by searching all command lines for its boot script or s6 scan folder. This works
 * even if the cluster's state file is lost.
 */
export async function findInit(paths: ClusterPaths): Promise<InitProcesses> {
  let init: ProcessIdentity | undefined;
  const parents: ProcessIdentity[] = [];
  for (const pid of await allPids()) {
    const argv = (await readProc(`${pid}/cmdline`))?.split("\0") ?? [];
    if (!argv.includes(paths.bootScript) && !isSupervisor(argv, paths)) continue;
    const process = await identifyProcess(pid);
    const ids = /^NSpid:\t(.*)$/m.exec((await readProc(`${pid}/status`)) ?? "")?.[1]?.split("\t") ?? [];
    if (process === undefined) continue;
    if (ids.length > 1 && ids.at(-1) === "1") init = process;
    else if (ids.length === 1) parents.push(process);
  }
  return { init, parents };
}

function isSupervisor(argv: readonly string[], paths: ClusterPaths): boolean {
  return (argv[0]?.endsWith("s6-svscan") ?? false) && argv.includes(paths.services);
}

/**
 * Starts the boot script as PID 1 in new namespaces. The process is detached and outlives this one.
 *
 * @param programs The PATH for the script, and the path of `unshare`
 * @throws EnvironmentError if the namespaces cannot be created
 */
export async function startInit(
  paths: ClusterPaths,
  programs: { readonly path: string; readonly unshare: string },
  signal?: AbortSignal,
): Promise<ProcessIdentity> {
  await mkdir(dirname(paths.bootLog), { recursive: true });
  const log = await open(paths.bootLog, "w");
  let ended: string | undefined;
  try {
    const child = spawn(
      programs.unshare,
      [...namespaces, "--fork", "--kill-child", "--propagation", "private", "--", "/bin/sh", paths.bootScript],
      { detached: true, stdio: ["ignore", log.fd, log.fd], env: { PATH: programs.path }, cwd: "/" },
    );
    child.once("error", (error) => {
      ended = error.message;
    });
    child.once("exit", (code, by) => {
      ended = `it exited with ${code === null ? by : `exit code ${code}`}`;
    });
    child.unref();
  } finally {
    await log.close();
  }
  let init: ProcessIdentity | undefined;
  const started = async () => {
    init = (await findInit(paths)).init;
    return init !== undefined || ended !== undefined;
  };
  await waitUntil(started, hangTimeoutMs, { intervalMs: 10, signal });
  if (init !== undefined) return init;
  const output = (await readFile(paths.bootLog, "utf8")).trim();
  throw new EnvironmentError(
    `The cluster's first process did not start: ${ended ?? "nothing happened for minutes"}${output === "" ? "" : `: ${output}`}.`,
    "Creating namespaces needs root with CAP_SYS_ADMIN: in a container, run it privileged.",
  );
}

/** Returns the command prefix that runs a program inside a cluster's namespaces. */
export function enterCommand(nsenter: string, init: ProcessIdentity): string[] {
  return [nsenter, "--target", String(init.pid), ...namespaces, "--"];
}

/**
 * Returns the PATH of the cluster's processes, so that the supervisor's programs can be found without resolving the
 * toolchain.
 */
export async function readClusterPathVariable(init: ProcessIdentity): Promise<string> {
  const environment = (await readProc(`${init.pid}/environ`)) ?? "";
  return /(?:^|\0)PATH=([^\0]*)/.exec(environment)?.[1] ?? "/usr/sbin:/usr/bin:/sbin:/bin";
}
