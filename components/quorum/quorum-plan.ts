import { sidesOf, validatorFields } from "../../schema/network/validators.ts";
import {
  hasBootnode,
  podCount,
  type QuorumSection,
  usesTessera,
  validatorsOf,
} from "../../schema/systems/quorum-network.ts";
import { validatorsIn } from "../../schema/systems/quorum-twins.ts";
import type { Deployed } from "../kubernetes/deployed.ts";
import { memberPublicKey } from "../kubernetes/identity.ts";
import { dataVolume } from "../kubernetes/pod.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { StoredData } from "../kubernetes/stored-data.ts";
import { genesisDocument } from "./genesis.ts";
import { type GroupKeys, identitiesOf, identityOf } from "./keys.ts";

/** Headless Service of the nodes, and their StatefulSet where there is one: then node n is the pod `quorum-<n>`. */
export const setName = "quorum";
/** ConfigMap with the files that all nodes read again when they change. */
export const documentName = `${setName}-network`;
/** Service of the bootnode, by the name in Kaleido's manifests. */
export const bootnodeService = "bootnode-service";
/** Service of all nodes together, likewise. */
export const nodeService = "node-service";
export const ports = {
  rpc: 8545,
  ws: 8546,
  p2p: 30303,
  raft: 50400,
  discovery: 30301,
  agent: 8080,
  metrics: 6060,
  /** Ports of private-transaction managers: among themselves, for clients, and for the node of the same pod. */
  ptmPeer: 9000,
  ptmClient: 9080,
  ptmNode: 9101,
} as const;

/** A node of the network: the StatefulSet it belongs to, its pod, and the name that follows the pod wherever it starts. */
export type QuorumMember = ReturnType<typeof membersOf>[number];

/** The nodes of a network in a namespace. Kaleido's manifests count their sets from 1, ours count pods from 0. */
export function membersOf(network: QuorumSection, namespace: string) {
  const validators = validatorsIn(network);
  const [, secondSide] = sidesOf(validators);
  return Array.from({ length: podCount(network) }, (_, ordinal) => {
    const [set, pod] =
      network.layout === "one-set"
        ? [setName, `${setName}-${ordinal}`]
        : [`node-set-${ordinal + 1}`, `node-set-${ordinal + 1}-0`];
    const host = `${pod}.${setName}.${namespace}.svc.cluster.local`;
    const { twin } = validatorFields(ordinal, validators);
    const side = network.twins && (secondSide.includes(ordinal) ? 1 : 0);
    return { ordinal, set, pod, host, validator: twin !== undefined || ordinal < validatorsOf(network), twin, side };
  });
}

/** The files all nodes read, with public keys and addresses only, and the nodes. */
export type Documents = ReturnType<typeof documentsOf>;

/** Derives what is public of a network from its keys. */
export function documentsOf(network: QuorumSection, namespace: string, keys: GroupKeys) {
  const { client, consensus, chainId, blockPeriod: blockPeriodMs, gasLimit, privacy } = network;
  const { p2p, raft, rpc, ws, metrics, discovery: port } = ports;
  const members = membersOf(network, namespace).map((member) => ({
    ...member,
    ...identityOf(keys.node, "node", Math.min(member.ordinal, member.twin ?? member.ordinal)),
    managerKey: memberPublicKey(keys.ptm, "ptm", member.ordinal),
  }));
  const accounts = [
    ...identitiesOf(keys.account, "account", network.accounts),
    ...identitiesOf(keys.racecourse, "racecourse", racecourseAccounts(network)),
  ].map(({ address }) => address);
  const validators = members.slice(0, validatorsOf(network)).map(({ address }) => address);
  const { publicKey } = identityOf(keys.bootnode, "bootnode", 0);
  const bootnode = { host: `${bootnodeService}.${namespace}.svc.cluster.local`, port, publicKey };
  const peers = members.map((member) => {
    return { ordinal: member.ordinal, url: managerUrl(member), publicKey: member.managerKey };
  });
  return {
    // These two stay as the chain began, with the number of nodes that began it.
    genesis: genesisDocument({ network, validators, accounts }),
    origin: `${JSON.stringify({ members: members.length })}\n`,
    // Nodes read the next two again when they change.
    network: text({
      client,
      consensus,
      chainId,
      blockPeriodMs,
      gasLimit,
      members: members.map(({ pod: _pod, set: _set, managerKey: _key, ...member }) => member),
      ...(hasBootnode(network) ? { bootnode } : {}),
      ports: { p2p, raft, rpc, ws, metrics },
    }),
    managers: text({ peers: privacy === "none" ? [] : peers }),
    members,
  };
}

const text = (document: object): string => `${JSON.stringify(document, null, 2)}\n`;

