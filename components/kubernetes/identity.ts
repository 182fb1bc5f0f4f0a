import { deriveKey, privateKeyOf, publicKeyOf } from "../../schema/derived-keys.ts";

/**
 * Derives the key of a role group, in hex, from the stack's root secret. The key is mounted into the group's pods, and
 * each pod derives its own keys from it. Adding a member therefore changes no existing key, and nothing is stored per
 * member.
 */
export function groupKey(rootSecret: string, system: string, group: string): string {
  return deriveKey(rootSecret, `${system}/${group}`).toString("hex");
}

/**
 * Derives a group member's private key for the given purpose, in hex. The Pulumi program uses it only to compute public
 * values. The member's pod derives the private key again.
 */
export function memberKey(groupKeyHex: string, group: string, ordinal: number, purpose: string): string {
  return deriveKey(groupKeyHex, `${group}/${ordinal}/${purpose}`).toString("hex");
}

/** Returns a group member's public X25519 key (RFC 7748), in hex. The private key is derived in the member's pod. */
export function memberPublicKey(groupKeyHex: string, group: string, ordinal: number): string {
  const seed = Buffer.from(memberKey(groupKeyHex, group, ordinal, "x25519"), "hex");
  return publicKeyOf(privateKeyOf(seed, "x25519")).toString("hex");
}

/** Derives the key that the conductor uses to verify run tokens. */
export function conductorKey(rootSecret: string): string {
  return deriveKey(rootSecret, "conductor").toString("hex");
}

/** Returns true if the string has the format that `orrery init` generates: 32 bytes in hex. */
export function isRootSecret(text: string): boolean {
  return /^[0-9a-f]{64}$/.test(text);
}
