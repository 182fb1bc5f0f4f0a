import { mkdir, rm } from "node:fs/promises";
import type { ImageArchive } from "../../images/archive.ts";
import { buildImages } from "../../images/build.ts";
import { EnvironmentError } from "../../schema/errors.ts";
import { run } from "../../toolchain/exec.ts";
import { type OrreryHome, requireDiskSpace } from "../../toolchain/home.ts";
import { type LockOptions, withLock } from "../../toolchain/lock.ts";
import { type Progress, runTask, silentProgress, type WorkOptions } from "../../toolchain/progress.ts";
import { clusterTools, imageTools, resolveTools } from "../../toolchain/toolchain.ts";
import { linkOf, podCidr, serviceCidr } from "./addresses.ts";
import { ClusterApi } from "./api.ts";
import { stopCluster } from "./down.ts";
import { type ContainerdClient, importArchives, listImages } from "./images.ts";
import { enterCommand, findInit, readClusterPathVariable } from "./init.ts";
import { contextName, markStopped, readKubeconfig } from "./kubeconfig.ts";
import { leftoversOf } from "./leftovers.ts";
import { type ClusterPaths, clusterPaths } from "./paths.ts";
import { waitUntil } from "./processes.ts";
import { apiReady, clusterReady, networkPoliciesReady } from "./ready.ts";
import { recoveryLimits, waitForRecovery } from "./recovery.ts";
import { requireCapableMachine, requireLinuxRoot } from "./requirements.ts";
import { lastService } from "./services.ts";
import { readState } from "./state.ts";
import { type ComponentState, componentStates, hasService, serviceProcesses } from "./status.ts";
import { boot, nodeName } from "./up.ts";

export type { ComponentState } from "./status.ts";

/** The current status of a local cluster. */
export interface ClusterInfo {
  readonly name: string;
  /** The kubeconfig for use on the host. The file exists after the cluster's first start. */
  readonly kubeconfigPath: string;
  readonly context: string;
  /** The address of the API server. It is empty if the cluster has never been started. */
  readonly nodeAddress: string;
  readonly podCidr: string;
  readonly serviceCidr: string;
  /**
   * `broken` means that the cluster has processes, but the API server does not respond, the node is not ready, or
   * NetworkPolicies are not enforced. `outdated` means that an earlier Orrery version started it without NetworkPolicy
   * enforcement, so {@link clusterUp} restarts it.
   */
  readonly state: "running" | "stopped" | "broken" | "outdated";
  readonly components: readonly ComponentState[];
}

/** The request timeouts for a quick health check and for a patient one, in milliseconds. */
const quickTimeoutMs = 2_000;
const slowTimeoutMs = 10_000;

/**
 * Ensures that the cluster is running by creating, starting or repairing it as needed. Waits for a concurrent `up` or
 * `down` of the same cluster, and for a cluster that is only responding slowly.
 *
 * @throws EnvironmentError if the machine or the cluster's folder is unsuitable, before anything is created
 * @throws Error with the name and log of a component that failed to start, after stopping the partially started cluster
 */
export async function clusterUp(home: OrreryHome, options: WorkOptions = {}): Promise<ClusterInfo> {
  const paths = clusterPaths(home);
  const progress = options.progress ?? silentProgress;
  if (await isHealthy(paths)) return await describeCluster(paths, "running");
  await requireCapableMachine();
  return await withLock(paths.lock, () => up(home, paths, options, progress), lockOptionsOf(paths, options));
}

/** Returns the options for waiting on a cluster's lock. */
const lockOptionsOf = ({ name }: ClusterPaths, { signal, progress }: WorkOptions): LockOptions => ({
  signal,
  onWait: (holder) => progress?.note(`Waiting for ${holder}, which is starting or stopping cluster ${name}.`),
});

