import { mkdir } from "node:fs/promises";
import { delimiter, dirname } from "node:path";
import type { OrreryHome } from "./home.ts";
import { installedKubernetesPlugin, type Plugin, pluginExecutable } from "./installed-plugin.ts";
import { noProxyEnv } from "./proxy.ts";
import { type ResolveOptions, resolveTools, type Tools } from "./toolchain.ts";

/** The environment that `pulumi` needs to manage the stacks of an Orrery home. */
export interface PulumiEnvironment extends Plugin {
  /** The variables to merge over `process.env`, including PATH. */
  readonly env: Readonly<Record<string, string>>;
}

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
  if (installed !== undefined) return installed;
  const resolved = await resolveTools(home, ["kubernetes-plugin"], options);
  const isBuilt = resolved.entries.some(({ origin }) => origin === "build");
  return {
    pluginPath: resolved.path(pluginExecutable),
    pluginText: isBuilt ? "built from source" : "official release",
  };
}
