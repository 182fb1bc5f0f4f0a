import { open, readdir } from "node:fs/promises";
import { join } from "node:path";
import type { ClusterPaths } from "./paths.ts";
import { lastService } from "./services.ts";
import { readIfExists } from "./state.ts";

/** One process of a running cluster, as its supervisor sees it. */
export interface ComponentState {
  readonly name: string;
  readonly state: "up" | "down";
  /** Folder with its log: `current` and older files. */
  readonly logs: string;
}

/** The state of every supervised process, in alphabetical order. */
export async function componentStates(paths: ClusterPaths): Promise<ComponentState[]> {
  const entries = await readdir(paths.services, { withFileTypes: true });
  const names = entries.filter((entry) => entry.isDirectory() && !entry.name.startsWith(".")).map(({ name }) => name);
  return await Promise.all(
    names.sort().map(async (name) => ({
      name,
      state: (await supervised(join(paths.services, name))).pid > 0 ? ("up" as const) : ("down" as const),
      logs: join(paths.logs, name),
    })),
  );
}

/**
 * The services with the ids of their processes, as one text that changes when a process ends; undefined while a service
 * has none, or the boot has not come to the last one.
 */
export async function serviceProcesses(paths: ClusterPaths): Promise<string | undefined> {
  const names = (await componentStates(paths)).map(({ name }) => name);
  if (!names.includes(lastService)) return undefined;
  const found = await Promise.all(
    names.map(async (name) => ({ name, ...(await supervised(join(paths.services, name))) })),
  );
  if (found.some(({ pid }) => pid === 0)) return undefined;
  return found.map(({ name, pid }) => `${name} ${pid}`).join("\n");
}

/** True for a service that the cluster was started with. */
export const hasService = async (paths: ClusterPaths, name: string): Promise<boolean> =>
  (await readIfExists(join(paths.services, name, "run"))) !== undefined;

/** True when a service that tells its supervisor so is ready. */
export async function isReady(paths: ClusterPaths, name: string): Promise<boolean> {
  return (await supervised(join(paths.services, name))).ready;
}

/**
 * The supervisor's record of a service: its process id inside the cluster, 0 when it does not run, and whether it has
 * said that it is ready. The record is s6's status file: two 12-byte time stamps, the id as a big-endian 64-bit number,
 * what became of the last process, and a byte of flags.
 */
async function supervised(service: string): Promise<{ readonly pid: number; readonly ready: boolean }> {
  const path = join(service, "supervise", "status");
  if ((await readIfExists(path)) === undefined) return { pid: 0, ready: false };
  const file = await open(path);
  const { buffer, bytesRead } = await file.read(Buffer.alloc(64), 0, 64, 0).finally(() => file.close());
  if (bytesRead < 35) return { pid: 0, ready: false };
  return { pid: Number(buffer.readBigUInt64BE(24)), ready: (buffer.readUInt8(bytesRead - 1) & 8) !== 0 };
}
