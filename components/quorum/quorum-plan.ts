import { splitTwinSides, validatorFields } from "../../schema/network/validators.ts";
import {
  hasBootnode,
  podCount,
  type QuorumSection,
  usesTessera,
  validatorCount,
} from "../../schema/systems/quorum-network.ts";
import { validatorsIn } from "../../schema/systems/quorum-twins.ts";
import type { Deployed } from "../kubernetes/deployed.ts";
import { memberPublicKey } from "../kubernetes/identity.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { StoredData } from "../kubernetes/stored-data.ts";
import { genesisDocument } from "./genesis.ts";
import { type GroupKeys, identitiesOf, identityOf } from "./keys.ts";

/**
 * The name of the nodes' headless Service. In the `one-set` layout, it also names the StatefulSet, and node n is the
 * pod `quorum-<n>`.
 */
export const setName = "quorum";
/** The name of the ConfigMap with the network files, which all nodes reload when they change. */
export const networkConfigMapName = `${setName}-network`;
/** The name of the bootnode's Service, as in Kaleido's manifests. */
export const bootnodeService = "bootnode-service";
/** The name of the Service that balances across all nodes, as in Kaleido's manifests. */
export const nodeService = "node-service";
export const ports = {
  rpc: 8545,
  ws: 8546,
  p2p: 30303,
  raft: 50400,
  discovery: 30301,
  agent: 8080,
  metrics: 6060,
  /** The private transaction manager's ports: for other managers, for clients, and for the node in the same pod. */
  ptmPeer: 9000,
  ptmClient: 9080,
  ptmNode: 9101,
} as const;

/** A node of the network, with its StatefulSet, its pod and its stable DNS name. */
export type QuorumMember = ReturnType<typeof membersOf>[number];

/**
 * Returns the nodes of a network. Per-node StatefulSets are numbered from 1, as in Kaleido's manifests, but ordinals
 * start at 0.
 */
export function membersOf(network: QuorumSection, namespace: string) {
  const validators = validatorsIn(network);
  const [, secondSide] = splitTwinSides(validators);
  return Array.from({ length: podCount(network) }, (_, ordinal) => {
    const [set, pod] =
      network.layout === "one-set"
        ? [setName, `${setName}-${ordinal}`]
        : [`node-set-${ordinal + 1}`, `node-set-${ordinal + 1}-0`];
    const host = `${pod}.${setName}.${namespace}.svc.cluster.local`;
    const { twin } = validatorFields(ordinal, validators);
    const side = network.twins && (secondSide.includes(ordinal) ? 1 : 0);
    return { ordinal, set, pod, host, validator: twin !== undefined || ordinal < validatorCount(network), twin, side };
  });
}

/** The files that all nodes read, and the list of nodes. They contain only public keys and addresses. */
export type QuorumNetworkFiles = ReturnType<typeof buildNetworkFiles>;

/** Derives a network's public configuration files from its keys. */
export function buildNetworkFiles(network: QuorumSection, namespace: string, keys: GroupKeys) {
  const { client, consensus, chainId, blockPeriod: blockPeriodMs, gasLimit, privacy } = network;
  const { p2p, raft, rpc, ws, metrics, discovery: port } = ports;
  const members = membersOf(network, namespace).map((member) => ({
    ...member,
    ...identityOf(keys.node, "node", Math.min(member.ordinal, member.twin ?? member.ordinal)),
    managerKey: memberPublicKey(keys.ptm, "ptm", member.ordinal),
  }));
  const accounts = [
    ...identitiesOf(keys.account, "account", network.accounts),
    ...identitiesOf(keys.racecourse, "racecourse", racecourseAccountCount(network)),
  ].map(({ address }) => address);
  const validators = members.slice(0, validatorCount(network)).map(({ address }) => address);
  const { publicKey } = identityOf(keys.bootnode, "bootnode", 0);
  const bootnode = { host: `${bootnodeService}.${namespace}.svc.cluster.local`, port, publicKey };
  const peers = members.map((member) => {
    return { ordinal: member.ordinal, url: managerUrl(member), publicKey: member.managerKey };
  });
  return {
    // The genesis block and the initial node count never change after the chain is created.
    genesis: genesisDocument({ network, validators, accounts }),
    origin: `${JSON.stringify({ members: members.length })}\n`,
    // Nodes reload `network` and `managers` when they change.
    network: formatJson({
      client,
      consensus,
      chainId,
      blockPeriodMs,
      gasLimit,
      members: members.map(({ pod: _pod, set: _set, managerKey: _key, ...member }) => member),
      ...(hasBootnode(network) ? { bootnode } : {}),
      ports: { p2p, raft, rpc, ws, metrics },
    }),
    managers: formatJson({ peers: privacy === "none" ? [] : peers }),
    members,
  };
}

const formatJson = (document: object): string => `${JSON.stringify(document, null, 2)}\n`;

/**
 * Returns the number of web app accounts: one to deploy the contract and one per player. They need a balance if gas is
 * not free.
 */
const racecourseAccountCount = ({ racecourse }: QuorumSection): number =>
  racecourse === undefined ? 0 : racecourse.players + 1;

/** Returns the URL at which other private transaction managers reach this node's manager. */
export const managerUrl = ({ host }: QuorumMember): string => `http://${host}:${ports.ptmPeer}`;

/**
 * Returns the experiment settings that determine the genesis block, by field path. Validators are excluded because more
 * can be voted in later. The seed is included if the keys are derived from it.
 */
