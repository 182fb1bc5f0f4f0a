import nacl from "tweetnacl";
import { deriveKey } from "../../schema/derived-keys.ts";

/** An X25519 key pair (RFC 7748), 32 bytes each. */
export interface KeyPair {
  readonly publicKey: Uint8Array;
  readonly secretKey: Uint8Array;
}

/**
 * Derives a member's key pair from the group key. components/kubernetes/identity.ts derives the same public key.
 *
 * @param groupKeyHex 32 bytes in hex.
 */
export function memberKeys(groupKeyHex: string, ordinal: number): KeyPair {
  return nacl.box.keyPair.fromSecretKey(new Uint8Array(deriveKey(groupKeyHex, `ptm/${ordinal}/x25519`)));
}

export const toBase64 = (bytes: Uint8Array): string => Buffer.from(bytes).toString("base64");
export const fromBase64 = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));
