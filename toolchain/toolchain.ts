import { delimiter, dirname, join } from "node:path";
import { EnvironmentError } from "../schema/errors.ts";
import { lookUpCacheFolder, type Manifest, type ToolSource } from "./cache.ts";
import { findOnPath } from "./find-program.ts";
import { type OrreryHome, requireDiskSpace } from "./home.ts";
import { condaClient, installFromConda } from "./install/conda.ts";
import { buildWithGo, pruneBuildCache, requireBuildSpace } from "./install/go-build.ts";
import { installFromPackages, installHint } from "./install/packages.ts";
import { installFromRelease, ReleaseUnavailable } from "./install/release.ts";
import { neededPluginTools } from "./installed-plugin.ts";
import { withLock } from "./lock.ts";
import { unreachableReason } from "./network.ts";
import { runTaskGroup, type StartTask } from "./parallel.ts";
import { silentProgress, type WorkOptions } from "./progress.ts";
import { sourceRoot } from "./source-root.ts";
import { installMethodsOf, removeSuperseded, toolCacheFolder } from "./tool-folder.ts";
import { currentPlatform, type Platform, type ToolContext, type ToolSpec, type ToolTable } from "./tool-spec.ts";
import { type ToolName, tools } from "./versions.ts";

/** The tools that are needed to start and run a local cluster. */
export const clusterTools = [
  "pause", // This is first because an image that is built concurrently contains it.
  "kubernetes",
  "coredns",
  "volume-provisioner",
  "network-policy",
  "containerd",
  "runc",
  "cni-plugins",
  "etcd",
  "iptables",
  "ipset",
  "conntrack",
  "s6",
  "iproute2",
  "util-linux",
] as const satisfies readonly ToolName[];

/** The tools that build images. */
export const imageTools = ["buildah", "busybox", "pause"] as const satisfies readonly ToolName[];

/** The tools that deploy stacks. `pulumiEnvironment` selects the Kubernetes plugin separately. */
export const pulumiTools = ["pulumi"] as const satisfies readonly ToolName[];

/** A resolved tool, with its source, version and location. */
export interface ToolEntry {
  readonly name: string;
  readonly source: ToolSource;
  /** The method that installed the tool into the cache. It is absent for a copy on PATH. */
  readonly origin?: Manifest["source"];
  readonly version: string;
  /** The folder that contains the tool's programs. */
  readonly path: string;
  /** The absolute path of each program. */
  readonly programs: Readonly<Record<string, string>>;
}

/** A set of resolved tools that are ready to run. */
export interface Tools {
  /**
   * Returns the absolute path of a program, or of a tool's program folder (such as `cni-plugins`).
   *
   * @throws Error if the name is not among the resolved tools
   */
  path(name: string): string;
  /**
   * A `PATH` that includes every resolved tool, with cached tools before the user's entries. Merge it over
   * `process.env`.
   */
  readonly env: { readonly PATH: string };
  readonly entries: readonly ToolEntry[];
}

/** The options of {@link resolveTools}. */
export interface ResolveOptions extends WorkOptions {
  /** The user's environment, including PATH and the Go and proxy settings. The default is `process.env`. */
  readonly environment?: NodeJS.ProcessEnv;
  /** A replacement for the project's tool table, for tests. */
  readonly table?: ToolTable;
  readonly platform?: Platform;
  /** The root folder of the Go modules. The default is the project root. */
  readonly sources?: string;
}

interface Context extends ToolContext {
  readonly table: ToolTable;
}

const contextOf = (home: OrreryHome, options: ResolveOptions): Context => ({
  home,
  progress: options.progress ?? silentProgress,
  signal: options.signal,
  environment: options.environment ?? process.env,
  table: options.table ?? tools,
  platform: options.platform ?? currentPlatform(),
  sources: options.sources ?? sourceRoot,
});

/**
 * Finds or installs each tool. The sources are tried in this order: cache (verified by SHA-256), PATH (version
 * checked), official release, conda-forge, Go build, and distribution packages (unpacked, never installed system-wide).
 * Several processes can call this concurrently, and interrupted work is resumed.
 *
 * @throws EnvironmentError for the first unavailable tool, listing the sources tried and what to install
 */
export async function resolveTools(
  home: OrreryHome,
  names: readonly ToolName[],
  options: ResolveOptions = {},
): Promise<Tools> {
  return await runTaskGroup(options.signal, async (start) => {
    const tools = await startResolvingTools(home, names, options, start);
    return await tools(names);
  });
}

/**
 * Looks up tools and starts installing the missing ones. Downloads, builds and package installations run as three
 * concurrent queues, each in the order of `names`.
 *
 * @returns a function that waits for a subset of the tools
 */
