import { type CeramicGroup, parseKuboSetting } from "../../schema/systems/ceramic-group.ts";
import { type CeramicSection, deploysAnchorService, isPublicNetwork } from "../../schema/systems/ceramic-network.ts";
import { postgresPort } from "../kubernetes/postgres.ts";

/** Ports of a peer's pod. */
export const ports = {
  api: 7007,
  metrics: 9464,
  rpc: 5101,
  flight: 5102,
  swarm: 4101,
  ipfsMetrics: 9465,
  debug: 9229,
} as const;

/** The Service names and ports of a local network's anchor service and blockchain. */
export const anchorService = { cas: "cas", casPort: 8081, chain: "ganache", chainPort: 8545 } as const;

/** The mount paths of the data and configuration volumes. */
export const paths = { ceramic: "/ceramic-data", ipfs: "/data/ipfs", config: "/config" } as const;

/**
 * The pubsub topic for networks without a predefined one. All peers must use the same topic to receive each other's
 * messages.
 */
const localTopic = "/ceramic/local-0";

/** Returns the URLs of the network's anchor service and blockchain, if it has them. */
export function anchorUrls(network: CeramicSection): { readonly cas?: string; readonly chain?: string } {
  if (deploysAnchorService(network)) {
    return {
      cas: `http://${anchorService.cas}:${anchorService.casPort}`,
      chain: `http://${anchorService.chain}:${anchorService.chainPort}`,
    };
  }
  return {
    ...(network.casApiUrl === undefined ? {} : { cas: network.casApiUrl }),
    ...(network.ethRpcUrl === undefined ? {} : { chain: network.ethRpcUrl }),
  };
}

/** Returns the environment variables of js-ceramic, named as in Keramik. The group's `env` overrides them. */
export function ceramicEnvironment(network: CeramicSection, group: CeramicGroup): Record<string, string> {
  const { cas, chain } = anchorUrls(network);
  return {
    CAS_API_URL: cas ?? "",
    CERAMIC_CORS_ALLOWED_ORIGINS: ".*",
    CERAMIC_IPFS_HOST: `http://127.0.0.1:${ports.rpc}`,
    CERAMIC_LOG_LEVEL: "2",
    CERAMIC_NETWORK: network.networkType,
    ...(isPublicNetwork(network) ? {} : { CERAMIC_NETWORK_TOPIC: localTopic }),
    CERAMIC_PUBSUB_QPS_LIMIT: "500", // With the default of 10, most queries are throttled under load.
    CERAMIC_SQLITE_PATH: `${paths.ceramic}/ceramic.db`,
    CERAMIC_STATE_STORE_PATH: `${paths.ceramic}/statestore`,
    ETH_RPC_URL: chain ?? "",
    NODE_ENV: "production",
    ...(network.debugMode ? { NODE_OPTIONS: `--inspect=127.0.0.1:${ports.debug}` } : {}),
    ...group.env,
  };
}

/**
 * Builds js-ceramic's configuration from its environment variables. The pod adds the peer's key and the database
 * password.
 */
