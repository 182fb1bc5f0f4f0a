import { existsSync } from "node:fs";
import { mkdir, rename, rm, stat, symlink } from "node:fs/promises";
import { availableParallelism, homedir } from "node:os";
import { join } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import { type Manifest, makeFolder } from "../cache.ts";
import { type ExecOptions, run } from "../exec.ts";
import { ifMissing } from "../files.ts";
import { findProgram } from "../find-program.ts";
import type { OrreryHome } from "../home.ts";
import { minimumFreeBytes, requireDiskSpace } from "../home.ts";
import { withLock } from "../lock.ts";
import { runTask } from "../progress.ts";
import { type GoBuild, linkerFlags, type ToolContext, type ToolSpec, type VersionProbe } from "../tool-spec.ts";
import { type CompileWork, compileWork, staleFormat } from "./compile-work.ts";
import { placeStandIns } from "./go-substitutes.ts";

/** From this version on, the Go command fetches the version that a module asks for. */
export const oldestGo = "1.21";

const installGo = `Install Go ${oldestGo} or later (https://go.dev/dl, or the package golang-go where it is new enough) and put it on PATH.`;

/** Go's caches grow by about this much for a second of compiling. */
const bytesPerCpuSecond = 7_000_000;

/**
 * Builds a tool with the Go compiler on PATH; module downloads are checked against go.sum. Builds of all processes
 * that share the cache run one after the other. What an interrupted build has compiled is not compiled again.
 *
 * @param tried the ways that failed before, for the error
 * @throws EnvironmentError when Go is missing or too old, or the build fails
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
  return await withLock(
    join(context.home.locks, "go-build"),
    async () => {
      const origin = { name, version: spec.version, source: "build", verified: "go.sum" } as const;
      return await makeFolder(folder, spec, origin, async (bin) => {
        for (const build of spec.build ?? []) await buildOne(context, build, bin);
      });
    },
    { signal: context.signal, onWait },
  );
}

/**
 * Runs a script that builds a program from the module proxy into a folder, with the caches of the other Go builds.
 *
 * @param program `<package>@<version>`
 * @throws EnvironmentError when Go is missing or too old, or the build fails
 */
export async function runGoInstall(
  script: string,
  program: string,
  folder: string,
  { home, signal, onCompile }: Pick<ToolContext, "home" | "signal"> & { readonly onCompile?: (name: string) => void },
): Promise<void> {
  await requireGo(home, program);
  await requireBuildSpace({ home, environment: process.env }, 300);
  const env = goEnvironment(home, process.env);
  const onLine = (line: string) => /^(go: downloading .+|\S+)$/.test(line) && onCompile?.(line);
  const build = async () => {
    await mkdir(env.GOTMPDIR as string, { recursive: true });
    await run("sh", [script, program, folder], { env, signal, onLine });
  };
  await withLock(join(home.locks, "go-build"), build, { signal }).catch((error: Error) =>
    failBuild({ signal }, { output: program }, error),
  );
}

/** @throws EnvironmentError when Go is missing or too old to build a program */
export async function requireGo(home: OrreryHome, program: string): Promise<void> {
  const found = await findProgram(goProbe, goEnvironment(home, process.env), {});
  if (found.programs !== undefined) return;
  throw new EnvironmentError(`${program} cannot be built, because ${found.reason}.`, `${installGo} Or start Docker.`);
}

/**
 * Removes Go's caches below `ORRERY_CACHE`, which are needed only while something is still to be built. Caches the
 * user chose are left alone.
 *
 * @returns true when there were any
 */
