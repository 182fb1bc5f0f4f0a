import type { Random } from "../../../../workloads/core/random.ts";
import { type ChainDesign, longestRandomInterval } from "../designs.ts";
import { workBetweenPausesMs } from "../pace.ts";
import { addedMsAt } from "../slowdowns.ts";
import { isUpgraded, type Member, weightOf } from "../timeline.ts";
import type { World } from "./world.ts";

export interface ChainBlock {
  readonly atMs: number;
  /** The final height of the chain that ends with this block. */
  readonly final: number;
  readonly proposer: Member;
  readonly signers: readonly Member[];
  readonly seats: readonly Member[];
  readonly transactions: readonly string[];
}

export interface TransactionSource {
  hasWork(): boolean;
  take(): string[];
}

/** Makes the blocks of a chain, in rounds. The block at height `n` is `blocks[n - 1]`. */
export class Consensus {
  readonly blocks: ChainBlock[] = [];
  readonly #world: World;
  readonly #design: ChainDesign;
  readonly #mempool: TransactionSource;
  readonly #random: Random;
  /** The priorities of a weighted round-robin, as in CometBFT. */
  readonly #priorities = new Map<Member, number>();
  #quorumLostAtMs: number | undefined;
  #resumedAtMs: number;

  constructor(world: World, design: ChainDesign, mempool: TransactionSource) {
    this.#world = world;
    this.#design = design;
    this.#mempool = mempool;
    this.#random = world.newRandom();
    const lastMs = world.nowMs - design.blockMs * this.#random.next();
    for (let age = design.blocksBeforeLoad; age >= 0; age -= 1) this.#propose(lastMs - age * design.blockMs);
    // The previous pause ended with an epoch, so the first one in the run comes no later than the rhythm has it.
    const sinceEpochMs = (this.blocks.length % design.epochBlocks) * design.blockMs;
    this.#resumedAtMs = world.nowMs - sinceEpochMs - workBetweenPausesMs(world.timeline, design) * this.#random.next();
    world.at(lastMs + design.blockMs, () => this.#runRound());
  }

  heightAt(atMs: number): number {
    return this.blocks.findLastIndex((block) => block.atMs <= atMs) + 1;
  }

  #runRound(): void {
    const { nowMs } = this.#world;
    const { blocks, heartbeatMs, blockMs, intervals, doublesTimeouts } = this.#design;
    const isHeartbeat = blocks === "heartbeats" && nowMs - (this.blocks.at(-1)?.atMs ?? 0) >= heartbeatMs;
    const isDue = blocks === "always" || isHeartbeat || this.#mempool.hasWork();
    const result = isDue && !this.#world.fails("progress", nowMs) ? this.#propose(nowMs) : "no block";
    this.#quorumLostAtMs = result === "no quorum" ? (this.#quorumLostAtMs ?? nowMs) : undefined;
    // Waiting for as long as the quorum has been missing doubles the timeout in each round.
    const backOffMs = doublesTimeouts ? nowMs - (this.#quorumLostAtMs ?? nowMs) : 0;
    const factor = intervals === "random" ? Math.min(longestRandomInterval, -Math.log(1 - this.#random.next())) : 1;
    const pauseMs = result === "block" ? this.#pauseAtEpoch(nowMs) : 0;
    const timeoutMs = result === "missed turn" ? (this.#world.timeline.damage?.missedTurnMs ?? 0) : 0;
    const roundMs = blockMs + addedMsAt(this.#world.timeline, nowMs);
    const nextMs = nowMs + Math.max(factor * roundMs, backOffMs) + pauseMs + timeoutMs;
    this.#world.at(this.#world.runnableAtMs(nextMs), () => this.#runRound());
  }

  #pauseAtEpoch(nowMs: number): number {
    const { pauseMs, epochBlocks } = this.#design;
    if (
      this.blocks.length % epochBlocks !== 0 ||
      nowMs - this.#resumedAtMs < workBetweenPausesMs(this.#world.timeline, this.#design)
    )
      return 0;
    this.#resumedAtMs = nowMs + pauseMs;
    return pauseMs;
  }

  /** Without a quorum, a chain with immediate finality halts. Other chains grow, but report no new final block. */
  #propose(atMs: number): "block" | "no block" | "missed turn" | "no quorum" {
    const world = this.#world;
    const { finality, closesAtQuorum } = this.#design;
    const seats = this.#seats();
    const isQuorum = (some: readonly Member[]): boolean => 3 * weightOf(some) > 2 * weightOf(seats);
    const present = seats.filter((member) => world.takesPart(member, atMs));
    if (finality !== "depth" && !isQuorum(present)) world.noteStall();
    if (finality === "immediate" && !isQuorum(present)) return "no quorum";
    const proposer = this.#nextProposer(seats);
    if (!present.includes(proposer)) {
      world.noteStall();
      return "no block";
    }
    if (world.fails("proposals", atMs, proposer)) return "missed turn";
    const voters = present.filter((member) => !world.fails("votes", atMs, member));
    if (finality === "immediate" && !isQuorum(voters)) return "no block";
    const signers = closesAtQuorum ? voters.filter((_, index) => !isQuorum(voters.slice(0, index))) : voters;
    const final = Math.max(this.blocks.at(-1)?.final ?? 0, isQuorum(voters) ? this.#finalHeight(atMs) : 0);
    this.blocks.push({ atMs, final, proposer, signers, seats, transactions: this.#mempool.take() });
    return "block";
  }

  #seats(): readonly Member[] {
    const { members } = this.#world.timeline;
    const { names, epochBlocks, proposers } = this.#design;
    if (names !== "committee") return members;
    const rotating = proposers === "fixed" ? members.slice(1) : members;
    const unseated = rotating[Math.floor(this.blocks.length / epochBlocks) % rotating.length];
    return members.filter((member) => member !== unseated);
  }

  #nextProposer(seats: readonly Member[]): Member {
    const { proposers } = this.#design;
    if (proposers === "fixed") return seats[0] as Member;
    if (proposers === "random") return seats[this.#random.below(seats.length)] as Member;
    const priorityOf = (member: Member): number => this.#priorities.get(member) ?? 0;
    for (const member of seats) this.#priorities.set(member, priorityOf(member) + member.weight);
    const proposer = seats.reduce((best, member) => (priorityOf(member) > priorityOf(best) ? member : best));
    this.#priorities.set(proposer, priorityOf(proposer) - weightOf(seats));
    return proposer;
  }

  /** Returns the height that the next block finalizes. */
  #finalHeight(atMs: number): number {
    const { timeline } = this.#world;
    const { finality, depth, depthAddedByUpgrade, epochBlocks } = this.#design;
    const hasNewRules = isUpgraded(timeline) && timeline.outages.every(({ runsAtMs }) => runsAtMs <= atMs);
    const processedMs = this.#world.workedUntilMs("finality", atMs);
    const processed = processedMs < atMs ? this.heightAt(processedMs) : this.blocks.length + 1;
    const height = processed - (hasNewRules ? depthAddedByUpgrade : 0);
    return finality === "epoch" ? (Math.floor(height / epochBlocks) - 1) * epochBlocks : height - depth;
  }
}
