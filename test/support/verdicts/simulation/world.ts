import { type Random, seededRandom } from "../../../../workloads/core/random.ts";
import type { DriverWorker } from "../../../../workloads/core/recorder.ts";
import { VirtualClock } from "../../virtual-clock.ts";
import type { DefectKind } from "../defects.ts";
import { failsEvent, interruptionsUntil, spread, workedUntilMs } from "../patterns.ts";
import type { Subject } from "../scenarios.ts";
import { responseTimesOf } from "../slowdowns.ts";
import {
  exitAtMs,
  isGradual,
  loadFromMs,
  type Member,
  measureFromMs,
  type Outage,
  restarts,
  type Timeline,
} from "../timeline.ts";
import { availableAtMs, type ClusterOutage, delayFaults, isolationsOf, placeClusterOutage } from "./cluster-outage.ts";
import { applyRestartDefect } from "./defective-restarts.ts";

/** The time at which the workers join the run. */
export const joinedAtMs = loadFromMs - 1_500;

export interface Response {
  readonly status: number;
  readonly body?: string;
}

/** The program that the members of a simulated network run. */
export interface Program {
  /** A value of null deletes the key. */
  write(member: Member, key: string, value: string | null): Response | Promise<Response>;
  read(member: Member, key: string): Response;
  readonly queries: DriverWorker["system"];
  /** Adds the facts that are known only at the end of the run. */
  finish(): void;
}

/** What really happened in a simulation, for comparison with the figures of the verdict. */
export interface Facts {
  /** True if the defect took effect before the end of the measured load. */
  hasDefect: boolean;
  /** True if the damage cost an event or some time outside the faults, before the run ended. */
  hasDamage: boolean;
  /** The acknowledged writes that a store forgot, and the keys that lack their last acknowledged write as a result. */
  lostWrites: number;
  damagedKeys: number;
  /** The keys on which the members of a store with a divergence differ at the end. */
  divergedKeys: number;
  /** The acknowledged transactions of the measured load and its warm-up that were dropped. */
  lostTransactions: number;
  /** The largest number of blocks that a member had reported and then replaced at once, after the warm-up. */
  reorgDepth: number;
  /** The longest time between two final blocks that began in the measure phase. */
  longestGapMs: number;
  /** True if the network lacked its quorum, its leader or a proposer while a member of a rollout did not take part. */
  stalledInRollout: boolean;
}

/** The clock of a simulation, and the effect of its faults and its damage on each member. */
export class World {
  readonly clock = new VirtualClock(1000 * joinedAtMs);
  /** The timeline as it happens, which differs from the planned one during an outage of the cluster or with a restart defect. */
  readonly timeline: Timeline;
  readonly clusterOutage: ClusterOutage | null;
  readonly facts: Facts = {
    hasDefect: false,
    hasDamage: false,
    lostWrites: 0,
    damagedKeys: 0,
    divergedKeys: 0,
    lostTransactions: 0,
    reorgDepth: 0,
    longestGapMs: 0,
    stalledInRollout: false,
  };
  readonly responseMsAt: (atMs: number) => number;
  readonly #outages: ReadonlyMap<Member, readonly Outage[]>;
  readonly #eventCounts = new Map<Subject, number>();
  #defectEvents = 0;
  #randomStreams = 0;

  constructor(timeline: Timeline) {
    const { members } = timeline;
    this.clusterOutage = placeClusterOutage(timeline);
    this.timeline = delayFaults(applyRestartDefect(timeline), this.clusterOutage);
    const effective = this.timeline.outages.map((one) =>
      one.worksUntilExit ? { ...one, fromMs: exitAtMs(one) } : one,
    );
    const outages = [...effective, ...isolationsOf(timeline, this.clusterOutage)];
    this.responseMsAt = responseTimesOf(timeline);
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

  /** Returns the outages of a member. Each starts when the member stops working. */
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

  /** Returns true if a service of the cluster does not work now. */
  isDown(service: ClusterOutage["service"]): boolean {
    return availableAtMs(this.clusterOutage, service, this.nowMs) > this.nowMs;
  }

  /** Returns true if the node has no CPU left at a time. */
  isShortOfCpu(atMs: number): boolean {
    const { conditions, loadToMs } = this.timeline;
    if (conditions.shortage === null) return false;
    const { start, forMs } = conditions.shortage;
    const sinceMs = atMs - measureFromMs - start * (loadToMs - measureFromMs);
    return sinceMs >= 0 && sinceMs < (forMs ?? Number.POSITIVE_INFINITY);
  }

  /** Returns the first time from `atMs` on at which the members get CPU time. */
  runnableAtMs(atMs: number): number {
    const { periodMs = 1, stalledShare = 0 } = this.timeline.conditions.shortage ?? {};
    return atMs + (this.isShortOfCpu(atMs) ? Math.max(0, stalledShare * periodMs - (atMs % periodMs)) : 0);
  }

  /** Records that the defect has taken effect. */
  noteDefect(): void {
    this.facts.hasDefect ||= this.nowMs <= this.timeline.loadToMs;
  }

  /** Records that the network cannot make progress now, because members are absent. */
  noteStall(): void {
    const { nowMs } = this;
    this.facts.stalledInRollout ||= this.timeline.outages.some(
      (one) => isGradual(one) && one.fromMs <= nowMs && nowMs < one.syncedAtMs,
    );
  }

  /** Counts a write or a transaction of now, and returns true if a defect of this kind hits it, now or by a rollback. */
  isHitBy(kind: DefectKind): boolean {
    const { defect } = this.timeline;
    if (defect?.kind !== kind) return false;
    const sinceMs = this.nowMs - defect.fromMs;
    if (defect.pattern === "rollback") return sinceMs < 0 && -sinceMs <= defect.windowMs;
    return sinceMs >= 0 && spread(this.#defectEvents++) < defect.share;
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
    const fails = failsEvent(damage, atMs, index);
    if (fails) this.#noteDamage(atMs, atMs);
    return fails;
  }

  /** Adds the facts about damage that hits no single events. */
  finish(): void {
    const { damage } = this.timeline;
    if (damage === null || !["member", "finality", "container"].includes(damage.subject)) return;
    for (const { fromMs, toMs } of interruptionsUntil(damage, this.nowMs))
      this.#noteDamage(fromMs, Math.min(toMs, this.nowMs));
  }

  #noteDamage(fromMs: number, toMs: number): void {
    const { outages } = this.timeline;
    this.facts.hasDamage ||=
      outages.every((outage) => fromMs < outage.fromMs) || outages.every(({ readyAtMs }) => toMs > readyAtMs);
  }

  #damageOf(subject: Subject, member: Member | undefined) {
    const { damage } = this.timeline;
    if (damage === null || (member !== undefined && member !== damage.member)) return undefined;
    const isDuty = subject === "votes" || subject === "proposals";
    return damage.subject === subject || (isDuty && damage.subject === "validator") ? damage : undefined;
  }
}
