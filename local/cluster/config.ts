import { volumeProvisioner } from "../../components/kubernetes/labels.ts";
import { ingressClassObject } from "../../targets/ingress-class.ts";
import { tools } from "../../toolchain/versions.ts";
import { apiPort, clusterCidr, dnsServiceAddress, type Link, podCidr, podRange, serviceCidr } from "./addresses.ts";
import { type ClusterPaths, inClusterPaths } from "./paths.ts";

/** The DNS suffix of the cluster. */
export const clusterDomain = "cluster.local";
/** The name of the default StorageClass. */
export const storageClassName = "standard";
/** The node ports on which Ingress traffic is served. */
const ingressPorts = [80, 443];

/** The machine capabilities that the configuration depends on. */
export interface MachineTraits {
  /** True if this process has CAP_SYS_RESOURCE, which is required to lower an OOM score. */
  readonly canLowerOomScore: boolean;
  /** containerd's storage driver. */
  readonly snapshotter: "overlayfs" | "native";
}

/** The inputs for generating the cluster's configuration files. */
export interface ConfigInput {
  readonly paths: ClusterPaths;
  readonly link: Link;
  readonly nodeName: string;
  /** The pod sandbox image, which is imported before the kubelet starts. */
  readonly pauseImage: string;
  /** The folder that contains the CNI plugins. */
  readonly cniPlugins: string;
  /** The absolute path of runc, or of a wrapper script for it. */
  readonly runtime: string;
  readonly traits: MachineTraits;
}

/**
 * Returns containerd's configuration. It has one runtime and Orrery's sandbox image, and uses no fixed path outside the
 * cluster's mounts.
 */
export function containerdConfig({ paths, pauseImage, runtime, traits }: ConfigInput): string {
  const text = (value: string) => JSON.stringify(value);
  return `version = 2
root = ${text(inClusterPaths.containerdRoot)}
state = "/run/containerd"
disabled_plugins = [
  "io.containerd.internal.v1.opt",
  "io.containerd.snapshotter.v1.aufs",
  "io.containerd.snapshotter.v1.btrfs",
  "io.containerd.snapshotter.v1.devmapper",
  "io.containerd.snapshotter.v1.zfs",
  "io.containerd.tracing.processor.v1.otlp",
  "io.containerd.internal.v1.tracing",
]

[grpc]
  address = ${text(inClusterPaths.containerdSocket)}

[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = ${text(pauseImage)}
  restrict_oom_score_adj = ${!traits.canLowerOomScore}
  disable_tcp_service = true
  # Its profile would keep agents of network faults from seeing pods, and stay in the host's kernel.
  disable_apparmor = true
  stream_server_address = "127.0.0.1"
  max_container_log_line_size = 262144
  [plugins."io.containerd.grpc.v1.cri".cni]
    bin_dir = ${text(inClusterPaths.cniPlugins)}
    conf_dir = ${text(`${paths.config}/cni`)}
    max_conf_num = 1
  [plugins."io.containerd.grpc.v1.cri".containerd]
    snapshotter = ${text(traits.snapshotter)}
    default_runtime_name = "runc"
    [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc]
      runtime_type = "io.containerd.runc.v2"
      [plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc.options]
        BinaryName = ${text(runtime)}
        SystemdCgroup = false
`;
}

/**
 * Returns the CNI configuration, which uses a routed veth pair per pod (`ptp`) instead of a bridge. All pod-to-pod
 * traffic then passes through the node's routing and kube-proxy's rules, even if the kernel lacks br_netfilter.
 * Addresses are reassigned at each boot. The node side of every pair uses the node address, so that pods see one source
 * address for all traffic from the node.
 */
export function cniConfig({ link }: Pick<ConfigInput, "link">): string {
  return json({
    cniVersion: "0.4.0",
    name: "orrery",
    plugins: [
      {
        type: "ptp",
        ipMasq: false,
        mtu: 1500,
        ipam: {
          type: "host-local",
          dataDir: inClusterPaths.cniState,
          // The plugin requires the gateway to be in the same network as the pods.
          ranges: [[{ subnet: clusterCidr, ...podRange, gateway: link.nodeAddress }]],
          routes: [{ dst: "0.0.0.0/0" }],
        },
      },
      { type: "portmap", capabilities: { portMappings: true } },
      // No container starts before its NetworkPolicies are enforced.
      { type: "network-policy", socket: inClusterPaths.policySocket },
    ],
  });
}

