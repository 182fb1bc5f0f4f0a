import { readdir, readFile, readlink } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";

/** Identifies a process. The start time distinguishes it from a later process with the same PID. */
export interface ProcessIdentity {
  readonly pid: number;
  /** The start time, in clock ticks since boot. */
  readonly started: string;
}

/** Returns the identity of the process with this PID, or undefined if it does not exist or is a zombie. */
export async function identifyProcess(pid: number): Promise<ProcessIdentity | undefined> {
  const text = await readProc(`${pid}/stat`);
  if (text === undefined) return undefined;
  const fields = text.slice(text.lastIndexOf(")") + 2).split(" ");
  return fields[0] === "Z" || fields[0] === "X" ? undefined : { pid, started: fields[19] ?? "" };
}

/** Returns true if the process still exists and its PID has not been reused. */
export async function isAlive(process: ProcessIdentity): Promise<boolean> {
  return (await identifyProcess(process.pid))?.started === process.started;
}

/** Sends a signal, and ignores a process that has already exited. */
export function sendSignal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error;
  }
}

/**
 * The time after which a starting program is considered hung. A busy machine can need minutes for work that normally
 * takes a second.
 */
export const hangTimeoutMs = 300_000;

/** Polls until a condition is true. Returns false if `timeoutMs` elapses first. */
export async function waitUntil(
  condition: () => Promise<boolean>,
  timeoutMs: number,
  options: { readonly intervalMs?: number; readonly signal?: AbortSignal | undefined } = {},
): Promise<boolean> {
  const end = performance.now() + timeoutMs;
  for (;;) {
    options.signal?.throwIfAborted();
    if (await condition()) return true;
    if (performance.now() >= end) return false;
    await sleep(options.intervalMs ?? 50);
  }
}

/** Returns the PIDs of all visible processes. */
export async function allPids(): Promise<number[]> {
  const names = await readdir("/proc");
  return names.filter((name) => /^\d+$/.test(name)).map(Number);
}

/**
 * Returns a process's namespace of the given kind, such as `pid:[4026531836]`, or undefined if the process has exited
 * or is exiting.
 */
export async function namespaceOf(pid: number | "self", kind: "pid" | "net" | "mnt"): Promise<string | undefined> {
  try {
    return await readlink(`/proc/${pid}/ns/${kind}`);
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

/** Reads a file below /proc. Returns undefined if its process has exited. */
export async function readProc(file: string): Promise<string | undefined> {
  try {
    return await readFile(`/proc/${file}`, "utf8");
  } catch (error) {
    if (isGone(error)) return undefined;
    throw error;
  }
}

function isGone(error: unknown): boolean {
  const code = (error as NodeJS.ErrnoException).code;
  return code === "ENOENT" || code === "ESRCH" || code === "EINVAL" || code === "EACCES";
}
