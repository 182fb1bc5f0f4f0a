import { mkdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { hostArchitecture } from "../toolchain/architecture.ts";
import { run } from "../toolchain/exec.ts";
import type { ImageBuildContext } from "./archive.ts";

/** The installation prefix of conda packages in an image. Its `bin` folder is on the PATH. */
export const condaPrefix = "/usr/local";

/** Folders that are not needed at run time. */
const unusedFolders = ["include", "man", "share/doc", "share/man"];

/**
 * Variables that make the conda solver target Debian 12, which Docker-built images are based on. By default, the solver
 * targets the host: macOS has no glibc, and a recent Linux allows builds that are too new for the image.
 */
export const dockerCondaOverrides = { CONDA_OVERRIDE_GLIBC: "2.36", CONDA_OVERRIDE_LINUX: "4.18" };

/**
 * Installs Linux packages from conda-forge with their dependencies into a folder, for use at {@link condaPrefix}.
 *
 * @param system Environment variables that describe the system of the image, if it is not this machine's
 * @throws EnvironmentError if micromamba is missing or cannot install them
 */
export async function placeConda(
  packages: readonly string[],
  folder: string,
  { signal, architecture = hostArchitecture() }: ImageBuildContext,
  system: NodeJS.ProcessEnv = {},
): Promise<void> {
  const cache = `${folder}-cache`;
  const platform = architecture === "arm64" ? "linux-aarch64" : "linux-64";
  const env = { ...process.env, ...system };
  const source = ["--override-channels", "--channel", "conda-forge", "--platform", platform];
  const target = ["--root-prefix", cache, "--prefix", folder, "--relocate-prefix", condaPrefix, "--always-copy"];
  await mkdir(dirname(folder), { recursive: true });
  try {
    await run("micromamba", ["create", "--yes", "--quiet", ...source, ...target, ...packages], { env, signal });
  } catch (error) {
    signal?.throwIfAborted();
    const isMissing = error instanceof Error && "code" in error && error.code === "ENOENT";
    throw new EnvironmentError(
      `${packages.join(", ")} cannot be installed from conda-forge: ${isMissing ? "micromamba is not on the PATH." : messageOf(error)}`,
      isMissing
        ? "Install micromamba (https://mamba.readthedocs.io), or name a published image with `pull`."
        : `Check that these versions exist for ${platform}: micromamba search -c conda-forge --platform ${platform} <name>`,
      { cause: error },
    );
  } finally {
    await rm(cache, { recursive: true, force: true });
  }
  for (const name of unusedFolders) await rm(join(folder, name), { recursive: true, force: true });
}
