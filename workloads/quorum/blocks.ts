import { on, once } from "node:events";
import { WebSocket } from "ws";
import { z } from "zod";

const quantity = z
  .string()
  .regex(/^0x[0-9a-f]+$/)
  .transform(Number);
const blockSchema = z.object({
  number: quantity,
  /** The block hash, as 0x-prefixed hex like the transaction hashes. */
  hash: z.string(),
  parentHash: z.string(),
  transactions: z.array(z.string()),
});
/** The fields of a block that the driver uses. */
export type Block = z.output<typeof blockSchema>;

const messageSchema = z.union([
  z.object({ id: z.int(), result: z.unknown().optional(), error: z.object({ message: z.string() }).optional() }),
  z.object({ method: z.literal("eth_subscription"), params: z.object({ result: z.object({ hash: z.string() }) }) }),
]);

/** The maximum number of missed blocks that a new stream replays. */
const maxReplayedBlocks = 2_000;
const connectLimitMs = 2_000;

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

/**
 * Follows one node's new blocks over WebSocket (`eth_subscribe` newHeads) until the signal aborts. The stream starts
 * after block `after`, or with the next new block if `after` is null.
 *
 * @throws Error if the stream cannot be opened or ends.
 */
export async function followBlocks(
  url: string,
  after: number | null,
  sink: BlockSink,
  signal: AbortSignal,
): Promise<void> {
  signal.throwIfAborted();
  const socket = new WebSocket(url, { handshakeTimeout: connectLimitMs, perMessageDeflate: false });
  const messages = on(socket, "message", { signal, close: ["close"] });
  socket.on("error", () => undefined); // Pending reads receive the error themselves, and later errors are irrelevant.
  try {
    await once(socket, "open", { signal });
    await new BlockStream(socket, messages, sink).follow(after);
  } catch (error) {
    throw signal.aborted ? signal.reason : error;
  } finally {
    socket.terminate();
  }
}

/**
 * Delivers the blocks of one subscription in order. Only one call is in flight at a time, and new heads are queued
 * until it completes.
 */
class BlockStream {
  readonly #socket: WebSocket;
  readonly #messages: AsyncIterator<unknown[]>;
  readonly #sink: BlockSink;
  /** The hashes of the new heads that have not been processed yet. */
  readonly #heads: string[] = [];
  /** The hashes of the recently delivered blocks, by block number. */
  readonly #delivered = new Map<number, string>();
  /** Blocks up to this number are not delivered. */
  #base = 0;

  constructor(socket: WebSocket, messages: AsyncIterator<unknown[]>, sink: BlockSink) {
    this.#socket = socket;
    this.#messages = messages;
    this.#sink = sink;
  }

  /** Delivers the missed blocks and then every new block, until the stream fails. */
  async follow(after: number | null): Promise<never> {
    await this.#call("eth_subscribe", ["newHeads"]);
    const latest = await this.#block("eth_getBlockByNumber", "latest");
    const missed = after === null ? 0 : latest.number - after;
    const isComplete = missed <= maxReplayedBlocks;
    this.#base = isComplete && after !== null ? after : latest.number;
    this.#sink.opened(isComplete, this.#base);
    await this.#deliverUpTo(latest, true);
    for (;;) {
      const hash = this.#heads.shift();
      if (hash === undefined) await this.#nextMessage();
      else await this.#deliverUpTo(await this.#block("eth_getBlockByHash", hash), false);
    }
  }

  /** Delivers a block, preceded by any of its ancestors that have not been delivered yet. */
  async #deliverUpTo(head: Block, replayed: boolean): Promise<void> {
    const chain: Block[] = [];
    for (let block = head; block.number > this.#base && this.#delivered.get(block.number) !== block.hash; ) {
      chain.unshift(block);
      block = await this.#block("eth_getBlockByHash", block.parentHash);
    }
    for (const block of chain) {
      this.#delivered.set(block.number, block.hash);
      this.#delivered.delete(block.number - maxReplayedBlocks);
      this.#sink.block(block, replayed);
    }
  }

  async #block(method: string, which: string): Promise<Block> {
    return blockSchema.parse(await this.#call(method, [which, false]));
  }

  async #call(method: string, params: readonly unknown[]): Promise<unknown> {
    this.#socket.send(JSON.stringify({ jsonrpc: "2.0", id: 1, method, params }));
    for (;;) {
      const response = await this.#nextMessage();
      if (response?.error !== undefined) throw new Error(`${method}: ${response.error.message}`);
      if (response !== undefined) return response.result;
    }
  }

  /** Reads the next message. A response to a call is returned, and a new head is queued. */
  async #nextMessage() {
    const { value, done } = await this.#messages.next();
    if (done === true) throw new Error("the node ended the stream");
    const message = messageSchema.parse(JSON.parse(String(value[0])));
    if (!("method" in message)) return message;
    this.#heads.push(message.params.result.hash);
    return undefined;
  }
}
