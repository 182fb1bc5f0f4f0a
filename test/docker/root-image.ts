import { chmod, lstat, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import type { OrreryHome } from "../../toolchain/home.ts";
import { createMergedUsrLayout, unpackPackages } from "../../toolchain/install/packages.ts";

/** The folders and settings for making images of a private engine. */
export interface Workshop {
  readonly home: OrreryHome;
  /** For everything that is made on the way. */
  readonly folder: string;
  /** Environment of `docker`. */
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Makes a root file system: files of packages, whose scripts are not run, and over them our own of `images/<name>`.
 *
 * @returns its folder
 */
export async function makeRoot({ home, folder }: Workshop, name: string, packages: readonly string[]): Promise<string> {
  const to = join(folder, name);
  const unpacked = await unpackPackages(home, packages, { complete: true });
  await run("cp", ["-a", unpacked, to]);
  if (!(await lstat(join(to, "bin"))).isSymbolicLink()) await createMergedUsrLayout(to);
  const own = `${join(import.meta.dirname, "images", name)}/.`;
  await run("cp", ["-dR", "--preserve=mode", "--remove-destination", own, to]);
  await mkdir(join(to, "tmp"), { recursive: true });
  await chmod(join(to, "tmp"), 0o1777);
  return to;
}

/**
 * Gives an engine the image that a folder is the root of, and removes the folder.
 *
 * @param changes Lines of a build file
 */
export async function importRoot(
  { env }: Workshop,
  from: string,
  reference: string,
  changes: readonly string[],
): Promise<void> {
  const pipeline = 'tar --numeric-owner -C "$0" -c . | docker import "$@"';
  const args = [...changes.flatMap((change) => ["--change", change]), "-", reference];
  await run("sh", ["-c", pipeline, from, ...args], { env });
  await rm(from, { recursive: true });
}
