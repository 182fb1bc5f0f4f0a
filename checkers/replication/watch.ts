import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { ReplicationResult } from "../../schema/results/run-files.ts";
import type { RunSpec } from "../../schema/run/spec.ts";
import { type Clock, sleepUntil } from "../../workloads/core/clock.ts";
import type { Connector, FeedDelivery } from "../../workloads/core/connector.ts";
import type { Completed } from "../../workloads/core/load.ts";
import { ReplicationLog } from "./log.ts";
import { MemberWatch, type Sighting } from "./member-watch.ts";

/** The delay before an interrupted feed is reopened. */
const reconnectDelayUs = 100_000;
/**
 * How long, beyond the operation timeout, an event is kept while no write matches it. After that, it is assumed to
 * belong to another worker.
 */
const unclaimedRetentionUs = 10_000_000;
/** The interval for checking whether all writes have been replicated. */
const settlePollIntervalUs = 20_000;

export interface ReplicationPlan extends Pick<RunSpec, "endpoints" | "timeoutMs"> {
  readonly worker: number;
  /** The time after its acknowledgment within which a write must be visible on every member. */
  readonly deadlineMs: number;
  /** The end of the warm-up, if there is one. */
  readonly measureFromUs?: number;
}

type Observe = NonNullable<Connector["observe"]>;

/** The observations of an event that arrived before its write was acknowledged, indexed by member. */
interface EarlyEvent {
  readonly firstUs: number;
  readonly sightings: (Sighting | undefined)[];
}

interface CatchUpNotice {
  readonly covers: Parameters<FeedDelivery["caughtUp"]>[0];
  readonly at: Sighting;
}

/**
 * Tracks when each of this worker's acknowledged writes appears in the event feed of each member.
 *
 * Every worker watches all members, but only for its own writes. One clock then timestamps both the acknowledgment and
 * the feed event, so clock skew between workers has no effect. If a feed can be filtered by worker, as the kv feed can,
 * this costs no more than dividing the members among the workers.
 */
export class ReplicationWatch {
  readonly #plan: ReplicationPlan;
  readonly #observe: Observe;
  readonly #clock: Clock;
  readonly #watches: readonly MemberWatch[];
  readonly #log: ReplicationLog;
  /** The log rows of the events that some member has not reported yet, by event name. */
  readonly #outstanding = new Map<string, number>();
  /** The events that were seen before their acknowledgment, oldest first. */
  readonly #early = new Map<string, EarlyEvent>();
  /** The catch-up notifications of each member. Each one marks a set of events as seen. */
  readonly #catchUpNotices: CatchUpNotice[][];
  readonly #ended = new AbortController();
  readonly #following: Promise<unknown>;
  #lastAcceptedUs = Number.NEGATIVE_INFINITY;
  #duplicates = 0;
  #unclaimed = 0;
  #endUs = Number.POSITIVE_INFINITY;