/** Returns the kubelet's configuration. */
export function kubeletConfig({ paths, link, traits }: ConfigInput): string {
  return json({
    apiVersion: "kubelet.config.k8s.io/v1beta1",
    kind: "KubeletConfiguration",
    address: link.nodeAddress,
    readOnlyPort: 0,
    healthzBindAddress: "127.0.0.1",
    authentication: {
      anonymous: { enabled: false },
      webhook: { enabled: true },
      x509: { clientCAFile: `${paths.pki}/ca.crt` },
    },
    authorization: { mode: "Webhook" },
    containerRuntimeEndpoint: `unix://${inClusterPaths.containerdSocket}`,
    podLogsDir: inClusterPaths.podLogs,
    volumePluginDir: `${inClusterPaths.kubeletRoot}/volume-plugins`,
    cgroupDriver: "cgroupfs",
    cgroupRoot: `/orrery-${paths.id}`,
    failCgroupV1: false,
    failSwapOn: false,
    oomScoreAdj: traits.canLowerOomScore ? -999 : 0,
    resolvConf: "", // The host's resolv.conf may be a symlink to a file that the cluster cannot see.
    clusterDNS: [link.nodeAddress],
    clusterDomain,
    maxPods: 250,
    podPidsLimit: 16_384,
    serializeImagePulls: false,
    // On a nearly full disk, the default thresholds would delete imported images, which cannot be pulled again.
    imageGCHighThresholdPercent: 100,
    imageGCLowThresholdPercent: 99,
    imageMinimumGCAge: "8760h",
    evictionHard: {
      "memory.available": "64Mi",
      "nodefs.available": "128Mi",
      "nodefs.inodesFree": "1000",
      "imagefs.available": "128Mi",
      "imagefs.inodesFree": "1000",
    },
    containerLogMaxSize: "10Mi",
    containerLogMaxFiles: 3,
  });
}

/**
 * Returns kube-proxy's configuration. It uses iptables in the cluster's network namespace and changes no kernel-wide
 * setting.
 */
export function kubeProxyConfig({ paths, link, nodeName, traits }: ConfigInput): string {
  return json({
    apiVersion: "kubeproxy.config.k8s.io/v1alpha1",
    kind: "KubeProxyConfiguration",
    bindAddress: link.nodeAddress,
    hostnameOverride: nodeName,
    clientConnection: { kubeconfig: paths.admin },
    mode: "iptables",
    clusterCIDR: podCidr,
    detectLocalMode: "ClusterCIDR",
    nodePortAddresses: [`${link.nodeAddress}/32`],
    healthzBindAddress: "127.0.0.1:10256",
    metricsBindAddress: "127.0.0.1:10249",
    iptables: { minSyncPeriod: "100ms", syncPeriod: "30s" },
    conntrack: { maxPerCore: 0, min: 0, tcpEstablishedTimeout: "0s", tcpCloseWaitTimeout: "0s" },
    oomScoreAdj: traits.canLowerOomScore ? -999 : 0,
  });
}

/**
 * Returns the CoreDNS configuration. CoreDNS serves records from its in-memory copy of the API objects, so no cache is
 * needed. The TTL of one second also applies to negative responses, so peers find each other quickly during startup.
 */
export function corefile({ paths }: ConfigInput): string {
  return `.:53 {
  errors
  health 127.0.0.1:8080
  ready 127.0.0.1:8181
  kubernetes ${clusterDomain} in-addr.arpa ip6.arpa {
    kubeconfig ${paths.admin}
    ttl 1
  }
}
`;
}

/**
 * Returns the firewall rules for the cluster's only external interface. The host may connect only to the API server and
 * the Ingress ports, and connections from the cluster to the host are dropped. The rules are in the mangle table, so
 * they apply independently of the rules that kube-proxy and the CNI plugins write.
 */
