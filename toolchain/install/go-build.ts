import { existsSync } from "node:fs";
import { mkdir, readdir, rename, rm, stat, symlink, writeFile } from "node:fs/promises";
import { availableParallelism, homedir } from "node:os";
import { join } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import { createToolFolder, type Manifest } from "../cache.ts";
import { oldestGo } from "../compilers.ts";
import { type ExecOptions, exec, run, tail } from "../exec.ts";
import { ifMissing } from "../files.ts";
import { findProgram } from "../find-program.ts";
import type { OrreryHome } from "../home.ts";
import { minimumFreeBytes, requireDiskSpace } from "../home.ts";
import { withLock } from "../lock.ts";
import { availableMemory } from "../memory.ts";
import { runTask } from "../progress.ts";
import { type GoBuild, linkerFlags, type ToolContext, type ToolSpec, type VersionProbe } from "../tool-spec.ts";
import { type CompileTracker, compileTrackerFromList, stalePackagesFormat } from "./compile-progress.ts";
import { applyEdits, applySubstitutes } from "./go-substitutes.ts";

/** A program from the Go module proxy. */
export interface GoProgram {
  /** The program, as `<package>@<version>`. */
  readonly program: string;
  readonly cgo?: boolean;
  /** Dependencies as `<module>@<version>`, which replace the versions that the program requires. */
  readonly modules?: readonly string[];
}

const installGoFix = `Install Go ${oldestGo} or later (https://go.dev/dl, or the package golang-go where it is new enough) and put it on PATH.`;

/** The approximate growth of Go's caches per CPU second of compilation, in bytes. */
const bytesPerCpuSecond = 7_000_000;

/**
 * Builds a tool with the Go compiler on PATH. Module downloads are verified against go.sum. Builds are serialized
 * across all processes that share the cache, and an interrupted build keeps its compiled packages.
 *
 * @param tried The installation methods that have already failed, for the error message
 * @throws EnvironmentError if Go is missing or too old, or the build fails
 */
export async function buildWithGo(
  context: ToolContext,
  name: string,
  spec: ToolSpec,
  folder: string,
  tried: readonly string[],
): Promise<Manifest> {
  await requireCompilers(context, name, spec, tried);
  const onWait = (holder: string) => context.progress.note(`${name}: waiting for the build of ${holder}`);
  return await withGoCaches(
    context.home,
    name,
    async () => {
      const origin = { name, version: spec.version, source: "build", verified: "go.sum" } as const;
      return await createToolFolder(folder, spec, origin, async (bin) => {
        for (const build of spec.build ?? []) await buildOne(context, build, bin);
      });
    },
    { signal: context.signal, onWait },
  );
}

/**
 * Runs a script that builds a program from the module proxy into a folder. It shares the caches of the other Go builds.
 *
 * @param program `<package>@<version>`
 * @throws EnvironmentError if a compiler is missing or too old, or the build fails
 */
export async function runGoInstall(
  script: string,
  { program, cgo, modules = [] }: GoProgram,
  folder: string,
  { home, signal, onCompile }: Pick<ToolContext, "home" | "signal"> & { readonly onCompile?: (name: string) => void },
): Promise<void> {
  await requireGo(home, program, cgo);
  await requireBuildSpace({ home, environment: process.env }, 300);
  const env = goEnvironment(home, process.env);
  const onLine = (line: string) => /^(go: downloading .+|\S+)$/.test(line) && onCompile?.(line);
  const build = async () => {
    await mkdir(env.GOTMPDIR as string, { recursive: true });
    const result = await exec("sh", [script, program, folder, ...(cgo ? ["cgo"] : []), ...modules], {
      env,
      signal,
      onLine,
    });
    if (result.code !== 0) throw new Error(`Go reports:\n${tail(result, 12)}`);
  };
  await withGoCaches(home, program, build, { signal }).catch((error: Error) =>
    failBuild({ signal }, { output: program }, error),
  );
}

/**
 * Checks that Go is available to build a program, and also a C compiler if the program uses cgo.
 *
 * @throws EnvironmentError if a compiler is missing or too old
 */
export async function requireGo(home: OrreryHome, program: string, cgo = false): Promise<void> {
  const require = async (probe: VersionProbe, fix: string): Promise<void> => {
    const found = await findProgram(probe, goEnvironment(home, process.env), {});
    if (found.programs !== undefined) return;
    throw new EnvironmentError(`${program} cannot be built, because ${found.reason}.`, `${fix} Or start Docker.`);
  };
  await require(goProbe, installGoFix);
  if (cgo) await require(cCompilerProbe(process.env), "Install a C and C++ compiler (Debian: build-essential).");
}

/** The folder with one empty file for each build that has started and not succeeded. */
const unfinishedFolder = (home: OrreryHome): string => join(home.go, "unfinished");

