import { createHash } from "node:crypto";
import { base58btc } from "multiformats/bases/base58";
import { deriveKey, privateKeyOf, publicKeyOf } from "../../schema/derived-keys.ts";

/**
 * Returns the public identity of a group member. The private keys are derived in its pod; see
 * nodes/ceramic/identity.ts.
 */
export function peerIdentity(groupKeyHex: string, group: string, ordinal: number) {
  const ipfsKey = publicKey(deriveKey(groupKeyHex, `${group}/${ordinal}/ipfs`));
  const didKey = publicKey(deriveKey(groupKeyHex, `${group}/${ordinal}/did`));
  return {
    peerId: peerId(ipfsKey), // The libp2p peer ID.
    did: didOf(didKey), // The DID of the js-ceramic node.
    ipfsKey: ipfsKey.toString("hex"),
    didKey: didKey.toString("hex"),
  };
}

/** Returns the DID of the Ed25519 key with the given hex seed. */
export const didOfSeed = (seedHex: string): string => didOf(publicKey(Buffer.from(seedHex, "hex")));

/** Derives a password of 40 hexadecimal digits from a group key. */
export const derivePassword = (groupKeyHex: string, purpose: string): string =>
  createHash("sha256").update(deriveKey(groupKeyHex, purpose)).digest("hex").slice(0, 40);

/** Returns the did:key of an Ed25519 public key: the multicodec prefix 0xed01 and the key, encoded in base58btc. */
const didOf = (key: Buffer): string => `did:key:${base58btc.encode(Buffer.concat([Buffer.from("ed01", "hex"), key]))}`;

/** Returns the libp2p peer ID: the identity multihash of the protobuf-encoded key, in base58btc. */
const peerId = (key: Buffer): string => base58btc.baseEncode(Buffer.concat([Buffer.from("002408011220", "hex"), key]));

const publicKey = (seed: Buffer): Buffer => publicKeyOf(privateKeyOf(seed, "ed25519"));
