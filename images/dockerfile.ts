import { copyFile, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stripVTControlCharacters } from "node:util";
import { EnvironmentError } from "../schema/errors.ts";
import { advisoryCheck, type Check } from "../toolchain/doctor.ts";
import { exec } from "../toolchain/exec.ts";
import type { OrreryHome } from "../toolchain/home.ts";
import { setsLibraryPath } from "../toolchain/install/wrappers.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import { locateTool } from "../toolchain/toolchain.ts";
import { unsignedPolicy } from "./buildah.ts";

/** A Dockerfile, its build context and the tag of the resulting image. */
interface Dockerfile {
  readonly file: string;
  readonly folder: string;
  readonly tag: string;
}

interface Builder {
  readonly buildah: string;
  /** The buildah options that select its image storage. */
  readonly storage: readonly string[];
  /** Returns the path of runc. It is called only if buildah needs runc. */
  readonly runc: () => Promise<string>;
  readonly signal?: AbortSignal | undefined;
}

/**
 * Builds a user's Dockerfile as Docker would: names without a registry refer to Docker Hub, and no signatures are required.
 *
 * @throws EnvironmentError if the build fails
 */
export async function buildDockerfile({ file, folder, tag }: Dockerfile, builder: Builder): Promise<void> {
  const { buildah, storage, signal } = builder;
  const registries = join(sourceRoot, "images/registries.conf");
  const settings = ["--registries-conf", registries, "--signature-policy", unsignedPolicy, "--format", "docker"];
  const args = [...storage, "build", ...settings, ...(await isolation(builder)), "--file", file, "--tag", tag, folder];
  const output: string[] = [];
  // After SIGKILL, buildah could not stop the container of a RUN instruction.
  const { code } = await exec(buildah, args, { signal, graceMs: 10_000, onLine: (line) => output.push(line) });
  if (code !== 0) throw dockerfileFailure(file, output.join("\n"));
}

/**
 * Selects how RUN instructions are isolated. With chroot isolation, buildah re-executes itself with an empty
 * environment, so an unpacked buildah cannot find its shared libraries. In that case, runc is used with the host
 * network, as in a chroot.
 */
async function isolation({ buildah, runc }: Builder): Promise<string[]> {
  if (!(await setsLibraryPath(buildah))) return ["--isolation", "chroot"];
  return ["--isolation", process.getuid?.() === 0 ? "oci" : "rootless", "--runtime", await runc(), "--network", "host"];
}

const maxShownLines = 12;
const maxLineLength = 400;

/** Returns the error for a failed build of a user's Dockerfile, with the last lines of the buildah or Docker output. */
export function dockerfileFailure(file: string, output: string): EnvironmentError {
  const lines = stripVTControlCharacters(output)
    .split("\n")
    .filter((line) => line.trim() !== "" && !line.includes("Failed, retrying in"))
    .slice(-maxShownLines)
    .map((line) => `    ${line.length > maxLineLength ? `${line.slice(0, maxLineLength)}…` : line}`);
  const isPull = /creating build container|failed to resolve source metadata/.test(lines.at(-1) ?? "");
  const fix = isPull
    ? "The base image cannot be pulled. Check its name in FROM, your login, and that this machine reaches the registry."
    : "Correct the Dockerfile or its folder, and run the command again.";
  return new EnvironmentError([`${file} could not be built:`, ...lines].join("\n"), fix);
}

/**
 * Checks that Dockerfiles can be built, by building one with a RUN instruction in a temporary folder. Downloads
 * nothing.
 */
export async function dockerfileCheck(home: OrreryHome): Promise<Check> {
  const result = (isGood: boolean, found: string) =>
    advisoryCheck("Dockerfile", isGood, found, "to build images from folders", checkFix);
  const [buildah, busybox, runc] = await Promise.all(
    ["buildah", "busybox", "runc"].map(async (name) => (await locateTool(home, name))?.programs[name]),
  );
  if (buildah === undefined || busybox === undefined || runc === undefined) {
    return result(true, "not tested: the first run fetches buildah, busybox and runc");
  }
  const folder = await mkdtemp(join(tmpdir(), "orrery-doctor-"));
  try {
    const file = join(folder, "Dockerfile");
    await copyFile(busybox, join(folder, "busybox"));
    await writeFile(file, 'FROM scratch\nCOPY busybox /busybox\nRUN ["/busybox", "true"]\n');
    const storage = ["--root", join(folder, "storage"), "--runroot", join(folder, "run"), "--storage-driver", "vfs"];
    await buildDockerfile({ file, folder, tag: "doctor" }, { buildah, storage, runc: async () => runc });
    return result(true, "a test build with RUN succeeded");
  } catch (error) {
    if (!(error instanceof EnvironmentError)) throw error;
    return result(false, error.what.replace(/^.*/, "a test build with RUN failed:"));
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

const checkFix =
  "Install buildah (apt-get install buildah), or build the image elsewhere and name it in network.image.";
