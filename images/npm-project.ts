import { createHash } from "node:crypto";
import { cp, mkdir, readdir, readFile, rename, rm } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { hostArchitecture, nodeArchitecture } from "../toolchain/architecture.ts";
import { run } from "../toolchain/exec.ts";
import { exists } from "../toolchain/files.ts";
import { withLock } from "../toolchain/lock.ts";
import { sourceRoot } from "../toolchain/source-root.ts";
import type { ImageWork } from "./archive.ts";

/** An npm project of its own: a folder with package.json and package-lock.json whose packages an image runs. */
export interface NpmProject {
  /** The folder, from the project's root. */
  readonly project: string;
  /** Packages with a native part that has to be made; no other package's install scripts are run. */
  readonly rebuild?: readonly string[];
  /** Paths below node_modules that are left out, besides maps, types and texts. */
  readonly except?: readonly string[];
}

/** Files that no program reads: source maps, types, texts, npm's own notes. */
const notRun = /(\.map|\.d\.[cm]?ts|\.tsbuildinfo|\.md|\.markdown)$|\/\.package-lock\.json$|\/\.bin$/;
/** Native programs for other systems. */
const foreign = /\/prebuilds\/(?!linux-)/;
/** Leftovers of a native build: objects, archives, Makefiles with this machine's paths. */
const buildRest = /^\/build\/(?!Release(\/[^/]+\.node)?$)/;

/** Tells whether the packages would be others, without installing them. */
export async function projectFingerprint(part: NpmProject): Promise<string> {
  const rules = [notRun, foreign, buildRest].map(({ source }) => source);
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
 * Puts a project's packages at `to`, as its lock file has them. They are installed once and kept in the cache.
 *
 * @throws EnvironmentError when npm cannot fetch them, or a native part cannot be made
 */
export async function placeProject(part: NpmProject, to: string, work: ImageWork): Promise<void> {
  const modules = join(await installed(part, work), "node_modules");
  const skipped = new Set((part.except ?? []).map((path) => join(modules, path)));
  await cp(modules, to, {
    recursive: true,
    verbatimSymlinks: true,
    filter: (path) => !skipped.has(path) && !isLeftOut(path.slice(modules.length), part.rebuild),
  });
}

/** True for a path below node_modules that images leave out; `rebuilt` as in {@link NpmProject}. */
export function isLeftOut(path: string, rebuilt: readonly string[] = []): boolean {
  const built = rebuilt.find((name) => path.startsWith(`/${name}/`));
  if (built !== undefined && buildRest.test(path.slice(built.length + 1))) return true;
  return notRun.test(path) || foreign.test(path);
}

/** The folder with the installed project. */
async function installed(part: NpmProject, { home, signal, architecture }: ImageWork): Promise<string> {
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
  const npm = async (args: readonly string[], what: string, fix: string): Promise<void> => {
    const quiet = ["--no-audit", "--no-fund", "--no-update-notifier"];
    await run("npm", [...args, ...quiet], { cwd, signal }).catch((error: Error) => {
      signal?.throwIfAborted();
      throw new EnvironmentError(`${what}: ${error.message}`, fix, { cause: error });
    });
  };
  await npm(
    ["ci", "--ignore-scripts", "--omit=dev", "--os=linux", `--cpu=${cpu}`], // that of the image
    `The packages of ${part.project} cannot be installed`,
    "Check that npm can reach its registry (npm ping), then try again.",
  );
  for (const name of part.rebuild ?? []) {
    const what = `The native part of ${name} (${part.project}) can be neither downloaded nor compiled`;
    const fix =
      "Install a C++ compiler, make and Python 3 (Debian: build-essential, python3), or use published images.";
    await npm(["rebuild", name, "--foreground-scripts"], what, fix);
  }
}
