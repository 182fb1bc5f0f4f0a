import { z } from "zod";
import { type NodeRpc, smallQuantity } from "./rpc.ts";

export const blockSchema = z.object({
  number: smallQuantity,
  /** The block hash, as 0x-prefixed hex like the transaction hashes. */
  hash: z.string(),
  parentHash: z.string(),
  transactions: z.array(z.string()),
});
/** The fields of a block that the driver uses. */
export type Block = z.output<typeof blockSchema>;

/** The maximum number of missed blocks that a new stream replays. */
export const maxReplayedBlocks = 2_000;

export interface BlockSink {
  /**
   * Called once subscribed. The stream delivers every block after `base`. `isComplete` is false if blocks were skipped.
   */
  opened(isComplete: boolean, base: number): void;
  /**
   * Called for each block. `replayed` is true if the block existed before the stream opened. After a reorg, blocks are
   * delivered again from the fork point.
   */
  block(block: Block, replayed: boolean): void;
}

/** A way to receive a node's new blocks and the results of their transactions. */
export interface BlockSource {
  /**
   * Delivers the blocks above the height `after`, or new blocks if it is null, until the signal aborts.
   *
   * @throws Error if the node stops responding
   */
  follow(node: NodeRpc, after: number | null, sink: BlockSink, signal: AbortSignal): Promise<void>;
  /** Returns the statuses of a block's transactions by hash, or undefined if the request should be retried. */
  statuses(node: NodeRpc, block: string, limitMs: number): Promise<ReadonlyMap<string, number> | undefined>;
}

/** Tracks which blocks have been delivered, across reorgs. */
export class BlockCursor {
  /** The hashes of the recently delivered blocks, by block number. */
  readonly #delivered = new Map<number, string>();
  #base: number;

  /** @param base Blocks up to this number are not delivered. */
  constructor(base: number) {
    this.#base = base;
  }

  /** Returns a head and its ancestors in ascending order, without the blocks that were returned before. */
  async advanceTo(head: Block, blockByHash: (hash: string) => Promise<Block>): Promise<Block[]> {
    const isNew = (number: number, hash: string) => number > this.#base && this.#delivered.get(number) !== hash;
    if (!isNew(head.number, head.hash)) return [];
    const blocks = [head];
    for (let block = head; isNew(block.number - 1, block.parentHash);) {
      block = await blockByHash(block.parentHash);
      blocks.unshift(block);
    }
    for (const { number, hash } of blocks) {
      this.#delivered.set(number, hash);
      this.#delivered.delete(number - maxReplayedBlocks);
    }
    this.#base = Math.max(this.#base, head.number - maxReplayedBlocks);
    return blocks;
  }
}
