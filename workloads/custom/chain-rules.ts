import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { z } from "zod";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Operation } from "../../schema/systems/custom-requests.ts";
import { type Block, type BlockReader, NoBlockError, UnreadableResponseError } from "../core/connector.ts";
import type { MemberResponse } from "../core/exchange.ts";
import { normalizeHex } from "../core/hex.ts";
import { compileBlockReader } from "./blocks.ts";
import type { clientSchema } from "./parameters.ts";
import { compileResponseParser, compileTransaction } from "./parse-response.ts";
import { chainRequestCompiler } from "./single-request.ts";

/** The longest wait for a new block or for a transaction. */
const waitLimitMs = 30_000;
/** A transaction counts as missing once it is absent from this many new blocks and this much time has passed. */
const lookUpLimit = { blocks: 20, ms: 3_000 };
/** The number of recent heights that are searched for the two latest blocks. */
const recentHeights = 64;
const pollMs = 100;

type Send = (operation: Operation, values: { readonly key: string; readonly value: string }) => Promise<MemberResponse>;
type FoundBlock = Block & { readonly height: number };

/** Returns the conformance rules for a `chain` section, to be checked against one node. */
export function chainRules(
  client: z.output<typeof clientSchema>,
  node: Endpoint,
  send: Send,
): Record<string, () => Promise<void>> {
  if (client.chain === undefined) return {};
  const reader = compileBlockReader(client.chain, chainRequestCompiler(client));
  const { head, final, state, validator } = reader;
  const { proposer, signers } = client.chain.block;
  const chain = new NodeChain(reader, node);
  const submitters = Object.entries(client.operations).flatMap(([name, operation]) => {
    const { transaction } = operation;
    return transaction === undefined ? [] : { name, submit: () => submit(operation, transaction, send) };
  });
  /** Submits a transaction, because a chain without empty blocks grows only when it has transactions. */
  const grow = async (): Promise<void> => void (await submitters[0]?.submit());
  return {
    "chain.head gives a height": async () => void (await head(node)),
    ...Object.fromEntries(
      submitters.map(({ name, submit }) => [
        `the transaction of ${name} appears in a block`,
        async () => await chain.find(await head(node), await submit(), grow),
      ]),
    ),
    "chain.block gives each height its own hash": async () => void (await chain.latestTwo(grow)),
    ...(client.chain.block.parent !== undefined && {
      "chain.block.parent gives the hash of the previous block": async () => {
        const [latest, earlier] = await chain.latestTwo(grow);
        if (normalizeHex(latest.parent ?? "") !== normalizeHex(earlier.hash))
          throw new Error(
            `it gives ${latest.parent} at height ${latest.height}, but block ${earlier.height} is ${earlier.hash}`,
          );
      },
    }),
    ...((proposer ?? signers) !== undefined && {
      "chain.block names validators": async () => {
        const [latest] = await chain.latestTwo(grow);
        const found = latest.validators?.();
        if (!found?.proposer && !found?.signers?.length) throw new Error(`block ${latest.height} names none`);
      },
    }),
    ...(validator && { "chain.validator gives a name": async () => void (await validator(node)) }),
    ...(state && {
      "chain.state gives the same value for a height after the chain has grown": async () => {
        const [, { height }] = await chain.latestTwo(grow);
        const before = String(await state(node, height));
        await chain.awaitNewBlock(grow);
        const after = String(await state(node, height));
        if (before !== after)
          throw new Error(`height ${height} gave ${before.slice(0, 200)}, and then ${after.slice(0, 200)}`);
      },
    }),
    ...(final && {
      "chain.final gives a height up to the head": async () => {
        const finalHeight = await final(node);
        const height = await head(node);
        if (finalHeight > height) throw new Error(`it gives ${finalHeight}, and chain.head gives ${height}`);
      },
    }),
  };
}

/** Sends a transaction and returns its ID. */
async function submit(operation: Operation, transaction: string, send: Send): Promise<string> {
  const values = { key: randomUUID(), value: randomUUID() };
  const answer = await send(operation, values);
  if ("code" in compileResponseParser(operation)(answer)) throw new Error("the operation failed");
  return answer.transaction ?? compileTransaction(transaction)(values, answer);
}

