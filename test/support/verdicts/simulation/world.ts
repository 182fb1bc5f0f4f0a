import { type Random, seededRandom } from "../../../../workloads/core/random.ts";
import type { DriverWorker } from "../../../../workloads/core/recorder.ts";
import { VirtualClock } from "../../virtual-clock.ts";
import { failsEvent, workedUntilMs } from "../patterns.ts";
import type { Subject } from "../scenarios.ts";
import { loadFromMs, type Member, type Outage, restarts, type Timeline } from "../timeline.ts";

/** The time at which the workers join the run. */
export const joinedAtMs = loadFromMs - 1_500;

export interface Response {
  readonly status: number;
  readonly body?: string;
}

/** The program that the members of a simulated network run. */
export interface Program {
  write(member: Member, key: string, value: string): Response | Promise<Response>;
  read(member: Member, key: string): Response;
  readonly queries: DriverWorker["system"];
}

/** The clock of a simulation, and the effect of its faults and its damage on each member. */
export class World {
  readonly clock = new VirtualClock(1000 * joinedAtMs);
  readonly timeline: Timeline;
  readonly #outages: ReadonlyMap<Member, readonly Outage[]>;
  readonly #eventCounts = new Map<Subject, number>();
  #randomStreams = 0;

  constructor(timeline: Timeline) {
    const { members, outages } = timeline;
    this.timeline = timeline;
    this.#outages = new Map(members.map((member) => [member, outages.filter((one) => one.members.includes(member))]));
  }

  get nowMs(): number {
    return this.clock.nowUs() / 1000;
  }

  at(atMs: number, callback: () => void): () => void {
    return this.clock.schedule(Math.ceil(1000 * atMs), callback);
  }

  /** Returns an independent stream of random numbers, so that the load does not change the choices of the network. */
  newRandom(): Random {
    this.#randomStreams += 1;
    return seededRandom(this.timeline.seed, 0x5eed, this.#randomStreams);
  }

  member(ordinal: number): Member {
    const member = this.timeline.members.find((one) => one.ordinal === ordinal);
    if (member === undefined) throw new Error(`the simulated network has no member ${ordinal}`);
    return member;
  }

  outagesOf(member: Member): readonly Outage[] {
    return this.#outages.get(member) ?? [];
  }

  /** Returns the outage that keeps a member's process from running now. */
  stoppedBy(member: Member): Outage | undefined {
    const { nowMs } = this;
    return this.outagesOf(member).find(
      (one) => one.kind !== "partition" && one.fromMs <= nowMs && nowMs < one.runsAtMs,
    );
  }

  /** Returns true if a member answers every request with 503, because it is syncing. */
  isUnavailable(member: Member): boolean {
    const { nowMs } = this;
    const isSyncing = this.outagesOf(member).some(
      ({ runsAtMs, syncedAtMs }) => runsAtMs <= nowMs && nowMs < syncedAtMs,
    );
    return isSyncing && this.timeline.design.whileSyncing !== "serves";
  }

  /** Returns true if a member runs, has synced and reaches its peers. */
  takesPart(member: Member, atMs = this.nowMs): boolean {
    return this.outagesOf(member).every(({ fromMs, syncedAtMs }) => atMs < fromMs || atMs >= syncedAtMs);
  }

  hasCrashedSince(member: Member, sinceMs: number): boolean {
    return this.outagesOf(member).some((one) => restarts(one) && sinceMs <= one.fromMs && one.fromMs <= this.nowMs);
  }

  /** Returns the time up to which a member has the network's data. After an outage, it catches up within a second. */
  seenUntilMs(member: Member): number {
    const { nowMs } = this;
    let seenMs = this.workedUntilMs("member", nowMs, member);
    for (const { fromMs, syncedAtMs } of this.outagesOf(member)) {
      const secondsSinceSync = Math.max(0, nowMs - syncedAtMs) / 1_000;
      if (nowMs > fromMs) seenMs = Math.min(seenMs, fromMs + secondsSinceSync * (nowMs - fromMs));
    }
    return seenMs - member.delayMs;
  }

  /** Returns the time up to which a subject has done its work. */
  workedUntilMs(subject: Subject, atMs: number, member?: Member): number {
    const damage = this.#damageOf(subject, member);
    return damage === undefined ? atMs : workedUntilMs(damage, atMs);
  }

  /** Counts an event of a subject, and returns true if the damage makes it fail. */
  fails(subject: Subject, atMs: number, member?: Member): boolean {
    const damage = this.#damageOf(subject, member);
    if (damage === undefined || atMs < damage.fromMs) return false;
    const index = this.#eventCounts.get(subject) ?? 0;
    this.#eventCounts.set(subject, index + 1);
    return failsEvent(damage, atMs, index);
  }

  #damageOf(subject: Subject, member: Member | undefined) {
    const { damage } = this.timeline;
    if (damage === null || (member !== undefined && member !== damage.member)) return undefined;
    const isDuty = subject === "votes" || subject === "proposals";
    return damage.subject === subject || (isDuty && damage.subject === "validator") ? damage : undefined;
  }
}