function genesisSettings(network: QuorumSection, seed: number): Record<string, string> {
  const { client, consensus, chainId, blockPeriod, gasLimit, allocations, accounts, deterministic } = network;
  return {
    "network.client": client,
    "network.consensus": consensus,
    "network.chainId": String(chainId),
    "network.blockPeriod": `${blockPeriod}ms`,
    "network.gasLimit": String(gasLimit),
    "network.allocations": allocations.length === 0 ? "none" : shortHash(allocations),
    "network.accounts": String(accounts),
    "network.deterministic": String(deterministic),
    ...(deterministic ? { seed: String(seed) } : {}),
  };
}

/** Returns a short hash that identifies a chain by its genesis settings. */
export const chainHashOf = (network: QuorumSection, seed: number): string => shortHash(genesisSettings(network, seed));

/** Returns the chain hash as computed by versions up to December 2026, which hashed a different representation. */
function legacyChainHashOf(network: QuorumSection, seed: number): string {
  const { client, consensus, chainId, blockPeriod, gasLimit, allocations, accounts, deterministic } = network;
  const root = deterministic ? seed : null;
  return shortHash([client, consensus, chainId, blockPeriod, gasLimit, allocations, accounts, root]);
}

/** Returns the name of the ConfigMap with a chain's genesis block. */
export const genesisName = (chain: string): string => `${setName}-genesis-${chain}`;

/**
 * Returns the hash under which this chain is already deployed, if any. Its genesis block may list fewer validators than
 * the network has now.
 */
export const findDeployedChainHash = (
  { configMaps }: Deployed,
  network: QuorumSection,
  seed: number,
): string | undefined =>
  [legacyChainHashOf(network, seed), chainHashOf(network, seed)].find(
    (chain) => configMaps[genesisName(chain)] !== undefined,
  );

/** Infers the settings of a deployed network from its configuration files, for deployments that have no data record. */
function inferDeployedSettings(deployed: Deployed, network: QuorumSection, seed: number): Record<string, string> {
  const files = deployed.configMaps[networkConfigMapName];
  if (files === undefined) return {};
  const { client, consensus, chainId, blockPeriodMs, gasLimit } = JSON.parse(files["network.json"] ?? "{}");
  const block: Record<string, string> = {
    "network.client": client,
    "network.consensus": consensus,
    "network.chainId": String(chainId),
    "network.blockPeriod": `${blockPeriodMs}ms`,
    "network.gasLimit": String(gasLimit),
  };
  const wanted = genesisSettings(network, seed);
  const isOther =
    findDeployedChainHash(deployed, network, seed) === undefined &&
    Object.keys(block).every((field) => block[field] === wanted[field]);
  return {
    ...block,
    ...(isOther ? { "network.accounts": "other accounts, allocations or keys" } : {}),
    ...(files["ptm.json"] === undefined
      ? {}
      : { "network.manager": files["tessera.json"] === undefined ? "stand-in" : "tessera" }),
    "network.layout": deployed.sets.some(({ name }) => name === setName) ? "one-set" : "set-per-node",
  };
}

/**
 * Returns the volumes of a quorum network and the settings that their data depends on. The chain depends on its genesis
 * block, and private transactions depend on the manager that stores their payloads.
 *
 * @param pulls True if the cluster can pull images from public registries
 */
export function quorumData(network: QuorumSection, seed: number, pulls: boolean): StoredData {
  const { layout, nodes, privacy, storage, twins, volumes } = network;
  const ordinals = Array.from({ length: podCount(network) }, (_, ordinal) => ordinal);
  const hosts =
    volumes === undefined ? [] : ordinals.map((node) => [`network.volumes.hosts.${node}`, volumeHostOf(volumes, node)]);
  const claims =
    layout === "one-set"
      ? [{ claim: dataVolume, set: setName }]
      : ordinals.map((node) => ({ claim: nodeClaimName(node) }));
  return {
    madeWith: {
      ...genesisSettings(network, seed),
      ...(privacy === "none" ? {} : { "network.manager": usesTessera(network, pulls) ? "tessera" : "stand-in" }),
      "network.layout": layout,
      "network.volumes.path": volumes?.path ?? "none",
      ...Object.fromEntries(hosts),
      // These fields decide the ordinals and sides of twins, and a running node would stay connected to the wrong copy.
      ...(twins && {
        "network.twins": JSON.stringify(twins),
        "network.nodes": String(nodes),
        "network.validators": String(validatorCount(network)),
      }),
    },
    unrecorded: { "network.twins": "none" },
    volumes: claims.map((claim) => ({ field: "network.storage", bytes: storage, ...claim })),
    foundIn: (deployed) => inferDeployedSettings(deployed, network, seed),
  };
}

/** Returns the claim name of a node that has its own StatefulSet, as in Kaleido's manifests. */
export const nodeClaimName = (ordinal: number): string => `node-${ordinal + 1}-pv-claim`;

/** Returns the Kubernetes node that holds a member's data directory, if `network.volumes` is set. */
export const volumeHostOf = ({ hosts }: NonNullable<QuorumSection["volumes"]>, ordinal: number): string =>
  hosts[ordinal % hosts.length] ?? "";

/** Returns a member's enode URL, which contains its public key, host and ports. */
export function enodeOf(
  consensus: QuorumSection["consensus"],
  { host, publicKey }: QuorumNetworkFiles["members"][number],
): string {
  const query = consensus === "raft" ? `discport=0&raftport=${ports.raft}` : `discport=${ports.p2p}`;
  return `enode://${publicKey}@${host}:${ports.p2p}?${query}`;
}
