import { access, readFile } from "node:fs/promises";
import { join } from "node:path";
import type { ImageArchive } from "../images/archive.ts";
import type { ImageName } from "../images/table.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { prepareDockerNodes } from "../targets/docker-nodes.ts";
import { buildImagesLocally, planImages, requireImages } from "../targets/images.ts";
import { ensureIngress } from "../targets/ingress.ts";
import { kubeConfigOf, serverVersion } from "../targets/kube-client.ts";
import type { PrepareContext, TargetModule, TargetSettings } from "../targets/module.ts";
import { requireMatchingOptions } from "../targets/options.ts";
import { dockerEngine } from "../toolchain/docker-engine.ts";
import { ifMissing } from "../toolchain/files.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { withLock } from "../toolchain/lock.ts";
import { resolveTools, type ToolEntry } from "../toolchain/toolchain.ts";
import { createCluster, exportKubeconfig, type KindContext, kindState, loadImages } from "./cluster.ts";
import { optionsFromKindConfig } from "./config.ts";
import { kindPreflight } from "./doctor.ts";
import { type KindOptions, kindOptions, kindOptionsOf, usesDefaultNodeImage } from "./options.ts";
import { connectionOf, kindConfig } from "./paths.ts";

/**
 * The CLI side of the `kind` target. It creates the cluster in the user's Docker if necessary, and builds and loads the
 * experiment's images.
 */
export const kindModule: TargetModule = {
  takesImages: true,
  options: kindOptions,
  managesContext: true,
  complete: (settings) => settings,
  find: async (settings) => {
    const { cluster } = kindOptionsOf(settings);
    await dockerEngine();
    if ((await kindState(cluster)).state !== "running") return undefined;
    const connection = connectionOf(OrreryHome.fromEnvironment(), cluster);
    return await access(connection.kubeconfig).then(
      () => connection,
      () => undefined,
    );
  },
  prepare: async (settings, { images: names, references, hasPages }, preparing) => {
    const options = kindOptionsOf(settings);
    const wanted = hasPages ? [...names, "ingress"] : names;
    const { build, pull } = await planImages(settings, wanted, preparing.progress);
    const docker = await dockerEngine({ signal: preparing.signal });
    const { context, entries } = await kindContext(preparing);
    await withLock(
      join(context.home.locks, `kind-${options.cluster}`),
      () => ensureClusterRunning(context, options, settings.options),
      preparing,
    );
    const connection = connectionOf(context.home, options.cluster);
    const config = kubeConfigOf(connection);
    const server = await serverVersion(config);
    const load = (image: ImageArchive) => loadIntoNodes(context, options.cluster, [image]);
    await prepareDockerNodes({ config, home: context.home, load }, { pull, references }, preparing);
    const built = await buildAndLoadImages(context, options.cluster, build);
    if (hasPages) {
      const images = await requireImages(kindModule, settings, ["ingress"], context.home);
      // The node with this label is the one whose ports kind can map to the host.
      await ensureIngress(config, { image: images("ingress"), nodeSelector: { "ingress-ready": "true" } }, context);
    }
    const tools = [...entries, ...built.tools].map((entry) => [entry.name, `${entry.version} (${entry.source})`]);
    return {
      connection,
      networkPolicyEnforced: await enforcesPolicies(context.home, options.cluster),
      versions: { ...Object.fromEntries(tools), docker: docker.version, "kubernetes of kind": server },
      afterwards: `the kind cluster ${options.cluster} keeps running to speed up the next run; \`npx orrery kind down\` deletes it`,
    };
  },
  load: async (settings, names, preparing) => {
    const { cluster } = kindOptionsOf(settings);
    await dockerEngine({ signal: preparing.signal });
    const { state } = await kindState(cluster, preparing);
    if (state !== "running") {
      throw new EnvironmentError(
        `The kind cluster ${cluster} is ${state === "broken" ? "in a bad state" : "absent"}.`,
        "`npx orrery up <experiment> --target kind` creates it; `npx orrery kind status` shows details.",
      );
    }
    const { context } = await kindContext(preparing);
    return (await buildAndLoadImages(context, cluster, names)).images;
  },
  preflight: kindPreflight,
};

/** Finds or installs the kind executable, and returns the context for running it. */
export async function kindContext({
  progress,
  signal,
}: PrepareContext): Promise<{ context: KindContext; entries: readonly ToolEntry[] }> {
  const home = OrreryHome.fromEnvironment();
  const tools = await resolveTools(home, ["kind"], { progress, signal });
  return { context: { home, kind: tools.path("kind"), progress, signal }, entries: tools.entries };
}

async function ensureClusterRunning(
  context: KindContext,
  options: KindOptions,
  given: TargetSettings["options"],
): Promise<void> {
  const found = await kindState(options.cluster, context);
  if (found.state === "broken") {
    throw new EnvironmentError(
      `The kind cluster ${options.cluster} is in a bad state: ${found.detail}.`,
      "Start its containers (docker start <name>), or remove it with `npx orrery kind down`; then try again.",
    );
  }
  if (found.state === "running") {
    await requireRequestedOptions(context.home, options.cluster, given);
    await exportKubeconfig(context, options.cluster);
  } else {
    if (given["node-image"] === "built") {
      context.progress?.note(`Orrery no longer builds kind node images; pulling ${options["node-image"]}`);
    }
    await createCluster(context, options);
  }
}

/**
 * Returns the options that a cluster was created with. The result is empty if it was not created from this Orrery home.
 */
async function readCreationOptions(home: OrreryHome, cluster: string): Promise<Readonly<Record<string, string>>> {
  const config = await ifMissing(readFile(kindConfig(home, cluster), "utf8"), undefined);
  return config === undefined ? {} : optionsFromKindConfig(JSON.parse(config));
}

/**
 * Returns true if the cluster uses an official node image, whose network plugin enforces NetworkPolicies since kind
 * 0.24.
 */
async function enforcesPolicies(home: OrreryHome, cluster: string): Promise<boolean> {
  return /^(docker\.io\/)?kindest\/node:/.test((await readCreationOptions(home, cluster))["node-image"] ?? "");
}

/** Checks that an existing cluster matches the requested options, because its nodes and ports cannot be changed. */
async function requireRequestedOptions(
  home: OrreryHome,
  cluster: string,
  given: TargetSettings["options"],
): Promise<void> {
  const creationOptions = await readCreationOptions(home, cluster);
  const { "node-image": image = "auto", ...others } = given;
  const requested = usesDefaultNodeImage(image) ? others : given;
  const fix =
    "Remove it with `npx orrery kind down`, or name another: --target-option cluster=<name>. To use it as it is, pass options that match it.";
  requireMatchingOptions(`The kind cluster ${cluster}`, creationOptions, requested, fix);
}

async function buildAndLoadImages(context: KindContext, cluster: string, names: readonly ImageName[]) {
  const built = await buildImagesLocally(names, context, context.home);
  await loadIntoNodes(context, cluster, built.images);
  return built;
}

async function loadIntoNodes(context: KindContext, cluster: string, images: readonly ImageArchive[]): Promise<void> {
  const found = await kindState(cluster, context);
  await loadImages(context, cluster, found.state === "running" ? found.nodes : [], images);
}
