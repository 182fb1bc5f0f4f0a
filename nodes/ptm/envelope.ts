import { randomBytes } from "node:crypto";
import nacl from "tweetnacl";
import { z } from "zod";
import { HttpError } from "./http-error.ts";
import { fromBase64, type KeyPair, toBase64 } from "./keys.ts";

/**
 * A message between two members, encrypted with NaCl's box using the sender's private key and the receiver's public
 * key. The receiver can decrypt it and verify that it came from the sender (or from the receiver itself).
 */
export const envelopeSchema = z.strictObject({
  /** The public keys of the sender and the receiver, in base64. */
  from: z.base64(),
  to: z.base64(),
  nonce: z.base64(),
  box: z.base64(),
});
export type Envelope = z.output<typeof envelopeSchema>;

/** `sentAtMs` is unused, but earlier versions reject messages without it. */
const contentSchema = z.strictObject({ kind: z.string(), sentAtMs: z.number(), body: z.unknown() });

/** Encrypts a message for one receiver. `kind` prevents a response from being mistaken for a request. */
export function sealEnvelope(kind: string, body: unknown, own: KeyPair, to: string): Envelope {
  const nonce = new Uint8Array(randomBytes(nacl.box.nonceLength));
  const content = Buffer.from(JSON.stringify({ kind, sentAtMs: Date.now(), body }));
  const box = nacl.box(new Uint8Array(content), nonce, fromBase64(to), own.secretKey);
  return { from: toBase64(own.publicKey), to, nonce: toBase64(nonce), box: toBase64(box) };
}

/**
 * Decrypts a message.
 *
 * @returns The body, which is not validated.
 * @throws HttpError 401 if the message is for another key, is not from its stated sender, or has a different kind.
 */
export function openEnvelope(kind: string, envelope: Envelope, own: KeyPair): unknown {
  const from = fromBase64(envelope.from);
  const nonce = fromBase64(envelope.nonce);
  if (envelope.to !== toBase64(own.publicKey)) {
    throw new HttpError(
      401,
      `the message is for the key ${envelope.to}, not for this member's ${toBase64(own.publicKey)}`,
    );
  }
  const wellFormed = from.length === nacl.box.publicKeyLength && nonce.length === nacl.box.nonceLength;
  const opened = wellFormed ? nacl.box.open(fromBase64(envelope.box), nonce, from, own.secretKey) : null;
  if (opened === null) {
    throw new HttpError(401, `the message is not by the holder of the key ${envelope.from}`);
  }
  const content = contentSchema.parse(JSON.parse(Buffer.from(opened).toString()));
  if (content.kind !== kind) {
    throw new HttpError(401, `the message is a ${content.kind}, where a ${kind} is expected`);
  }
  return content.body;
}
