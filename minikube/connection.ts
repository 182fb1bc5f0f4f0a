import { AppsV1Api, type KubeConfig } from "@kubernetes/client-node";
import type { TargetConnection } from "../components/cluster-target.ts";
import type { ImageArchive } from "../images/archive.ts";
import { EnvironmentError, messageOf } from "../schema/errors.ts";
import { prepareDockerNodes } from "../targets/docker-nodes.ts";
import { buildImagesLocally, planImages } from "../targets/images.ts";
import { kubeConfigOf, serverVersion, withClusterErrors } from "../targets/kube-client.ts";
import { defaultKubeconfig } from "../targets/kubeconfig.ts";
import type { PrepareContext, TargetModule, TargetSettings } from "../targets/module.ts";
import { requireMatchingOptions } from "../targets/options.ts";
import { type DockerEngine, dockerEngine } from "../toolchain/docker-engine.ts";
import { OrreryHome } from "../toolchain/home.ts";
import { type Progress, runTask } from "../toolchain/progress.ts";
import * as minikube from "./cli.ts";
import { minikubePreflight, requireOneNode } from "./doctor.ts";
import { ensureMinikube, findMinikube } from "./executable.ts";
import { loadImages } from "./images.ts";
import { inMegabytes, type MinikubeOptions, megabytes, minikubeOptions, minikubeOptionsOf } from "./options.ts";

/**
 * The CLI side of the `minikube` target. It creates or starts a profile with the Docker driver, and loads locally built
 * images into it.
 */
export const minikubeModule: TargetModule = {
  takesImages: true,
  options: minikubeOptions,
  managesContext: false,
  complete: (settings) => {
    const profile = settings.options.profile ?? minikubeOptions.shape.profile.parse(undefined);
    return { ...settings, context: settings.context ?? profile };
  },
  find: async (settings) => {
    const { profile } = minikubeOptionsOf(settings);
    if ((await findMinikube()) === undefined) return undefined;
    const found = (await minikube.profiles()).find((one) => one.name === profile);
    return found?.running === true ? connectionOf(profile) : undefined;
  },
  prepare: async (settings, deployment, preparing) => {
    const options = minikubeOptionsOf(settings);
    await ensureMinikube(preparing);
    const version = await minikube.version();
    const engine = await dockerEngine({ signal: preparing.signal });
    await ensureCluster(options, engine, settings.options, preparing);
    await ensureAddons(options.profile, preparing);
    const connection = connectionOf(options.profile);
    const config = kubeConfigOf(connection);
    await serverVersion(config);
    const { build, pull } = await planImages(settings, deployment.images, preparing.progress);
    const load = (image: ImageArchive) => loadImages(options.profile, [image], preparing);
    const cluster = { config, home: OrreryHome.fromEnvironment(), load };
    await prepareDockerNodes(cluster, { pull, references: deployment.references }, preparing);
    const { images } = await buildImagesLocally(build, preparing);
    await loadImages(options.profile, images, preparing);
    return {
      connection,
      networkPolicyEnforced: await enforcesPolicies(config),
      versions: { minikube: version, docker: engine.version },
      afterwards: `minikube profile ${options.profile} keeps running; \`minikube stop -p ${options.profile}\` stops it`,
    };
  },
  load: async (settings, names, preparing) => {
    const { profile } = minikubeOptionsOf(settings);
    await requireRunning(profile, preparing);
    const { images } = await buildImagesLocally(names, preparing);
    await loadImages(profile, images, preparing);
    return images;
  },
  preflight: minikubePreflight,
};

const connectionOf = (profile: string): TargetConnection => ({
  name: "minikube",
  kubeconfig: defaultKubeconfig(),
  context: profile,
});

/**
 * Returns true if the network plugin's DaemonSet image enforces NetworkPolicies. kindnet, often minikube's default, has
 * done so since August 2024.
 */
async function enforcesPolicies(config: KubeConfig): Promise<boolean> {
  const api = config.makeApiClient(AppsV1Api);
  const { items } = await withClusterErrors(config, () => api.listNamespacedDaemonSet({ namespace: "kube-system" }));
  const images = items.flatMap(({ spec }) => spec?.template.spec?.containers.map(({ image = "" }) => image) ?? []);
  return images.some(
    (image) =>
      /(calico\/node|cilium\/cilium)[:@]/.test(image) || (/kindnetd:v(\d{6})/.exec(image)?.[1] ?? "") >= "202408",
  );
}

async function requireRunning(profile: string, { signal }: PrepareContext): Promise<void> {
  const found = (await minikube.profiles(signal)).find((one) => one.name === profile);
  if (found?.running === true) return;
  throw new EnvironmentError(
    `The minikube cluster ${profile} ${found === undefined ? "does not exist" : "is not running"}.`,
    "`npx orrery up <experiment> --target minikube` creates and starts it.",
  );
}

