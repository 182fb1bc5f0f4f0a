/** The blocks that members have on branches beside the chain, and the reorgs that end those branches. */
import { blocksUntilFinal, type ChainDesign } from "../designs.ts";
import { servesOnlyFinal } from "../pace.ts";
import { loadFromMs, type Member, measureFromMs } from "../timeline.ts";
import type { Consensus } from "./consensus.ts";
import type { World } from "./world.ts";

/** A sound member leaves the chain at most this often. */
const forkIntervalMs = 20_000;

/** A member has other blocks than the chain at the heights above `base`, up to `top`. */
interface Branch {
  readonly name: string;
  readonly base: number;
  readonly top: number;
  /** False if the member reports blocks of the branch as final. */
  readonly isSound: boolean;
  /** The time at which the member first had a longer chain than the branch. */
  reorgAtMs?: number;
  /** The highest block of the branch that the member has reported. */
  served?: number;
}

export class Branches {
  readonly #world: World;
  readonly #branches = new Map<Member, Branch[]>();

  constructor(world: World, design: ChainDesign, consensus: Consensus) {
    const { members, conditions, defect, loadToMs } = world.timeline;
    this.#world = world;
    const unfinal = design.finality === "epoch" ? design.epochBlocks : blocksUntilFinal(design);
    const add = (member: Member, length: number, isSound: boolean) => {
      const base = consensus.blocks.length;
      const earlier = this.#branches.get(member) ?? [];
      const branch = { name: `branch-${base}`, base, top: base + length, isSound };
      // A branch starts above the chain's head, so it can only extend one that the member has not left yet.
      const open = earlier.filter(({ top }) => top >= base);
      if (isSound && open.length > 0) return;
      const extended = { ...branch, ...(open[0] && { name: open[0].name, base: open[0].base }) };
      this.#branches.set(member, [...earlier.filter((one) => !open.includes(one)), extended]);
    };
    const random = world.newRandom();
    const withHeads = members.filter((member) => !servesOnlyFinal(world.timeline, design, member));
    if (conditions.hasForks && unfinal > 0)
      for (let atMs = world.nowMs + forkIntervalMs; atMs < loadToMs; atMs += forkIntervalMs) {
        const [member, length] = [withHeads[random.below(withHeads.length)] as Member, 1 + random.below(unfinal)];
        world.at(atMs - forkIntervalMs * random.next() * 0.5, () => add(member, length, true));
      }
    if (defect?.kind !== "fork" && defect?.kind !== "replaced final blocks") return;
    const length = defect.kind === "fork" ? Number.POSITIVE_INFINITY : blocksUntilFinal(design) + defect.depth;
    const victims = defect.kind === "fork" || defect.scope === "one" ? [defect.member] : members;
    const leadMs = defect.kind === "fork" ? 0 : length * design.blockMs;
    for (const member of victims)
      world.at(Math.max(loadFromMs, defect.fromMs - leadMs), () => add(member, length, false));
  }

  /**
   * Returns true if a member has reported a block of an unsound branch as final, and that block has been replaced or
   * differs from that of other members.
   *
   * @param finalAt Returns the final height of a chain with the given head
   */
  hasBrokenFinality(member: Member, finalAt: (height: number) => number): boolean {
    const { kind, scope } = this.#world.timeline.defect ?? {};
    return (this.#branches.get(member) ?? []).some(
      ({ base, served = 0, isSound, reorgAtMs }) =>
        !isSound && finalAt(served) > base && (kind === "fork" || scope === "one" || reorgAtMs !== undefined),
    );
  }

  /**
   * Returns what a member serves, given the height up to which it has received the chain.
   *
   * @returns the heights `applied` up to which it has blocks, `head` that it reports, and `maxFinal` above which
   * nothing is final
   */
  heightsOf(member: Member, received: number): { applied: number; head: number; maxFinal: number } {
    const { nowMs, timeline, facts } = this.#world;
    const { stepMs, meanwhile } = timeline.conditions.reorgs;
    for (const branch of this.#branches.get(member) ?? []) {
      const { base, top, isSound } = branch;
      if (received <= base) break;
      if (received <= top) {
        branch.served = received;
        return { applied: received, head: received, maxFinal: isSound ? base : received };
      }
      const { served } = branch;
      if (branch.reorgAtMs === undefined && served !== undefined && nowMs >= measureFromMs)
        facts.reorgDepth = Math.max(facts.reorgDepth, served - base);
      branch.reorgAtMs ??= nowMs;
      // A member that was down in the meantime never had the branch.
      if (served === undefined || stepMs === 0) continue;
      const applied = base + Math.floor((nowMs - branch.reorgAtMs) / stepMs);
      if (applied <= served)
        return { applied, head: meanwhile === "head drops" ? applied : served, maxFinal: isSound ? base : applied };
    }
    return { applied: received, head: received, maxFinal: received };
  }

  /** Returns the hash of a member's block. */
  hashOf(member: Member, height: number): string {
    const branch = this.#branches
      .get(member)
      ?.find(({ base, top, reorgAtMs }) => base < height && height <= top && reorgAtMs === undefined);
    return `${branch?.name ?? "block"}-${height}`;
  }
}
