import { readFile } from "node:fs/promises";
import { z } from "zod";
import { type KeyPair, memberKeys, toBase64 } from "./keys.ts";
import { type Peer, readPeers } from "./peers.ts";

/** The address of a server: a host and a port (0 for any free port), or a Unix socket. */
export type Address = { readonly host: string; readonly port: number } | { readonly socket: string };

const tcp = z
  .string()
  .regex(/^[^:/]+:\d{1,5}$/, "must be host:port")
  .transform((text) => {
    const [host = "", port] = text.split(":");
    return { host, port: Number(port) };
  });
const unix = z
  .string()
  .regex(/^unix:\/./, "must be unix:/path or host:port")
  .transform((text) => ({ socket: text.slice("unix:".length) }));

const environmentSchema = z
  .object({
    PTM_MODE: z.enum(["constellation", "tessera"]),
    PTM_POD_NAME: z.string().regex(/-\d+$/, "must end in the member's ordinal, e.g. node-0"),
    PTM_GROUP_KEY_FILE: z.string().default("/run/orrery/identity/group-key"),
    PTM_PEERS_FILE: z.string().default("/etc/orrery/peers.json"),
    PTM_DATA_DIR: z.string().default("/data"),
    PTM_NODE_ADDR: z.union([unix, tcp]),
    PTM_PEER_ADDR: tcp.default({ host: "0.0.0.0", port: 9000 }),
    PTM_CLIENT_ADDR: tcp.default({ host: "0.0.0.0", port: 9080 }),
    PTM_PUSH_LIMIT_MS: z.coerce.number().int().min(100).max(60_000).default(4_000),
  })
  .refine(({ PTM_MODE, PTM_NODE_ADDR }) => PTM_MODE === "tessera" || "socket" in PTM_NODE_ADDR, {
    path: ["PTM_NODE_ADDR"],
    message: "in constellation mode GoQuorum speaks over a unix socket only; give unix:/path",
  });

export type Config = Awaited<ReturnType<typeof readConfig>>;

/**
 * Reads this member's identity and addresses from the environment, the group key file and the peers file.
 *
 * @throws Error if the configuration is invalid
 */
export async function readConfig(environment: NodeJS.ProcessEnv) {
  const read = environmentSchema.parse(environment);
  const ordinal = Number(read.PTM_POD_NAME.split("-").at(-1));
  const groupKey = (await readFile(read.PTM_GROUP_KEY_FILE, "utf8")).trim();
  if (!/^[0-9a-f]{64}$/.test(groupKey)) {
    throw new Error(`${read.PTM_GROUP_KEY_FILE} must hold the group's key, 64 hex digits`);
  }
  const keys = memberKeys(groupKey, ordinal);
  const peers = await readPeers(read.PTM_PEERS_FILE);
  assertListed(peers, ordinal, keys, read.PTM_PEERS_FILE);
  return { ...read, ordinal, keys, peers };
}

/**
 * Checks that the peers file lists this member with its derived key. Otherwise, it could not decrypt messages from
 * other members.
 */
function assertListed(peers: readonly Peer[], ordinal: number, keys: KeyPair, file: string): void {
  const listed = peers.find((peer) => peer.ordinal === ordinal);
  const own = toBase64(keys.publicKey);
  if (listed?.publicKey !== own) {
    const found = listed === undefined ? "is not listed" : `is listed with the key ${listed.publicKey}`;
    throw new Error(`${file}: member ${ordinal} ${found}; its key, derived from the group's, is ${own}`);
  }
}