async function ensureCluster(
  options: MinikubeOptions,
  engine: DockerEngine,
  given: TargetSettings["options"],
  preparing: PrepareContext,
): Promise<void> {
  const { profile } = options;
  const existing = (await minikube.profiles(preparing.signal)).find((one) => one.name === profile);
  if (existing !== undefined && !existing.valid) {
    throw new EnvironmentError(
      `The minikube profile ${profile} is damaged.`,
      `Delete it: minikube delete -p ${profile}`,
    );
  }
  if (existing !== undefined && existing.driver !== "docker") {
    throw new EnvironmentError(
      `The minikube profile ${profile} uses the driver ${existing.driver}, not docker.`,
      `Use another profile (--target-option profile=<name>), or an existing cluster as it is: --context ${profile} without --target.`,
    );
  }
  if (existing !== undefined) {
    const fix = `Delete it (minikube delete -p ${profile}), or name another: --target-option profile=<name>. To use it as it is, pass options that match it.`;
    requireMatchingOptions(`The minikube profile ${profile}`, existing.made, inMegabytes(given), fix);
  }
  if (existing?.running === true) return;
  if (existing === undefined) {
    requireOneNode(options);
    requireDockerCapacity(options, engine);
  }
  await startCluster(options, existing === undefined, preparing);
}

/** Checks that Docker has enough memory and CPUs for a node. minikube itself checks later, and only for memory. */
function requireDockerCapacity(options: MinikubeOptions, engine: DockerEngine): void {
  const have = Math.floor(engine.memory / 2 ** 20);
  if (megabytes(options.memory) > have) {
    throw new EnvironmentError(
      `A minikube node of ${options.memory} does not fit into the ${have} MB Docker has.`,
      "Give Docker more memory, or ask for less: --target-option memory=<size>",
    );
  }
  if (options.cpus > engine.cpus) {
    throw new EnvironmentError(
      `A minikube node of ${options.cpus} CPUs does not fit into the ${engine.cpus} Docker has.`,
      "Give Docker more CPUs, or ask for fewer: --target-option cpus=<number>",
    );
  }
}

/** Creates or starts the cluster. On failure, a new cluster is deleted and an existing cluster is kept. */
async function startCluster(options: MinikubeOptions, isNew: boolean, preparing: PrepareContext): Promise<void> {
  const task = `${isNew ? "create" : "start"} the minikube cluster ${options.profile}`;
  const { progress, signal } = preparing;
  let done = 0;
  const onStep = (detail: string) => progress.update(task, { done: ++done, detail });
  const start = () => minikube.start(options, isNew, onStep, signal);
  await runTask(progress, task, start).catch(async (error: unknown) => {
    if (isNew) await cleanUp(options.profile, progress);
    if (!(error instanceof minikube.StartFailure)) throw error;
    const more = isNew ? "minikube start --driver=docker --alsologtostderr" : "minikube logs";
    throw new EnvironmentError(
      `minikube could not ${isNew ? "create" : "start"} the cluster ${options.profile}: ${error.message}`,
      error.ids.map((id) => remedies[id]).find(Boolean) ?? `\`${more} -p ${options.profile}\` shows details.`,
      { cause: error },
    );
  });
}

/**
 * Deletes a partially created profile. A cleanup failure is only logged, so that it does not hide the original error.
 */
async function cleanUp(profile: string, progress: Progress): Promise<void> {
  await minikube.deleteProfile(profile).catch((error: unknown) => progress.note(messageOf(error)));
}

/** Suggested fixes by minikube reason ID (see pkg/minikube/reason in kubernetes/minikube). */
const remedies: Readonly<Record<string, string>> = {
  PROVIDER_DOCKER_NOT_RUNNING: "Start Docker: systemctl start docker, or Docker Desktop.",
  RSRC_DOCKER_STORAGE: "Free some disk space: docker system prune, or give Docker Desktop a larger disk image.",
  RSRC_INSUFFICIENT_STORAGE: "Free some disk space, then run the command again.",
  RSRC_INSUFFICIENT_CONTAINER_MEMORY: "Give Docker more memory, or ask for less: --target-option memory=<size>",
  RSRC_OVER_ALLOC_MEM: "Ask for less: --target-option memory=<size>",
  RSRC_INSUFFICIENT_SYS_MEMORY: "Close other programs, or ask for less: --target-option memory=<size>",
  RSRC_INSUFFICIENT_CORES: "Give Docker more CPUs, or ask for fewer: --target-option cpus=<number>",
  GUEST_DRIVER_MISMATCH: "Use another profile: --target-option profile=<name>",
};

async function ensureAddons(profile: string, { progress, signal }: PrepareContext): Promise<void> {
  const enabled = await minikube.enabledAddons(profile);
  for (const addon of minikube.addons.filter((name) => !enabled.includes(name))) {
    const enable = () => minikube.enableAddon(profile, addon, signal);
    await runTask(progress, `enable the minikube addon ${addon}`, enable);
  }
}