export async function startResolvingTools(
  home: OrreryHome,
  names: readonly string[],
  options: ResolveOptions,
  start: StartTask,
): Promise<(names: readonly string[]) => Promise<Tools>> {
  const context = contextOf(home, options);
  await home.prepare();
  const wanted = [...new Set(names)];
  const existing = await Promise.all(wanted.map((name) => findTool(context, name, specOf(context, name))));
  const entries = new Map(wanted.map((name, index) => [name, Promise.resolve(existing[index])]));
  const missing = wanted.filter((_name, index) => existing[index] === undefined);
  const built = await toolsToBuild(context, missing);
  await announceBuilds(context, built);
  // Package-only tools go first. If apt is missing, the user then learns this before installing the other tools by
  // hand.
  const isOnlyPackaged = (name: string) => Number(specOf(context, name).neverFromPath === true);
  const packaged = missing
    .filter((name) => specOf(context, name).packages !== undefined)
    .sort((one, other) => isOnlyPackaged(other) - isOnlyPackaged(one));
  const downloaded = missing.filter((name) => !built.includes(name) && !packaged.includes(name));
  for (const lane of [packaged, built, downloaded]) {
    let before: Promise<unknown> = Promise.resolve();
    for (const name of lane) {
      const turn = before;
      const entry = start(async (signal) => {
        await turn;
        return await installTool({ ...context, signal }, name, specOf(context, name));
      });
      entries.set(name, entry);
      before = entry;
    }
  }
  if (built.length > 0) {
    start(async () => {
      await Promise.all(entries.values());
      await pruneGoCachesIfDone(home, context);
    });
  }
  return async (some) => {
    const installed = await Promise.all([...new Set(some)].map((name) => entries.get(name)));
    return toolsOf(
      installed.flatMap((entry) => entry ?? []),
      context,
    );
  };
}

/**
 * Returns the tools that must be built from source, because neither a release nor a conda-forge package is available.
 */
async function toolsToBuild(context: Context, names: readonly string[]): Promise<string[]> {
  const { platform, environment } = context;
  const results = names.map(async (name) => {
    const { build, release, condaForge } = specOf(context, name);
    if (build === undefined) return [];
    if (release?.[0] !== undefined && (await unreachableReason(new URL(release[0].url).origin)) === undefined)
      return [];
    if (condaForge !== undefined && (await condaClient(platform, environment)) !== undefined) return [];
    return [name];
  });
  return (await Promise.all(results)).flat();
}

/**
 * Announces long builds and checks the disk space for them. The announcement has no estimate, because downloads, disks
 * and concurrent builds change the time severalfold. Each build estimates its remaining time from its measured speed.
 */
async function announceBuilds(context: Context, names: readonly string[]): Promise<void> {
  if (names.length === 0) return;
  const builds = names.flatMap((name) => specOf(context, name).build ?? []);
  const afterOthers = builds.reduce((sum, build) => sum + (build.cpuSeconds ?? 0), 0);
  const cpuSeconds = Math.max(afterOthers, ...builds.map((build) => build.cpuSecondsAlone ?? 0));
  await requireBuildSpace(context, cpuSeconds);
  if (cpuSeconds < 10) return;
  context.progress.note(`building from source, once; each build reports its progress: ${names.join(", ")}`);
}

/** Finds a tool without writing files or using the network. Returns `undefined` if the tool must be installed. */
export async function locateTool(
  home: OrreryHome,
  name: string,
  options: ResolveOptions = {},
): Promise<ToolEntry | undefined> {
  const context = contextOf(home, { ...options, progress: silentProgress });
  const spec = specOf(context, name);
  return (await fromCache(context, name, spec, { readOnly: true })) ?? (await onPath(context, name, spec));
}

async function findTool(context: Context, name: string, spec: ToolSpec): Promise<ToolEntry | undefined> {
  requirePlatform(context, name, spec);
  return (await fromCache(context, name, spec)) ?? (await onPath(context, name, spec));
}

async function installTool(context: Context, name: string, spec: ToolSpec): Promise<ToolEntry> {
  const lock = join(context.home.locks, name);
  const onWait = (holder: string) => context.progress.note(`${name}: waiting for ${holder}, which is installing it`);
  return await withLock(
    lock,
    async () => {
      const cached = await fromCache(context, name, spec, { isQuiet: true });
      if (cached !== undefined) return cached;
      await requireDiskSpace(context.home.cache);
      return await installWhileLocked(context, name, spec);
    },
    { signal: context.signal, onWait },
  );
}

const installers = {
  release: installFromRelease,
  "conda-forge": installFromConda,
  build: buildWithGo,
  package: installFromPackages,
} as const;

