import { messageOf } from "../../schema/errors.ts";
import { type Envelope, openEnvelope, sealEnvelope } from "./envelope.ts";
import { HttpError } from "./http-error.ts";
import { fromBase64, type KeyPair, toBase64 } from "./keys.ts";
import type { Metrics } from "./metrics.ts";
import { decryptPayload, hashOf, resealForParties, type SealedPayload, seal, sealedSchema } from "./payload.ts";
import type { Peer, Peers } from "./peers.ts";
import type { PayloadStore } from "./store.ts";

/**
 * The private transaction manager that backs both the Constellation and the Tessera API. Keys and hashes are in base64.
 */
export class Manager {
  readonly #keyPair: KeyPair;
  readonly #store: PayloadStore;
  readonly #peers: Peers;
  readonly #metrics: Metrics;

  constructor(keyPair: KeyPair, store: PayloadStore, peers: Peers, metrics: Metrics) {
    this.#keyPair = keyPair;
    this.#store = store;
    this.#peers = peers;
    this.#metrics = metrics;
  }

  get ownKey(): string {
    return toBase64(this.#keyPair.publicKey);
  }

  async memberKeys(): Promise<string[]> {
    return (await this.#peers.reload()).map(({ publicKey }) => publicKey);
  }

  /**
   * Distributes a payload to its recipients. Resolves once this member and every recipient have stored it on disk.
   *
   * @param from The sender's key. If given, it must be this member's key.
   * @returns The hash to record on the chain.
   */
  async send(payload: Uint8Array, from: string | undefined, to: readonly string[]): Promise<string> {
    this.#assertSendable(payload, from);
    const peers = await this.#find(to);
    return await this.#distribute(seal(payload, this.#keyPair, to), peers);
  }

  /** Stores a payload locally until {@link sendSigned} names its recipients. */
  async storeRaw(payload: Uint8Array, from: string | undefined): Promise<string> {
    this.#assertSendable(payload, from);
    return await this.#store.save(seal(payload, this.#keyPair, []));
  }

  /** Distributes a payload that was stored with {@link storeRaw}, in the same way as {@link send}. */
  async sendSigned(hash: string, to: readonly string[]): Promise<string> {
    const raw = await this.#store.find(hash);
    if (raw === undefined || raw.sender !== this.ownKey) {
      throw new HttpError(404, `no payload ${hash} was stored here; store it with /storeraw first`);
    }
    const peers = await this.#find(to);
    return await this.#distribute(resealForParties(raw, this.#keyPair, to), peers);
  }

  /**
   * Returns the decrypted payload for a hash, or undefined if this member is not a party to it. `parties` lists all
   * parties if this member is the sender, and only this member otherwise.
   */
  async receive(hash: string) {
    const sealed = await this.#store.find(hash);
    if (sealed === undefined) {
      return undefined;
    }
    return {
      payload: decryptPayload(sealed, this.#keyPair),
      sender: sealed.sender,
      parties: sealed.boxes.map(({ party }) => party),
    };
  }

  /**
   * Accepts a payload from another member. Replaying a message has no effect, because the payload is already stored.
   *
   * @returns The receipt, once the payload is on disk.
   */
  async acceptPush(envelope: Envelope): Promise<Envelope> {
    try {
      const sender = await this.#peers.find(envelope.from, 401);
      const sealed = sealedSchema.parse(openEnvelope("push", envelope, this.#keyPair));
      await this.#verifyAndStore(sender.publicKey, sealed);
      this.#metrics.count("received", "stored");
      const receipt = { stored: hashOf(sealed), nonce: envelope.nonce };
      return sealEnvelope("stored", receipt, this.#keyPair, sender.publicKey);
    } catch (error) {
      this.#metrics.count("received", "refused");
      throw error;
    }
  }

  /** Stores a received payload after checking its sender and that this member can decrypt it. */
  async #verifyAndStore(sender: string, sealed: SealedPayload): Promise<void> {
    if (sealed.sender !== sender) {
      throw new HttpError(401, `member ${sender} sent a payload of ${sealed.sender}`);
    }
    try {
      decryptPayload(sealed, this.#keyPair);
    } catch (error) {
      throw new HttpError(400, `the payload cannot be opened: ${messageOf(error)}`, { cause: error });
    }
    await this.#store.save(sealed);
  }

  async #distribute(sealed: SealedPayload, peers: readonly Peer[]): Promise<string> {
    const [hash] = await Promise.all([
      this.#store.save(sealed),
      ...peers.map(async (peer) => await this.#peers.push(sealed, peer)),
    ]);
    return hash;
  }

  /**
   * Returns the members that have these keys, excluding this member.
   *
   * @throws HttpError 400 if a key is malformed or belongs to no member.
   */
  async #find(keys: readonly string[]): Promise<Peer[]> {
    const malformed = keys.find((key) => fromBase64(key).length !== 32);
    if (malformed !== undefined) {
      throw new HttpError(400, `"${malformed}" is no public key: 32 bytes in base64`);
    }
    const others = [...new Set(keys)].filter((key) => key !== this.ownKey);
    return await Promise.all(others.map(async (key) => await this.#peers.find(key, 400)));
  }

  #assertSendable(payload: Uint8Array, from: string | undefined): void {
    if (from !== undefined && from !== "" && from !== this.ownKey) {
      throw new HttpError(400, `payloads can be sent from this member's key only, ${this.ownKey}; not from ${from}`);
    }
    if (payload.length === 0) throw new HttpError(400, "the payload is empty");
  }
}
