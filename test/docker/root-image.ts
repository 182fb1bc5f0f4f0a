import { chmod, lstat, mkdir, rm } from "node:fs/promises";
import { join } from "node:path";
import { run } from "../../toolchain/exec.ts";
import type { OrreryHome } from "../../toolchain/home.ts";
import { createMergedUsrLayout, unpackPackages } from "../../toolchain/install/packages.ts";

/** The folders and settings for building the images of a private engine. */
export interface BuildContext {
  readonly home: OrreryHome;
  /** The folder for intermediate files. */
  readonly folder: string;
  /** The environment for the `docker` command. */
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Creates a root file system from packages, without running their scripts, and copies `images/<name>` over it.
 *
 * @returns the folder of the file system
 */
export async function createRoot(
  { home, folder }: BuildContext,
  name: string,
  packages: readonly string[],
): Promise<string> {
  const to = join(folder, name);
  const unpacked = await unpackPackages(home, packages, { complete: true });
  await run("cp", ["-a", unpacked, to]);
  if (!(await lstat(join(to, "bin"))).isSymbolicLink()) await createMergedUsrLayout(to);
  const overlay = `${join(import.meta.dirname, "images", name)}/.`;
  await run("cp", ["-dR", "--preserve=mode", "--remove-destination", overlay, to]);
  await mkdir(join(to, "tmp"), { recursive: true });
  await chmod(join(to, "tmp"), 0o1777);
  return to;
}

/**
 * Imports a folder into the engine as an image, and deletes the folder.
 *
 * @param changes Dockerfile instructions to apply
 */
export async function importRoot(
  { env }: BuildContext,
  from: string,
  reference: string,
  changes: readonly string[],
): Promise<void> {
  const pipeline = 'tar --numeric-owner -C "$0" -c . | docker import "$@"';
  const args = [...changes.flatMap((change) => ["--change", change]), "-", reference];
  await run("sh", ["-c", pipeline, from, ...args], { env });
  await rm(from, { recursive: true });
}
