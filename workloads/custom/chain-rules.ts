import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import type { z } from "zod";
import { normalized } from "../../checkers/chain/transaction-watch.ts";
import type { Endpoint } from "../../schema/run.ts";
import type { Operation } from "../../schema/systems/custom-requests.ts";
import type { Answer } from "../core/exchange.ts";
import { describedBlocks } from "./blocks.ts";
import { compileMeaning, compileTransaction } from "./meaning.ts";
import type { clientSchema } from "./parameters.ts";

/** The longest wait for a new block or for a transaction. */
const waitLimitMs = 30_000;
/** A transaction that is in none of this many new blocks counts as not found. */
const mostBlocks = 20;

/** Returns the conformance rules of a `chain` section, which one node must keep. */
export function chainRules(
  client: z.output<typeof clientSchema>,
  node: Endpoint,
  send: (operation: Operation, values: { readonly key: string; readonly value: string }) => Promise<Answer>,
): Record<string, () => Promise<void>> {
  if (client.chain === undefined) return {};
  const { head, block, final } = describedBlocks(client.chain, client);
  const reaches = async (height: number, endMs: number): Promise<boolean> => {
    while ((await head(node)) < height) {
      if (performance.now() > endMs) return false;
      await sleep(100);
    }
    return true;
  };
  const lookUp = async (operation: Operation, transaction: string): Promise<void> => {
    const values = { key: randomUUID(), value: randomUUID() };
    const [from, answer] = [(await head(node)) + 1, await send(operation, values)];
    const meaning = compileMeaning(operation)(answer);
    if ("code" in meaning) throw new Error("the operation failed");
    const id = compileTransaction(transaction)(values, answer);
    const [endMs, others] = [performance.now() + waitLimitMs, new Set<string>()];
    for (let height = from; height < from + mostBlocks && (await reaches(height, endMs)); height += 1) {
      for (const one of (await block(node, height)).transactions) others.add(one);
      if ([...others].some((one) => normalized(one) === normalized(id))) return;
    }
    const [other] = others;
    throw new Error(
      `\`transaction\` gives ${id}, but the new blocks have ${other === undefined ? "no transactions" : other.slice(0, 200)}`,
    );
  };
  const transactions = Object.entries(client.operations).flatMap(([name, operation]) => {
    const { transaction } = operation;
    return transaction === undefined
      ? []
      : [[`the transaction of ${name} appears in a block`, () => lookUp(operation, transaction)]];
  });
  return {
    "chain.head gives a height": async () => void (await head(node)),
    ...Object.fromEntries(transactions),
    "chain.block gives each height its own hash": async () => {
      if (!(await reaches(2, performance.now() + waitLimitMs)))
        throw new Error(`the head stays below 2. Start a node that produces blocks by itself`);
      const height = await head(node);
      const [latest, earlier] = [await block(node, height), await block(node, height - 1)];
      if (latest.hash === earlier.hash) throw new Error(`heights ${height - 1} and ${height} both give ${latest.hash}`);
    },
    ...(final && {
      "chain.final gives a height up to the head": async () => {
        const [finalHeight, height] = [await final(node), await head(node)];
        if (finalHeight > height) throw new Error(`it gives ${finalHeight}, and chain.head gives ${height}`);
      },
    }),
  };
}
