import { z } from "zod";
import type { TargetConnection } from "../components/cluster-target.ts";
import type { ImageArchive } from "../images/archive.ts";
import { buildImages, compileAhead, hasRustProgram, toolsForImages } from "../images/build.ts";
import { parseReference } from "../images/reference.ts";
import { pullImage } from "../images/registry.ts";
import type { ImageName } from "../images/table.ts";
import { versionsOf } from "../schema/actions/upgrades.ts";
import { EnvironmentError } from "../schema/errors.ts";
import { imagesNamedIn } from "../schema/images/image-references.ts";
import {
  buildImagesLocally,
  type PulledImage,
  planImages,
  prefersHostCompilers,
  requireImages,
} from "../targets/images.ts";
import { ensureIngressIfUsed } from "../targets/ingress.ts";
import { kubeConfigOf } from "../targets/kube-client.ts";
import type { PrepareContext, TargetModule, TargetSettings } from "../targets/module.ts";
import { doctor } from "../toolchain/doctor.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { neededPluginTools } from "../toolchain/installed-plugin.ts";
import { hasMemoryForTwoCompilers, runTaskGroup } from "../toolchain/parallel.ts";
import {
  clusterTools,
  imageTools,
  pulumiTools,
  resolveTools,
  startResolvingTools,
  type Tools,
} from "../toolchain/toolchain.ts";
import {
  awaitClusterStatus,
  type ClusterInfo,
  clusterStatus,
  clusterUp,
  importImages,
  listClusterImages,
} from "./cluster/index.ts";
import { requireCapableMachine, requireNamespaces } from "./cluster/requirements.ts";

/** How long commands that only locate the cluster wait for it to respond, in milliseconds. */
const findTimeoutMs = 60_000;

/**
 * The CLI side of the `local` target. It starts the embedded cluster if necessary, and imports images that are built or
 * pulled on the host.
 */
export const localModule: TargetModule = {
  takesImages: true,
  options: z.strictObject({}),
  managesContext: true,
  complete: (settings) => settings,
  find: async () => {
    if (process.platform !== "linux") return undefined;
    const cluster = await awaitClusterStatus(OrreryHome.fromEnvironment(), {}, findTimeoutMs);
    return cluster.state === "running" || cluster.state === "outdated" ? connectionOf(cluster) : undefined;
  },
  prepare: async (settings, { experiment, images: names, hasPages }, options) => {
    const home = OrreryHome.fromEnvironment();
    const { build, pull } = await planImages(settings, names, options.progress);
    // These checks run first, so that problems are reported before minutes of building.
    const hostBuilt = (await prefersHostCompilers(home, build)) ? build : [];
    await requireCapableMachine((await clusterStatus(home)).state === "running");
    const { cluster, tools } = await bringUp(home, build, hostBuilt, options);
    const named = imagesNamedIn(versionsOf(experiment)).map((reference) => ({ reference }));
    await pullAndImportImages(home, [...pull, ...named], options);
    await serveIngresses(cluster, settings, options, hasPages);
    return {
      connection: connectionOf(cluster),
      networkPolicyEnforced: true,
      versions: Object.fromEntries(tools.entries.map((entry) => [entry.name, `${entry.version} (${entry.source})`])),
      afterwards: "the local cluster keeps running to speed up the next run; `npx orrery local down` stops it",
    };
  },
  load: async (_settings, names, preparing) => {
    const home = OrreryHome.fromEnvironment();
    const cluster = await awaitClusterStatus(home, preparing);
    if (cluster.state !== "running") {
      throw new EnvironmentError(`The local cluster is ${cluster.state}.`, "Start it with `npx orrery local up`.");
    }
    await requireNamespaces();
    const { images } = await buildImagesLocally(names, preparing, home);
    await importImages(home, images, preparing);
    return images;
  },
  preflight: async () => await doctor(OrreryHome.fromEnvironment(), { target: "local" }),
};