export async function pruneBuildCache(
  home: OrreryHome,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<boolean> {
  return await withLock(join(home.locks, "go-build"), async () => {
    let found = false;
    for (const [variable, folder] of [
      ["GOCACHE", "build"],
      ["GOMODCACHE", "mod"],
    ] as const) {
      if (environment[variable] !== undefined && environment[variable] !== "") continue;
      const path = join(home.go, folder);
      const discarded = `${path}.discarded`;
      await rm(discarded, { recursive: true, force: true });
      await ifMissing(rename(path, discarded), undefined); // a Go command of somebody else may be writing there
      if (!existsSync(discarded)) continue;
      found = true;
      await run("rm", ["-rf", discarded]); // for a hundred thousand files it takes less than half of the time that Node.js takes
    }
    return found;
  });
}

/** Environment of the Go command: nothing it writes lies outside the cache, unless the user has said where. */
export function goEnvironment(home: OrreryHome, environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const user = environment.HOME ?? homedir();
  const config = environment.XDG_CONFIG_HOME ?? join(user, ".config");
  return {
    ...environment,
    CGO_ENABLED: "0",
    GOFLAGS: "-mod=readonly -trimpath -buildvcs=false -modcacherw",
    GOWORK: "off",
    GOTOOLCHAIN: "auto", // an older Go fetches the one that a module asks for
    GOPATH: join(home.go, "path"),
    GOCACHE: environment.GOCACHE || join(home.go, "build"),
    GOMODCACHE: environment.GOMODCACHE || join(home.go, "mod"),
    GOTMPDIR: join(home.go, "tmp"),
    ...collectorSettings(environment),
    // Go counts its own use below the configuration folder; the user's settings are still read from where they are.
    GOENV: environment.GOENV || join(config, "go", "env"),
    XDG_CONFIG_HOME: join(home.go, "config"),
  };
}

/**
 * A compiler lives for seconds at most and is started thousands of times: collecting garbage costs it a fifth of its
 * time. It goes without where each of those that run side by side can have a gibibyte, and may take no more than its
 * share.
 */
function collectorSettings(environment: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  const share = process.availableMemory() / 2 / availableParallelism();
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
    const step = stream === "stderr" ? work.begins(line) : undefined;
    if (step !== undefined) context.progress.update(task, step);
  };
  const compile = () => run("go", [...args, build.package], { ...options, onLine });
  await runTask(context.progress, task, compile, { total: work.size, unit: "packages" }).catch((error: Error) =>
    failBuild(context, build, error),
  );
  for (const link of build.links ?? []) await symlink(build.output, join(bin, link));
}

/** Nobody debugs these programs: without the descriptions for debuggers, compiling takes a seventh less. */
export function compilerFlags({ tags = [], inlined }: Pick<GoBuild, "tags" | "inlined">): string[] {
  const packages = inlined?.map((pattern) => `-gcflags=${pattern}=-dwarf=false`) ?? [];
  const others = inlined === undefined ? "-dwarf=false" : "-dwarf=false -l";
  return [`-gcflags=all=${others}`, ...packages, ...(tags.length === 0 ? [] : ["-tags", tags.join(" ")])];
}

/** Downloads the modules that are missing, and finds out what has to be compiled. */
async function prepareBuild(
  context: ToolContext,
  build: GoBuild,
  options: ExecOptions & { readonly cwd: string },
): Promise<{ flags: readonly string[]; work: CompileWork }> {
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
      flags.push(await placeStandIns(build.standIns, folders, options));
    }
    const command = ["list", "-deps", ...flags, "-f", staleFormat, build.package];
    return { flags, work: await compileWork(await run("go", command, { ...options, onLine })) };
  };
  const detail = () => (done === 0 ? "all present" : `${done} downloaded`);
  return await runTask(context.progress, task, prepare, { unit: "modules", detail }).catch((error: Error) =>
    failBuild(context, build, error),
  );
}

/**
 * Asks for room for what is about to be compiled. Caches that are there have most of it; those of the user are where the
 * user wants them.
 *
 * @throws EnvironmentError when the disk has less
 */
export async function requireBuildSpace(
  { home, environment }: Pick<ToolContext, "home" | "environment">,
  cpuSeconds: number,
): Promise<void> {
  const isCold = (await stat(join(home.go, "mod")).catch(() => undefined)) === undefined;
  const more = isCold && !environment.GOMODCACHE ? cpuSeconds * bytesPerCpuSecond : 0;
  await requireDiskSpace(home.cache, minimumFreeBytes + more);
}

/** Asks for the version of the Go command. */
export const goProbe = { command: ["go", "version"], pattern: /go(\d+\.\d+(?:\.\d+)?)/, min: oldestGo } as const;

/** @throws EnvironmentError when a compiler is missing or too old */
async function requireCompilers(context: ToolContext, name: string, spec: ToolSpec, tried: readonly string[]) {
  const require = async (probe: VersionProbe, fix: string): Promise<void> => {
    const environment = goEnvironment(context.home, context.environment);
    const found = await findProgram(probe, environment, { signal: context.signal });
    if (found.programs !== undefined) return;
    const why = `${name} is unavailable: ${tried.join("; ")}; and it cannot be built, because ${found.reason}.`;
    throw new EnvironmentError(why, fix);
  };
  await require(goProbe, installGo);
  if (!spec.build?.some(({ cgo }) => cgo)) return;
  await require({
    command: [context.environment.CC || "gcc", "--version"],
    pattern: /(\d+\.\d+\.\d+)/,
    min: "5.0.0",
  }, "Install a C compiler with the static C library (packages gcc and libc6-dev; gcc and glibc-static on Fedora).");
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
