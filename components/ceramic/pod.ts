import type * as k8s from "@pulumi/kubernetes";
import type * as pulumi from "@pulumi/pulumi";
import type { CeramicResources } from "../../schema/systems/ceramic-group.ts";
import type { CeramicSection } from "../../schema/systems/ceramic-network.ts";
import { formatBytes, formatCpu } from "../../schema/units.ts";
import type { ClusterTarget } from "../cluster-target.ts";
import {
  containerOf,
  memberPodOf,
  podNameVariable,
  readOnlyMounts,
  secretVariable,
  secretVolume,
  spreadOverNodes,
  variables,
} from "../kubernetes/pod.ts";
import { type PostgresContainerArgs, postgresContainer } from "../kubernetes/postgres.ts";
import type { CeramicPeerGroup, CeramicPlan } from "./ceramic-plan.ts";
import { anchorUrls, ceramicEnvironment, paths, ports } from "./settings.ts";

type Container = k8s.types.input.core.v1.Container;

/** The inputs for building a peer's pod, in addition to its group. */
export interface PeerPodInputs {
  readonly network: CeramicSection;
  readonly bootstrap: CeramicPlan["bootstrap"];
  readonly target: ClusterTarget;
  /**
   * The names of the group's ConfigMap (`settings`), the group's Secret (`identity`) and the peer list ConfigMap
   * (`peers`).
   */
  readonly settings: pulumi.Input<string>;
  readonly identity: pulumi.Input<string>;
  readonly peers: pulumi.Input<string>;
  readonly selector: Record<string, string>;
}

const mebi = 2 ** 20;
const defaults = {
  ceramic: { cpu: 0.2, memory: 512 * mebi },
  ipfs: { cpu: 0.1, memory: 256 * mebi },
  postgres: { cpu: 0.1, memory: 256 * mebi },
} as const;

/**
 * Returns the pod spec of a peer. An init container prepares the configuration, and the IPFS sidecar starts before
 * js-ceramic.
 */
export function peerPod(group: CeramicPeerGroup, parts: PeerPodInputs): k8s.types.input.core.v1.PodSpec {
  const spec = {
    terminationGracePeriodSeconds: 5,
    topologySpreadConstraints: spreadOverNodes(parts.selector),
    initContainers: [
      prepareContainer(group, parts),
      ...migrationContainers(group, parts),
      ipfsContainer(group, parts),
      ...(group.index === "postgres" ? [indexContainer(group, parts)] : []),
    ],
    containers: [ceramicContainer(group, parts)],
    volumes: [
      // This volume holds the peer's private keys.
      { name: "config", emptyDir: { medium: "Memory", sizeLimit: "1Mi" } },
      { name: "tmp", emptyDir: { sizeLimit: "64Mi" } },
      ...(group.index === "postgres" ? [{ name: "postgres-run", emptyDir: { sizeLimit: "1Mi" } }] : []),
      { name: "settings", configMap: { name: parts.settings } },
      { name: "peers", configMap: { name: parts.peers } },
      secretVolume("identity", parts.identity),
    ],
  };
  return memberPodOf(spec, parts.target);
}

function prepareContainer(group: CeramicPeerGroup, parts: PeerPodInputs): Container {
  const { network, bootstrap } = parts;
  return containerOf({
    name: "prepare",
    image: parts.target.images("ceramic"),
    command: ["/usr/local/bin/node", "nodes/ceramic/prepare.ts"],
    env: [
      podNameVariable("POD_NAME"),
      { name: "CERAMIC_GROUP", value: group.name },
      { name: "CERAMIC_IPFS_KIND", value: group.ipfs.kind },
      { name: "CERAMIC_PEERING", value: peeringOf(network, bootstrap) },
      ...bootstrapVariables(bootstrap),
    ],
    resources: resourcesOrDefaults({}, defaults.ipfs, network.devMode),
    volumeMounts: [
      { name: "config", mountPath: paths.config },
      ...readOnlyMounts({
        settings: "/etc/orrery/group",
        peers: "/etc/orrery/peers",
        identity: "/run/orrery/identity",
      }),
      { name: "ipfs-data", mountPath: paths.ipfs },
    ],
  });
}

/** Returns which peers kubo stays connected to: none, all, or those that the bootstrap method assigns to it. */
function peeringOf(network: CeramicSection, bootstrap: CeramicPlan["bootstrap"]): string {
  if (bootstrap === undefined) return "none";
  return network.routing === "mesh" ? "all" : "bootstrap";
}