/** Reads the chain of one node. Heights may be empty, and the newest blocks may not be readable yet. */
class NodeChain {
  readonly #reader: BlockReader;
  readonly #node: Endpoint;
  /**
   * The read error at the greatest height, because lower blocks may have been pruned. Any other error takes precedence
   * over "no block".
   */
  #problem: Error | undefined;
  #problemHeight = 0;

  constructor(reader: BlockReader, node: Endpoint) {
    this.#reader = reader;
    this.#node = node;
  }

  /**
   * Looks for a transaction in the blocks above a height.
   *
   * @param grow Makes the chain grow, for a node that returns a block only once the next one exists
   */
  async find(above: number, id: string, grow: () => Promise<void>): Promise<void> {
    const beganMs = performance.now();
    const unread = new Set<number>();
    let seenUpTo = above;
    let blocks = 0;
    let other: string | undefined;
    const isOver = (ms: number) => ms > waitLimitMs || (blocks >= lookUpLimit.blocks && ms > lookUpLimit.ms);
    for (let round = 1; !isOver(performance.now() - beganMs); round += 1) {
      const head = await this.#reader.head(this.#node);
      // The first block can have any height.
      for (let height = seenUpTo === 0 ? Math.max(1, head - recentHeights) : seenUpTo + 1; height <= head; height += 1)
        unread.add(height);
      seenUpTo = Math.max(seenUpTo, head);
      for (const height of unread) {
        if (performance.now() - beganMs > waitLimitMs) break;
        const block = await this.#block(height);
        if (block?.transactions.some((one) => normalizeHex(one) === normalizeHex(id))) return;
        if (block === undefined) continue;
        for (const lower of unread) if (lower <= height) unread.delete(lower);
        blocks += 1;
        other ??= block.transactions[0]?.slice(0, 200);
      }
      if (unread.size > 0 && round % 10 === 0) await grow();
      await sleep(pollMs);
    }
    if (blocks === 0 && this.#problem !== undefined) throw this.#problem;
    throw new Error(`\`transaction\` gives ${id}, but the new blocks have ${other ?? "no transactions"}`);
  }

  async awaitNewBlock(grow: () => Promise<void>): Promise<void> {
    const endMs = performance.now() + waitLimitMs;
    const before = await this.#reader.head(this.#node);
    await grow();
    while ((await this.#reader.head(this.#node)) === before) {
      if (performance.now() > endMs) throw new Error(`the node made no block within ${waitLimitMs / 1000} s`);
      await sleep(pollMs);
    }
  }

  /** Returns the two latest blocks that can be read and have different hashes, the later one first. */
  async latestTwo(grow: () => Promise<void>): Promise<readonly [FoundBlock, FoundBlock]> {
    const endMs = performance.now() + waitLimitMs;
    const heads = new Set<number>();
    for (;;) {
      const head = await this.#reader.head(this.#node);
      heads.add(head);
      const found: FoundBlock[] = [];
      for (let height = head; height > Math.max(0, head - recentHeights); height -= 1) {
        const block = await this.#block(height);
        const previous = found.at(-1);
        if (block === undefined) continue;
        if (previous !== undefined && previous.hash !== block.hash) return [previous, { ...block, height }];
        // A node may return the previous block for an empty height, but a head is never empty.
        if (previous !== undefined && heads.has(previous.height))
          throw new Error(`heights ${height} and ${previous.height} both give ${block.hash}`);
        found.push({ ...block, height });
      }
      if (found.length === 0 && heads.size > 3 && this.#problem !== undefined) throw this.#problem;
      if (performance.now() > endMs) {
        if (found.length === 0 && this.#problem !== undefined) throw this.#problem;
        throw new Error(
          "the node has fewer than two blocks. Start a node that produces blocks, or describe a `transaction`",
        );
      }
      await grow();
      await sleep(5 * pollMs);
    }
  }

  async #block(height: number): Promise<Block | undefined> {
    try {
      return await this.#reader.block(this.#node, height);
    } catch (error) {
      if (!(error instanceof UnreadableResponseError)) throw error;
      const isEmpty = error instanceof NoBlockError;
      if (isEmpty ? this.#problem === undefined : height >= this.#problemHeight) {
        this.#problem = new Error(`height ${height}: ${error.message}`);
        if (!isEmpty) this.#problemHeight = height;
      }
      return undefined;
    }
  }
}
