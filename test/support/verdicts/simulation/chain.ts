import type { Endpoint } from "../../../../schema/run/spec.ts";
import {
  type Block,
  type BlockReader,
  NoBlockError,
  UnreadableResponseError,
} from "../../../../workloads/core/connector.ts";
import { blocksUntilFinal, type ChainDesign, namesSet, namesSigners, reportsFinal } from "../designs.ts";
import { servesOnlyFinal, timeoutMs } from "../pace.ts";
import { type Member, measureFromMs } from "../timeline.ts";
import { Branches } from "./branches.ts";
import { type ChainBlock, Consensus, type TransactionSource } from "./consensus.ts";
import { hasLostSaved } from "./saved-network.ts";
import { query } from "./transport.ts";
import type { Program, Response, World } from "./world.ts";

/** A member that prunes keeps this many blocks below its final height. */
const keptBlocks = 100;
const queryTimeoutMs = 5_000;
/** The first key of the first worker. */
const damagedAccount = "w0-0";

interface PendingTransaction {
  readonly id: string;
  readonly member: Member;
  readonly atMs: number;
  readonly onIncluded: () => void;
}

/** The mempools of all members. A transaction reaches a block only while the member that accepted it takes part. */
class Mempools implements TransactionSource {
  readonly #world: World;
  readonly #design: ChainDesign;
  readonly #pending = new Set<PendingTransaction>();
  /** The transactions that the next block contains for the second time. */
  #repeated: string[] = [];

  constructor(world: World, design: ChainDesign) {
    this.#world = world;
    this.#design = design;
  }