/** Returns the environment variables of the bootstrap program, which have the same names as in Keramik. */
export function bootstrapVariables(bootstrap: CeramicPlan["bootstrap"]): { name: string; value: string }[] {
  if (bootstrap === undefined) return [];
  return [
    { name: "BOOTSTRAP_METHOD", value: bootstrap.method },
    { name: "BOOTSTRAP_N", value: String(bootstrap.n) },
    { name: "BOOTSTRAP_SEED", value: String(bootstrap.seed) },
  ];
}

const livenessCheck = { httpGet: { path: "/api/v0/node/healthcheck?checkIpfs=false", port: "api" } };

/**
 * Returns the image with an explicit command. Upstream images have different entrypoints, but js-ceramic is always at
 * this path.
 */
export const ceramicImageWithCommand = (image: string) => ({
  image,
  command: ["/js-ceramic/packages/cli/bin/ceramic.js"],
});

function ceramicContainer(group: CeramicPeerGroup, { network, target, identity }: PeerPodInputs): Container {
  return containerOf({
    name: "ceramic",
    ...(group.image === undefined ? { image: target.images("ceramic") } : ceramicImageWithCommand(group.image)),
    imagePullPolicy: group.imagePullPolicy,
    args: ["daemon", "--config", `${paths.config}/daemon.config.json`],
    env: [
      ...sortedVariables({ HOME: "/tmp", ...ceramicEnvironment(network, group) }),
      ...(group.index === "postgres" ? [postgresPassword("PGPASSWORD", identity)] : []),
    ],
    ports: [
      { name: "api", containerPort: ports.api },
      { name: "metrics", containerPort: ports.metrics },
      ...(network.debugMode ? [{ name: "debug", containerPort: ports.debug }] : []),
    ],
    resources: resourcesOrDefaults(group.resources, defaults.ceramic, network.devMode),
    readinessProbe: {
      httpGet: { path: "/api/v0/node/healthcheck", port: "api" },
      periodSeconds: 2,
      timeoutSeconds: 5,
    },
    // Startup is slow with little CPU.
    startupProbe: { ...livenessCheck, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 150 },
    livenessProbe: { ...livenessCheck, periodSeconds: 30, timeoutSeconds: 30 },
    volumeMounts: [
      { name: "config", mountPath: paths.config, readOnly: true },
      { name: "ceramic-data", mountPath: paths.ceramic },
      { name: "tmp", mountPath: "/tmp" },
    ],
  });
}

/** Returns the IPFS sidecar, which starts before js-ceramic and stops after it. */
function ipfsContainer(group: CeramicPeerGroup, { network, target }: PeerPodInputs): Container {
  const { ipfs } = group;
  const kubo = ipfs.kind === "go";
  const predefined = kubo ? kuboVariables : rustVariables(network, ipfs.rustLog);
  return containerOf({
    name: "ipfs",
    restartPolicy: "Always",
    image: ipfs.image ?? target.images(kubo ? "kubo" : "ceramic-one"),
    imagePullPolicy: ipfs.imagePullPolicy,
    ...(kubo ? { command: kuboCommand } : {}),
    env: sortedVariables({ ...predefined, ...ipfs.env }),
    ports: [
      { name: "rpc", containerPort: ports.rpc },
      { name: "swarm", containerPort: ports.swarm },
      ...(kubo
        ? []
        : [
            { name: "flight", containerPort: ports.flight },
            { name: "ipfs-metrics", containerPort: ports.ipfsMetrics },
          ]),
    ],
    resources: resourcesOrDefaults(ipfs.resources, defaults.ipfs, network.devMode),
    startupProbe: { tcpSocket: { port: "rpc" }, periodSeconds: 1, timeoutSeconds: 2, failureThreshold: 120 },
    // The readiness probe of js-ceramic also covers IPFS.
    livenessProbe: { tcpSocket: { port: "rpc" }, periodSeconds: 30, timeoutSeconds: 30 },
    volumeMounts: [
      ...(kubo ? [{ name: "config", mountPath: paths.config, readOnly: true }] : []),
      { name: "ipfs-data", mountPath: paths.ipfs },
      { name: "tmp", mountPath: "/tmp" },
    ],
  });
}

const kuboCommand = [
  "ipfs",
  "daemon",
  "--init",
  `--init-config=${paths.config}/kubo.json`,
  "--migrate",
  "--enable-pubsub-experiment",
];
const kuboVariables = { HOME: "/tmp", IPFS_PATH: paths.ipfs, IPFS_TELEMETRY: "off" };

