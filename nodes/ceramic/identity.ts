import { deriveKey, privateKeyOf, publicKeyOf } from "../../schema/derived-keys.ts";

/** An Ed25519 key pair (RFC 8032): the seed and the public key, 32 bytes each. */
export interface KeyPair {
  readonly seed: Buffer;
  readonly publicKey: Buffer;
}

/** Derives a peer's key pair from its group key. components/ceramic/identity.ts derives the same public key. */
export function peerKey(groupKeyHex: string, group: string, ordinal: number, purpose: "ipfs" | "did"): KeyPair {
  const seed = deriveKey(groupKeyHex, `${group}/${ordinal}/${purpose}`);
  return { seed, publicKey: publicKeyOf(privateKeyOf(seed, "ed25519")) };
}

/** Encodes the private key for ceramic-one, in the unencrypted OpenSSH format (PROTOCOL.key). */
export function openSshPrivateKey({ seed, publicKey }: KeyPair): string {
  const type = field("ssh-ed25519");
  const pair = field(Buffer.concat([seed, publicKey]));
  const padding = Buffer.from([1, 2, 3, 4, 5]); // Pads the length to a multiple of eight.
  const secret = Buffer.concat([Buffer.alloc(8), type, field(publicKey), pair, field(""), padding]);
  const bytes = Buffer.concat([
    Buffer.from("openssh-key-v1\0"),
    field("none"),
    field("none"),
    field(""),
    uint32(1),
    field(Buffer.concat([type, field(publicKey)])),
    field(secret),
  ]);
  const lines = bytes.toString("base64").match(/.{1,70}/g) ?? [];
  return ["-----BEGIN OPENSSH PRIVATE KEY-----", ...lines, "-----END OPENSSH PRIVATE KEY-----", ""].join("\n");
}

function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value);
  return bytes;
}

/** Encodes a length-prefixed field. */
const field = (value: string | Buffer): Buffer => Buffer.concat([uint32(value.length), Buffer.from(value)]);

/** Encodes the private key for kubo's configuration, as a libp2p protobuf in base64. */
export function libp2pPrivateKey({ seed, publicKey }: KeyPair): string {
  return Buffer.concat([Buffer.from("08011240", "hex"), seed, publicKey]).toString("base64");
}
