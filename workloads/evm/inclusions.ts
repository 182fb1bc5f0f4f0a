import { setTimeout as sleep } from "node:timers/promises";
import { z } from "zod";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import type { Block, BlockSink, BlockSource } from "./blocks.ts";
import type { NodeRpc } from "./rpc.ts";

const receiptSchema = z.object({ status: z.string().transform(Number) });

/** Receipt of a transaction in a block. */
export interface Receipt {
  /** 1 is success, 0 failure. */
  readonly status: number;
  /** The time at which the block was seen, on the `performance.now` clock. */
  readonly includedAtMs: number;
}

interface PendingTransaction {
  /** The only node to query for the receipt, if any. Only the parties to a private transaction know its result. */
  readonly node: NodeRpc | undefined;
  readonly resolve: (receipt: Receipt | undefined) => void;
  readonly timer: NodeJS.Timeout;
  /** The time at which the transaction was seen in a block. Its status is requested from then on. */
  includedAtMs: number | undefined;
}

/**
 * The stream fails over to the next node if the current one reports no block for this long while transactions are
 * pending and another node is ahead. The timeout doubles with each failover until a block arrives, because all nodes
 * may be slow on a busy machine.
 */
const minSilenceMs = 2_000;
const maxSilenceMs = 16_000;
/** The time allowed for a block to propagate between nodes. */
const propagationMs = 250;
const reopenPauseMs = 200;
const receiptLimitMs = 5_000;
const statusesAttempts = 6;
/** The initial delay between receipt requests. One node may report a block slightly before another has it. */
const receiptPauseMs = 50;
const maxReceiptPauseMs = 1_000;

/**
 * Detects when transactions are included in a block. It follows a single block stream, from one node at a time, and
 * fetches the status of the awaited transactions once they appear. Pending transactions are not polled individually.
 */
export class InclusionTracker {
  readonly #nodes: readonly NodeRpc[];
  readonly #source: BlockSource;
  readonly #waiting = new Map<string, PendingTransaction>();
  readonly #closed = new AbortController();
  readonly #ended: Promise<void>;
  #stream: AbortController | undefined;
  #lastBlockMs = performance.now();
  #silenceMs = minSilenceMs;
  #last: number | null = null;

  /** @param first The index of the node to follow first. */
  constructor(nodes: readonly NodeRpc[], first: number, source: BlockSource) {
    this.#source = source;
    this.#nodes = nodes;
    this.#ended = this.#follow(first);
  }

  /**
   * Waits for a transaction to be included and returns its receipt. Resolves to undefined on timeout or if the wait is
   * canceled.
   *
   * @param hash The transaction's hash. Call this method before sending the transaction.
   * @param node The only node to query for the receipt. By default, any node is used.
   */
  expect(hash: string, limitMs: number, node?: NodeRpc): Promise<Receipt | undefined> {
    if (this.#waiting.size === 0) {
      this.#lastBlockMs = performance.now(); // The silence timeout starts only once a transaction is pending.
    }
    return new Promise((resolve) => {
      const timer = setTimeout(() => this.forget(hash), Math.max(0, limitMs));
      this.#waiting.set(hash, { node, resolve, timer, includedAtMs: undefined });
    });
  }

  /** Stops waiting for a transaction. */
  forget(hash: string): void {
    this.#end(hash, undefined);
  }

  async close(): Promise<void> {
    this.#closed.abort();
    this.#stream?.abort();
    for (const hash of this.#waiting.keys()) {
      this.forget(hash);
    }
    await this.#ended;
  }

