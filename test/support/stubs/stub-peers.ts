import type { Endpoint } from "../../../schema/run/spec.ts";
import type { Connector, MemberFeed } from "../../../workloads/core/connector.ts";
import type { Completed } from "../../../workloads/core/load.ts";
import type { VirtualClock } from "../virtual-clock.ts";

/** A stub member whose feed reports the events that the test schedules on a virtual clock. */
export class StubPeer {
  readonly endpoint: Endpoint;
  readonly #clock: VirtualClock;
  #stream: { readonly feed: MemberFeed; readonly fail: (error: Error) => void } | undefined;
  /** If true, a new stream replays the events that occurred while no stream was open. */
  replaysMissedEvents = true;
  reachable = true;
  /** The offset of this member's clock from the virtual clock, in µs. */
  offsetUs = 0;
  /** The time that a message takes to reach the worker, in µs. */
  transitUs = 300;
  /** Events that occurred while no stream was open, with their times. */
  readonly #backlog: (readonly [string, number])[] = [];

  constructor(ordinal: number, clock: VirtualClock) {
    this.endpoint = { group: "peer", ordinal, pod: `peer-${ordinal}`, url: `http://127.0.0.1:${ordinal + 1}` };
    this.#clock = clock;
  }

  /** Schedules an event. If a stream is open at that time, the event is sent to it; otherwise it joins the backlog. */
  show(event: string, atUs: number): void {
    this.#clock.schedule(atUs, () => {
      const stream = this.#stream;
      if (stream === undefined) {
        this.#backlog.push([event, atUs]);
        return;
      }
      this.#clock.schedule(atUs + this.transitUs, () =>
        stream.feed.delivered((delivery) => delivery.seen(event, atUs + this.offsetUs)),
      );
    });
  }

  /** Interrupts the stream at `fromUs` and refuses new streams until `toUs`. */
  interrupt(fromUs: number, toUs: number): void {
    this.#clock.schedule(fromUs, () => {
      this.reachable = false;
      this.#stream?.fail(new Error("disconnected by the test"));
      this.#stream = undefined;
    });
    this.#clock.schedule(toUs, () => {
      this.reachable = true;
    });
  }

  async follow(feed: MemberFeed, signal: AbortSignal): Promise<void> {
    if (!this.reachable) {
      throw new Error("refused by the test");
    }
    feed.delivered((delivery) => {
      delivery.opened(this.replaysMissedEvents);
      const missed = this.#backlog.splice(0);
      for (const [event, atUs] of this.replaysMissedEvents ? missed : []) {
        delivery.seen(event, atUs + this.offsetUs, true);
      }
    });
    await new Promise<void>((resolve, fail) => {
      this.#stream = { feed, fail };
      signal.addEventListener("abort", () => resolve(), { once: true });
    });
  }
}

/** Returns a connector's `observe` function for the given stub peers. */
export function observeOf(peers: readonly StubPeer[]): NonNullable<Connector["observe"]> {
  return async (feed, signal) => {
    const peer = peers.find(({ endpoint }) => endpoint === feed.endpoint);
    if (peer === undefined) {
      throw new Error("no such peer");
    }
    await peer.follow(feed, signal);
  };
}

/** Returns a completed write that a member acknowledged at the given time. */
export function acknowledged(event: string, acceptedUs: number, acceptedBy = 0): Completed {
  return {
    operation: "put",
    intendedUs: acceptedUs - 2_000,
    sentUs: acceptedUs - 2_000,
    completedUs: acceptedUs,
    outcome: { ok: true, endpoint: acceptedBy, attempts: 1, event },
  };
}
