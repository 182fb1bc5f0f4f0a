import { messageOf } from "../../schema/errors.ts";
import { closeEnvelope, type Envelope, openEnvelope } from "./envelope.ts";
import { fromBase64, type KeyPair, toBase64 } from "./keys.ts";
import type { Metrics } from "./metrics.ts";
import { hashOf, open, type Sealed, seal, sealAgain, sealedSchema } from "./payload.ts";
import type { Peer, Peers } from "./peers.ts";
import { Problem } from "./problem.ts";
import type { PayloadStore } from "./store.ts";

/**
 * The private transaction manager that backs both the Constellation and the Tessera API. Keys and hashes are in base64.
 */
export class Manager {
  readonly #own: KeyPair;
  readonly #store: PayloadStore;
  readonly #peers: Peers;
  readonly #metrics: Metrics;

  constructor(own: KeyPair, store: PayloadStore, peers: Peers, metrics: Metrics) {
    this.#own = own;
    this.#store = store;
    this.#peers = peers;
    this.#metrics = metrics;
  }

  get ownKey(): string {
    return toBase64(this.#own.publicKey);
  }

  get memberKeys(): readonly string[] {
    return this.#peers.keys;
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
    return await this.#distribute(seal(payload, this.#own, to), peers);
  }

  /** Stores a payload locally until {@link sendSigned} names its recipients. */
  async storeRaw(payload: Uint8Array, from: string | undefined): Promise<string> {
    this.#assertSendable(payload, from);
    return await this.#store.keep(seal(payload, this.#own, []));
  }

  /** Distributes a payload that was stored with {@link storeRaw}, in the same way as {@link send}. */
  async sendSigned(hash: string, to: readonly string[]): Promise<string> {
    const raw = await this.#store.find(hash);
    if (raw === undefined || raw.sender !== this.ownKey) {
      throw new Problem(404, `no payload ${hash} was stored here; store it with /storeraw first`);
    }
    const peers = await this.#find(to);
    return await this.#distribute(sealAgain(raw, this.#own, to), peers);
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
      payload: open(sealed, this.#own),
      sender: sealed.sender,
      parties: sealed.boxes.map(({ party }) => party),
    };
  }

  /**
   * Accepts a payload from another member. Replaying a message has no effect, because the payload is already stored.
   *
   * @returns The receipt, once the payload is on disk.
   */
  async take(envelope: Envelope): Promise<Envelope> {
    try {
      const sender = await this.#peers.find(envelope.from, 401);
      const sealed = sealedSchema.parse(openEnvelope("push", envelope, this.#own));
      await this.#keepOf(sender.publicKey, sealed);
      this.#metrics.count("received", "stored");
      const receipt = { stored: hashOf(sealed), nonce: envelope.nonce };
      return closeEnvelope("stored", receipt, this.#own, sender.publicKey);
    } catch (error) {
      this.#metrics.count("received", "refused");
      throw error;
    }
  }

  /** Stores a received payload after checking its sender and that this member can decrypt it. */
  async #keepOf(sender: string, sealed: Sealed): Promise<void> {
    if (sealed.sender !== sender) {
      throw new Problem(401, `member ${sender} sent a payload of ${sealed.sender}`);
    }
    try {
      open(sealed, this.#own);
    } catch (error) {
      throw new Problem(400, `the payload cannot be opened: ${messageOf(error)}`, { cause: error });
    }
    await this.#store.keep(sealed);
  }

  async #distribute(sealed: Sealed, peers: readonly Peer[]): Promise<string> {
    const [hash] = await Promise.all([
      this.#store.keep(sealed),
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
      throw new Problem(400, `"${malformed}" is no public key: 32 bytes in base64`);
    }
    const others = [...new Set(keys)].filter((key) => key !== this.ownKey);
    return await Promise.all(others.map(async (key) => await this.#peers.find(key, 400)));
  }

  #assertSendable(payload: Uint8Array, from: string | undefined): void {
    if (from !== undefined && from !== "" && from !== this.ownKey) {
      throw new Problem(400, `payloads can be sent from this member's key only, ${this.ownKey}; not from ${from}`);
    }
    if (payload.length === 0) throw new Problem(400, "the payload is empty");
  }
}