/** The web app's accounts: one deploys, the others play. Where gas costs something they need a balance. */
const racecourseAccounts = ({ racecourse }: QuorumSection): number =>
  racecourse === undefined ? 0 : racecourse.players + 1;

/** Address at which other managers reach the one of a node. */
export const managerUrl = ({ host }: QuorumMember): string => `http://${host}:${ports.ptmPeer}`;

/**
 * Fields of the experiment that the first block is made from, except its validators, since later ones are voted in, and
 * their values. Where all keys come from the seed, another seed makes another chain too.
 */
function firstBlock(network: QuorumSection, seed: number): Record<string, string> {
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

/** A name for the chain of a first block. */
export const chainOf = (network: QuorumSection, seed: number): string => shortHash(firstBlock(network, seed));

/** The same of versions up to December 2026, which hashed other text. */
function earlierChainOf(network: QuorumSection, seed: number): string {
  const { client, consensus, chainId, blockPeriod, gasLimit, allocations, accounts, deterministic } = network;
  const root = deterministic ? seed : null;
  return shortHash([client, consensus, chainId, blockPeriod, gasLimit, allocations, accounts, root]);
}

/** Name of the ConfigMap with the first block of a chain. */
export const genesisName = (chain: string): string => `${setName}-genesis-${chain}`;

/** The name under which this chain is deployed; its first block may list fewer validators than there are now. */
export const deployedChain = ({ configMaps }: Deployed, network: QuorumSection, seed: number): string | undefined =>
  [earlierChainOf(network, seed), chainOf(network, seed)].find((chain) => configMaps[genesisName(chain)] !== undefined);

/** Tells what a network without a record was made with from the files that its nodes read. */
function madeAs(deployed: Deployed, network: QuorumSection, seed: number): Record<string, string> {
  const files = deployed.configMaps[documentName];
  if (files === undefined) return {};
  const { client, consensus, chainId, blockPeriodMs, gasLimit } = JSON.parse(files["network.json"] ?? "{}");
  const block: Record<string, string> = {
    "network.client": client,
    "network.consensus": consensus,
    "network.chainId": String(chainId),
    "network.blockPeriod": `${blockPeriodMs}ms`,
    "network.gasLimit": String(gasLimit),
  };
  const wanted = firstBlock(network, seed);
  const isOther =
    deployedChain(deployed, network, seed) === undefined &&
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
 * A chain stays with its first block, private transactions with the program that keeps their payloads.
 *
 * @param pulls true where images of public registries can run
 */
export function quorumData(network: QuorumSection, seed: number, pulls: boolean): StoredData {
  const { layout, nodes, privacy, storage, twins, volumes } = network;
  const ordinals = Array.from({ length: podCount(network) }, (_, ordinal) => ordinal);
  const hosts =
    volumes === undefined ? [] : ordinals.map((node) => [`network.volumes.hosts.${node}`, hostOf(volumes, node)]);
  const claims =
    layout === "one-set" ? [{ claim: dataVolume, set: setName }] : ordinals.map((node) => ({ claim: claimOf(node) }));
  return {
    madeWith: {
      ...firstBlock(network, seed),
      ...(privacy === "none" ? {} : { "network.manager": usesTessera(network, pulls) ? "tessera" : "stand-in" }),
      "network.layout": layout,
      "network.volumes.path": volumes?.path ?? "none",
      ...Object.fromEntries(hosts),
      // These fields decide the ordinals and sides of twins, and a running node would stay connected to the wrong copy.
      ...(twins && {
        "network.twins": JSON.stringify(twins),
        "network.nodes": String(nodes),
        "network.validators": String(validatorsOf(network)),
      }),
    },
    unrecorded: { "network.twins": "none" },
    volumes: claims.map((claim) => ({ field: "network.storage", bytes: storage, ...claim })),
    foundIn: (deployed) => madeAs(deployed, network, seed),
  };
}

/** Claim of a node with a set of its own, by the name in Kaleido's manifests. */
export const claimOf = (ordinal: number): string => `node-${ordinal + 1}-pv-claim`;

/** Kubernetes node that has a node's folder, where the network has volumes of its own. */
export const hostOf = ({ hosts }: NonNullable<QuorumSection["volumes"]>, ordinal: number): string =>
  hosts[ordinal % hosts.length] ?? "";

/** URL under which other nodes know a member (EIP-778's predecessor: public key, host and ports). */
export function enodeOf(
  consensus: QuorumSection["consensus"],
  { host, publicKey }: Documents["members"][number],
): string {
  const query = consensus === "raft" ? `discport=0&raftport=${ports.raft}` : `discport=${ports.p2p}`;
  return `enode://${publicKey}@${host}:${ports.p2p}?${query}`;
}
