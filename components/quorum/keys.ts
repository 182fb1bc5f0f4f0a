import { createHash } from "node:crypto";
import { getAddress } from "ethers/address";
import { keccak256 } from "ethers/crypto";
import { pointFromScalar } from "tiny-secp256k1";
import { memberKey } from "../kubernetes/identity.ts";

/**
 * The key groups of a quorum network. Key n of a group is a 32-byte secp256k1 private key, derived with HKDF-SHA256
 * (RFC 5869) from the group key, the salt `orrery/v1` and the info `<group>/<n>/secp256k1`. Nodes use the group `node`,
 * the bootnode `bootnode`, drivers `account`, and the web app `racecourse`. Private transaction managers use X25519
 * keys from the group `ptm`. About one in 2^128 derived values is not a valid private key and is rejected.
 *
 * A node uses the first of `secp256k1`, `secp256k1/1`, `secp256k1/2`, ... whose address starts with six decimal digits.
 * This works around a bug in GoQuorum 22.7.4 with QBFT: it sorts validators by bytes at run time, but by checksummed
 * string when it loads them from its database (consensus/istanbul/backend: StartQBFTConsensus and snapshot.go). If the
 * orders differ, as for `F` and `d`, a restarted node expects the wrong proposers, and some blocks need an extra round.
 * Digits sort the same way in both orders.
 */
export const keyGroups = ["node", "bootnode", "account", "ptm", "racecourse"] as const;
export type KeyGroup = (typeof keyGroups)[number];

/** The key of each group. By default, each key is a string of 32 bytes in hex. */
export type GroupKeys<Key = string> = Readonly<Record<KeyGroup, Key>>;

export const buildGroupKeys = <Key>(keyOf: (group: KeyGroup) => Key): GroupKeys<Key> =>
  Object.fromEntries(keyGroups.map((group) => [group, keyOf(group)])) as GroupKeys<Key>;

/** The public key and address of a key pair. The private key never leaves the process that derives it. */
export interface PublicIdentity {
  /** The uncompressed public key without its prefix byte, 64 bytes in hex. It is the node ID in an enode URL. */
  readonly publicKey: string;
  /** Account and validator address, with its checksum (EIP-55). */
  readonly address: string;
}

/**
 * Returns the public identity of key number `ordinal` in a group.
 *
 * @param groupKeyHex The group's key, 32 bytes in hex.
 */
export function identityOf(groupKeyHex: string, group: string, ordinal: number): PublicIdentity {
  return publicIdentityOf(memberKey(groupKeyHex, group, ordinal, keyPurposeOf(groupKeyHex, group, ordinal)));
}

/** Returns the last part of the HKDF info for key number `ordinal` in a group, such as `secp256k1/2`. */
export function keyPurposeOf(groupKeyHex: string, group: string, ordinal: number): string {
  for (let attempt = 0; ; attempt++) {
    const purpose = attempt === 0 ? "secp256k1" : `secp256k1/${attempt}`;
    if (group !== "node") return purpose;
    if (/^0x\d{6}/.test(publicIdentityOf(memberKey(groupKeyHex, group, ordinal, purpose)).address)) return purpose;
  }
}

/** The key of each node takes about 17 attempts, so this uses libsecp256k1, which is several times faster than ethers. */
function publicIdentityOf(privateKeyHex: string): PublicIdentity {
  const point = pointFromScalar(Buffer.from(privateKeyHex, "hex"), false);
  if (point === null) throw new Error("the derived key is not a valid secp256k1 private key; use another root secret");
  const publicKey = Buffer.from(point.subarray(1));
  return { publicKey: publicKey.toString("hex"), address: getAddress(keccak256(publicKey).slice(-40)) };
}

/** Returns the public identities of the first `count` keys in a group. */
export function identitiesOf(groupKeyHex: string, group: string, count: number): PublicIdentity[] {
  return Array.from({ length: count }, (_, ordinal) => identityOf(groupKeyHex, group, ordinal));
}

/**
 * Derives a root secret (32 bytes in hex) from the seed, for deterministic networks. It is not confidential, because
 * anyone with the seed can compute it.
 */
export function deterministicRoot(seed: number): string {
  return createHash("sha256").update(`orrery/v1/deterministic/${seed}`).digest("hex");
}