  #end(hash: string, status: number | undefined): void {
    const waiting = this.#waiting.get(hash);
    this.#waiting.delete(hash);
    clearTimeout(waiting?.timer);
    const { includedAtMs } = waiting ?? {};
    waiting?.resolve(status === undefined || includedAtMs === undefined ? undefined : { status, includedAtMs });
  }

  async #follow(first: number): Promise<void> {
    const watch = setInterval(() => this.#failOverIfSilent(), minSilenceMs / 4);
    for (let turn = first; !this.#closed.signal.aborted; turn += 1) {
      await this.#followNode(this.#nodes[turn % this.#nodes.length] as NodeRpc);
      await sleep(reopenPauseMs);
    }
    clearInterval(watch);
  }

  async #followNode(node: NodeRpc): Promise<void> {
    this.#stream = new AbortController();
    this.#lastBlockMs = performance.now();
    const sink: BlockSink = {
      opened: (_isComplete, base) => {
        this.#last = base;
      },
      block: (block) => this.#block(block, node),
    };
    try {
      await this.#source.follow(node, this.#last, sink, this.#stream.signal);
    } catch (error) {
      if (!this.#closed.signal.aborted) {
        log("warn", "a node's blocks can no longer be followed", {
          node: node.endpoint.pod,
          problem: messageOf(error),
        });
      }
    }
  }

  /**
   * Fails over if the current node is silent while another node is ahead. If no node advances, the chain itself has
   * halted.
   */
  #failOverIfSilent(): void {
    if (this.#waiting.size === 0 || performance.now() - this.#lastBlockMs < this.#silenceMs) {
      return;
    }
    this.#lastBlockMs = performance.now(); // The next check happens after another full timeout.
    const stream = this.#stream;
    const silenceMs = this.#silenceMs;
    for (const node of this.#nodes) {
      void heightOf(node).then(async (height) => {
        await sleep(propagationMs);
        if (height <= (this.#last ?? -1) || stream?.signal.aborted !== false) return;
        this.#silenceMs = Math.min(2 * silenceMs, maxSilenceMs);
        stream.abort(
          new Error(`it has reported no block for ${silenceMs} ms, and ${node.endpoint.pod} is ahead of it`),
        );
      });
    }
  }

  #block({ number, hash: block, transactions }: Block, sourceNode: NodeRpc): void {
    this.#lastBlockMs = performance.now();
    this.#silenceMs = minSilenceMs;
    this.#last = number;
    const publicHashes: string[] = [];
    for (const hash of transactions) {
      const waiting = this.#waiting.get(hash);
      if (waiting === undefined || waiting.includedAtMs !== undefined) continue;
      waiting.includedAtMs = this.#lastBlockMs;
      if (waiting.node === undefined) publicHashes.push(hash);
      // Other nodes do not know the result of a private transaction.
      else void this.#settleOne(hash, waiting.node, sourceNode);
    }
    if (publicHashes.length > 0) void this.#settle(block, publicHashes, sourceNode);
  }

  /**
   * Fetches the statuses of one block's transactions: in a single request if possible, and individually for any that
   * remain.
   */
  async #settle(block: string, hashes: readonly string[], sourceNode: NodeRpc): Promise<void> {
    const statuses = await this.#statuses(block, sourceNode);
    for (const hash of hashes) {
      const status = statuses?.get(hash);
      if (status === undefined) void this.#settleOne(hash, undefined, sourceNode);
      else this.#end(hash, status);
    }
  }

  /**
   * Fetches all statuses of a block, retrying on other nodes. Falling back to individual receipts would put far more
   * load on the nodes.
   */
  async #statuses(block: string, sourceNode: NodeRpc): Promise<ReadonlyMap<string, number> | undefined> {
    for (let turn = 0; turn < statusesAttempts && !this.#closed.signal.aborted; turn += 1) {
      const node = turn === 0 ? sourceNode : (this.#nodes[turn % this.#nodes.length] ?? sourceNode);
      const statuses = await this.#source.statuses(node, block, receiptLimitMs);
      if (statuses !== undefined) return statuses;
      await sleep(receiptPauseMs);
    }
    return undefined;
  }

  async #settleOne(hash: string, only: NodeRpc | undefined, sourceNode: NodeRpc): Promise<void> {
    let pauseMs = receiptPauseMs;
    for (let attempt = 0; this.#waiting.has(hash); attempt += 1) {
      const node = only ?? (attempt % 2 === 0 ? sourceNode : this.#nodes[attempt % this.#nodes.length]) ?? sourceNode;
      // A failed request is retried.
      const response = await node.call("eth_getTransactionReceipt", [hash], receiptLimitMs).catch(() => null);
      const receipt = receiptSchema.safeParse(response).data;
      if (receipt !== undefined) {
        this.#end(hash, receipt.status);
        return;
      }
      await sleep(pauseMs);
      pauseMs = Math.min(2 * pauseMs, maxReceiptPauseMs);
    }
  }
}

/** Returns a node's latest block number, or -1 if the node does not respond. */
async function heightOf(node: NodeRpc): Promise<number> {
  const response = await node.call("eth_blockNumber", [], receiptLimitMs).catch(() => "-1");
  return Number(response);
}
