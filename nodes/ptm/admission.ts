import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import type { Peer, Peers } from "./peers.ts";

const keysSchema = z.object({ keys: z.array(z.object({ key: z.string() })) });

const requestLimitMs = 2_000;
const pauseMs = 1_000;

/**
 * Decides whether a manager is ready. The kubelet refreshes the peers file of each pod separately, up to a minute or two
 * after its ConfigMap changed. Until then, an existing member can neither send to a new member nor accept its payloads.
 *
 * A member that does not respond is no obstacle, because a manager must be able to restart while another one is down.
 */
export class Admission {
  /** The reason why this manager is not ready, or undefined if it is ready. */
  obstacle: string | undefined = "the other members have not been asked yet";
  readonly #peers: Peers;
  /** The latest response of each member, by its key: true if that member lists this one. */
  readonly #isListedBy: Map<string, boolean>;
  readonly #ownKey: string;

  constructor(peers: Peers, ownKey: string) {
    this.#peers = peers;
    this.#ownKey = ownKey;
    this.#isListedBy = new Map([[ownKey, true]]);
  }

  /** Asks the other members until each of them lists this one. */
  async watch(): Promise<void> {
    for (;;) {
      const pending = (await this.#peers.reload()).filter(({ publicKey }) => !this.#isListedBy.get(publicKey));
      await Promise.all(pending.map((peer) => this.#ask(peer)));
      const stale = pending.filter(({ publicKey }) => this.#isListedBy.get(publicKey) === false);
      const ordinals = stale.map(({ ordinal }) => ordinal).join(", ");
      this.obstacle = stale.length === 0 ? undefined : `these members do not list this one yet: ${ordinals}`;
      if (pending.length === 0) return;
      await sleep(pauseMs);
    }
  }

  async #ask({ url, publicKey }: Peer): Promise<void> {
    // A member that is down or cut off keeps its earlier response, and is asked again in the next round.
    const answer = await fetch(new URL("/partyinfo/keys", url), { signal: AbortSignal.timeout(requestLimitMs) })
      .then((response) => response.json())
      .catch(() => undefined);
    const keys = keysSchema.safeParse(answer).data?.keys.map(({ key }) => key);
    if (keys !== undefined) this.#isListedBy.set(publicKey, keys.includes(this.#ownKey));
  }
}
