import { createHash, randomBytes } from "node:crypto";
import nacl from "tweetnacl";
import { z } from "zod";
import { fromBase64, type KeyPair, toBase64 } from "./keys.ts";

const base64 = (bytes?: number) =>
  z.base64().refine((text) => bytes === undefined || fromBase64(text).length === bytes, `must be ${bytes} bytes`);

/** The length of the hash that represents a payload on the chain, in bytes. */
export const hashBytes = 64;

/**
 * An encrypted payload, as it is stored and sent. The payload is encrypted once with a random key, and that key is
 * encrypted separately for each party. All strings are in base64. A recipient gets only its own box, so it does not
 * learn who the other parties are.
 */
export const sealedSchema = z.strictObject({
  version: z.literal(1),
  /** The public key of the member to which the payload was submitted. */
  sender: base64(nacl.box.publicKeyLength),
  cipherText: base64(),
  nonce: base64(nacl.secretbox.nonceLength),
  boxes: z
    .array(
      z.strictObject({
        party: base64(nacl.box.publicKeyLength),
        nonce: base64(nacl.box.nonceLength),
        box: base64(nacl.secretbox.keyLength + nacl.box.overheadLength),
      }),
    )
    .min(1),
});

export type SealedPayload = z.output<typeof sealedSchema>;

/**
 * Returns the hash that the chain stores instead of the payload: the SHA3-512 of the ciphertext, 64 bytes in base64.
 */
export function hashOf({ cipherText }: Pick<SealedPayload, "cipherText">): string {
  return createHash("sha3-512").update(fromBase64(cipherText)).digest("base64");
}

/** Encrypts a payload for the given parties and for the sender. Keys are in base64. */
export function seal(payload: Uint8Array, own: KeyPair, parties: readonly string[]): SealedPayload {
  const key = new Uint8Array(randomBytes(nacl.secretbox.keyLength));
  const nonce = new Uint8Array(randomBytes(nacl.secretbox.nonceLength));
  return {
    version: 1,
    sender: toBase64(own.publicKey),
    cipherText: toBase64(nacl.secretbox(payload, nonce, key)),
    nonce: toBase64(nonce),
    boxes: boxesFor(key, own, parties),
  };
}

/** Makes an encrypted payload readable by the given parties. Only the sender can do this. */
export function resealForParties(sealed: SealedPayload, own: KeyPair, parties: readonly string[]): SealedPayload {
  return { ...sealed, boxes: boxesFor(decryptPayloadKey(sealed, own), own, parties) };
}

function boxesFor(key: Uint8Array, own: KeyPair, parties: readonly string[]): SealedPayload["boxes"] {
  return [...new Set([toBase64(own.publicKey), ...parties])].map((party) => {
    const nonce = new Uint8Array(randomBytes(nacl.box.nonceLength));
    return { party, nonce: toBase64(nonce), box: toBase64(nacl.box(key, nonce, fromBase64(party), own.secretKey)) };
  });
}

/** Returns the copy of a payload for one party, without the boxes of the other parties. */
export function payloadFor(sealed: SealedPayload, party: string): SealedPayload {
  return { ...sealed, boxes: sealed.boxes.filter((box) => box.party === party) };
}

/**
 * Decrypts a payload.
 *
 * @throws Error if the payload is not addressed to this key or was altered.
 */
export function decryptPayload(sealed: SealedPayload, own: KeyPair): Uint8Array {
  const payload = nacl.secretbox.open(
    fromBase64(sealed.cipherText),
    fromBase64(sealed.nonce),
    decryptPayloadKey(sealed, own),
  );
  if (payload === null) {
    throw new Error("the encrypted payload was altered");
  }
  return payload;
}

function decryptPayloadKey({ boxes, sender }: SealedPayload, own: KeyPair): Uint8Array {
  const ownKey = toBase64(own.publicKey);
  const found = boxes.find(({ party }) => party === ownKey);
  if (found === undefined) {
    throw new Error("the payload is not for this key");
  }
  const key = nacl.box.open(fromBase64(found.box), fromBase64(found.nonce), fromBase64(sender), own.secretKey);
  if (key === null) {
    throw new Error("the payload's key was altered, or boxed by another sender");
  }
  return key;
}
