import { copyFile, mkdir, readdir, rm, stat, utimes, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { EnvironmentError } from "../../schema/errors.ts";
import { recreateFolder } from "../cache.ts";
import { exec, run } from "../exec.ts";
import { ifMissing } from "../files.ts";
import type { OrreryHome } from "../home.ts";
import { withLock } from "../lock.ts";
import { runTask } from "../progress.ts";
import type { ToolContext } from "../tool-spec.ts";

/** The part of the tool context that is needed to download and unpack Debian packages. */
export type PackageContext = Pick<ToolContext, "home" | "progress" | "signal">;

/** The apt hooks to disable, because hooks configured by the system would modify system folders. */
const hooks = [
  "APT::Update::Pre-Invoke",
  "APT::Update::Post-Invoke",
  "APT::Update::Post-Invoke-Success",
  "DPkg::Pre-Invoke",
  "DPkg::Post-Invoke",
  "DPkg::Pre-Install-Pkgs",
];
/**
 * Matches the C library packages. The C library must match this system's loader, so the installed copy is always used.
 */
const neverUnpacked = /^(libc6|libc-bin|libc6-dev|locales)_/;

/** Returns true if this system has apt-get and dpkg-deb. */
export async function hasApt(): Promise<boolean> {
  const runs = async (name: string) => (await ifMissing(exec(name, ["--version"]), undefined))?.code === 0;
  return (await runs("apt-get")) && (await runs("dpkg-deb"));
}

/**
 * Returns an apt configuration that writes all files below `root`: lists, archives, logs, locks and a copy of the dpkg
 * status. apt reads it after the system configuration, so the system's sources, keys and proxies still apply.
 *
 * @param indexTargets The unneeded indexes (icons, file lists) that apt would otherwise download
 */
export function aptConfiguration(root: string, indexTargets: readonly string[]): string {
  return [
    ...hooks.map((hook) => `#clear ${hook};`),
    `Dir::State "${root}/state";`,
    `Dir::State::lists "lists";`,
    // apt locks the folder of the status file, so using a copy keeps that lock private too.
    `Dir::State::status "${root}/state/status";`,
    `Dir::State::extended_states "${root}/state/extended_states";`,
    `Dir::Cache "${root}/cache";`,
    `Dir::Cache::archives "archives";`,
    `Dir::Cache::pkgcache "pkgcache.bin";`,
    `Dir::Cache::srcpkgcache "srcpkgcache.bin";`,
    `Dir::Log "${root}/log";`,
    // apt's sandbox user cannot access a home folder. Package signatures still protect the downloads.
    `APT::Sandbox::User "root";`,
    `APT::Update::Error-Mode "any";`,
    `Acquire::Languages "none";`,
    `Acquire::Retries "2";`,
    `Acquire::http::Timeout "15";`,
    `Acquire::https::Timeout "15";`,
    ...indexTargets.map((target) => `Acquire::IndexTargets::deb::${target}::DefaultEnabled "false";`),
    "",
  ].join("\n");
}

/**
 * Selects the dependencies to download with packages: none (`alone`), those that this system lacks (`missing`), or all
 * of them (`complete`).
 */
type DependencyMode = "alone" | "missing" | "complete";

/**
 * Downloads packages and the selected dependencies without installing them.
 *
 * @param use Processes the archives, which are deleted afterward
 * @throws EnvironmentError if the packages cannot be downloaded
 */
export async function downloadPackages<Result>(
  context: PackageContext,
  names: readonly string[],
  dependencies: DependencyMode,
  use: (archives: readonly string[]) => Promise<Result>,
): Promise<Result> {
  const { home, progress, signal } = context;
  const onWait = (holder: string) => progress.note(`waiting for ${holder}, which is unpacking packages`);
  const fetchAndUse = async () => {
    const result = await use(await downloadWhileLocked(context, names, dependencies));
    await rm(join(home.apt, "cache/archives"), { recursive: true });
    return result;
  };
  return await withLock(join(home.locks, "apt"), fetchAndUse, { signal, onWait });
}

/**
 * apt's errors for failed sources, by Orrery home. An entry also records that this process has already updated the
 * package lists.
 */
const fetchedLists = new Map<string, string>();

/** Implements {@link downloadPackages}. The caller must hold the apt lock. */
async function downloadWhileLocked(
  context: PackageContext,
  names: readonly string[],
  dependencies: DependencyMode,
): Promise<string[]> {
  const { home, signal } = context;
  const config = await prepareApt(home);
  const problem = fetchedLists.get(home.apt) ?? (await updateLists(context, config));
  fetchedLists.set(home.apt, problem);
  return await fetchArchives(context, config, names, dependencies).catch((error: unknown) => {
    signal?.throwIfAborted();
    throw packagesUnavailableError(names, error, problem);
  });
}

/** Unpacks archives into a folder. Skips the C library unless `withCLibrary` is set. */
export async function unpackArchives(
  archives: readonly string[],
  folder: string,
  options: { readonly signal?: AbortSignal | undefined; readonly withCLibrary?: boolean } = {},
): Promise<void> {
  for (const archive of archives) {
    const name = archive.slice(archive.lastIndexOf("/") + 1);
    if (options.withCLibrary !== true && neverUnpacked.test(name)) continue;
    await run("dpkg-deb", ["-x", archive, folder], { signal: options.signal });
  }
}

/** The path of an empty dpkg status file, which makes apt assume that no packages are installed. */
const emptyStatusFile = "state/no-packages";

async function prepareApt(home: OrreryHome): Promise<string> {
  for (const folder of ["state/lists/partial", "cache", "log"]) {
    await mkdir(join(home.apt, folder), { recursive: true });
  }
  const status = join(home.apt, "state/status");
  await copyFile("/var/lib/dpkg/status", status);
  const { atime, mtime } = await stat("/var/lib/dpkg/status");
  await utimes(status, atime, mtime); // apt would discard its cache if the modification time differed.
  const dump = await run("apt-config", ["dump", "--format", "%F%n", "Acquire::IndexTargets::deb"]);
  const targets = new Set<string>();
  for (const line of dump.split("\n")) {
    const target = line.split("::")[3];
    if (target !== undefined && target !== "" && target !== "Packages" && target !== "Translations")
      targets.add(target);
  }
  await writeFile(join(home.apt, emptyStatusFile), "");
  const config = join(home.apt, "apt.conf");
  await writeFile(config, aptConfiguration(home.apt, [...targets]));
  return config;
}

/**
 * Updates the package lists. A failed source is not an error yet, because it matters only if it has the requested
 * packages.
 *
 * @returns apt's error output for the failed sources
 */
async function updateLists({ progress, signal }: PackageContext, config: string): Promise<string> {
  const task = "package lists";
  progress.start(task);
  const { code, stderr } = await exec("apt-get", ["-c", config, "-q", "update"], { env: aptEnvironment(), signal });
  const problem = code === 0 ? "" : stderr.trim();
  progress.done(task, problem || undefined);
  return problem;
}

async function fetchArchives(
  { home, progress, signal }: PackageContext,
  config: string,
  names: readonly string[],
  dependencies: DependencyMode,
): Promise<string[]> {
  const archives = join(home.apt, "cache/archives");
  await recreateFolder(archives); // After the download, the folder contains exactly the archives that apt selected.
  await mkdir(join(archives, "partial"));
  const task = `packages ${names.join(", ")}`;
  let done = 0;
  let hasPlan = false;
  const onLine = (line: string) => {
    hasPlan ||= /^(Get|Ign|Err):/.test(line);
    if (line.startsWith("Get:")) progress.update(task, { done: ++done, unit: "packages", detail: line });
  };
  const options = { env: aptEnvironment(), signal, cwd: archives, onLine };
  const fetch = async () => {
    if (dependencies !== "alone") {
      const bare = dependencies === "complete" ? ["-o", `Dir::State::status=${join(home.apt, emptyStatusFile)}`] : [];
      const install = ["-q", "-y", "--no-install-recommends", "--download-only", ...bare, "install", ...names];
      const { code, stderr } = await exec("apt-get", ["-c", config, ...install], options);
      if (code !== 0 && hasPlan) throw new Error(`apt-get exited with ${code}: ${stderr.trim()}`);
    }
    // Packages that are already installed, or that conflict with installed ones, are downloaded without their
    // dependencies.
    const present = (await readdir(archives)).map(packageOf);
    const missing = names.filter((name) => !present.includes(name));
    if (missing.length > 0) await run("apt-get", ["-c", config, "-q", "download", ...missing], options);
    return (await readdir(archives)).filter((file) => file.endsWith(".deb"));
  };
  const detail = (files: readonly string[]) => `${files.length} packages`;
  const files = await runTask(progress, task, fetch, { unit: "packages", detail });
  return files.map((file) => join(archives, file));
}

function packageOf(file: string): string {
  return file.slice(0, file.indexOf("_"));
}

function aptEnvironment(): NodeJS.ProcessEnv {
  return { ...process.env, LC_ALL: "C", DEBIAN_FRONTEND: "noninteractive" };
}

/**
 * Returns the error for packages that cannot be downloaded.
 *
 * @param problem apt's error output from updating the package lists
 */
function packagesUnavailableError(names: readonly string[], cause: unknown, problem: string): EnvironmentError {
  const what = `The packages ${names.join(", ")} cannot be downloaded: ${(cause as Error).message}`;
  const offered = `Check that the distribution offers them (apt-cache policy ${names.join(" ")}), or install them yourself.`;
  const updated = "Check that `apt-get update` works on this machine (network, proxy, sources), then try again.";
  return problem === ""
    ? new EnvironmentError(what, offered, { cause })
    : new EnvironmentError(`${what}\n${problem}`, updated, { cause });
}