async function up(
  home: OrreryHome,
  paths: ClusterPaths,
  options: WorkOptions,
  progress: Progress,
): Promise<ClusterInfo> {
  const { signal } = options;
  const state = await readState(paths);
  if (await isOutdated(paths)) {
    progress.note(`Cluster ${paths.name} was started by an earlier version; restarting it and keeping its data.`);
  } else if (await becomesHealthy(paths, options)) {
    return await describeCluster(paths, "running");
  }
  await requireDiskSpace(paths.folder);
  const tools = await resolveTools(home, [...clusterTools, ...imageTools], { progress, signal });
  const [pause] = await buildImages(home, tools, ["pause"], { progress, signal });
  if (pause === undefined) throw new Error("buildImages returned no image for the name pause");
  const start = async () => {
    await mkdir(paths.folder, { recursive: true });
    await stopCluster(paths, true, { ip: tools.path("ip"), nsenter: tools.path("nsenter") });
    await boot({ home, paths, tools, pause, state, signal });
  };
  await runTask(progress, `start cluster ${paths.name}`, start).catch(async (error: unknown) => {
    await stopCluster(paths, false);
    throw error;
  });
  return await describeCluster(paths, "running");
}

/** Returns true if the cluster is healthy or recovers without a restart. */
async function becomesHealthy(
  paths: ClusterPaths,
  { progress, signal }: WorkOptions,
  waitMs: number = recoveryLimits.hangMs,
): Promise<boolean> {
  const poll = async () => {
    if (!(await isAlive(paths))) return { isAlive: false, isHealthy: false, processes: undefined };
    return {
      isAlive: true,
      isHealthy: await isHealthy(paths, slowTimeoutMs),
      processes: await serviceProcesses(paths),
    };
  };
  const onBusy = () =>
    progress?.note(
      `Cluster ${paths.name} is running but responds slowly, possibly because the machine is busy; waiting for it.`,
    );
  return await waitForRecovery(poll, { signal, onBusy, limits: { ...recoveryLimits, hangMs: waitMs } });
}

/** Stops a cluster and releases its host resources. Data and images are kept for the next {@link clusterUp}. */
export async function clusterDown(home: OrreryHome, options: WorkOptions = {}): Promise<ClusterInfo> {
  const paths = clusterPaths(home);
  requireLinuxRoot();
  await withLock(paths.lock, () => stopAndCheck(paths), lockOptionsOf(paths, options));
  return await clusterStatus(home);
}

/**
 * Stops a cluster and deletes its objects, volumes, imported images and logs. Built images and tools stay in the cache.
 */
export async function clusterReset(home: OrreryHome, options: WorkOptions = {}): Promise<void> {
  const paths = clusterPaths(home);
  requireLinuxRoot();
  await withLock(
    paths.lock,
    async () => {
      await stopAndCheck(paths);
      await rm(paths.folder, { recursive: true, force: true, maxRetries: 3 });
    },
    lockOptionsOf(paths, options),
  );
}

/**
 * Marks the kubeconfig as stopped if the cluster exited without `local down`, for example at a reboot. Plain Pulumi
 * commands then print how to start the cluster.
 */
export async function markIfStopped(home: OrreryHome): Promise<void> {
  if (process.getuid?.() !== 0) return; // Only root can have a local cluster.
  const paths = clusterPaths(home);
  const isStopped = async () => !(await isAlive(paths));
  if ((await readKubeconfig(paths)) === undefined || !(await isStopped())) return;
  await withLock(paths.lock, async () => {
    if (await isStopped()) await markStopped(paths);
  });
}

/** Stops a cluster and verifies that it left no resources on the host. */
async function stopAndCheck(paths: ClusterPaths): Promise<void> {
  await stopCluster(paths, true);
  await markStopped(paths);
  let left = await leftoversOf(paths);
  // The kernel removes a network namespace and its interface shortly after the last process exits.
  await waitUntil(
    async () => {
      left = await leftoversOf(paths);
      return left.length === 0;
    },
    5_000,
    { intervalMs: 100 },
  );
  if (left.length === 0) return;
  throw new Error(
    `cluster ${paths.name}: stopped, but these resources remain: ${left.map(({ kind, what }) => `${kind} ${what}`).join(", ")}. Run \`orrery local down\` again; if they still remain, a process outside the cluster is using them.`,
  );
}

