/**
 * The init container of a Ceramic peer. It derives the peer's private keys and inserts them into the group's shared
 * js-ceramic and kubo configurations. The keys are not stored outside the pod.
 *
 * `POD_NAME` and `CERAMIC_GROUP` identify the peer. The program reads
 * `/etc/orrery/group/{daemon-config,kubo-config}.json`, `/etc/orrery/peers/peers.json` and
 * `/run/orrery/identity/group-key`. It writes `/config/daemon.config.json` and `/config/kubo.json`. Under `/data/ipfs`,
 * it updates the configuration of an existing kubo repository or writes the ceramic-one key.
 */
import { access, readFile, rename, writeFile } from "node:fs/promises";
import { type KeyPair, libp2pPrivateKey, openSshPrivateKey, peerKey } from "./identity.ts";
import { type Peer, readPeers, requireEnvVariable } from "./peers.ts";
import { type BootstrapMethod, bootstrapEdges } from "./topology.ts";

interface DaemonConfig {
  readonly node: Readonly<Record<string, unknown>>;
}

interface KuboConfig {
  readonly Identity?: unknown;
  readonly Peering?: unknown;
}

const root = process.env.CERAMIC_PREPARE_ROOT ?? ""; // Tests override the root folder.

async function main(): Promise<void> {
  const pod = requireEnvVariable("POD_NAME");
  const group = requireEnvVariable("CERAMIC_GROUP");
  const peers = await readPeers(`${root}/etc/orrery/peers/peers.json`);
  const index = peers.findIndex((peer) => peer.pod === pod);
  const self = peers[index];
  if (self === undefined) throw new Error(`${pod} is not in the list of peers`);
  const ordinal = Number(pod.slice(group.length + 1));
  const groupKey = (await readFile(`${root}/run/orrery/identity/group-key`, "utf8")).trim();
  const did = verifyKey(peerKey(groupKey, group, ordinal, "did"), self.didKey, pod);
  const ipfs = verifyKey(peerKey(groupKey, group, ordinal, "ipfs"), self.ipfsKey, pod);

  const daemon = await readJson<DaemonConfig>("daemon-config.json");
  const privateSeed = `inplace:ed25519#${did.seed.toString("hex")}`;
  await write("/config/daemon.config.json", { ...daemon, node: { ...daemon.node, "private-seed-url": privateSeed } });
  if (process.env.CERAMIC_IPFS_KIND === "go") await writeKubo(peers, index, self, ipfs);
  else await writeText("/data/ipfs/id_ed25519_0", openSshPrivateKey(ipfs));
}

async function writeKubo(peers: readonly Peer[], index: number, self: Peer, key: KeyPair): Promise<void> {
  const config = {
    ...(await readJson<KuboConfig>("kubo-config.json")),
    Identity: { PeerID: self.peerId, PrivKey: libp2pPrivateKey(key) },
    Peering: { Peers: peering(peers, index) },
  };
  await write("/config/kubo.json", config);
  const repository = `${root}/data/ipfs/config`;
  const exists = await access(repository).then(
    () => true,
    () => false,
  );
  if (exists) await write("/data/ipfs/config", config);
}

/** Returns kubo's `Peering.Peers` list. kubo reconnects to these peers whenever a connection drops. */
function peering(peers: readonly Peer[], index: number): unknown[] {
  return peeringPartners(peers, index).map((peer) => ({
    ID: peer.peerId,
    Addrs: peer.p2pAddrs.map((address) => address.replace(/\/p2p\/[^/]+$/, "")),
  }));
}

function peeringPartners(peers: readonly Peer[], index: number): Peer[] {
  const kept = requireEnvVariable("CERAMIC_PEERING");
  if (kept === "none") return [];
  if (kept === "all") return peers.filter((_, other) => other !== index);
  const n = Number(requireEnvVariable("BOOTSTRAP_N"));
  const seed = Number(requireEnvVariable("BOOTSTRAP_SEED"));
  return bootstrapEdges(requireEnvVariable("BOOTSTRAP_METHOD") as BootstrapMethod, n, peers.length, seed)
    .filter(({ from }) => from === index)
    .flatMap(({ to }) => peers[to] ?? []);
}

/** Returns the derived key after checking that it matches the public key in the peers file. */
function verifyKey(key: KeyPair, publicKeyHex: string, pod: string): KeyPair {
  if (key.publicKey.toString("hex") === publicKeyHex) return key;
  throw new Error(`the group's key does not make the identity of ${pod} in the list of peers`);
}

async function readJson<T>(name: string): Promise<T> {
  return JSON.parse(await readFile(`${root}/etc/orrery/group/${name}`, "utf8")) as T;
}

const write = (path: string, content: unknown): Promise<void> =>
  writeText(path, `${JSON.stringify(content, null, 2)}\n`);

/** Writes a file atomically, so that a crash leaves either the old or the new content. */
async function writeText(path: string, text: string): Promise<void> {
  const unfinished = `${root}${path}.new`;
  await writeFile(unfinished, text, { mode: 0o600 });
  await rename(unfinished, `${root}${path}`);
}

await main();
