import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { lstat, readdir, readFile, readlink } from "node:fs/promises";
import { join } from "node:path";
import dockerignore from "@balena/dockerignore";
import { InputError } from "../schema/errors.ts";

/**
 * Returns the path of the Dockerfile or Containerfile in a user's folder.
 *
 * @throws InputError if the folder has neither
 */
export function findDockerfile(folder: string): string {
  const file = ["Dockerfile", "Containerfile"].map((name) => join(folder, name)).find((path) => existsSync(path));
  if (file !== undefined) return file;
  const rule = `there is no Dockerfile in ${folder}.`;
  throw new InputError([{ path: "network.image.build", rule, fix: "Paths are relative to the experiment's folder." }]);
}

/**
 * Returns a SHA-256 hash of a build context. Like Docker, it excludes the files that match .dockerignore.
 *
 * @param files If given, only these files are hashed, and only the executable bit of their modes, as in git
 */
export async function hashContext(folder: string, files?: readonly string[]): Promise<string> {
  const ignored = dockerignore.default();
  const list = join(folder, ".dockerignore");
  if (existsSync(list)) ignored.add(await readFile(list, "utf8"));
  const hash = createHash("sha256").update(await readFile(findDockerfile(folder)));
  const names = files?.slice() ?? (await readdir(folder, { recursive: true }));
  return await hashFiles(folder, ignored.filter(names), hash, files === undefined ? undefined : 0o100);
}

/** Adds the names, modes (masked by `modeMask`) and contents of files in a folder to a hash, and returns the digest. */
export async function hashFiles(
  folder: string,
  names: readonly string[],
  hash = createHash("sha256"),
  modeMask = 0o177777,
): Promise<string> {
  for (const name of names.toSorted()) {
    const path = join(folder, name);
    const info = await lstat(path);
    hash.update(`\0${name}\0${(info.mode & modeMask).toString(8)}\0`);
    if (info.isSymbolicLink()) hash.update(await readlink(path));
    if (info.isFile()) hash.update(await readFile(path));
  }
  return hash.digest("hex");
}