/**
 * Installs missing tools and builds missing images in parallel, and starts the cluster as soon as its tools are
 * available.
 *
 * @param hostBuilt The images to build with the host's compilers. Docker builds the others.
 */
async function bringUp(
  home: OrreryHome,
  build: readonly ImageName[],
  hostBuilt: readonly ImageName[],
  options: PrepareContext,
): Promise<{ readonly cluster: ClusterInfo; readonly tools: Tools }> {
  const forImages = [...imageTools, ...toolsForImages(hostBuilt)];
  const needed = [...clusterTools, ...forImages, ...pulumiTools];
  const plugin = await neededPluginTools(home);
  return await runTaskGroup(options.signal, async (start) => {
    const tools = await startResolvingTools(home, [...needed, ...plugin], options, start);
    const compiled = start(async (signal) => {
      if (!hasMemoryForTwoCompilers()) await tools([...needed, ...plugin]);
      await compileAhead(home, hostBuilt, { ...options, signal });
    });
    // The cluster needs the pause image to start, so it is built before the other images.
    const pause = start(
      async (signal) => await buildImages(home, await tools(imageTools), ["pause"], { ...options, signal }),
    );
    const cluster = start(async (signal) => {
      await Promise.all([pause, tools(clusterTools)]);
      return await clusterUp(home, { ...options, signal });
    });
    start(async (signal) => {
      await pause;
      const workOptions = { ...options, signal };
      const groups = [build.filter((name) => !hasRustProgram(name)), build.filter(hasRustProgram)];
      for (const names of groups.filter(({ length }) => length > 0)) {
        if (names.some(hasRustProgram)) await compiled;
        const images =
          hostBuilt === build
            ? await buildImages(home, await tools(forImages), names, workOptions)
            : (await buildImagesLocally(names, workOptions, home)).images;
        await cluster;
        await importImages(home, images, workOptions);
      }
    });
    return { cluster: await cluster, tools: await tools(needed) };
  });
}

const connectionOf = (cluster: ClusterInfo): TargetConnection => ({
  name: "local",
  kubeconfig: cluster.kubeconfigPath,
  context: cluster.context,
});

/** Deploys the ingress controller if the cluster has Ingress objects or is about to get some. */
export async function serveIngresses(
  cluster: ClusterInfo,
  settings: TargetSettings,
  options: PrepareContext,
  expectsIngresses = false,
): Promise<void> {
  const provideImage = async () => {
    const home = OrreryHome.fromEnvironment();
    const { build, pull } = await planImages(settings, ["ingress"], options.progress);
    await importImages(home, (await buildImagesLocally(build, options, home)).images, options);
    await pullAndImportImages(home, pull, options);
    return (await requireImages(localModule, settings, ["ingress"], home))("ingress");
  };
  await ensureIngressIfUsed(kubeConfigOf(connectionOf(cluster)), provideImage, options, expectsIngresses);
}

/**
 * Pulls missing images on the host and imports them, because the cluster cannot reach a registry. If a pull fails,
 * builds the fallback image if there is one.
 */
async function pullAndImportImages(
  home: OrreryHome,
  images: readonly PulledImage[],
  options: PrepareContext,
): Promise<void> {
  const buildah = (await resolveTools(home, ["buildah"], options)).path("buildah");
  const present = await listClusterImages(home, options.signal);
  const refused: ImageName[] = [];
  for (const { reference, otherwise } of images) {
    if (present.has(parseReference(reference).name)) continue;
    const bring = (image: ImageArchive) => importImages(home, [image], options);
    await pullImage(home, buildah, reference, options, bring).catch((error: unknown) => {
      options.signal.throwIfAborted();
      if (otherwise === undefined) throw error;
      refused.push(otherwise);
    });
  }
  const built = await buildImagesLocally(refused, options, home);
  await importImages(home, built.images, options);
}
