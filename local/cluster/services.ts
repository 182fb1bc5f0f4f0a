import { chmod, mkdir, rename, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { volumeProvisioner } from "../../components/kubernetes/labels.ts";
import { clusterTools, type Tools } from "../../toolchain/toolchain.ts";
import { tools as table } from "../../toolchain/versions.ts";
import { serviceCidr } from "./addresses.ts";
import type { ConfigInput } from "./config.ts";
import { inClusterPaths } from "./paths.ts";

/** The paths of the programs that service run scripts start. */
export interface ServicePrograms {
  /** The PATH of every process in the cluster. */
  readonly path: string;
  readonly svscan: string;
  /** The folder that contains the supervisor's programs. */
  readonly supervisorFolder: string;
  /** Returns the absolute path of a program. */
  of(program: string): string;
}

/** One supervised process. */
export interface Service {
  readonly name: string;
  readonly command: readonly string[];
  /** If true, the service signals readiness by writing a line to file descriptor 3. */
  readonly notifiesReadiness?: true;
}

/** Returns the programs of a cluster and a PATH that contains them. */
export function servicePrograms(tools: Tools): ServicePrograms {
  const folders = clusterTools.flatMap((tool) => table[tool].programs).map((program) => dirname(tools.path(program)));
  const path = [...new Set([...folders, "/usr/sbin", "/usr/bin", "/sbin", "/bin"])].join(":");
  return {
    path,
    svscan: tools.path("s6-svscan"),
    supervisorFolder: dirname(tools.path("s6-supervise")),
    of: (program) => tools.path(program),
  };
}

/** Returns the services that start first during a boot. */
export function runtimeServices(input: ConfigInput, programs: ServicePrograms): Service[] {
  return [
    { name: "containerd", command: [programs.of("containerd"), "--config", `${input.paths.config}/containerd.toml`] },
  ];
}

/** The service that starts last during a boot. */
export const lastService = "network-policy";

/** Returns the services that need a running API server. */
export function nodeServices(input: ConfigInput, programs: ServicePrograms): Service[] {
  const { paths, link, nodeName } = input;
  const kubeconfig = paths.admin;
  return [
    {
      name: "kubelet",
      command: [
        programs.of("kubelet"),
        `--config=${paths.config}/kubelet.json`,
        `--kubeconfig=${kubeconfig}`,
        `--root-dir=${inClusterPaths.kubeletRoot}`,
        `--cert-dir=${inClusterPaths.kubeletRoot}/pki`,
        `--hostname-override=${nodeName}`,
        `--node-ip=${link.nodeAddress}`,
        "--node-labels=orrery.dev/target=local",
      ],
    },
    { name: "kube-proxy", command: [programs.of("kube-proxy"), `--config=${paths.config}/kube-proxy.json`] },
    { name: "coredns", command: [programs.of("coredns"), "-conf", `${paths.config}/Corefile`] },
    {
      name: "volume-provisioner",
      command: [
        programs.of("volume-provisioner"),
        `--kubeconfig=${kubeconfig}`,
        `--root=${inClusterPaths.volumes}`,
        `--mounts=${inClusterPaths.mountedVolumes}`,
        `--provisioner-name=${volumeProvisioner}`,
      ],
    },
    {
      name: lastService,
      command: [
        programs.of("network-policy"),
        `--kubeconfig=${kubeconfig}`,
        `--node=${nodeName}`,
        `--node-address=${link.nodeAddress}`,
        `--service-cidr=${serviceCidr}`,
        `--socket=${inClusterPaths.policySocket}`,
      ],
      notifiesReadiness: true,
    },
  ];
}

/** Returns a service's run script, which merges stderr into stdout for the logger. */
export function runScript(service: Service): string {
  return `#!/bin/sh\nexec ${service.command.map(quote).join(" ")} 2>&1\n`;
}

/**
 * Returns the run script of a service's logger, which keeps three rotated files of 4 MB in addition to the current one.
 */
export function logScript(logger: string, folder: string): string {
  return `#!/bin/sh\nexec ${quote(logger)} -b n3 s4000000 T ${quote(folder)}\n`;
}

/**
 * Writes a service folder. It is created under a hidden name and then renamed, so that the supervisor never sees it
 * incomplete.
 */
export async function writeService(
  scanFolder: string,
  logs: string,
  service: Service,
  programs: ServicePrograms,
): Promise<void> {
  const logFolder = join(logs, service.name);
  await mkdir(logFolder, { recursive: true });
  const folder = join(scanFolder, `.${service.name}`);
  await mkdir(join(folder, "log"), { recursive: true });
  await writeExecutable(join(folder, "run"), runScript(service));
  if (service.notifiesReadiness) await writeFile(join(folder, "notification-fd"), "3\n");
  await writeExecutable(join(folder, "log", "run"), logScript(programs.of("s6-log"), logFolder));
  await rename(folder, join(scanFolder, service.name));
}

async function writeExecutable(path: string, text: string): Promise<void> {
  await writeFile(path, text);
  await chmod(path, 0o755);
}

/** Quotes a string as a single shell word. */
export function quote(word: string): string {
  return /^[A-Za-z0-9_@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