  /**
   * Opens the feeds in the background. The load does not need to wait for them.
   *
   * @param over Closes the feeds when aborted.
   */
  constructor(plan: ReplicationPlan, observe: Observe, clock: Clock, over: AbortSignal) {
    this.#plan = plan;
    this.#observe = observe;
    this.#clock = clock;
    this.#catchUpNotices = plan.endpoints.map(() => []);
    this.#log = new ReplicationLog(
      plan.worker,
      plan.endpoints.map(({ ordinal }) => ordinal),
    );
    this.#watches = plan.endpoints.map(
      (endpoint, member) =>
        new MemberWatch(endpoint, clock, plan.measureFromUs ?? 0, {
          seen: (event, at) => this.#seen(member, event, at),
          caughtUp: (covers, at) => this.#caughtUp(member, covers, at),
        }),
    );
    over.addEventListener("abort", () => this.#ended.abort(), { once: true });
    this.#following = Promise.all(this.#watches.map((watch) => this.#follow(watch)));
  }

  /** Starts tracking an acknowledged write, if its outcome has an event name. */
  completed({ outcome, sentUs, completedUs }: Completed, measured: boolean): void {
    const { ok, event } = outcome;
    if (!ok || event === undefined) {
      return;
    }
    const write = { event, measured, acceptedBy: outcome.endpoint, sentUs, acceptedUs: completedUs };
    const row = this.#log.add(write);
    const early = this.#early.get(event);
    this.#early.delete(event);
    this.#lastAcceptedUs = Math.max(this.#lastAcceptedUs, completedUs);
    let pendingMembers = this.#watches.length;
    this.#watches.forEach((_, member) => {
      const at =
        early?.sightings[member] ?? this.#catchUpNotices[member]?.find((covering) => covering.covers(event))?.at;
      pendingMembers = at === undefined ? pendingMembers : (this.#log.markSeen(row, member, at) ?? pendingMembers);
    });
    if (pendingMembers > 0) {
      this.#outstanding.set(event, row);
    }
  }

  /** Resolves when every event has been seen on every member, or when the deadline of the last write has passed. */
  async settled(stop: AbortSignal): Promise<void> {
    const untilUs = this.#lastAcceptedUs + this.#plan.deadlineMs * 1000;
    while (this.#outstanding.size > 0 && this.#clock.nowUs() < untilUs && !stop.aborted) {
      await sleepUntil(this.#clock, this.#clock.nowUs() + settlePollIntervalUs, stop);
    }
  }

  /** Stops observing and returns the result. */
  async stop(): Promise<ReplicationResult> {
    this.#endUs = this.#clock.nowUs();
    this.#ended.abort();
    await this.#following;
    return {
      deadlineMs: this.#plan.deadlineMs,
      events: this.#log.rows,
      duplicates: this.#duplicates,
      unclaimed: this.#unclaimed + this.#early.size,
      busySeconds: this.#watches.reduce((sum, watch) => sum + watch.busyMs, 0) / 1000,
      members: this.#watches.map((watch) => watch.result()),
    };
  }

  /** Writes `replication.parquet`. Call it after observation has stopped. */
  async write(file: string): Promise<void> {
    const missed = (member: number, fromUs: number, toUs: number): boolean =>
      this.#watches[member]?.missed(fromUs, toUs) ?? true;
    await this.#log.write(file, this.#plan.deadlineMs * 1000, this.#endUs, missed);
  }

  async #follow(watch: MemberWatch): Promise<void> {
    const { signal } = this.#ended;
    let lastLogged = "";
    while (!signal.aborted) {
      watch.connecting();
      const why = await this.#observe(watch, signal).then(() => "its feed was closed", messageOf);
      if (signal.aborted) {
        return; // The feed was closed on purpose, so this is not a gap.
      }
      watch.ended(why);
      if (why !== lastLogged) {
        log("warn", "a feed was interrupted", { member: watch.endpoint.ordinal, why });
        lastLogged = why;
      }
      await sleepUntil(this.#clock, this.#clock.nowUs() + reconnectDelayUs, signal);
    }
  }

  #seen(member: number, event: string, at: Sighting): void {
    const row = this.#outstanding.get(event);
    if (row !== undefined) {
      this.#recordSighting(event, row, member, at);
      return;
    }
    const early = this.#early.get(event) ?? this.#addEarlyEvent(event, at.seenUs);
    this.#duplicates += early.sightings[member] === undefined ? 0 : 1;
    early.sightings[member] ??= at;
  }

  #caughtUp(member: number, covers: CatchUpNotice["covers"], at: Sighting): void {
    this.#catchUpNotices[member]?.push({ covers, at });
    for (const [event, row] of this.#outstanding) {
      if (covers(event) && !this.#log.wasSeen(row, member)) {
        this.#recordSighting(event, row, member, at);
      }
    }
    for (const [event, { sightings }] of this.#early) {
      if (covers(event)) {
        sightings[member] ??= at;
      }
    }
  }

  #recordSighting(event: string, row: number, member: number, at: Sighting): void {
    const pendingMembers = this.#log.markSeen(row, member, at);
    this.#duplicates += pendingMembers === undefined ? 1 : 0;
    if (pendingMembers === 0) {
      this.#outstanding.delete(event);
    }
  }

  /** Stores an event whose write may still be acknowledged, and evicts the events that no write matched in time. */
  #addEarlyEvent(event: string, nowUs: number): EarlyEvent {
    const early: EarlyEvent = { firstUs: nowUs, sightings: [] };
    this.#early.set(event, early);
    const beforeUs = nowUs - this.#plan.timeoutMs * 1000 - unclaimedRetentionUs;
    for (const [old, { firstUs }] of this.#early) {
      if (firstUs >= beforeUs) {
        break;
      }
      this.#early.delete(old);
      this.#unclaimed += 1;
    }
    return early;
  }
}
