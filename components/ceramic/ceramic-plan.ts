import {
  type CeramicSection,
  ceramicGroups,
  deploysAnchorService,
  usesUpstreamAnchorService,
  withChosenIpfs,
} from "../../schema/systems/ceramic-network.ts";
import type { Deployed } from "../kubernetes/deployed.ts";
import { shortHash } from "../kubernetes/short-hash.ts";
import type { SizedVolume, StoredData } from "../kubernetes/stored-data.ts";
import { peerIdentity } from "./identity.ts";
import { anchorService, ports } from "./settings.ts";

/** A group of identical peers, which share one StatefulSet, headless Service, ConfigMap and Secret. */
export type CeramicPeerGroup = ReturnType<typeof ceramicGroups>[number];

/** A resolved Ceramic network as plain data. The same input always gives the same plan. */
export type CeramicPlan = ReturnType<typeof planCeramic>;

/** Plans a Ceramic network in a namespace. `seed` is the experiment's random seed. */
export function planCeramic(network: CeramicSection, seed: number, namespace: string) {
  const groups = ceramicGroups(network);
  const peers = groups
    .flatMap(({ name, replicas, ipfs }) =>
      Array.from({ length: replicas }, (_, member) => ({
        group: name,
        member, // The index within the group.
        pod: `${name}-${member}`,
        host: `${name}-${member}.${name}.${namespace}.svc.cluster.local`, // This DNS name survives rescheduling.
        ipfsKind: ipfs.kind,
      })),
    )
    .map((peer, ordinal) => ({ ...peer, ordinal })); // The index within the whole network.
  return { groups, peers, bootstrap: planBootstrap(network, seed, peers) };
}

/** Plans the Job that connects the peers. The Job's name changes if the peers or the method change. */
function planBootstrap({ bootstrap }: CeramicSection, seed: number, peers: readonly { readonly pod: string }[]) {
  const { enabled, method, n } = bootstrap;
  if (!enabled || peers.length < 2) return undefined;
  const hash = shortHash([method, n, seed, peers.map(({ pod }) => pod)]);
  return { name: `bootstrap-${hash}`, method, n, seed };
}

/** Returns the peers with their public identities, which are derived from the group keys. */
export const peersWithIdentities = ({ peers }: CeramicPlan, groupKeys: Readonly<Record<string, string>>) =>
  peers.map((peer) => ({ ...peer, ...peerIdentity(groupKeys[peer.group] ?? "", peer.group, peer.member) }));

/**
 * Returns the peers file, which lists the identity and addresses of each peer. It uses Keramik's format with a few
 * extra fields.
 */
export function peersDocument(peers: ReturnType<typeof peersWithIdentities>): string {
  const entries = peers.map(({ host, pod, peerId, did, ipfsKey, didKey }) => ({
    ceramic: {
      peerId,
      ipfsRpcAddr: `http://${host}:${ports.rpc}`,
      ceramicAddr: `http://${host}:${ports.api}`,
      flightAddr: `http://${host}:${ports.flight}`,
      p2pAddrs: [`/dns4/${host}/tcp/${ports.swarm}/p2p/${peerId}`],
      pod,
      did,
      ipfsKey,
      didKey,
    },
  }));
  return `${JSON.stringify(entries, null, 2)}\n`;
}

/** A volume that every peer of a group has. */
export interface PeerVolume extends SizedVolume {
  /** The StorageClass that the group specifies, if any. */
  readonly storageClass: string | undefined;
  readonly classField: string;
}

const databaseVolume = "postgres-data";

/** Returns the volumes of each peer in a group, under the names that the pods use to mount them. */
export function peerVolumes({
  name: set,
  storage,
  storageClass,
  ipfs,
  index,
  postgres,
}: CeramicPeerGroup): PeerVolume[] {
  const group = `network.groups.${set}` as const;
  const volume = (claim: string, part: "" | ".ipfs" | ".postgres", bytes: number) => {
    return { set, claim, field: `${group}${part}.storage` as const, bytes };
  };
  const own = { storageClass, classField: `${group}.storageClass` };
  return [
    { ...volume("ceramic-data", "", storage), ...own },
    {
      ...volume("ipfs-data", ".ipfs", ipfs.storage),
      storageClass: ipfs.storageClass,
      classField: `${group}.ipfs.storageClass`,
    },
    ...(index === "postgres" ? [{ ...volume(databaseVolume, ".postgres", postgres.storage), ...own }] : []),
  ];
}

/**
 * Returns the volumes of a Ceramic network and the settings that their data depends on. js-ceramic stores streams in a
 * folder named after the network and documents in its index, kubo and ceramic-one cannot read each other's blocks, and
 * anchors are only available from the service that created them.
 *
 * @param pulls True if the cluster can pull images from public registries
 * @param targetClass The StorageClass for groups that do not specify one
 */
export function ceramicData(written: CeramicSection, pulls: boolean, targetClass: string | undefined): StoredData {
  const network = withChosenIpfs(written, pulls);
  const groups = ceramicGroups(network);
  const volumes = groups.flatMap(peerVolumes);
  const programs = groups.flatMap(({ name, index, ipfs }) => [
    [`network.groups.${name}.index`, index],
    [`network.groups.${name}.ipfs.kind`, ipfs.kind],
  ]);
  const classes = volumes.flatMap(({ classField, storageClass = targetClass }) =>
    storageClass === undefined ? [] : [[classField, storageClass]],
  );
  const service = usesUpstreamAnchorService(network, pulls) ? "ceramic-anchor-service" : "stand-in";
  return {
    madeWith: {
      "network.networkType": network.networkType,
      "network.groups": groups.map(({ name }) => name).join(" "),
      ...Object.fromEntries([...programs, ...classes]),
      ...(deploysAnchorService(network) ? { "network.cas.service": service } : {}),
    },
    volumes,
    foundIn: inferDeployedSettings,
  };
}

/** Infers the settings of a deployed network from its StatefulSets, for deployments that have no data record. */
function inferDeployedSettings({ sets }: Deployed): Record<string, string> {
  const groups = sets.filter(({ environment }) => environment.CERAMIC_GROUP !== undefined);
  const [first] = groups;
  if (first === undefined) return {};
  const programs = groups.flatMap(({ name, templates, environment }) => [
    [`network.groups.${name}.index`, templates.some((one) => one.name === databaseVolume) ? "postgres" : "sqlite"],
    [`network.groups.${name}.ipfs.kind`, environment.CERAMIC_IPFS_KIND],
  ]);
  const anchors = sets.find(({ name }) => name === anchorService.cas);
  const service = anchors?.environment.CAS_DATA_DIR === undefined ? "ceramic-anchor-service" : "stand-in";
  return {
    "network.networkType": first.environment.CERAMIC_NETWORK ?? "",
    "network.groups": groups.map(({ name }) => name).join(" "),
    ...Object.fromEntries(programs),
    ...(anchors === undefined ? {} : { "network.cas.service": service }),
  };
}
