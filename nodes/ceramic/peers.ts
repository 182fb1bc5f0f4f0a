import { readFile } from "node:fs/promises";

/** An entry of the peers file, which uses Keramik's format with extra fields. */
export interface Peer {
  readonly peerId: string;
  readonly ipfsRpcAddr: string;
  readonly ceramicAddr: string;
  readonly p2pAddrs: readonly string[];
  /** The name of the peer's pod. */
  readonly pod: string;
  /** The public Ed25519 keys of the libp2p identity and of the node's DID, in hex. */
  readonly ipfsKey: string;
  readonly didKey: string;
}

/**
 * Reads a peers file: `[{"ceramic": {...}}, ...]`.
 *
 * @throws Error if the file does not contain a list
 */
export async function readPeers(path: string): Promise<Peer[]> {
  const list: unknown = JSON.parse(await readFile(path, "utf8"));
  if (!Array.isArray(list)) throw new Error(`${path} is no list of peers`);
  return list.flatMap((entry: { readonly ceramic?: Peer }) => (entry.ceramic === undefined ? [] : [entry.ceramic]));
}

/** Returns the value of an environment variable, or throws if it is unset or empty. */
export function requireEnvVariable(name: string, environment: NodeJS.ProcessEnv = process.env): string {
  const value = environment[name];
  if (value === undefined || value === "") throw new Error(`${name} is not set`);
  return value;
}
