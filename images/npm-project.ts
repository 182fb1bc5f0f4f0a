import { createHash } from "node:crypto";
import { cp, mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { hostArchitecture, nodeArchitecture } from "../toolchain/architecture.ts";
import { run } from "../toolchain/exec.ts";
import { exists } from "../toolchain/files.ts";
import { withLock } from "../toolchain/lock.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import type { ImageBuildContext } from "./archive.ts";

/** A separate npm project whose packages an image runs: a folder with package.json and package-lock.json. */
export interface NpmProject {
  /** The project's folder, relative to the repository root. */
  readonly project: string;
  /** The packages whose native addons must be built. The install scripts of all other packages are skipped. */
  readonly rebuild?: readonly string[];
  /** Paths under node_modules to exclude, in addition to source maps, type declarations and documentation. */
  readonly except?: readonly string[];
}

/** Matches files that are not needed at run time: source maps, type declarations, documentation and npm metadata. */
const unneededFilePattern = /(\.map|\.d\.[cm]?ts|\.tsbuildinfo|\.md|\.markdown)$|\/\.package-lock\.json$|\/\.bin$/;
/** Matches prebuilt binaries for operating systems other than Linux. */
const otherPlatformPattern = /\/prebuilds\/(?!linux-)/;
/** Matches intermediate files of a native build: objects, archives, and Makefiles that contain host paths. */
const buildArtifactPattern = /^\/build\/(?!Release(\/[^/]+\.node)?$)/;

/** Returns a hash that changes if the project's packages change, without installing them. */
export async function projectFingerprint(part: NpmProject): Promise<string> {
  const rules = [unneededFilePattern, otherPlatformPattern, buildArtifactPattern].map(({ source }) => source);
  const hash = createHash("sha256").update(JSON.stringify([rules, part.except ?? []]));
  return hash.update(await installFingerprint(part)).digest("hex");
}

async function installFingerprint(part: NpmProject, cpu: string = process.arch): Promise<string> {
  const hash = createHash("sha256").update(JSON.stringify([part.rebuild ?? [], cpu]));
  for (const file of ["package.json", "package-lock.json"])
    hash.update(await readFile(join(sourceRoot, part.project, file)));
  return hash.digest("hex");
}

/**
 * Copies a project's packages to `to`, in the versions of its lock file. They are installed once and cached.
 *
 * @throws EnvironmentError if npm cannot fetch the packages or a native addon cannot be built
 */
export async function copyNpmProject(part: NpmProject, to: string, work: ImageBuildContext): Promise<void> {
  const modules = join(await installNpmProject(part, work), "node_modules");
  const skipped = new Set((part.except ?? []).map((path) => join(modules, path)));
  await cp(modules, to, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !skipped.has(path) && !isExcludedFromImage(path.slice(modules.length), part.rebuild),
  });
}

/**
 * Returns true if images exclude this path under node_modules. `rebuilt` is the `rebuild` list of the
 * {@link NpmProject}.
 */
export function isExcludedFromImage(path: string, rebuilt: readonly string[] = []): boolean {
  const built = rebuilt.find((name) => path.startsWith(`/${name}/`));
  if (built !== undefined && buildArtifactPattern.test(path.slice(built.length + 1))) return true;
  return unneededFilePattern.test(path) || otherPlatformPattern.test(path);
}

/** Returns the folder of the npm package that contains the Node.js binary for the host's architecture. */
export const nodePackage = (): string =>
  dirname(createRequire(join(sourceRoot, "package.json")).resolve(`node-linux-${process.arch}/package.json`));

/** Returns the version of Node.js that Orrery's own images run. */
export async function ownNodeVersion(): Promise<string> {
  const manifest = JSON.parse(await readFile(join(sourceRoot, "package.json"), "utf8"));
  return String(manifest.optionalDependencies[`node-linux-${process.arch}`]);
}

/** Installs the project into the cache if needed, and returns its folder. */
export async function installNpmProject(
  part: NpmProject,
  { home, signal, architecture }: ImageBuildContext,
): Promise<string> {
  const cpu = nodeArchitecture(architecture ?? hostArchitecture());
  const id = (await installFingerprint(part, cpu)).slice(0, 12);
  const name = part.project.replaceAll("/", "-");
  const parent = join(home.cache, "npm");
  const folder = join(parent, `${name}-${id}`);
  await mkdir(parent, { recursive: true });
  const body = async () => {
    if (await exists(folder)) return;
    const unfinished = `${folder}.new`;
    await rm(unfinished, { recursive: true, force: true });
    await mkdir(unfinished);
    for (const file of ["package.json", "package-lock.json"]) {
      await cp(join(sourceRoot, part.project, file), join(unfinished, file));
    }
    await install(part, unfinished, cpu, signal);
    await rename(unfinished, folder);
    for (const other of await readdir(parent)) {
      if (new RegExp(`^${name}-[0-9a-f]{12}$`).test(other) && join(parent, other) !== folder) {
        await rm(join(parent, other), { recursive: true, force: true });
      }
    }
  };
  await withLock(join(home.locks, `npm-${name}`), body, { signal });
  return folder;
}

async function install(part: NpmProject, cwd: string, cpu: string, signal: AbortSignal | undefined): Promise<void> {
  await runNpm(["ci", ...downloadFlags(cpu)], {
    cwd,
    signal,
    what: `The packages of ${part.project} cannot be installed`,
    fix: "Check that npm can reach its registry (npm ping), then try again.",
  });
  for (const name of part.rebuild ?? []) {
    const what = `The native part of ${name} (${part.project}) can be neither downloaded nor compiled`;
    const fix =
      "Install a C++ compiler, make and Python 3 (Debian: build-essential, python3), or use published images.";
    // npm's own node-gyp is used, because older copies among the packages fail with current versions of Python.
    await rm(join(cwd, "node_modules/.bin/node-gyp"), { force: true });
    const env = {
      ...process.env,
      // npm 12 skips install scripts unless they are allowed. A rebuild runs only those of the named package.
      npm_config_dangerously_allow_all_scripts: "true",
      npm_config_nodedir: nodePackage(),
      LDFLAGS: "-static-libstdc++", // This machine's compiler may be newer than the C++ library in the image.
    };
    await runNpm(["rebuild", name, "--foreground-scripts", "--no-bin-links"], { cwd, env, signal, what, fix });
  }
}

/** Returns the flags with which npm installs packages for an image's platform, without running their scripts. */
export const downloadFlags = (cpu: string): string[] => [
  "--ignore-scripts",
  "--omit=dev",
  "--os=linux",
  `--cpu=${cpu}`,
];

/** The folder that npm runs in, and the problem and the fix to report if it fails. */
export interface NpmStep {
  readonly cwd: string;
  readonly env?: NodeJS.ProcessEnv;
  readonly signal: AbortSignal | undefined;
  readonly what: string;
  readonly fix: string;
}

/**
 * Runs npm and returns its standard output.
 *
 * @throws EnvironmentError if npm fails
 */
export async function runNpm(args: readonly string[], { what, fix, ...options }: NpmStep): Promise<string> {
  const quiet = ["--no-audit", "--no-fund", "--no-update-notifier"];
  return await run("npm", [...args, ...quiet], options).catch((error: Error) => {
    options.signal?.throwIfAborted();
    throw new EnvironmentError(`${what}: ${error.message}`, fix, { cause: error });
  });
}
