import { messageOf } from "../../schema/errors.ts";
import type { CosmosNode, ExecutedTransaction } from "./node.ts";
import { isAnswer, type Nodes, sleep } from "./nodes.ts";

const pollMs = 100;
const readLimitMs = 2_000;
const missingBlock = /must be less than or equal to the current|could not find results/;

/** Follows the blocks at any node that has the next one, and finds the transactions that are awaited. */
export class BlockFeed {
  /** The height of the last block that was read. */
  height: number;
  /** An error that a node has returned for the next block, other than that it does not have the block yet. */
  problem: string | undefined;
  readonly #nodes: Nodes;
  readonly #awaited = new Map<string, (executed: ExecutedTransaction) => void>();

  constructor(nodes: Nodes, height: number, over: AbortSignal) {
    this.#nodes = nodes;
    this.height = height;
    void this.#follow(over);
  }

  /** Resolves when the transaction is in a block. Call this before the transaction is sent, and then {@link forget} it. */
  watch(transaction: string): Promise<ExecutedTransaction> {
    return new Promise((resolve) => this.#awaited.set(transaction, resolve));
  }

  forget(transaction: string): void {
    this.#awaited.delete(transaction);
  }

  async #follow(over: AbortSignal): Promise<void> {
    let [node] = this.#nodes.inTurn() as [CosmosNode];
    while (!over.aborted) {
      const read = () => node.transactions(this.height + 1);
      const transactions = await this.#nodes.ask(node, readLimitMs, read).catch((error: unknown) => {
        // The chain checker reports nodes that stay behind or do not respond.
        if (isAnswer(error) && !missingBlock.test(messageOf(error))) this.problem = messageOf(error);
        return undefined;
      });
      if (transactions === undefined) {
        [node] = this.#nodes.inTurn() as [CosmosNode];
        await sleep(pollMs);
        continue;
      }
      this.height += 1;
      this.problem = undefined;
      for (const executed of transactions) this.#awaited.get(executed.transaction)?.(executed);
    }
  }
}
