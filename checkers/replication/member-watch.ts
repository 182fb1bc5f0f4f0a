import { performance } from "node:perf_hooks";
import type { ReplicationResult } from "../../schema/results/run-files.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Clock } from "../../workloads/core/clock.ts";
import type { FeedDelivery, MemberFeed } from "../../workloads/core/connector.ts";
import { emptyHistogram, recordUs, summaryMs } from "../../workloads/core/histogram.ts";

/**
 * The time at which an event became visible on a member, in microseconds. It is exactly `seenUs` if `notBeforeUs` is
 * NaN, and otherwise lies between the two.
 */
export interface Sighting {
  readonly seenUs: number;
  readonly notBeforeUs: number;
}

/** Receives the events that appear at one member. */
export interface SightingSink {
  seen(event: string, at: Sighting): void;
  caughtUp(covers: (event: string) => boolean, at: Sighting): void;
}

/** An interval in which a member's events may have been missed, in microseconds. */
interface Gap {
  readonly fromUs: number;
  readonly toUs: number;
  readonly why: string;
}

/** The maximum number of gaps to record. Further gaps are merged into the last one. */
const maxGaps = 100;

/**
 * Follows one member's event feed across reconnects. It timestamps the events and records the gaps in which events
 * could not be observed.
 *
 * Live events are timestamped with this worker's clock. For an event that a new stream replays, the member's own
 * timestamp is used if there is one, converted to this clock with the shortest transit time seen so far. Otherwise the
 * event is only known to have occurred between the last message of the previous stream and now.
 */
export class MemberWatch implements MemberFeed {
  readonly endpoint: Endpoint;
  cursor: string | null = null;
  readonly #clock: Clock;
  readonly #measureFromUs: number;
  readonly #sink: SightingSink;
  readonly #gaps: Gap[] = [];
  /**
   * A histogram of the delay that the feed and this worker added to messages, beyond the shortest transit time so far.
   * It excludes the warm-up, as the replication times do.
   */
  readonly #lag = emptyHistogram();
  #open = false;
  #lastMessageUs: number;
  /** The time up to which the previous streams are known to be complete. */
  #completeUntilUs: number;
  #requestedUs = 0;
  /**
   * The smallest observed difference between arrival time and the member's timestamp: clock offset plus minimum network
   * delay.
   */
  #transitUs = Number.POSITIVE_INFINITY;
  #roundTripUs = Number.POSITIVE_INFINITY;
  #endReason = "its feed was never opened";
  #reports = 0;
  #streams = 0;
  #busyMs = 0;

  constructor(endpoint: Endpoint, clock: Clock, measureFromUs: number, sink: SightingSink) {
    this.endpoint = endpoint;
    this.#clock = clock;
    this.#measureFromUs = measureFromUs;
    this.#sink = sink;
    this.#lastMessageUs = this.#now();
    this.#completeUntilUs = this.#lastMessageUs;
  }

  /** Records that a new stream is being requested. */
  connecting(): void {
    this.#requestedUs = this.#now();
  }

  delivered(handler: (delivery: FeedDelivery) => void): void {
    const startMs = performance.now();
    const nowUs = this.#now();
    handler({
      opened: (isComplete) => this.#opened(nowUs, isComplete),
      seen: (event, memberUs, replayed = false) => {
        this.#reports += 1;
        this.#sink.seen(
          event,
          replayed ? this.#replayedSighting(nowUs, memberUs) : this.#liveSighting(nowUs, memberUs),
        );
      },
      caughtUp: (covers, replayed = false) =>
        this.#sink.caughtUp(
          covers,
          replayed ? this.#replayedSighting(nowUs, undefined) : this.#liveSighting(nowUs, undefined),
        ),
      reached: (cursor) => {
        this.cursor = cursor;
      },
    });
    this.#lastMessageUs = nowUs;
    this.#busyMs += performance.now() - startMs;
  }

  /** Records that the stream has ended or could not be opened. */
  ended(why: string): void {
    if (this.#open) {
      this.#completeUntilUs = this.#lastMessageUs; // The stream may have been broken since its last message.
    }
    this.#open = false;
    this.#endReason = why;
  }

  /** Returns true if events between two times may have been missed. */
  missed(fromUs: number, toUs: number): boolean {
    const closed = this.#gaps.some((gap) => gap.fromUs < toUs && gap.toUs > fromUs);
    return closed || (!this.#open && this.#completeUntilUs < toUs);
  }

  /** The time spent processing messages, in milliseconds. */
  get busyMs(): number {
    return this.#busyMs;
  }

  result(): ReplicationResult["members"][number] {
    const open: Gap[] = this.#open
      ? []
      : [{ fromUs: this.#completeUntilUs, toUs: Number.POSITIVE_INFINITY, why: this.#endReason }];
    return {
      ordinal: this.endpoint.ordinal,
      reports: this.#reports,
      streams: this.#streams,
      roundTripMs: Number.isFinite(this.#roundTripUs) ? this.#roundTripUs / 1000 : null,
      lagMs: this.#lag.totalCount === 0 ? null : summaryMs(this.#lag),
      gaps: [...this.#gaps, ...open].map(({ fromUs, toUs, why }) => ({
        fromMs: fromUs / 1000,
        toMs: Number.isFinite(toUs) ? toUs / 1000 : null,
        why,
      })),
    };
  }

  #opened(nowUs: number, isComplete: boolean): void {
    this.#open = true;
    this.#streams += 1;
    this.#roundTripUs = Math.min(this.#roundTripUs, nowUs - this.#requestedUs);
    if (!isComplete) {
      const joined = this.#gaps.length < maxGaps ? undefined : this.#gaps.pop();
      this.#gaps.push({ fromUs: joined?.fromUs ?? this.#completeUntilUs, toUs: nowUs, why: this.#endReason });
    }
  }

  #liveSighting(nowUs: number, memberUs: number | undefined): Sighting {
    if (memberUs !== undefined) {
      const transitUs = nowUs - memberUs;
      this.#transitUs = Math.min(this.#transitUs, transitUs);
      if (nowUs >= this.#measureFromUs) recordUs(this.#lag, transitUs - this.#transitUs);
    }
    return { seenUs: nowUs, notBeforeUs: Number.NaN };
  }

  #replayedSighting(nowUs: number, memberUs: number | undefined): Sighting {
    if (memberUs === undefined || !Number.isFinite(this.#transitUs)) {
      return { seenUs: nowUs, notBeforeUs: this.#completeUntilUs };
    }
    const localUs = memberUs + this.#transitUs;
    return { seenUs: Math.round(Math.min(nowUs, Math.max(this.#completeUntilUs, localUs))), notBeforeUs: Number.NaN };
  }

  #now(): number {
    return Math.round(this.#clock.nowUs());
  }
}
