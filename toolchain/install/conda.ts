import { mkdir, readdir, rename, rm, writeFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { createToolFolder, type Manifest } from "../cache.ts";
import { run } from "../exec.ts";
import { ifMissing } from "../files.ts";
import { findProgram } from "../find-program.ts";
import { offlineReason } from "../network.ts";
import { runTask } from "../progress.ts";
import type { Platform, ToolContext, ToolSpec } from "../tool-spec.ts";
import { requireDigest } from "./download.ts";
import { ReleaseUnavailable } from "./release.ts";

/** The supported conda clients. They are used because they already have this machine's mirror and proxy settings. */
const clients = ["micromamba", "mamba", "conda"];

/**
 * Returns the path of a conda client. Returns undefined if none is installed, the platform is unsupported, or downloads
 * are disabled.
 */
export async function condaClient(platform: Platform, environment: NodeJS.ProcessEnv): Promise<string | undefined> {
  if (platform !== "linux-x64" || offlineReason() !== undefined) return undefined;
  for (const program of clients) {
    const { programs } = await findProgram({ command: [program, "--version"], pattern: /(\d+\.\d+)/ }, environment);
    if (programs !== undefined) return programs[program];
  }
  return undefined;
}

/**
 * Installs a tool into the cache from conda-forge packages. The conda client only downloads and unpacks them.
 *
 * @throws ReleaseUnavailable if the packages cannot be downloaded
 * @throws EnvironmentError if a package does not match its pinned digest
 */
export async function installFromConda(
  { home, platform, environment, progress, signal }: ToolContext,
  name: string,
  spec: ToolSpec,
  folder: string,
): Promise<Manifest> {
  const { version = "", packages = {}, names = {} } = spec.condaForge ?? {};
  const client = await condaClient(platform, environment);
  if (client === undefined) {
    throw new ReleaseUnavailable(offlineReason() ?? `it needs Linux on x64, and one of ${clients.join(", ")} on PATH`);
  }
  const work = join(home.downloads, `${name}-conda`);
  await rm(work, { recursive: true, force: true });
  // Create the environment by hand, because the client would add a new environment to the user's environment list.
  await mkdir(join(work, "environment/conda-meta"), { recursive: true });
  await writeFile(join(work, "environment/conda-meta/history"), "");
  const archives = join(work, "packages");
  const env = { ...environment, CONDA_PKGS_DIRS: archives, MAMBA_ROOT_PREFIX: work };
  const options = ["--yes", "--download-only", "--no-deps", "--override-channels", "--channel", "conda-forge"];
  const wanted = Object.keys(packages).map((id) => id.replace(/-([^-]+)-([^-]+)$/, "=$1=$2"));
  const fetch = () =>
    run(client, ["install", ...options, "--prefix", join(work, "environment"), ...wanted], { env, signal });
  await runTask(progress, `conda-forge packages for ${name}`, fetch).catch((error: Error) => {
    signal?.throwIfAborted();
    throw new ReleaseUnavailable(error.message, { cause: error });
  });
  const files = await readdir(archives, { recursive: true });
  const origin = { name, version, source: "conda-forge", verified: "sha256 pinned" } as const;
  const manifest = await createToolFolder(folder, spec, origin, async (bin) => {
    for (const [id, sha256] of Object.entries(packages)) {
      const archive = join(archives, files.find((file) => basename(file) === `${id}.conda`) ?? `${id}.conda`);
      await requireDigest(archive, sha256);
      const programs = join(archive.slice(0, -".conda".length), "bin");
      for (const program of spec.programs) {
        await ifMissing(rename(join(programs, names[program] ?? program), join(bin, program)), false);
      }
    }
  });
  await rm(work, { recursive: true });
  return manifest;
}
