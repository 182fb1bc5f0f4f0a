import type { PeerId } from "@libp2p/interface";
import type { QueryEvent } from "@libp2p/kad-dht";

/** Counts the peers that a lookup queried and the number of hops to the farthest one. */
export class LookupTracker {
  /** The hop count by peer ID: 1 for peers known at the start, 2 for the peers that they returned, and so on. */
  readonly #distances: Map<string, number>;
  peersQueried = 0;
  /** The hop count of the farthest peer that was queried. */
  hops = 0;

  constructor(known: readonly PeerId[]) {
    this.#distances = new Map(known.map((peer) => [peer.toString(), 1]));
  }

  add(event: QueryEvent): void {
    if (event.name === "SEND_QUERY" && event.messageName !== "ADD_PROVIDER") {
      this.peersQueried += 1;
      this.hops = Math.max(this.hops, this.#distance(event.to));
    } else if (event.name === "PEER_RESPONSE") {
      const next = this.#distance(event.from) + 1;
      for (const { id } of event.closer) {
        if (!this.#distances.has(id.toString())) this.#distances.set(id.toString(), next);
      }
    }
  }

  #distance(peer: PeerId): number {
    return this.#distances.get(peer.toString()) ?? 1;
  }
}
