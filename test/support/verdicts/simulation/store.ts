import { type Random, seededRandom } from "../../../../workloads/core/random.ts";
import { roleTimeoutMs } from "../../../../workloads/custom/role.ts";
import type { StoreDesign } from "../designs.ts";
import { type Member, startsFromSaved } from "../timeline.ts";
import type { UnknownOutcomes } from "../unknown-outcomes.ts";
import { hasLostSaved, savedKeys, savedValueOf } from "./saved-network.ts";
import { query } from "./transport.ts";
import type { Program, Response, World } from "./world.ts";

const heartbeatMs = 100;
/** A member that is further behind has lost its leader, and cannot serve linearizable reads. */
const maxLagMs = 1_000;
const unavailable = { status: 503 };

interface Version {
  readonly atMs: number;
  /** Null for a delete. */
  readonly value: string | null;
  /** True if the defect removes this version, as soon as it has begun. */
  readonly isLost: boolean;
  /** Returns true if a member has this version now. By default, all members have it. */
  readonly isHeldBy?: (member: Member) => boolean;
}

/** A replicated key-value store whose leader needs a majority. */
export class Store implements Program {
  readonly #world: World;
  readonly #design: StoreDesign;
  readonly #versions = new Map<string, Version[]>();
  readonly #random: Random;
  #leader: Member | undefined;

  constructor(world: World, design: StoreDesign) {
    this.#world = world;
    this.#design = design;
    this.#random = seededRandom(world.timeline.seed, 0x57043);
    this.#elect(world.nowMs);
  }

  readonly queries: Program["queries"] = {
    role: (endpoint) =>
      query(this.#world, endpoint, roleTimeoutMs).then(
        (member) => {
          const leader = this.#isCurrent(member) ? this.#leader : undefined;
          const role = leader === member ? "leader" : "follower";
          return { pod: member.pod, ordinal: member.ordinal, role, leader: leader?.pod ?? null };
        },
        () => undefined, // The contract of `role` reports a member without an answer in this way.
      ),
  };

