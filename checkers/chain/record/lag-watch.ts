import { type Episode, openRelapses } from "../../shared/relapses.ts";
import { keepUpWindowMs, pollIntervalMs } from "../poll-timing.ts";
import type { WatchSummary } from "../read-observations.ts";
import type { MemberWatch } from "./member-watch.ts";

type HeightKind = "head" | "final";
type Heights = Readonly<Record<HeightKind, number>>;
type PolledMember = Pick<MemberWatch, "endpoint" | "state" | HeightKind>;

/** The longest part of the load in which the usual lag is measured. */
const maxBaselineMs = 10_000;
/** A member may lack the blocks of this time in addition to its usual lag. */
const minSlackMs = 2_000;
/** The factor by which the lag may exceed the usual one. */
const lagTolerance = 2;
/** A member that is behind for less time has had no relapse. */
const minEpisodeMs = 2_000;
/** The time after the load for which an unusual lag is watched. */
const growthWatchMs = 15_000;

interface MemberLag {
  /** The largest lag in blocks in each half of the baseline. The smaller one counts, because a fault may inflate the other. */
  readonly usual: Record<HeightKind, [number, number]>;
  answeredAtMs: number;
  /** The last time at which the lag was larger than usual, and at which it was larger than tolerated. */
  trailedAtMs: number;
  behindAtMs: number;
  behindIn: HeightKind;
  /** The periods in which the member's head was behind. */
  readonly episodes: { fromMs: number; toMs: number }[];
  keepsUp: boolean;
  keptUpAtMs: number;
}

/**
 * Compares each member's lag behind the moving head with its lag at the start of the load. A member keeps up if every
 * poll of a whole window finds it within that lag, because the head of a load balancer steps back and forth.
 */
export class LagWatch {
  /** The time after which falling behind is a relapse. It is known once the faults have ended. */
  steadyFromMs = Number.POSITIVE_INFINITY;
  readonly #members = new Map<number, MemberLag>();
  /** The greatest heights of the network at recent polls, oldest first. */
  readonly #recent: (Heights & { readonly atMs: number })[] = [];
  readonly #kinds: readonly HeightKind[];
  readonly #startMs: number;
  readonly #baselineMs: number;
  readonly #slackMs: number;
  readonly #windowMs: number;

  /** @param load `kinds` are the heights to compare, and `pods` is the number of pods that are polled */
  constructor(load: { startMs: number; lastsMs: number; pods: number; kinds: readonly HeightKind[] }) {
    this.#kinds = load.kinds;
    this.#startMs = load.startMs;
    this.#baselineMs = Math.min(maxBaselineMs, load.lastsMs / 3);
    this.#slackMs = Math.max(minSlackMs, 2 * pollIntervalMs(load.pods));
    this.#windowMs = keepUpWindowMs(load.pods);
  }

  /** Adds a poll of one member. `highest` has the greatest current heights of all members. */
  observe(member: PolledMember, highest: Heights, atMs: number): void {
    const lag = this.#lagOf(member);
    this.#recent.push({ ...highest, atMs });
    while ((this.#recent[1]?.atMs ?? atMs) <= atMs - this.#slackMs) this.#recent.shift();
    const hasHead = member.state === "ok" || member.state === "no-final";
    if (hasHead) lag.answeredAtMs = atMs;
    const half = Math.floor((2 * (atMs - this.#startMs)) / this.#baselineMs);
    for (const kind of this.#kinds) {
      const usual = lag.usual[kind];
      // Until a member has a final block, the lag of its head stands for both kinds.
      const measured = member.state === "ok" ? kind : "head";
      if ((half === 0 || half === 1) && hasHead)
        usual[half] = Math.max(usual[half], highest[measured] - member[measured]);
      const lagsBy = (ms: number, factor: number): boolean => {
        const earlier = this.#recent.findLast((heights) => heights.atMs <= atMs - ms) ?? highest;
        return half > 1 && Math.min(earlier[kind], highest[kind]) - member[kind] > factor * Math.min(...usual);
      };
      if (lagsBy(this.#slackMs / 2, 1)) lag.trailedAtMs = atMs;
      if (lagsBy(this.#slackMs, lagTolerance)) {
        lag.behindAtMs = atMs;
        lag.behindIn = kind;
        if (kind === "head") this.#extendEpisode(lag, atMs);
      }
    }
    const isInWindow = atMs - lag.behindAtMs >= this.#windowMs && atMs - lag.answeredAtMs < this.#windowMs;
    lag.keepsUp = isInWindow && this.#relapsesOf(lag, atMs).length === 0;
    if (lag.keepsUp) lag.keptUpAtMs = atMs;
  }

  /** Returns true if every member keeps up. A lag that is tolerated but unusual is watched, because it may be growing. */
  areAllKeepingUp(waitFromMs: number, nowMs: number): boolean {
    const isSteady = ({ trailedAtMs }: MemberLag): boolean =>
      nowMs - trailedAtMs >= this.#windowMs || nowMs - waitFromMs >= growthWatchMs;
    return [...this.#members.values()].every((lag) => lag.keepsUp && lag.keptUpAtMs >= waitFromMs && isSteady(lag));
  }

  summary(atMs: number): NonNullable<WatchSummary["lags"]> {
    return Object.fromEntries(
      [...this.#members].map(([ordinal, lag]) => {
        const { keptUpAtMs, behindIn } = lag;
        return [ordinal, { keptUpAtMs, behindIn, relapses: this.#relapsesOf(lag, atMs).length }];
      }),
    );
  }

  #relapsesOf({ episodes }: MemberLag, atMs: number): Episode[] {
    const long = episodes.filter(({ fromMs, toMs }) => toMs - fromMs >= minEpisodeMs);
    return openRelapses(long, this.steadyFromMs, atMs);
  }

  #extendEpisode({ episodes }: MemberLag, atMs: number): void {
    const last = episodes.at(-1);
    if (last !== undefined && atMs - last.toMs < this.#windowMs) last.toMs = atMs;
    else episodes.push({ fromMs: atMs, toMs: atMs });
  }

  #lagOf({ endpoint: { ordinal } }: PolledMember): MemberLag {
    const lag = this.#members.get(ordinal) ?? {
      usual: { head: [0, 0], final: [0, 0] },
      answeredAtMs: Number.NEGATIVE_INFINITY,
      behindAtMs: Number.NEGATIVE_INFINITY,
      trailedAtMs: Number.NEGATIVE_INFINITY,
      behindIn: "head",
      episodes: [],
      keepsUp: false,
      keptUpAtMs: 0,
    };
    this.#members.set(ordinal, lag);
    return lag;
  }
}
