import { mkdtemp, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { exists } from "./files.ts";

/** What the codes of the system mean, and the remedies. */
const reasons: Readonly<Record<string, readonly [reason: string, fix: string]>> = {
  EACCES: ["permission denied", "Give this user permission, or name another folder."],
  EPERM: ["the operation is not permitted", "Change its permissions, or name another folder."],
  EROFS: ["the file system is read-only", "Name a writable folder, or work in a copy."],
  ENOSPC: ["the disk is full", "Free some space, or name a folder on another disk."],
  EDQUOT: ["the disk quota is exceeded", "Free some space, or name a folder on another disk."],
  EISDIR: ["expected a file but found a folder", "Move that folder away, or name another file."],
  ENOTDIR: ["expected a folder but found a file", "Move that file away, or name another folder."],
  EEXIST: ["expected a folder but found a file", "Move that file away, or name another folder."],
};

const actions: Readonly<Record<string, string>> = {
  mkdir: "created",
  mkdtemp: "created",
  open: "opened",
  read: "read",
  scandir: "read",
  write: "written",
};

/**
 * Says an error of the file system in words: what failed, where, why, and what to do.
 *
 * @param fix The remedy, where the caller knows a better one
 * @returns undefined for any other error
 */
export function fileError(error: unknown, fix?: string): EnvironmentError | undefined {
  const { code = "", syscall = "", path } = error instanceof Error ? (error as NodeJS.ErrnoException) : {};
  const known = reasons[code];
  if (known === undefined || syscall === "") return undefined;
  const [reason, usual] = known;
  const what = `${path ?? "A file"} cannot be ${actions[syscall] ?? "changed"}: ${reason} (${code}).`;
  return new EnvironmentError(what, fix ?? usual, { cause: error });
}

/**
 * For work that takes long before it writes its first file.
 *
 * @param folder It need not exist yet
 * @param fix What to do where it cannot be written
 * @throws EnvironmentError when no file can be made in it
 */
export async function requireWritable(folder: string, fix: string): Promise<void> {
  let nearest = resolve(folder);
  try {
    while (!(await exists(nearest))) nearest = dirname(nearest);
    await rm(await mkdtemp(join(nearest, ".orrery-")), { recursive: true });
  } catch (error) {
    throw fileError(Object.assign(error as Error, { path: folder, syscall: "write" }), fix) ?? error;
  }
}