  submit(member: Member, account: string, id: string): Promise<Response> {
    const world = this.#world;
    const atMs = world.nowMs;
    const { promise, resolve } = Promise.withResolvers<Response>();
    const acknowledge = () => resolve({ status: 200 });
    const isDropped = world.fails("inclusion", atMs) || (account === damagedAccount && world.fails("account", atMs));
    const isLost = world.isHitBy("lost transactions");
    if (!isDropped && !isLost) this.#pending.add({ id, member, atMs, onIncluded: acknowledge });
    if (isLost) world.noteDefect();
    if (isLost || (isDropped && this.#design.acknowledges === "from mempool")) this.#countLoss(atMs);
    if (isLost || this.#design.acknowledges === "from mempool") acknowledge();
    else world.at(atMs + timeoutMs(world.timeline) + 1_000, () => resolve({ status: 504 }));
    return promise;
  }

  hasWork(): boolean {
    return !this.#available().next().done;
  }

  take(): string[] {
    const taken = [...this.#available()];
    for (const transaction of taken) {
      this.#pending.delete(transaction);
      transaction.onIncluded();
    }
    const repeated = this.#repeated;
    if (repeated.length > 0) this.#world.noteDefect();
    const ids = taken.map(({ id }) => id);
    this.#repeated = ids.filter(() => this.#world.isHitBy("repeated transactions"));
    return [...repeated, ...ids];
  }

  #countLoss(sentAtMs: number): void {
    if (sentAtMs < this.#world.timeline.loadToMs) this.#world.facts.lostTransactions += 1;
  }

  *#available(): Generator<PendingTransaction> {
    for (const transaction of this.#pending) {
      const { member, atMs } = transaction;
      if (this.#design.crashEmptiesMempool && this.#world.hasCrashedSince(member, atMs)) {
        this.#pending.delete(transaction);
        if (this.#design.acknowledges === "from mempool") this.#countLoss(atMs);
      } else if (this.#world.takesPart(member)) yield transaction;
    }
  }
}

export function startChain(world: World, design: ChainDesign): Program {
  const mempools = new Mempools(world, design);
  const consensus = new Consensus(world, design, mempools);
  const reader = blockReaderOf(world, design, consensus);
  return {
    finish: () => {
      world.facts.longestGapMs = longestGapOf(world, design, consensus);
    },
    write: (member, account, id) => mempools.submit(member, account, String(id)),
    read: () => ({ status: 200 }),
    queries: { blocks: () => reader, role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "member" }) },
  };
}

function longestGapOf({ timeline }: World, design: ChainDesign, { blocks }: Consensus): number {
  const timesMs = blocks
    .filter(({ final }, index) => !reportsFinal(design) || final > (blocks[index - 1]?.final ?? 0))
    .flatMap(({ atMs }) => (atMs > measureFromMs ? atMs : []));
  const gapsMs = [measureFromMs, ...timesMs].map((fromMs, index) =>
    fromMs < timeline.loadToMs ? (timesMs[index] ?? timeline.loadToMs) - fromMs : 0,
  );
  return gapsMs.reduce((longest, gapMs) => Math.max(longest, gapMs));
}

const validatorOf = ({ ordinal }: Member): string => `validator-${ordinal}`;

function blockReaderOf(world: World, design: ChainDesign, consensus: Consensus): BlockReader {
  const reach = (endpoint: Endpoint) => query(world, endpoint, queryTimeoutMs);
  const { timeline } = world;
  const { conditions, damage, defect } = timeline;
  const branches = new Branches(world, design, consensus);
  const finalAt = (head: number): number =>
    reportsFinal(design) ? (consensus.blocks[head - 1]?.final ?? 0) : head - blocksUntilFinal(design);
  const heightsOf = (member: Member) => {
    const { applied, head, maxFinal } = branches.heightsOf(member, consensus.heightAt(world.seenUntilMs(member)));
    if (branches.hasBrokenFinality(member, finalAt)) world.noteDefect();
    const final = Math.min(maxFinal, finalAt(head));
    return { applied, final, head: servesOnlyFinal(timeline, design, member) ? final : head };
  };
  const namesValidators = design.names !== "none";
  const requireBlock = (member: Member, height: number): ChainBlock => {
    const block = consensus.blocks[height - 1];
    const { applied, head, final } = heightsOf(member);
    if (height > applied && height <= head && conditions.reorgs.meanwhile === "requests fail")
      throw new UnreadableResponseError("status 500");
    const isPruned = design.prunes && height < final - keptBlocks;
    const isGone = isPruned || hasLostSaved(timeline, member, height, world.nowMs);
    if (block === undefined || height > Math.min(applied, head) || isGone) throw new NoBlockError("status 404");
    return block;
  };
  const stateOf = (member: Member, height: number): string => {
    const { atMs } = requireBlock(member, height);
    const isWrong = defect?.kind === "wrong state" && member === defect.member && atMs >= defect.fromMs;
    return `${isWrong ? "wrong " : ""}state of ${branches.hashOf(member, height)}`;
  };
  if (defect?.kind === "wrong state")
    world.at(timeline.loadToMs, () => {
      if (finalAt(consensus.blocks.length) > consensus.heightAt(defect.fromMs)) world.noteDefect();
    });
  const blockOf = (member: Member, height: number): Block => {
    const block = requireBlock(member, height);
    const validators = () => ({
      proposer: validatorOf(block.proposer),
      ...(namesSigners(design) && { signers: block.signers.map(validatorOf) }),
      ...(namesSet(design) && { validators: block.seats.map(validatorOf) }),
    });
    const { transactions } = block;
    return {
      hash: branches.hashOf(member, height),
      parent: branches.hashOf(member, height - 1),
      transactions,
      ...(namesValidators && { validators }),
    };
  };
  const identityOf = (member: Member): string =>
    damage?.hasNewKey && member === damage.member && world.nowMs >= damage.fromMs ? "new-key" : validatorOf(member);
  return {
    head: (endpoint) => reach(endpoint).then((member) => heightsOf(member).head),
    block: async (endpoint, height) => blockOf(await reach(endpoint), height),
    ...(reportsFinal(design) && { final: (endpoint) => reach(endpoint).then((member) => heightsOf(member).final) }),
    ...(conditions.hasState && { state: async (endpoint, height) => stateOf(await reach(endpoint), height) }),
    ...(namesValidators && design.reportsIdentity && { validator: (endpoint) => reach(endpoint).then(identityOf) }),
  };
}