  write(member: Member, key: string, value: string | null): Response | Promise<Response> {
    const atMs = this.#world.nowMs;
    if (this.#leader === undefined) this.#world.noteStall();
    if (!this.#reachesLeader(member)) return this.#writeWithoutLeader(member, key, value);
    if (this.#design.followers === "redirect" && member !== this.#leader) return { status: 307 };
    if (this.#world.fails("progress", atMs)) return unavailable;
    const versions = this.#versions.get(key) ?? [];
    const exists = typeof versions.at(-1)?.value === "string";
    const kind = value === null ? "lost deletes" : exists ? "lost updates" : "lost inserts";
    const isLost = (exists || value !== null) && this.#world.isHitBy(kind);
    if (isLost) {
      this.#world.facts.lostWrites += 1;
      this.#world.noteDefect();
    }
    versions.push({ atMs, value, isLost });
    this.#versions.set(key, versions);
    return { status: 200 };
  }

  #writeWithoutLeader(member: Member, key: string, value: string | null): Response | Promise<Response> {
    const world = this.#world;
    const { unknownOutcomes } = world.timeline;
    if (unknownOutcomes === null) return unavailable;
    const receivedAtMs = world.nowMs;
    const settle = (): void => {
      if (world.hasCrashedSince(member, receivedAtMs)) return;
      if (this.#reachesLeader(member)) this.#settle(member, key, value, unknownOutcomes);
      else world.at(world.nowMs + heartbeatMs, settle);
    };
    settle();
    return unknownOutcomes.answer === "none" ? new Promise(() => undefined) : { status: unknownOutcomes.answer };
  }

  /** Decides the fate of a write that a member received while it had no leader. */
  #settle(receiver: Member, key: string, value: string | null, { fate, spreadMs }: UnknownOutcomes): void {
    const world = this.#world;
    const victim = world.timeline.defect?.member;
    const deviates = (fate === "committed" || receiver === victim) && world.isHitBy("divergence");
    if (fate === "dropped" && !deviates) return;
    const versions = this.#versions.get(key) ?? [];
    const spreadAtMs = world.nowMs + (this.#design.reads === "stale" ? spreadMs * this.#random.next() : 0);
    const isHeldBy = (member: Member): boolean => {
      if (fate === "dropped") return member === victim;
      return !(deviates && member === victim) && (member === receiver || world.nowMs >= spreadAtMs);
    };
    // The client may have sent the write again, and this copy must not bring back what the defect has lost.
    const isLost = versions.some((version) => version.isLost && version.value === value);
    this.#versions.set(key, [...versions, { atMs: world.nowMs, value, isLost, isHeldBy }]);
  }

  read(member: Member, key: string): Response {
    const isLinearizable = this.#design.reads === "linearizable";
    if (isLinearizable && !this.#isCurrent(member)) return unavailable;
    const untilMs = isLinearizable ? this.#world.nowMs : this.#world.seenUntilMs(member);
    const value = this.#savedValue(member, key) ?? this.#valueAt(member, key, untilMs);
    return value === null ? { status: 404 } : { status: 200, body: value };
  }

  finish(): void {
    const { facts, timeline, nowMs } = this.#world;
    const victim = timeline.defect?.member;
    facts.damagedKeys = [...this.#versions].filter(
      ([key, versions]) => victim !== undefined && this.#valueAt(victim, key, nowMs) !== versions.at(-1)?.value,
    ).length;
    if (timeline.defect?.kind !== "divergence") return;
    const valuesOf = (key: string) => new Set(timeline.members.map((member) => this.#valueAt(member, key, nowMs)));
    facts.divergedKeys = [...this.#versions.keys()].filter((key) => valuesOf(key).size > 1).length;
    facts.hasDefect = facts.divergedKeys > 0;
  }

  #valueAt(member: Member, key: string, untilMs: number): string | null {
    const { defect } = this.#world.timeline;
    const forgets =
      defect !== null && this.#world.nowMs >= defect.fromMs && (defect.scope === "all" || member === defect.member);
    const isVisible = ({ atMs, isLost, isHeldBy }: Version): boolean =>
      atMs <= untilMs && !(isLost && forgets) && (isHeldBy?.(member) ?? true);
    return this.#versions.get(key)?.findLast(isVisible)?.value ?? null;
  }

  #savedValue(member: Member, key: string): string | undefined {
    const { timeline, nowMs } = this.#world;
    const index = startsFromSaved(timeline) ? savedKeys.indexOf(key) : -1;
    return index < 0 || hasLostSaved(timeline, member, index + 1, nowMs) ? undefined : savedValueOf(key);
  }

  #reachesLeader(member: Member): boolean {
    return this.#leader !== undefined && this.#world.takesPart(member);
  }

  #isCurrent(member: Member): boolean {
    return this.#reachesLeader(member) && this.#world.nowMs - this.#world.seenUntilMs(member) <= maxLagMs;
  }

  /** Returns the members that take part, or none if they are no majority. */
  #majority(): Member[] {
    const present = this.#world.timeline.members.filter((member) => this.#world.takesPart(member));
    return 2 * present.length > this.#design.members ? present : [];
  }

  #elect(leaderLostAtMs: number): void {
    const { nowMs } = this.#world;
    const { electionMs, doublesTimeouts } = this.#design;
    this.#leader = this.#majority()[0];
    if (this.#leader !== undefined) this.#lead(this.#leader);
    else
      this.#world.at(nowMs + (doublesTimeouts ? nowMs - leaderLostAtMs : electionMs), () =>
        this.#elect(leaderLostAtMs),
      );
  }

  #lead(leader: Member): void {
    const { nowMs } = this.#world;
    if (this.#majority().includes(leader)) {
      this.#world.at(nowMs + heartbeatMs, () => this.#lead(leader));
    } else {
      this.#leader = undefined;
      this.#world.at(nowMs + this.#design.electionMs, () => this.#elect(nowMs));
    }
  }
}
