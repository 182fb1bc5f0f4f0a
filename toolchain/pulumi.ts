import { mkdir, readdir } from "node:fs/promises";
import { homedir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { isExecutable } from "./find-program.ts";
import type { OrreryHome } from "./home.ts";
import { besideProxy } from "./proxy.ts";
import { pruneWhenComplete, type ResolveOptions, resolveTools, type Tools } from "./toolchain.ts";
import { compareVersions, isAccepted, type VersionRange } from "./version-range.ts";

/** Everything `pulumi` needs to act on the stacks of one home. */
export interface PulumiEnvironment {
  /** Variables to merge over `process.env`, PATH included. */
  readonly env: Readonly<Record<string, string>>;
  /** Absolute path of the Kubernetes plugin's program. */
  readonly pluginPath: string;
  /** The plugin's version or origin, in a few words. */
  readonly pluginText: string;
}

type Plugin = Pick<PulumiEnvironment, "pluginPath" | "pluginText">;

const program = "pulumi-resource-kubernetes";
/** Installed plugins are used from the version on that is built here. */
const accepted: VersionRange = { min: "4.25.0", below: "5.0.0" };

/** Address of Pulumi's backend with the stacks of a home. */
export const backendUrl = (home: OrreryHome, environment: NodeJS.ProcessEnv = process.env): string =>
  environment.ORRERY_BACKEND_URL || `file://${home.state}`;

/**
 * Sets Pulumi up for a home: backend in a folder or at `ORRERY_BACKEND_URL`, passphrase file, and the Kubernetes plugin.
 * The plugin comes from this machine, else from Pulumi's release, else from its Go module. It goes on PATH, where Pulumi
 * takes it in any version: a stack asks for the one it was deployed with.
 *
 * `PULUMI_CONFIG_PASSPHRASE` is taken out of the environment: Pulumi would read it, even empty, in place of the file.
 *
 * @param tools Result of `resolveTools` with `pulumiTools`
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
    ...besideProxy(environment),
    PATH: [...new Set([...folders, ...tools.env.PATH.split(delimiter)])].join(delimiter),
  };
  return { env, ...plugin };
}

/** Finds or makes the Kubernetes plugin. */
export async function kubernetesPlugin(home: OrreryHome, options: ResolveOptions = {}): Promise<Plugin> {
  const installed = await installedKubernetesPlugin(home, options.environment);
  if (installed !== undefined) {
    await pruneWhenComplete(home, options, ["kubernetes-plugin"]);
    return installed;
  }
  const made = await resolveTools(home, ["kubernetes-plugin"], options);
  const isBuilt = made.entries.some(({ origin }) => origin === "build");
  return { pluginPath: made.path(program), pluginText: isBuilt ? "built from source" : "official release" };
}

/** The plugin that is on PATH or in a folder of Pulumi's; reads only. */
export async function installedKubernetesPlugin(
  home: OrreryHome,
  environment: NodeJS.ProcessEnv = process.env,
): Promise<Plugin | undefined> {
  for (const folder of (environment.PATH ?? "").split(delimiter)) {
    // In a shell with `orrery env` the one that was made here is on PATH, maybe by an earlier version.
    if (folder === "" || folder.startsWith(home.tools)) continue;
    const pluginPath = join(folder, program);
    if (await isExecutable(pluginPath)) return { pluginPath, pluginText: "on PATH" };
  }
  const standard = join(environment.HOME ?? homedir(), ".pulumi");
  const homes = [home.pulumi, environment.PULUMI_HOME || standard, standard];
  const found = (await Promise.all(homes.map((folder) => pluginsIn(join(folder, "plugins"))))).flat();
  const [newest] = found.sort((left, right) => compareVersions(right.version, left.version));
  return newest && { pluginPath: newest.path, pluginText: newest.version };
}

/** Whole plugins of accepted versions in a folder of Pulumi's. */
async function pluginsIn(folder: string): Promise<{ readonly path: string; readonly version: string }[]> {
  const names: string[] = await readdir(folder).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT" || error.code === "ENOTDIR" || error.code === "EACCES") return [];
    throw error;
  });
  const found: { path: string; version: string }[] = [];
  for (const name of names) {
    const version = /^resource-kubernetes-v(\d+\.\d+\.\d+)$/.exec(name)?.[1];
    // Pulumi leaves this file beside a folder whose download has not ended.
    if (version === undefined || !isAccepted(version, accepted) || names.includes(`${name}.partial`)) continue;
    const path = join(folder, name, program);
    if (await isExecutable(path)) found.push({ path, version });
  }
  return found;
}