function rustVariables(network: CeramicSection, rustLog: string): Record<string, string> {
  const { chain } = anchorUrls(network);
  return {
    CERAMIC_ONE_BIND_ADDRESS: `0.0.0.0:${ports.rpc}`,
    // Without a chain URL, ceramic-one rejects anchors or fails to start. Versions before 0.58 do not support this
    // variable's newer name.
    ...(chain === undefined ? {} : { CERAMIC_ONE_ETHEREUM_RPC_URLS: chain }),
    CERAMIC_ONE_EXPERIMENTAL_FEATURES: "true", // Versions before 0.50 require this flag for the next variable.
    CERAMIC_ONE_FLIGHT_SQL_BIND_ADDRESS: `0.0.0.0:${ports.flight}`,
    CERAMIC_ONE_KADEMLIA_PARALLELISM: "1",
    CERAMIC_ONE_KADEMLIA_REPLICATION: "6",
    CERAMIC_ONE_LOCAL_NETWORK_ID: "0",
    CERAMIC_ONE_METRICS_BIND_ADDRESS: `0.0.0.0:${ports.ipfsMetrics}`,
    CERAMIC_ONE_NETWORK: network.networkType,
    CERAMIC_ONE_P2P_KEY_DIR: paths.ipfs,
    CERAMIC_ONE_STORE_DIR: paths.ipfs,
    CERAMIC_ONE_SWARM_ADDRESSES: `/ip4/0.0.0.0/tcp/${ports.swarm}`,
    RUST_LOG: rustLog,
  };
}

/** Returns the init container that runs ceramic-one's migrations, if the group configures a migration command. */
function migrationContainers(group: CeramicPeerGroup, parts: PeerPodInputs): Container[] {
  const { ipfs } = group;
  if (ipfs.kind !== "rust" || ipfs.migrationCommand.length === 0) return [];
  const {
    restartPolicy: _goesOn,
    startupProbe,
    readinessProbe,
    livenessProbe,
    ports: _,
    ...container
  } = ipfsContainer(group, parts);
  return [
    { ...container, name: "ipfs-migration", command: ["ceramic-one", "migrations"], args: ipfs.migrationCommand },
  ];
}

const postgresPassword = (name: string, identity: pulumi.Input<string>) =>
  secretVariable(name, identity, "postgres-password");

const indexContainer = (group: CeramicPeerGroup, { network, target, identity }: PeerPodInputs): Container =>
  postgresSidecar({
    image: target.images("postgres"),
    password: postgresPassword("POSTGRES_PASSWORD", identity),
    resources: resourcesOrDefaults(group.postgres.resources, defaults.postgres, network.devMode),
    volume: "postgres-data",
  });

/** Returns a PostgreSQL sidecar, which starts before the main container and stops after it. */
export const postgresSidecar = (parts: Omit<PostgresContainerArgs, "database">): Container => ({
  ...postgresContainer({ database: "ceramic", ...parts }),
  restartPolicy: "Always",
});

/**
 * Returns resource requests and limits from values in cores and bytes. Configured values override the defaults, and
 * `devMode` or `defaults: false` disables the defaults. The default CPU request never exceeds a configured limit.
 */
export function resourcesOrDefaults(
  configured: Partial<CeramicResources>,
  standard: { readonly cpu: number; readonly memory: number },
  devMode: boolean,
): k8s.types.input.core.v1.ResourceRequirements {
  const omitsDefaults = devMode || configured.defaults === false;
  const cpu =
    configured.cpu ?? (omitsDefaults ? undefined : Math.min(standard.cpu, configured.cpuLimit ?? standard.cpu));
  const memory = configured.memory ?? (omitsDefaults ? undefined : standard.memory);
  const cpuLimit = configured.cpuLimit ?? (cpu === undefined ? undefined : Math.max(1, cpu * 2));
  const disk = configured.ephemeralStorage;
  const same = {
    ...(memory === undefined ? {} : { memory: formatBytes(memory) }),
    ...(disk === undefined ? {} : { "ephemeral-storage": formatBytes(disk) }),
  };
  return {
    requests: { ...(cpu === undefined ? {} : { cpu: formatCpu(cpu) }), ...same },
    limits: { ...(cpuLimit === undefined ? {} : { cpu: formatCpu(cpuLimit) }), ...same },
  };
}

/** Returns environment variables sorted by name, so that their order in the experiment file does not affect the pod. */
const sortedVariables = (environment: Readonly<Record<string, string>>) =>
  variables(environment).sort((a, b) => (a.name < b.name ? -1 : 1));
