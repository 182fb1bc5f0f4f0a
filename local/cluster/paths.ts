import { join } from "node:path";
import type { OrreryHome } from "../../toolchain/home.ts";
import { clusterId } from "./addresses.ts";

/** The host paths of one cluster. All except `lock` are inside `folder`. */
export interface ClusterPaths {
  readonly name: string;
  readonly id: string;
  readonly folder: string;
  readonly state: string;
  readonly kubeconfig: string;
  readonly lock: string;
  readonly bootScript: string;
  readonly bootLog: string;
  /** The scan folder of the s6 supervisor. */
  readonly services: string;
  readonly logs: string;
  readonly config: string;
  /** The folder for kubeadm's output, which contains `pki` and `admin`. */
  readonly controlPlane: string;
  readonly pki: string;
  /** The kubeconfig that the cluster's components use. */
  readonly admin: string;
  /** The parent of the folders that persist across boots. Each is mounted at a fixed path inside the cluster. */
  readonly data: string;
  readonly volumes: string;
}

/** The paths inside the cluster's mount namespace. They are short and the same for every cluster. */
export const inClusterPaths = {
  run: "/run",
  keep: "/run/orrery/keep",
  containerdSocket: "/run/containerd/containerd.sock",
  containerdRoot: "/var/lib/containerd",
  kubeletRoot: "/var/lib/kubelet",
  podLogs: "/var/log/pods",
  volumes: "/var/lib/orrery/volumes",
  /** The mount points of volumes with dedicated file systems. The folder is empty after each boot. */
  mountedVolumes: "/run/orrery/volumes",
  etcd: "/var/lib/etcd",
  cniState: "/run/cni",
  cniPlugins: "/run/orrery/cni",
  /** The socket on which the NetworkPolicy controller is notified of new pods. */
  policySocket: "/run/orrery/network-policy.sock",
} as const;

/** Returns the paths of the cluster in an Orrery home. Creates no files. */
export function clusterPaths(home: Pick<OrreryHome, "clusters" | "locks">): ClusterPaths {
  const name = "local";
  const folder = join(home.clusters, name);
  const id = clusterId(folder);
  return {
    name,
    id,
    folder,
    state: join(folder, "cluster.json"),
    kubeconfig: join(folder, "kubeconfig"),
    lock: join(home.locks, `cluster-${id}`),
    bootScript: join(folder, "boot.sh"),
    bootLog: join(folder, "logs", "boot.log"),
    services: join(folder, "services"),
    logs: join(folder, "logs"),
    config: join(folder, "config"),
    controlPlane: join(folder, "control-plane"),
    pki: join(folder, "control-plane", "pki"),
    admin: join(folder, "control-plane", "admin.conf"),
    data: join(folder, "data"),
    volumes: join(folder, "data", "volumes"),
  };
}