/** After this time, an unfinished build counts as abandoned, so that it does not keep gigabytes forever. */
const abandonedAfterMs = 7 * 24 * 3_600_000;

/** Runs one build at a time, and keeps Go's caches from being removed until the build has succeeded. */
async function withGoCaches<Result>(
  home: OrreryHome,
  name: string,
  build: () => Promise<Result>,
  options: Parameters<typeof withLock>[2],
): Promise<Result> {
  const marker = join(unfinishedFolder(home), encodeURIComponent(name).slice(-200));
  const markedBuild = async () => {
    await mkdir(unfinishedFolder(home), { recursive: true });
    await writeFile(marker, "");
    const result = await build();
    await rm(marker);
    return result;
  };
  return await withLock(join(home.locks, "go-build"), markedBuild, options);
}

async function hasUnfinishedBuild(home: OrreryHome): Promise<boolean> {
  const names = await ifMissing(readdir(unfinishedFolder(home)), []);
  const markers = await Promise.all(names.map((name) => stat(join(unfinishedFolder(home), name))));
  return markers.some(({ mtimeMs }) => Date.now() - mtimeMs < abandonedAfterMs);
}

/**
 * Removes Go's caches below `ORRERY_CACHE`, unless they hold the progress of an interrupted build. User-configured
 * caches are kept.
 *
 * @returns true if a cache was removed
 */