async function installWhileLocked(context: Context, name: string, spec: ToolSpec): Promise<ToolEntry> {
  const onPath = await findOnPath(spec, context.environment, { signal: context.signal });
  const tried = [`not in the cache ${context.home.tools}`, onPath.reason ?? "on PATH"];
  for (const source of installMethodsOf(spec)) {
    const folder = await toolCacheFolder(context, name, spec, source);
    try {
      const manifest = await installers[source](context, name, spec, folder, tried);
      if (source === "build") await removeSuperseded(context.home, name);
      return entryOf(name, folder, manifest, source);
    } catch (error) {
      if (!(error instanceof ReleaseUnavailable)) throw error;
      tried.push(`no ${source === "release" ? "official release" : "build of conda-forge"}: ${error.message}`);
    }
  }
  throw new EnvironmentError(
    `${name} is unavailable: ${tried.join("; ")}.`,
    `Install it: ${installHint(spec.packages)}`,
  );
}

async function fromCache(
  context: Context,
  name: string,
  spec: ToolSpec,
  options: { readonly readOnly?: boolean; readonly isQuiet?: boolean } = {},
): Promise<ToolEntry | undefined> {
  for (const source of installMethodsOf(spec)) {
    const folder = await toolCacheFolder(context, name, spec, source);
    const result = await lookUpCacheFolder(folder, options);
    if (result.state === "intact") return entryOf(name, folder, result.manifest, "cache");
    // The corrupt folder is emptied later, under the tool's lock, when the tool is reinstalled.
    if (result.state === "corrupt" && options.isQuiet !== true)
      context.progress.note(`${name} in the cache is corrupt and will be reinstalled: ${result.reason}`);
  }
  return undefined;
}

async function onPath(context: Context, name: string, spec: ToolSpec): Promise<ToolEntry | undefined> {
  const result = await findOnPath(spec, context.environment, { signal: context.signal });
  if (result.programs === undefined || spec.probe === undefined) return undefined;
  const path = dirname(result.programs[spec.probe.command[0]] ?? "");
  return { name, source: "path", version: result.version, path, programs: result.programs };
}

function entryOf(name: string, folder: string, manifest: Manifest, source: ToolSource): ToolEntry {
  const programs = Object.fromEntries(
    Object.entries(manifest.programs).map(([program, path]) => [program, join(folder, path)]),
  );
  return { name, source, origin: manifest.source, version: manifest.version, path: join(folder, "bin"), programs };
}

/** Removes Go's caches once all commonly needed tools have been built. */
async function pruneGoCachesIfDone(home: OrreryHome, options: ResolveOptions): Promise<void> {
  const table: ToolTable = options.table ?? tools;
  const plugin = await neededPluginTools(home, options.environment);
  for (const name of [...pulumiTools, ...plugin, ...clusterTools]) {
    if (table[name]?.build === undefined) continue;
    if ((await locateTool(home, name, options)) === undefined) return;
  }
  const isRemoved = await pruneBuildCache(home, options.environment);
  if (isRemoved) options.progress?.note("all tools are built; their Go build cache has been removed");
}

function requirePlatform(context: Context, name: string, spec: ToolSpec): void {
  if (spec.anySystem === true || context.platform === "linux-x64" || context.platform === "linux-arm64") return;
  throw new EnvironmentError(
    `${name} is needed for a local cluster, which runs on Linux (x64, arm64); this is ${context.platform}.`,
    "Use a cluster you can reach: set orrery:context to the name of a kubeconfig context.",
  );
}

function specOf(context: Context, name: string): ToolSpec {
  const spec = context.table[name];
  if (spec === undefined)
    throw new Error(`${name} is not a known tool; known tools: ${Object.keys(context.table).join(", ")}`);
  return spec;
}

function toolsOf(entries: readonly ToolEntry[], context: Context): Tools {
  const programs = new Map<string, string>();
  for (const entry of entries) {
    if (entry.programs[entry.name] === undefined) programs.set(entry.name, entry.path);
    for (const [program, path] of Object.entries(entry.programs)) {
      if (!programs.has(program)) programs.set(program, path);
    }
  }
  // Plugin folders are kept off PATH, because they contain programs with generic names such as `bridge` and `static`.
  const ordinary = entries.filter((entry) => context.table[entry.name]?.programFolder === undefined);
  const installed = ordinary.filter((entry) => entry.source !== "path").map((entry) => entry.path);
  const found = ordinary.filter((entry) => entry.source === "path").map((entry) => entry.path);
  const userFolders = (context.environment.PATH ?? "").split(delimiter).filter((folder) => folder !== "");
  const system =
    process.platform === "win32" ? [] : ["/usr/local/sbin", "/usr/local/bin", "/usr/sbin", "/usr/bin", "/sbin", "/bin"];
  const PATH = [...new Set([...installed, ...userFolders, ...system, ...found])].join(delimiter);
  return {
    path(name) {
      const path = programs.get(name);
      if (path === undefined) throw new Error(`${name} was not resolved; there are ${[...programs.keys()].join(", ")}`);
      return path;
    },
    env: { PATH },
    entries,
  };
}
