import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterPaths } from "./paths.ts";
import { lastService } from "./services.ts";
import { readIfExists } from "./state.ts";

/** The state of one cluster service, as reported by the supervisor. */
export interface ComponentState {
  readonly name: string;
  readonly state: "up" | "down";
  /** The log folder, which contains `current` and the rotated files. */
  readonly logs: string;
}

/** Returns the state of every supervised process, in alphabetical order. */
export async function componentStates(paths: ClusterPaths): Promise<ComponentState[]> {
  const entries = await readdir(paths.services, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isDirectory() && !entry.name.startsWith(".")).map(({ name }) => name);
  return await Promise.all(
    names.sort().map(async (name) => ({
      name,
      state: (await readSupervisorStatus(join(paths.services, name))).pid > 0 ? ("up" as const) : ("down" as const),
      logs: join(paths.logs, name),
    })),
  );
}

/**
 * Returns the service names and PIDs as one string, which changes when any service restarts. Returns undefined if a
 * service has no process or the boot has not reached the last service.
 */
export async function serviceProcesses(paths: ClusterPaths): Promise<string | undefined> {
  const names = (await componentStates(paths)).map(({ name }) => name);
  if (!names.includes(lastService)) return undefined;
  const found = await Promise.all(
    names.map(async (name) => ({ name, ...(await readSupervisorStatus(join(paths.services, name))) })),
  );
  if (found.some(({ pid }) => pid === 0)) return undefined;
  return found.map(({ name, pid }) => `${name} ${pid}`).join("\n");
}

/** Returns true if the cluster was started with this service. */
export const hasService = async (paths: ClusterPaths, name: string): Promise<boolean> =>
  (await readIfExists(join(paths.services, name, "run"))) !== undefined;

/** Returns true if a service has signaled readiness to the supervisor. */
export async function isReady(paths: ClusterPaths, name: string): Promise<boolean> {
  return (await readSupervisorStatus(join(paths.services, name))).ready;
}

/**
 * Returns a service's PID inside the cluster (0 if it is not running) and whether it has signaled readiness. The source
 * is s6's status file: two 12-byte timestamps, the PID as a big-endian 64-bit number, the last exit status, and a byte
 * of flags.
 */
async function readSupervisorStatus(service: string): Promise<{ readonly pid: number; readonly ready: boolean }> {
  const path = join(service, "supervise", "status");
  if ((await readIfExists(path)) === undefined) return { pid: 0, ready: false };
  const file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(64), 0, 64, 0).finally(() => file.close());
  if (bytesRead < 35) return { pid: 0, ready: false };
  return { pid: Number(buffer.readBigUInt64BE(24)), ready: (buffer.readUInt8(bytesRead - 1) & 8) !== 0 };
}