export function daemonConfig(network: CeramicSection, group: CeramicGroup, adminDid: string): unknown {
  const environment = ceramicEnvironment(network, group);
  const variable = (name: string): string => environment[name] ?? "";
  return {
    anchor: {
      ...(variable("CAS_API_URL") === "" ? {} : { "anchor-service-url": variable("CAS_API_URL") }),
      ...(variable("CERAMIC_NETWORK") === "inmemory" ? {} : { "auth-method": "did" }),
      ...(variable("ETH_RPC_URL") === "" ? {} : { "ethereum-rpc-url": variable("ETH_RPC_URL") }),
    },
    "http-api": {
      hostname: "0.0.0.0",
      port: ports.api,
      "cors-allowed-origins": [variable("CERAMIC_CORS_ALLOWED_ORIGINS")],
      "admin-dids": [adminDid],
    },
    ipfs: { mode: "remote", host: variable("CERAMIC_IPFS_HOST") },
    logger: { "log-level": Number(variable("CERAMIC_LOG_LEVEL")), "log-to-files": false },
    metrics: {
      "prometheus-exporter-enabled": true,
      "prometheus-exporter-port": ports.metrics,
      "metrics-exporter-enabled": false,
      "metrics-publisher-enabled": false,
    },
    network: {
      name: variable("CERAMIC_NETWORK"),
      ...(variable("CERAMIC_NETWORK_TOPIC") === "" ? {} : { "pubsub-topic": variable("CERAMIC_NETWORK_TOPIC") }),
    },
    node: {},
    "state-store": { mode: "fs", "local-directory": variable("CERAMIC_STATE_STORE_PATH") },
    indexing: {
      db:
        group.index === "postgres"
          ? `postgres://ceramic@127.0.0.1:${postgresPort}/ceramic`
          : `sqlite://${variable("CERAMIC_SQLITE_PATH")}`,
      "allow-queries-before-historical-sync": true,
      "enable-historical-sync": false,
      "disable-composedb": false,
    },
  };
}

/** Builds kubo's configuration. The pod adds the peer's key and the list of peers to stay connected to. */
export function kuboConfig(network: CeramicSection, group: CeramicGroup): unknown {
  const dht = network.routing === "dht";
  let config: Record<string, unknown> = {
    Addresses: {
      API: `/ip4/0.0.0.0/tcp/${ports.rpc}`,
      Gateway: [],
      Swarm: [`/ip4/0.0.0.0/tcp/${ports.swarm}`],
      Announce: [],
      AppendAnnounce: [],
      NoAnnounce: [],
    },
    AutoConf: { Enabled: false },
    AutoTLS: { Enabled: false },
    Bootstrap: [],
    Datastore: { StorageMax: "10GB", Spec: blockStore },
    Discovery: { MDNS: { Enabled: false } },
    DNS: { Resolvers: {} },
    Ipns: { DelegatedPublishers: [] },
    Plugins: { Plugins: { telemetry: { Disabled: true } } },
    Provide: { Enabled: dht },
    Pubsub: { Enabled: true },
    Routing: { Type: dht ? "dhtserver" : "none", DelegatedRouters: [] },
    Swarm: {
      DisableNatPortMap: true,
      EnableHolePunching: false,
      RelayClient: { Enabled: false },
      RelayService: { Enabled: false },
      ResourceMgr: { MaxMemory: "400MB", MaxFileDescriptors: 500_000 },
      Transports: { Network: {}, Security: {}, Multiplexers: {} },
    },
  };
  if (group.ipfs.kind === "go") {
    for (const line of group.ipfs.commands) {
      const setting = parseKuboSetting(line);
      if (setting !== undefined) config = withValue(config, setting.path, setting.value);
    }
  }
  return config;
}

/**
 * kubo's default datastore settings. They must be explicit because the repository is initialized from this
 * configuration file.
 */
const blockStore = {
  type: "mount",
  mounts: [
    {
      mountpoint: "/blocks",
      type: "measure",
      prefix: "flatfs.datastore",
      child: { type: "flatfs", path: "blocks", sync: true, shardFunc: "/repo/flatfs/shard/v1/next-to-last/2" },
    },
    {
      mountpoint: "/",
      type: "measure",
      prefix: "leveldb.datastore",
      child: { type: "levelds", path: "datastore", compression: "none" },
    },
  ],
};

/** Returns a copy of `fields` with `value` set at the given path. */
function withValue(fields: unknown, [key = "", ...rest]: readonly string[], value: unknown): Record<string, unknown> {
  const known = typeof fields === "object" && !Array.isArray(fields) ? (fields as Record<string, unknown>) : {};
  return { ...known, [key]: rest.length === 0 ? value : withValue(known?.[key], rest, value) };
}
