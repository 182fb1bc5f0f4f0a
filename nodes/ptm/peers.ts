import { readFile } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { messageOf } from "../../schema/errors.ts";
import { envelopeSchema, openEnvelope, sealEnvelope } from "./envelope.ts";
import { HttpError } from "./http-error.ts";
import { type KeyPair, toBase64 } from "./keys.ts";
import type { Metrics } from "./metrics.ts";
import { hashOf, payloadFor, type SealedPayload } from "./payload.ts";

const peersSchema = z.strictObject({
  peers: z
    .array(
      z.strictObject({
        ordinal: z.int().min(0),
        /** Base URL, e.g. `http://node-0.nodes:9000`. */
        url: z.url({ protocol: /^http$/ }),
        /** The X25519 public key. It is in hex in the file, and converted to base64 when parsed. */
        publicKey: z
          .string()
          .regex(/^[0-9a-f]{64}$/)
          .transform((hex) => toBase64(Buffer.from(hex, "hex"))),
      }),
    )
    .min(1),
});

/** A member's entry in the peers file. */
export type Peer = z.output<typeof peersSchema>["peers"][number];

const storedSchema = z.strictObject({ stored: z.string(), nonce: z.string() });

const initialBackoffMs = 50;
const maxBackoffMs = 1_000;
/** The timeout for one attempt. It is short enough to leave time for a retry after a lost packet. */
const attemptTimeoutMs = 2_000;

/** Reads the list of members from the peers file. */
export async function readPeers(file: string): Promise<readonly Peer[]> {
  return peersSchema.parse(JSON.parse(await readFile(file, "utf8"))).peers;
}

/**
 * Tracks the other members and pushes payloads to them. The peers file is reloaded when an unknown key is looked up.
 */
export class Peers {
  readonly #file: string;
  readonly #own: KeyPair;
  readonly #limitMs: number;
  readonly #metrics: Metrics;
  #known: readonly Peer[];

  /** @param limitMs The total time allowed for pushing one payload to one member, including retries. */
  constructor(file: string, known: readonly Peer[], own: KeyPair, limitMs: number, metrics: Metrics) {
    this.#file = file;
    this.#known = known;
    this.#own = own;
    this.#limitMs = limitMs;
    this.#metrics = metrics;
  }

  /** Returns all members that the peers file lists now, including this one. */
  async reload(): Promise<readonly Peer[]> {
    this.#known = await readPeers(this.#file);
    return this.#known;
  }

  /**
   * Returns the member with the given public key.
   *
   * @throws HttpError with `status` if no member has the key.
   */
  async find(publicKey: string, status: 400 | 401): Promise<Peer> {
    const find = () => this.#known.find((peer) => peer.publicKey === publicKey);
    const known = find();
    if (known !== undefined) {
      return known;
    }
    const keys = (await this.reload()).map((peer) => peer.publicKey); // New members may have joined.
    const joined = find();
    if (joined === undefined) {
      throw new HttpError(status, `no member has the public key ${publicKey}; known keys: ${keys.join(", ")}`);
    }
    return joined;
  }

  /**
   * Sends a member its copy of a payload, and resolves once the member has stored it on disk.
   *
   * @throws HttpError 502 if the member rejects the payload, or 503 if it cannot be reached in time.
   */
  async push(sealed: SealedPayload, peer: Peer): Promise<void> {
    const copy = payloadFor(sealed, peer.publicKey);
    const endMs = performance.now() + this.#limitMs;
    for (let pauseMs = initialBackoffMs; ; pauseMs = Math.min(2 * pauseMs, maxBackoffMs)) {
      try {
        await this.#attempt(copy, peer, Math.min(attemptTimeoutMs, endMs - performance.now()));
        this.#metrics.count("push", "stored");
        return;
      } catch (error) {
        const refused = error instanceof HttpError && error.status === 502;
        this.#metrics.count("push", refused ? "refused" : "unreachable");
        if (refused) {
          throw error;
        }
        if (performance.now() + pauseMs >= endMs) {
          const what = `member ${peer.ordinal} at ${peer.url} did not take the payload within ${this.#limitMs} ms`;
          throw new HttpError(503, `${what}: ${messageOf(error)}`, { cause: error });
        }
        await sleep(pauseMs);
      }
    }
  }

  async #attempt(copy: SealedPayload, peer: Peer, limitMs: number): Promise<void> {
    const envelope = sealEnvelope("push", copy, this.#own, peer.publicKey);
    const response = await fetch(new URL("/v1/push", peer.url), {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(envelope),
      signal: AbortSignal.timeout(Math.max(1, Math.ceil(limitMs))),
    });
    const text = await response.text();
    if (response.status >= 400 && response.status < 500) {
      throw new HttpError(502, `member ${peer.ordinal} at ${peer.url} refused the payload: ${text.slice(0, 300)}`);
    }
    if (response.status !== 200) {
      throw new Error(`it answered ${response.status} ${text.slice(0, 300)}`);
    }
    const reply = envelopeSchema.parse(JSON.parse(text));
    if (reply.from !== peer.publicKey) {
      throw new Error(`the answer is by the key ${reply.from}, not by ${peer.publicKey}`);
    }
    const { stored, nonce } = storedSchema.parse(openEnvelope("stored", reply, this.#own));
    if (stored !== hashOf(copy) || nonce !== envelope.nonce) {
      throw new Error("the answer belongs to another request");
    }
  }
}
