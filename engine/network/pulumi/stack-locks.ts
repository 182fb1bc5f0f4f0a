/** Finds the holders of stack locks and decides whether a lock can be removed. */

import { glob, readFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { z } from "zod";
import { backendLayout } from "../../../pulumi-internals/backend-layout.ts";
import { RunFailure } from "../../../schema/errors.ts";
import { ifMissing } from "../../../toolchain/files.ts";

/** A process that has locked a stack. */
export interface LockHolder {
  readonly host: string;
  readonly pid: number;
}

const lockSchema = z.object({ pid: z.number(), hostname: z.string() });
const lockErrorPattern = /created by \S*@(\S+) \(pid (\d+)\)/g;

/**
 * Returns the processes that have locked a stack, based on the lock files of Pulumi's file backend.
 *
 * @returns undefined for other backends, which reveal the holders only in the error of a rejected operation
 */
export async function lockHolders(backend: string, stack: string): Promise<LockHolder[] | undefined> {
  if (!backend.startsWith("file://")) return undefined;
  const holders: LockHolder[] = [];
  const { root, lockPattern } = backendLayout(backend);
  for await (const file of glob(lockPattern(stack), { cwd: root })) {
    const text = await ifMissing(readFile(join(root, file), "utf8"), undefined);
    if (text === undefined) continue; // The lock has just been released.
    const { pid, hostname: host } = lockSchema.parse(JSON.parse(text));
    holders.push({ host, pid });
  }
  return holders;
}

/** Parses the lock holders from the error that Pulumi prints when a stack is locked. */
export function parseLockHolders(message: string): LockHolder[] {
  return [...message.matchAll(lockErrorPattern)].map(([, host = "", pid]) => ({ host, pid: Number(pid) }));
}

/** Describes the lock holders that are still running. Processes on other machines count as running. */
export function runningHolders(holders: readonly LockHolder[]): string[] {
  const running = holders.filter(({ host, pid }) => host !== hostname() || isRunning(pid));
  return running.map(({ host, pid }) => `process ${pid} on ${host}`);
}

/**
 * Checks that all lock holders have exited, so that the lock can be removed safely.
 *
 * @param folder The folder of the Pulumi project, if it is not the project of the experiments
 * @throws RunFailure if a holder is still running or is on another machine
 */
export function requireStaleLock(stack: string, holders: readonly LockHolder[], folder?: string): void {
  const running = runningHolders(holders);
  if (running.length === 0) return;
  const pulumi = folder === undefined ? "pulumi" : `pulumi -C ${folder}`;
  throw new RunFailure(
    `The stack ${stack} is locked by ${running.join(" and ")}. Wait for it to finish; ` +
      `if it never will, \`orrery env\` and \`${pulumi} cancel -s ${stack}\` remove its lock.`,
  );
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    // EPERM means that the process exists but belongs to another user.
    return (error as NodeJS.ErrnoException).code === "EPERM";
  }
}
