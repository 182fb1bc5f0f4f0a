import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { lstat, readdir, readFile, readlink } from "node:fs/promises";
import { join } from "node:path";
import dockerignore from "@balena/dockerignore";
import { InputError } from "../schema/errors.ts";

/**
 * The build file of a user's folder.
 *
 * @throws InputError when there is none
 */
export function buildFileIn(folder: string): string {
  const file = ["Dockerfile", "Containerfile"].map((name) => join(folder, name)).find((path) => existsSync(path));
  if (file !== undefined) return file;
  const rule = `there is no Dockerfile in ${folder}.`;
  throw new InputError([{ path: "network.image.build", rule, fix: "Paths are relative to the experiment's folder." }]);
}

/**
 * SHA-256 over everything that a build of a folder can see: what its .dockerignore names is left out, as Docker does.
 *
 * @param files Only these files count, and of their modes only what git keeps
 */
export async function hashContext(folder: string, files?: readonly string[]): Promise<string> {
  const ignored = dockerignore.default();
  const list = join(folder, ".dockerignore");
  if (existsSync(list)) ignored.add(await readFile(list, "utf8"));
  const hash = createHash("sha256").update(await readFile(buildFileIn(folder)));
  const names = files?.slice() ?? (await readdir(folder, { recursive: true }));
  return await hashFiles(folder, ignored.filter(names), hash, files === undefined ? undefined : 0o100);
}

/** Completes a hash with the names, the modes under `modeMask` and the contents of files in a folder. */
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
