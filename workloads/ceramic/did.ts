import { hkdfSync, type KeyObject, sign } from "node:crypto";
import { base58btc } from "multiformats/bases/base58";
import { privateKeyOf, publicKeyOf } from "../../schema/derived-keys.ts";

/**
 * A JSON Web Signature in the general serialization of RFC 7515, as Ceramic uses it. All parts are base64url-encoded.
 */
export interface Jws {
  readonly payload: string;
  readonly signatures: readonly [{ readonly protected: string; readonly signature: string }];
}

/** The multicodec prefix of an Ed25519 public key in a did:key. */
const ed25519Codec = Uint8Array.of(0xed, 0x01);

/** A `did:key` identity that signs with an Ed25519 key. */
export class Signer {
  readonly did: string;
  readonly #key: KeyObject;
  readonly #header: string;

  /** @param seed The private key, 32 bytes. */
  constructor(seed: Uint8Array) {
    this.#key = privateKeyOf(seed, "ed25519");
    const fingerprint = base58btc.encode(Buffer.concat([ed25519Codec, publicKeyOf(this.#key)]));
    this.did = `did:key:${fingerprint}`;
    this.#header = base64url(JSON.stringify({ alg: "EdDSA", kid: `${this.did}#${fingerprint}` }));
  }

  /** Signs a payload. The signature is deterministic. */
  jws(payload: string | Uint8Array): Jws {
    const text = base64url(payload);
    const signature = sign(null, Buffer.from(`${this.#header}.${text}`), this.#key);
    return { payload: text, signatures: [{ protected: this.#header, signature: base64url(signature) }] };
  }

  /** Signs a JSON payload and returns the JWS in compact serialization. */
  compactJws(payload: object): string {
    const { payload: text, signatures } = this.jws(JSON.stringify(payload));
    return `${signatures[0].protected}.${text}.${signatures[0].signature}`;
  }
}

/** Derives a 32-byte key from a secret and a name, using HKDF with SHA-256 (RFC 5869). */
export function derivedSeed(secret: Uint8Array, name: string): Uint8Array {
  return new Uint8Array(hkdfSync("sha256", secret, new Uint8Array(0), name, 32));
}

const base64url = (value: string | Uint8Array): string => Buffer.from(value).toString("base64url");
