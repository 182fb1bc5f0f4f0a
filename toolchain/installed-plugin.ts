import { readdir } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, join } from "node:path";
import semver from "semver";
import { isExecutable } from "./find-program.ts";
import type { OrreryHome } from "./home.ts";
import { isVersionInRange, type VersionRange } from "./version-range.ts";

export interface Plugin {
  /** The absolute path of the Kubernetes plugin executable. */
  readonly pluginPath: string;
  /** A short description of the plugin's version or origin. */
  readonly pluginText: string;
}

export const pluginExecutable = "pulumi-resource-kubernetes";
/** The accepted versions of an installed plugin. The minimum is the version that Orrery builds from source. */
const acceptedPluginVersions: VersionRange = { min: "4.25.0", below: "5.0.0" };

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

/** Returns the name of the tool that provides the Kubernetes plugin, or no name if a plugin is already installed. */
export async function neededPluginTools(home: OrreryHome, environment?: NodeJS.ProcessEnv): Promise<string[]> {
  return (await installedKubernetesPlugin(home, environment)) === undefined ? ["kubernetes-plugin"] : [];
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
