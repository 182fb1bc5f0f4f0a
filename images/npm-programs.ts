import { mkdir, readFile, rm, symlink, writeFile } from "node:fs/promises";
import { basename, join, posix } from "node:path";
import { z } from "zod";
import { EnvironmentError } from "../schema/errors.ts";
import { splitNpmPackage } from "../schema/images/assembled-image.ts";
import { hostArchitecture, nodeArchitecture } from "../toolchain/architecture.ts";
import { exec } from "../toolchain/exec.ts";
import { exists } from "../toolchain/files.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import type { ImageBuildContext } from "./archive.ts";
import { downloadFlags, type NpmStep, runNpm } from "./npm-project.ts";

/** The script that compiles the native add-ons of downloaded packages, relative to the project. */
export const npmBuildScript = "images/npm-build.sh";

/** The packages of one release are published in any order, so a dependency may be this much newer than its dependent. */
const releaseMarginMs = 86_400_000;

const fix = "Check that this version exists (npm view <name> versions) and that npm can reach its registry (npm ping).";

/** Matches the lines of a failed install script that would push the compiler's messages out of an error. */
export const npmNoisePattern = /gyp (info|ERR! (?!stack Error))|A complete log|^$/;

/** The advice for a native add-on that does not compile. */
export const otherNodeFix = "If a package needs another version of Node.js, add that to `npm`, such as node@20.20.2.";

const manifestSchema = z.object({ bin: z.union([z.string(), z.record(z.string(), z.string())]).default({}) });
const timesSchema = z.record(z.string(), z.unknown());

/**
 * The Node.js of a user's image that selects none. It does not follow Orrery's own, because the native add-ons of an existing
 * experiment may not compile for a later major version.
 */
export const defaultNodeVersion = "24.21.0";

/** Adds Node.js to a list of packages that does not select a version of it. */
export const withNode = (packages: readonly string[]): readonly string[] =>
  packages.some((one) => splitNpmPackage(one).name === "node") ? packages : [`node@${defaultNodeVersion}`, ...packages];

/**
 * Downloads Node.js and npm packages into a folder that becomes the root of an image, and links their programs into
 * its /usr/local/bin. No install script runs. Each package gets the dependencies that were current when it was
 * published, so that an exact version keeps resolving to the same code.
 *
 * @param packages Each as `<name>@<version>`. The package `node` stands for Node.js.
 * @throws EnvironmentError if a package cannot be installed
 */
export async function downloadNpmPrograms(
  packages: readonly string[],
  folder: string,
  { signal, architecture = hostArchitecture() }: ImageBuildContext,
): Promise<void> {
  const cpu = nodeArchitecture(architecture);
  await mkdir(join(folder, "usr/local/bin"), { recursive: true });
  await writeFile(join(folder, "package.json"), "{}");
  for (const written of packages) {
    const { name, version } = splitNpmPackage(written);
    const isNode = name === "node";
    const installed = isNode ? `node-linux-${cpu}` : name;
    const step = { cwd: folder, signal, what: `${written} cannot be installed from npm`, fix };
    // npm accepts a package for another platform only as an optional dependency, and skips it if it does not exist.
    const flags = isNode ? ["--save-optional"] : await releaseDateFlags(written, step);
    const platform = [...downloadFlags(cpu), "--libc=glibc"];
    await runNpm(["install", "--save-exact", ...platform, ...flags, `${installed}@${version}`], step);
    if (!(await exists(join(folder, "node_modules", installed)))) {
      throw new EnvironmentError(`${step.what}: the registry has no ${installed}@${version}.`, fix);
    }
    await linkPrograms(installed, folder);
  }
}

/**
 * Downloads packages as {@link downloadNpmPrograms} does, and compiles their native add-ons on this machine.
 *
 * @throws EnvironmentError if a package cannot be installed or its install script fails
 */
export async function buildNpmPrograms(
  packages: readonly string[],
  folder: string,
  work: ImageBuildContext,
): Promise<void> {
  await downloadNpmPrograms(packages, folder, work);
  const { code, stderr } = await exec("sh", [join(sourceRoot, npmBuildScript), folder], { signal: work.signal });
  if (code === 0) return;
  const lines = stderr.split("\n").filter((line) => !npmNoisePattern.test(line));
  const failed = /^npm (?:error|ERR!) path .*node_modules\/(.+)/m.exec(stderr)?.[1] ?? packages.join(", ");
  throw new EnvironmentError(
    `The install script of ${failed} failed:\n${lines.slice(-15).join("\n")}`,
    `Native add-ons need a C++ compiler, make and Python 3 (Debian: build-essential, python3). ${otherNodeFix}`,
  );
}

/** Returns the flags that exclude versions newer than a package, or none if the registry does not record dates. */
async function releaseDateFlags(written: string, step: NpmStep): Promise<string[]> {
  const output = await runNpm(["view", written, "time", "--json"], step);
  const [answer = {}] = [JSON.parse(output.trim() || "{}")].flat(); // npm 12 wraps the answer in an array.
  const times = timesSchema.parse(answer);
  const publishedMs = Date.parse(String(times[splitNpmPackage(written).version]));
  return Number.isNaN(publishedMs) ? [] : [`--before=${new Date(publishedMs + releaseMarginMs).toISOString()}`];
}

/** Links the programs of a package. Those of its dependencies stay off the PATH, where they would hide other commands. */
async function linkPrograms(name: string, folder: string): Promise<void> {
  const manifest = await readFile(join(folder, "node_modules", name, "package.json"), "utf8");
  const { bin } = manifestSchema.parse(JSON.parse(manifest));
  for (const [program, file] of Object.entries(typeof bin === "string" ? { [name]: bin } : bin)) {
    const link = join(folder, "usr/local/bin", basename(program));
    await rm(link, { force: true });
    await symlink(posix.join("../../../node_modules", name, file), link);
  }
}
