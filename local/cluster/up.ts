import { mkdir, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import type { ImageArchive } from "../../images/archive.ts";
import { recreateFolder } from "../../toolchain/cache.ts";
import { run } from "../../toolchain/exec.ts";
import { exists } from "../../toolchain/files.ts";
import type { OrreryHome } from "../../toolchain/home.ts";
import type { Tools } from "../../toolchain/toolchain.ts";
import { dnsServiceAddress, type Link, linkOf } from "./addresses.ts";
import { ClusterApi } from "./api.ts";
import { type BootInput, bootScript } from "./boot-script.ts";
import { cgroupLayout, createCgroups } from "./cgroups.ts";
import { baseObjects, cniConfig, containerdConfig, corefile, kubeletConfig, kubeProxyConfig } from "./config.ts";
import { prepareControlPlane } from "./control-plane.ts";
import { annotateStorageClass } from "./file-systems.ts";
import { importArchives, isContainerdResponding } from "./images.ts";
import { enterCommand, startInit } from "./init.ts";
import { writeKubeconfig } from "./kubeconfig.ts";
import { machineTraits } from "./machine-traits.ts";
import { attachLink, freeLinks, LinkTaken, reserveLink } from "./network.ts";
import type { ClusterPaths } from "./paths.ts";
import { hangTimeoutMs, type ProcessIdentity, sendSignal, waitUntil } from "./processes.ts";
import { apiReady, clusterReady, dnsReady, networkPoliciesReady, waitFor } from "./ready.ts";
import { runtimeScript } from "./runtime.ts";
import {
  nodeServices,
  runtimeServices,
  type Service,
  type ServicePrograms,
  servicePrograms,
  writeService,
} from "./services.ts";
import { type ClusterState, writeState } from "./state.ts";

/** The inputs for booting a cluster. */
export interface BootContext {
  readonly home: OrreryHome;
  readonly paths: ClusterPaths;
  readonly tools: Tools;
  /** The pod sandbox image. */
  readonly pause: ImageArchive;
  /** The persisted state of an existing cluster, or undefined for a new cluster. */
  readonly state: ClusterState | undefined;
  readonly signal: AbortSignal | undefined;
}

/** Returns the name of a cluster's only node. */
export function nodeName(paths: ClusterPaths): string {
  return `orrery-${paths.name}`;
}

/**
 * Starts a cluster that is not running. On failure, the caller must stop the partially started cluster.
 *
 * @throws Error with the name and the last log lines of the component that failed to start
 */
export async function boot(context: BootContext): Promise<void> {
  const { paths, tools, signal } = context;
  const programs = servicePrograms(tools);
  const startMs = Date.now();
  const { link, state } = await claimLink(context);
  const layout = await cgroupLayout();
  const runtime = runtimeScript(tools.path("runc"), layout, paths.id);
  const input: BootInput = {
    paths,
    link,
    nodeName: nodeName(paths),
    pauseImage: context.pause.reference,
    cniPlugins: tools.path("cni-plugins"),
    runtime: runtime === undefined ? tools.path("runc") : join(paths.config, "runc"),
    traits: await machineTraits(state.snapshotter),
    keep: keptFolders(context, programs),
    programs,
  };
  await writeFiles(input);
  if (runtime !== undefined) await writeFile(input.runtime, runtime, { mode: 0o755 });
  await recreateFolder(paths.services);
  const write = (service: Service) => writeService(paths.services, paths.logs, service, programs);
  for (const service of runtimeServices(input, programs)) await write(service);
  for (const service of await prepareControlPlane(input, programs, signal)) await write(service);
  await createCgroups(layout, paths.id);

  const init = await startInit(paths, { path: programs.path, unshare: tools.path("unshare") }, signal);
  await attachLink(tools.path("ip"), link, init.pid);
  await waitForSupervisor(paths, signal);
  const enter = enterCommand(tools.path("nsenter"), init);
  await writeKubeconfig(paths);
  const api = await ClusterApi.fromKubeconfig(paths.kubeconfig);
  await Promise.all([importPause(context, programs, enter), waitFor(apiReady(api), paths, signal)]);

  for (const service of nodeServices(input, programs)) await write(service);
  rescan(init);
  await createBaseObjects(api, link);
  const enterNetwork = [tools.path("nsenter"), "--target", String(init.pid), "--net", "--"];
  const checks = [
    ...clusterReady(api, input.nodeName, startMs),
    dnsReady(enterNetwork, link.nodeAddress),
    networkPoliciesReady(paths),
  ];
  await Promise.all(checks.map((check) => waitFor(check, paths, signal)));
}

/**
 * Reserves the cluster's link. An existing cluster reuses its previous link, and a new cluster gets the first available
 * one.
 */
async function claimLink(context: BootContext): Promise<{ link: Link; state: ClusterState }> {
  const { paths, tools } = context;
  const ip = tools.path("ip");
  if (context.state !== undefined) {
    const link = linkOf(context.state.linkIndex);
    await reserveLink(ip, link, paths.id);
    return { link, state: context.state };
  }
  const { snapshotter } = await machineTraits(undefined, paths.folder);
  for (const link of await freeLinks(ip, paths.id)) {
    const state: ClusterState = {
      version: 1,
      folder: paths.folder,
      linkIndex: link.index,
      snapshotter,
      created: new Date().toISOString(),
    };
    // The state is written first, so that any later failure can be cleaned up.
    await writeState(paths, state);
    try {
      await reserveLink(ip, link, paths.id);
      return { link, state };
    } catch (error) {
      await rm(paths.state);
      if (!(error instanceof LinkTaken)) throw error;
    }
  }
  throw new Error(`cluster ${paths.name}: every link address that was free a moment ago is taken now; try again`);
}

/**
 * Returns the host folders that must be accessible inside the cluster: the Orrery home, the cache and the program
 * folders.
 */
function keptFolders(context: BootContext, programs: ServicePrograms): string[] {
  const folders = [context.home.root, context.home.cache, ...programs.path.split(":")].sort();
  return folders.filter(
    (folder, index) => !folders.some((other, at) => at < index && (folder === other || folder.startsWith(`${other}/`))),
  );
}

async function writeFiles(input: BootInput): Promise<void> {
  const { paths } = input;
  const cni = join(paths.config, "cni");
  const data = ["containerd", "kubelet", "pod-logs", "volumes", "etcd", "tmp"];
  for (const folder of [cni, paths.logs, ...data.map((name) => join(paths.data, name))]) {
    await mkdir(folder, { recursive: true });
  }
  await Promise.all([
    writeFile(join(paths.config, "containerd.toml"), containerdConfig(input)),
    writeFile(join(cni, "10-orrery.conflist"), cniConfig(input)),
    writeFile(join(paths.config, "kubelet.json"), kubeletConfig(input)),
    writeFile(join(paths.config, "kube-proxy.json"), kubeProxyConfig(input)),
    writeFile(join(paths.config, "Corefile"), corefile(input)),
    writeFile(paths.bootScript, bootScript(input)),
  ]);
}

async function waitForSupervisor(paths: ClusterPaths, signal: AbortSignal | undefined): Promise<void> {
  const isPresent = () => exists(join(paths.services, ".s6-svscan", "control"));
  if (await waitUntil(isPresent, hangTimeoutMs, { intervalMs: 10, signal })) return;
  throw new Error(`cluster ${paths.name}: the supervisor did not start:\n${await lastBootLines(paths)}`);
}

async function lastBootLines(paths: ClusterPaths): Promise<string> {
  return await run("tail", ["-n", "20", paths.bootLog]);
}

/** Sends SIGALRM, which makes s6-svscan scan for new services. */
function rescan(init: ProcessIdentity): void {
  sendSignal(init.pid, "SIGALRM");
}

async function importPause(context: BootContext, programs: ServicePrograms, enter: readonly string[]): Promise<void> {
  const client = { enter, path: programs.path };
  const check = { name: "containerd answers", services: ["containerd"], holds: () => isContainerdResponding(client) };
  await waitFor(check, context.paths, context.signal);
  await importArchives(client, [context.pause], context.signal);
}

async function createBaseObjects(api: ClusterApi, link: Link): Promise<void> {
  const collectionPaths: Readonly<Record<string, string>> = {
    StorageClass: "/apis/storage.k8s.io/v1/storageclasses",
    IngressClass: "/apis/networking.k8s.io/v1/ingressclasses",
    Service: "/api/v1/namespaces/kube-system/services",
    EndpointSlice: "/apis/discovery.k8s.io/v1/namespaces/kube-system/endpointslices",
    ClusterRoleBinding: "/apis/rbac.authorization.k8s.io/v1/clusterrolebindings",
  };
  const ensure = async () => {
    for (const object of baseObjects(link)) await api.ensure(collectionPaths[object.kind] ?? "", object);
    await annotateStorageClass(api);
    return true;
  };
  // The API server creates kube-system shortly after it starts responding.
  const isPresent = () => api.respondsOk("/api/v1/namespaces/kube-system");
  if (await waitUntil(isPresent, hangTimeoutMs)) await ensure();
  else throw new Error(`the namespace kube-system did not appear, so ${dnsServiceAddress} cannot serve DNS`);
}