export async function pruneBuildCache(
  home: OrreryHome,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<boolean> {
  return await withLock(join(home.locks, "go-build"), async () => {
    if (await hasUnfinishedBuild(home)) return false;
    let found = false;
    for (const [variable, folder] of [
      ["GOCACHE", "build"],
      ["GOMODCACHE", "mod"],
    ] as const) {
      if (environment[variable] !== undefined && environment[variable] !== "") continue;
      const path = join(home.go, folder);
      const discarded = `${path}.discarded`;
      await rm(discarded, { recursive: true, force: true });
      // Rename first, because another go command may be writing to the folder.
      await ifMissing(rename(path, discarded), undefined);
      if (!existsSync(discarded)) continue;
      found = true;
      await run("rm", ["-rf", discarded]); // For 100,000 files, rm takes less than half the time that Node.js needs.
    }
    return found;
  });
}

/**
 * Returns the environment for the go command. Go then writes only inside the Orrery cache, unless the user has
 * configured other locations.
 */
export function goEnvironment(home: OrreryHome, environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const user = environment.HOME ?? homedir();
  const config = environment.XDG_CONFIG_HOME ?? join(user, ".config");
  return {
    ...environment,
    CGO_ENABLED: "0",
    GOFLAGS: "-mod=readonly -trimpath -buildvcs=false -modcacherw",
    GOWORK: "off",
    GOTOOLCHAIN: "auto", // An older Go downloads the toolchain version that a module requires.
    GOPATH: join(home.go, "path"),
    GOCACHE: environment.GOCACHE || join(home.go, "build"),
    GOMODCACHE: environment.GOMODCACHE || join(home.go, "mod"),
    GOTMPDIR: join(home.go, "tmp"),
    ...garbageCollectorSettings(environment),
    // Go writes telemetry to the configuration folder, so that folder is redirected. GOENV still points to the user's
    // settings.
    GOENV: environment.GOENV || join(config, "go", "env"),
    XDG_CONFIG_HOME: join(home.go, "config"),
  };
}

/**
 * Returns the garbage collector settings for the Go compiler. Thousands of short-lived compiler processes each spend a
 * fifth of their time on garbage collection. If each concurrent process can have 1 GiB, collection is replaced with a
 * memory limit.
 */
function garbageCollectorSettings(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const share = availableMemory() / 2 / availableParallelism();
  if (environment.GOGC || environment.GOMEMLIMIT || share < 1024 ** 3) return {};
  return { GOGC: "off", GOMEMLIMIT: `${Math.floor(share)}` };
}

async function buildOne(context: ToolContext, build: GoBuild, bin: string): Promise<void> {
  const env = goEnvironment(context.home, context.environment);
  if (build.cgo) env.CGO_ENABLED = "1";
  await mkdir(env.GOTMPDIR as string, { recursive: true });
  const options = { env, cwd: join(context.sources, build.module), signal: context.signal };
  const { flags, work } = await prepareBuild(context, build, options);
  const task = `build ${build.output}`;
  const args = ["build", "-v", ...flags, "-ldflags", linkerFlags(build).join(" "), "-o", join(bin, build.output)];
  const onLine = (line: string, stream: string) => {
    const step = stream === "stderr" ? work.startPackage(line) : undefined;
    if (step !== undefined) context.progress.update(task, step);
  };
  const compile = () => run("go", [...args, build.package], { ...options, onLine });
  await runTask(context.progress, task, compile, { total: work.size, unit: "packages" }).catch((error: Error) =>
    failBuild(context, build, error),
  );
  for (const link of build.links ?? []) await symlink(build.output, join(bin, link));
}

/** Returns the compiler flags of a build. Debug information is omitted, which cuts compile time by a seventh. */
export function compilerFlags({ tags = [], inlined }: Pick<GoBuild, "tags" | "inlined">): string[] {
  const packages = inlined?.map((pattern) => `-gcflags=${pattern}=-dwarf=false`) ?? [];
  const others = inlined === undefined ? "-dwarf=false" : "-dwarf=false -l";
  return [`-gcflags=all=${others}`, ...packages, ...(tags.length === 0 ? [] : ["-tags", tags.join(" ")])];
}

/** Downloads missing modules and determines which packages must be compiled. */
async function prepareBuild(
  context: ToolContext,
  build: GoBuild,
  options: ExecOptions & { readonly cwd: string },
): Promise<{ flags: readonly string[]; work: CompileTracker }> {
  const task = `Go modules of ${build.output}`;
  const flags = compilerFlags(build);
  let done = 0;
  const onLine = (line: string) => {
    const module = /^go: downloading (\S+)/.exec(line)?.[1];
    if (module !== undefined) context.progress.update(task, { done: ++done, unit: "modules", detail: module });
  };
  const prepare = async () => {
    if (build.standIns !== undefined) {
      const folders = { from: join(context.sources, "toolchain/stand-ins"), to: join(context.home.go, "stand-ins") };
      flags.push(await applySubstitutes(build.standIns, folders, options));
      await applyEdits(build.edits ?? [], folders.to);
    }
    const command = ["list", "-deps", ...flags, "-f", stalePackagesFormat, build.package];
    return { flags, work: await compileTrackerFromList(await run("go", command, { ...options, onLine })) };
  };
  const detail = () => (done === 0 ? "all present" : `${done} downloaded`);
  return await runTask(context.progress, task, prepare, { unit: "modules", detail }).catch((error: Error) =>
    failBuild(context, build, error),
  );
}

/**
 * Checks that there is enough disk space for a build. No extra space is required if the module cache already exists or
 * is user-configured.
 *
 * @throws EnvironmentError if there is too little free space
 */
export async function requireBuildSpace(
  { home, environment }: Pick<ToolContext, "home" | "environment">,
  cpuSeconds: number,
): Promise<void> {
  const isCold = (await stat(join(home.go, "mod")).catch(() => undefined)) === undefined;
  const more = isCold && !environment.GOMODCACHE ? cpuSeconds * bytesPerCpuSecond : 0;
  await requireDiskSpace(home.cache, minimumFreeBytes + more);
}

/** The version probe for the go command. */
export const goProbe = { command: ["go", "version"], pattern: /go(\d+\.\d+(?:\.\d+)?)/, min: oldestGo } as const;

const cCompilerProbe = (environment: NodeJS.ProcessEnv): VersionProbe => ({
  command: [environment.CC || "gcc", "--version"],
  pattern: /(\d+\.\d+\.\d+)/,
  min: "5.0.0",
});

/**
 * Checks that Go is available, and also a C compiler if the build uses cgo.
 *
 * @throws EnvironmentError if a compiler is missing or too old
 */
async function requireCompilers(context: ToolContext, name: string, spec: ToolSpec, tried: readonly string[]) {
  const require = async (probe: VersionProbe, fix: string): Promise<void> => {
    const environment = goEnvironment(context.home, context.environment);
    const found = await findProgram(probe, environment, { signal: context.signal });
    if (found.programs !== undefined) return;
    const why = `${name} is unavailable: ${tried.join("; ")}; and it cannot be built, because ${found.reason}.`;
    throw new EnvironmentError(why, fix);
  };
  await require(goProbe, installGoFix);
  if (!spec.build?.some(({ cgo }) => cgo)) return;
  await require(cCompilerProbe(
    context.environment,
  ), "Install a C compiler with the static C library (packages gcc and libc6-dev; gcc and glibc-static on Fedora).");
}

function failBuild({ signal }: Pick<ToolContext, "signal">, build: Pick<GoBuild, "output">, error: Error): never {
  signal?.throwIfAborted();
  const offline = /dial tcp|no such host|i\/o timeout|connection refused|proxyconnect|TLS handshake/.test(
    error.message,
  );
  throw new EnvironmentError(
    `${build.output} cannot be built: ${error.message}`,
    offline
      ? "Check that the Go module proxy can be reached (go env GOPROXY), then try again: downloaded modules are kept."
      : "Check the messages above; compiled packages are kept for the next attempt.",
    { cause: error },
  );
}