/** Returns the status of a cluster. Changes nothing and needs no lock. */
export async function clusterStatus(home: OrreryHome): Promise<ClusterInfo> {
  const paths = clusterPaths(home);
  if (!(await isAlive(paths))) return await describeCluster(paths, "stopped");
  if (await isHealthy(paths)) return await describeCluster(paths, "running");
  return await describeCluster(paths, (await isOutdated(paths)) ? "outdated" : "broken");
}

/**
 * Like {@link clusterStatus}, but waits for a cluster that is only responding slowly.
 *
 * @param waitMs The maximum time to wait
 */
export async function awaitClusterStatus(
  home: OrreryHome,
  options: WorkOptions = {},
  waitMs?: number,
): Promise<ClusterInfo> {
  const paths = clusterPaths(home);
  if (!(await isAlive(paths))) return await describeCluster(paths, "stopped");
  if (await isOutdated(paths)) return await describeCluster(paths, "outdated");
  return await describeCluster(paths, (await becomesHealthy(paths, options, waitMs)) ? "running" : "broken");
}

async function describeCluster(paths: ClusterPaths, state: ClusterInfo["state"]): Promise<ClusterInfo> {
  const recorded = await readState(paths);
  return {
    name: paths.name,
    kubeconfigPath: paths.kubeconfig,
    context: contextName(paths.name),
    nodeAddress: recorded === undefined ? "" : linkOf(recorded.linkIndex).nodeAddress,
    podCidr,
    serviceCidr,
    state,
    components: state === "stopped" ? [] : await componentStates(paths),
  };
}

/**
 * Imports images into a running cluster, and skips those that it already has.
 *
 * @returns the references of the newly imported images
 */
export async function importImages(
  home: OrreryHome,
  images: readonly ImageArchive[],
  options: WorkOptions = {},
): Promise<string[]> {
  const imported = await importArchives(await containerdOf(home), images, options.signal);
  // kubeadm, containerd and the kubelet do not sync their files, so a power failure could leave them permanently empty.
  if (imported.length > 0) await run("sync", ["--file-system", home.clusters], options);
  return imported;
}

/** Returns the containerd names of the images in a running cluster. */
export async function listClusterImages(home: OrreryHome, signal?: AbortSignal): Promise<Set<string>> {
  return await listImages(await containerdOf(home), signal);
}

async function containerdOf(home: OrreryHome): Promise<ContainerdClient> {
  const { init } = await findInit(clusterPaths(home));
  if (init === undefined) {
    throw new EnvironmentError(
      "The local cluster is not running, so images cannot be loaded into it.",
      "Run `orrery local up`.",
    );
  }
  return { enter: enterCommand("nsenter", init), path: await readClusterPathVariable(init) };
}

/** Returns true if the cluster's init process (PID 1) exists. */
async function isAlive(paths: ClusterPaths): Promise<boolean> {
  return process.platform === "linux" && (await findInit(paths)).init !== undefined;
}

/** Returns true if the cluster is running and passes all health checks within the timeout. */
const isHealthy = async (paths: ClusterPaths, timeoutMs = quickTimeoutMs): Promise<boolean> =>
  (await networkPoliciesReady(paths).holds()) && (await isUsable(paths, timeoutMs));

/** Returns true if the cluster works but lacks the newest service, because an earlier Orrery version started it. */
const isOutdated = async (paths: ClusterPaths): Promise<boolean> =>
  !(await hasService(paths, lastService)) && (await isUsable(paths, slowTimeoutMs));

async function isUsable(paths: ClusterPaths, timeoutMs: number): Promise<boolean> {
  if (!(await isAlive(paths)) || (await readKubeconfig(paths)) === undefined) return false;
  const api = await ClusterApi.fromKubeconfig(paths.kubeconfig, timeoutMs);
  const checks = [apiReady(api), ...clusterReady(api, nodeName(paths))];
  const results = await Promise.all(checks.map((check) => check.holds()));
  return results.every((holds) => holds);
}
