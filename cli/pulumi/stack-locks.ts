/** Locks of stacks: who holds them, and whether they may be removed. */
import { glob, readFile } from "node:fs/promises";
import { hostname } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { z } from "zod";
import { RunFailure } from "../../schema/errors.ts";
import { ifMissing } from "../../toolchain/files.ts";

/** A process that has locked a stack. */
export interface Holder {
  readonly host: string;
  readonly pid: number;
}

const lockSchema = z.object({ pid: z.number(), hostname: z.string() });
const refusalPattern = /created by \S*@(\S+) \(pid (\d+)\)/g;

/**
 * Processes that have locked a stack, by the lock files of Pulumi's file backend.
 *
 * @returns undefined for other backends: they say so only when they refuse to start
 */
export async function lockHolders(backend: string, stack: string): Promise<Holder[] | undefined> {
  if (!backend.startsWith("file://")) return undefined;
  const holders: Holder[] = [];
  const locks = join(fileURLToPath(backend), ".pulumi", "locks");
  for await (const file of glob(`**/${stack}/*.json`, { cwd: locks })) {
    const text = await ifMissing(readFile(join(locks, file), "utf8"), undefined);
    if (text === undefined) continue; // it has just been released
    const { pid, hostname: host } = lockSchema.parse(JSON.parse(text));
    holders.push({ host, pid });
  }
  return holders;
}

/** Processes that have locked a stack, as Pulumi names them when it refuses to start beside them. */
export function holdersNamedIn(refusal: string): Holder[] {
  return [...refusal.matchAll(refusalPattern)].map(([, host = "", pid]) => ({ host, pid: Number(pid) }));
}

/** Those that are still running. Processes of another machine count as running. */
export function runningHolders(holders: readonly Holder[]): string[] {
  const running = holders.filter(({ host, pid }) => host !== hostname() || isRunning(pid));
  return running.map(({ host, pid }) => `process ${pid} on ${host}`);
}

/**
 * Only the lock of a command that is gone may be removed.
 *
 * @throws RunFailure when a command that is still running, or one on another machine, holds the stack
 */
export function requireStale(stack: string, holders: readonly Holder[]): void {
  const running = runningHolders(holders);
  if (running.length === 0) return;
  throw new RunFailure(
    `The stack ${stack} is locked by ${running.join(" and ")}. Wait for it to finish; ` +
      `if it never will, \`orrery env\` and \`pulumi cancel -s ${stack}\` remove its lock.`,
  );
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return true;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "EPERM"; // somebody else's, but running
  }
}
