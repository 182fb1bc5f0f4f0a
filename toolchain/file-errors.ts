import { mkdtemp, rm } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { exists } from "./files.ts";

/** The explanation and suggested fix for each file system error code. */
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
 * Converts a file system error to a readable error with the operation, the path, the reason and a suggested fix.
 *
 * @param fix A more specific fix to suggest instead of the default
 * @returns undefined for any other error
 */
export function fileError(error: unknown, fix?: string): EnvironmentError | undefined {
  const { code = "", syscall = "", path } = error instanceof Error ? (error as NodeJS.ErrnoException) : {};
  const known = reasons[code];
  if (known === undefined || syscall === "") return undefined;
  const [reason, defaultFix] = known;
  const what = `${path ?? "A file"} cannot be ${actions[syscall] ?? "changed"}: ${reason} (${code}).`;
  return new EnvironmentError(what, fix ?? defaultFix, { cause: error });
}

/**
 * Checks that a folder is writable, so that a long task can fail before it starts instead of at its first write.
 *
 * @param folder The folder, which need not exist yet
 * @param fix The fix to suggest if the folder is not writable
 * @throws EnvironmentError if no file can be created in the folder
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
