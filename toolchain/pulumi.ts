import { mkdir, readdir } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import semver from "semver";
import { isExecutable } from "./find-program.ts";
import type { OrreryHome } from "./home.ts";
import { noProxyEnv } from "./proxy.ts";
import { pruneGoCachesIfDone, type ResolveOptions, resolveTools, type Tools } from "./toolchain.ts";
import { isVersionInRange, type VersionRange } from "./version-range.ts";

/** The environment that `pulumi` needs to manage the stacks of an Orrery home. */
export interface PulumiEnvironment {
  /** The variables to merge over `process.env`, including PATH. */
  readonly env: Readonly<Record<string, string>>;
  /** The absolute path of the Kubernetes plugin executable. */
  readonly pluginPath: string;
  /** A short description of the plugin's version or origin. */
  readonly pluginText: string;
}

type Plugin = Pick<PulumiEnvironment, "pluginPath" | "pluginText">;

const pluginExecutable = "pulumi-resource-kubernetes";
/** The accepted versions of an installed plugin. The minimum is the version that Orrery builds from source. */
const acceptedPluginVersions: VersionRange = { min: "4.25.0", below: "5.0.0" };

/** Returns the URL of the Pulumi backend that stores the stacks of an Orrery home. */
export const backendUrl = (home: OrreryHome, environment: NodeJS.ProcessEnv = process.env): string =>
  environment.ORRERY_BACKEND_URL || `file://${home.state}`;

/**
 * Sets up Pulumi for an Orrery home: the backend (a folder or `ORRERY_BACKEND_URL`), the passphrase file and the
 * Kubernetes plugin. An installed plugin is preferred, then Pulumi's release, then a build from source. The plugin is
 * put on PATH, where Pulumi accepts any version. Otherwise, a stack would require the version that it was deployed
 * with.
 *
 * `PULUMI_CONFIG_PASSPHRASE` is removed from the environment, because Pulumi would use it instead of the file even if
 * it is empty.
 *
 * @param tools The result of `resolveTools` for `pulumiTools`
 */
export async function pulumiEnvironment(
  home: OrreryHome,
  tools: Tools,
  options: ResolveOptions = {},
): Promise<PulumiEnvironment> {
  const environment = options.environment ?? process.env;
  delete environment.PULUMI_CONFIG_PASSPHRASE;
  await mkdir(home.state, { recursive: true, mode: 0o700 });
  const plugin = await kubernetesPlugin(home, options);
  const folders = [plugin.pluginPath, process.execPath, tools.path("pulumi")].map((path) => dirname(path));
  const env = {
    PULUMI_HOME: home.pulumi,
    PULUMI_BACKEND_URL: backendUrl(home, environment),
    PULUMI_CONFIG_PASSPHRASE_FILE: await home.ensurePassphrase(),
    PULUMI_SKIP_UPDATE_CHECK: "true",
    ...noProxyEnv(environment),
    PATH: [...new Set([...folders, ...tools.env.PATH.split(delimiter)])].join(delimiter),
  };
  return { env, ...plugin };
}

/** Finds or installs the Kubernetes plugin. */
export async function kubernetesPlugin(home: OrreryHome, options: ResolveOptions = {}): Promise<Plugin> {
  const installed = await installedKubernetesPlugin(home, options.environment);
  if (installed !== undefined) {
    await pruneGoCachesIfDone(home, options, ["kubernetes-plugin"]);
    return installed;
  }
  const resolved = await resolveTools(home, ["kubernetes-plugin"], options);
  const isBuilt = resolved.entries.some(({ origin }) => origin === "build");
  return {
    pluginPath: resolved.path(pluginExecutable),
    pluginText: isBuilt ? "built from source" : "official release",
  };
}

/** Returns the Kubernetes plugin on PATH or in a Pulumi plugin folder, if any. Changes nothing. */
export async function installedKubernetesPlugin(
  home: OrreryHome,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<Plugin | undefined> {
  for (const folder of (environment.PATH ?? "").split(delimiter)) {
    // Skip Orrery's cached plugin, which `orrery env` puts on PATH and which may come from an earlier version.
    if (folder === "" || folder.startsWith(home.tools)) continue;
    const pluginPath = join(folder, pluginExecutable);
    if (await isExecutable(pluginPath)) return { pluginPath, pluginText: "on PATH" };
  }
  const standard = join(environment.HOME ?? homedir(), ".pulumi");
  const homes = [home.pulumi, environment.PULUMI_HOME || standard, standard];
  const found = (await Promise.all(homes.map((folder) => pluginsIn(join(folder, "plugins"))))).flat();
  const [newest] = found.sort((left, right) => semver.rcompare(left.version, right.version));
  return newest && { pluginPath: newest.path, pluginText: newest.version };
}

/** Returns the completely downloaded plugins with an accepted version in a Pulumi plugin folder. */
async function pluginsIn(folder: string): Promise<{ readonly path: string; readonly version: string }[]> {
  const names: string[] = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR" || error.code === "EACCES") return [];
    throw error;
  });
  const found: { path: string; version: string }[] = [];
  for (const name of names) {
    const version = /^resource-kubernetes-v(\d+\.\d+\.\d+)$/.exec(name)?.[1];
    // Pulumi leaves a `.partial` file next to a folder whose download is incomplete.
    if (
      version === undefined ||
      !isVersionInRange(version, acceptedPluginVersions) ||
      names.includes(`${name}.partial`)
    )
      continue;
    const path = join(folder, name, pluginExecutable);
    if (await isExecutable(path)) found.push({ path, version });
  }
  return found;
}
