import type { Endpoint } from "../../../../schema/run/spec.ts";
import { type Block, type BlockReader, NoBlockError } from "../../../../workloads/core/connector.ts";
import { type ChainDesign, namesSet, namesSigners, reportsFinal } from "../designs.ts";
import { timeoutMs } from "../pace.ts";
import type { Member } from "../timeline.ts";
import { Consensus, type TransactionSource } from "./consensus.ts";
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
    if (!isDropped) this.#pending.add({ id, member, atMs, onIncluded: acknowledge });
    if (this.#design.acknowledges === "from mempool") acknowledge();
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
    return taken.map(({ id }) => id);
  }

  *#available(): Generator<PendingTransaction> {
    for (const transaction of this.#pending) {
      const { member, atMs } = transaction;
      if (this.#design.crashEmptiesMempool && this.#world.hasCrashedSince(member, atMs))
        this.#pending.delete(transaction);
      else if (this.#world.takesPart(member)) yield transaction;
    }
  }
}

export function startChain(world: World, design: ChainDesign): Program {
  const mempools = new Mempools(world, design);
  const reader = blockReaderOf(world, design, new Consensus(world, design, mempools));
  return {
    write: (member, account, id) => mempools.submit(member, account, id),
    read: () => ({ status: 200 }),
    queries: { blocks: () => reader, role: async ({ pod, ordinal }) => ({ pod, ordinal, role: "member" }) },
  };
}

const validatorOf = ({ ordinal }: Member): string => `validator-${ordinal}`;

function blockReaderOf(world: World, design: ChainDesign, consensus: Consensus): BlockReader {
  const reach = (endpoint: Endpoint) => query(world, endpoint, queryTimeoutMs);
  const { members, damage } = world.timeline;
  // The truth about a damaged member assumes that each of its blocks can be observed.
  const servesOnlyFinal = (member: Member) =>
    design.hasFinalOnlyMember && reportsFinal(design) && member === members.at(-1) && member !== damage?.member;
  const latestOf = (member: Member): number => consensus.heightAt(world.seenUntilMs(member));
  const finalOf = (member: Member): number => consensus.blocks[latestOf(member) - 1]?.final ?? 0;
  const headOf = (member: Member): number => (servesOnlyFinal(member) ? finalOf(member) : latestOf(member));
  const namesValidators = design.names !== "none";
  const blockOf = (member: Member, height: number): Block => {
    const block = consensus.blocks[height - 1];
    const isPruned = design.prunes && height < finalOf(member) - keptBlocks;
    if (block === undefined || height > headOf(member) || isPruned) throw new NoBlockError("status 404");
    const validators = () => ({
      proposer: validatorOf(block.proposer),
      ...(namesSigners(design) && { signers: block.signers.map(validatorOf) }),
      ...(namesSet(design) && { validators: block.seats.map(validatorOf) }),
    });
    const { transactions } = block;
    return {
      hash: `block-${height}`,
      parent: `block-${height - 1}`,
      transactions,
      ...(namesValidators && { validators }),
    };
  };
  return {
    head: (endpoint) => reach(endpoint).then(headOf),
    block: async (endpoint, height) => blockOf(await reach(endpoint), height),
    ...(reportsFinal(design) && { final: (endpoint) => reach(endpoint).then(finalOf) }),
    ...(namesValidators && design.reportsIdentity && { validator: (endpoint) => reach(endpoint).then(validatorOf) }),
  };
}
