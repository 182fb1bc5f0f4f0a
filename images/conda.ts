import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { run } from "../toolchain/exec.ts";
import type { ImageWork } from "./archive.ts";

/** The folder of an image that has the packages. Its `bin` is on the PATH. */
export const condaPrefix = "/usr/local";

/** Folders that no running program reads. */
const unused = ["include", "man", "share/doc", "share/man"];

/**
 * Installs Linux packages from conda-forge with their dependencies into a folder, for use at {@link condaPrefix}.
 *
 * @throws EnvironmentError if micromamba is missing or cannot install them
 */
export async function placeConda(packages: readonly string[], folder: string, { signal }: ImageWork): Promise<void> {
  const [cache, platform] = [`${folder}-cache`, process.arch === "arm64" ? "linux-aarch64" : "linux-64"];
  const source = ["--override-channels", "--channel", "conda-forge", "--platform", platform];
  const target = ["--root-prefix", cache, "--prefix", folder, "--relocate-prefix", condaPrefix, "--always-copy"];
  await mkdir(dirname(folder), { recursive: true });
  try {
    await run("micromamba", ["create", "--yes", "--quiet", ...source, ...target, ...packages], { signal });
  } catch (error) {
    signal?.throwIfAborted();
    const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
    throw new EnvironmentError(
      `${packages.join(", ")} cannot be installed from conda-forge: ${isMissing ? "micromamba is not on the PATH." : messageOf(error)}`,
      isMissing
        ? "Install micromamba (https://mamba.readthedocs.io), or name a published image with `pull`."
        : "Check the names and versions with `micromamba search -c conda-forge <name>`.",
      { cause: error },
    );
  } finally {
    await rm(cache, { recursive: true, force: true });
  }
  for (const name of unused) await rm(join(folder, name), { recursive: true, force: true });
}