export function linkFirewallRules(link: Link): string {
  return `*mangle
:PREROUTING ACCEPT [0:0]
:POSTROUTING ACCEPT [0:0]
${[apiPort, ...ingressPorts].map((port) => `-A PREROUTING -i eth0 -d ${link.nodeAddress} -p tcp --dport ${port} -j ACCEPT`).join("\n")}
-A PREROUTING -i eth0 -m conntrack --ctstate ESTABLISHED,RELATED -j ACCEPT
-A PREROUTING -i eth0 -j DROP
-A POSTROUTING -o eth0 -m conntrack ! --ctstate ESTABLISHED,RELATED -j DROP
COMMIT
`;
}

/** The inputs of {@link kubeadmConfig}. */
export type ControlPlaneInput = Pick<ConfigInput, "paths" | "link" | "nodeName">;

/**
 * Returns kubeadm's configuration, with the control plane's addresses and paths and the overrides for a single node.
 */
export function kubeadmConfig({ paths, link, nodeName }: ControlPlaneInput): string {
  const extraArgs = (args: Readonly<Record<string, string>>) => ({
    extraArgs: Object.entries(args).map(([name, value]) => ({ name, value })),
  });
  // Each component has one instance and starts together with the API server. With the authentication and authorization
  // kubeconfigs set, it would exit before the API server responds.
  const singleInstanceArgs = {
    "leader-elect": "false",
    kubeconfig: paths.admin,
    "authentication-kubeconfig": "",
    "authorization-kubeconfig": "",
  };
  const lifetime = `${100 * 365 * 24}h`;
  const apiVersion = "kubeadm.k8s.io/v1beta4";
  const init = {
    apiVersion,
    kind: "InitConfiguration",
    localAPIEndpoint: { advertiseAddress: link.nodeAddress, bindPort: apiPort },
    nodeRegistration: { name: nodeName, criSocket: `unix://${inClusterPaths.containerdSocket}` },
  };
  const cluster = {
    apiVersion,
    kind: "ClusterConfiguration",
    kubernetesVersion: `v${tools.kubernetes.version}`,
    certificatesDir: paths.pki,
    caCertificateValidityPeriod: lifetime,
    certificateValidityPeriod: lifetime,
    controlPlaneEndpoint: `${link.nodeAddress}:${apiPort}`,
    networking: { serviceSubnet: serviceCidr },
    etcd: { external: { endpoints: ["http://127.0.0.1:2379"] } },
    // The controllers start immediately instead of each waiting for a ServiceAccount token.
    controllerManager: extraArgs({ ...singleInstanceArgs, "use-service-account-credentials": "false" }),
    scheduler: extraArgs(singleInstanceArgs),
  };
  return `${json(init)}---\n${json(cluster)}`;
}

/**
 * Returns the initial objects of every cluster: the default StorageClass and IngressClass, the DNS Service, and the
 * binding that lets the API server read logs from the kubelet.
 */
export function baseObjects(link: Link) {
  const dnsPorts = [
    { name: "dns", port: 53, protocol: "UDP" },
    { name: "dns-tcp", port: 53, protocol: "TCP" },
  ];
  return [
    {
      apiVersion: "storage.k8s.io/v1",
      kind: "StorageClass",
      metadata: {
        name: storageClassName,
        annotations: { "storageclass.kubernetes.io/is-default-class": "true" },
      },
      provisioner: volumeProvisioner,
      reclaimPolicy: "Delete",
      volumeBindingMode: "WaitForFirstConsumer",
      allowVolumeExpansion: true,
    },
    ingressClassObject,
    {
      apiVersion: "v1",
      kind: "Service",
      metadata: { name: "kube-dns", namespace: "kube-system", labels: { "k8s-app": "kube-dns" } },
      spec: { clusterIP: dnsServiceAddress, ports: dnsPorts },
    },
    {
      apiVersion: "discovery.k8s.io/v1",
      kind: "EndpointSlice",
      metadata: {
        name: "kube-dns-node",
        namespace: "kube-system",
        labels: { "kubernetes.io/service-name": "kube-dns" },
      },
      addressType: "IPv4",
      ports: dnsPorts,
      endpoints: [{ addresses: [link.nodeAddress], conditions: { ready: true } }],
    },
    {
      apiVersion: "rbac.authorization.k8s.io/v1",
      kind: "ClusterRoleBinding",
      metadata: { name: "kubeadm:cluster-admins" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "Group", name: "kubeadm:cluster-admins" }],
    },
  ];
}

function json(value: unknown): string {
  return `${JSON.stringify(value, null, 2)}\n`;
}
