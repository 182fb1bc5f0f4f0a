import { roleTimeoutMs } from "../../../../workloads/custom/role.ts";
import type { StoreDesign } from "../designs.ts";
import type { Member } from "../timeline.ts";
import { query } from "./transport.ts";
import type { Program, Response, World } from "./world.ts";

const heartbeatMs = 100;
/** A member that is further behind has lost its leader, and cannot serve linearizable reads. */
const maxLagMs = 1_000;
const unavailable = { status: 503 };

/** A replicated key-value store whose leader needs a majority. */
export class Store implements Program {
  readonly #world: World;
  readonly #design: StoreDesign;
  readonly #versions = new Map<string, { readonly atMs: number; readonly value: string }[]>();
  #leader: Member | undefined;

  constructor(world: World, design: StoreDesign) {
    this.#world = world;
    this.#design = design;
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

  write(member: Member, key: string, value: string): Response {
    const atMs = this.#world.nowMs;
    if (!this.#reachesLeader(member)) return unavailable;
    if (this.#design.followers === "redirect" && member !== this.#leader) return { status: 307 };
    if (this.#world.fails("progress", atMs)) return unavailable;
    this.#versions.set(key, [...(this.#versions.get(key) ?? []), { atMs, value }]);
    return { status: 200 };
  }

  read(member: Member, key: string): Response {
    const isLinearizable = this.#design.reads === "linearizable";
    if (isLinearizable && !this.#isCurrent(member)) return unavailable;
    const untilMs = isLinearizable ? this.#world.nowMs : this.#world.seenUntilMs(member);
    const version = this.#versions.get(key)?.findLast(({ atMs }) => atMs <= untilMs);
    return version === undefined ? { status: 404 } : { status: 200, body: version.value };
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
    const { damage } = this.#world.timeline;
    // Only a follower can fall behind.
    this.#leader = this.#majority().find((member) => damage?.subject !== "member" || member !== damage.member);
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
