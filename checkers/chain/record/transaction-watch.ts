import { hash as digest } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";
import type { Completed } from "../../../workloads/core/load.ts";
import type { ChainLog } from "./observation-log.ts";

const maxIdLength = 100;
/** The number of recent blocks whose transaction lists are kept for comparison between members. */
const maxCachedBodies = 64;
/** A member may index the transactions of a block this long after another one has returned them. */
const indexingUs = 5_000_000;

function transactionIdOf(transaction: string): string {
  const id = normalizeHex(transaction);
  if (id.length <= maxIdLength) return id;
  // A slice would keep the entire transaction in memory, so the prefix is copied.
  return `${Buffer.from(id.slice(0, 60))}…${digest("sha1", id, "base64url")}`;
}

const shortenTransaction = (transaction: string): string =>
  transaction.length <= maxIdLength ? transaction : transactionIdOf(transaction);

type Block = { readonly height: number; readonly hash: string };

type Body = { readonly member: Endpoint; readonly transactions: readonly string[] };

export const digestOf = ({ transactions }: Pick<Body, "transactions">): string =>
  digest("sha1", [...new Set(transactions.map(transactionIdOf))].sort().join("\n"), "base64url");

/**
 * Finds one worker's transactions in the blocks. A block can arrive before the response that contains the transaction's
 * ID.
 */
export class TransactionWatch {
  /** A sample transaction from a block. It shows the user the format that the `transaction` setting must produce. */
  example: string | undefined;
  differentBodies: string | undefined;
  conflictingBodies: string | undefined;
  readonly #bodies = new Map<string, Body>();
  /** A digest of the first transaction list of every block in each group. It outlasts the list itself. */
  readonly #digests = new Map<string, { readonly member: Endpoint; readonly digest: string; readonly atUs: number }>();
  /** The latest old block that was returned without the transactions that it had. */
  emptiedBody: { readonly text: string; readonly atUs: number } | undefined;
  readonly #log: ChainLog;
  readonly #keepUs: number;
  /** The blocks that contain each of the worker's transactions. */
  readonly #blocksByTransaction = new Map<string, Block[]>();
  /** The time at which each acknowledged transaction was due, until it is known to be final. */
  readonly #pending = new Map<string, number>();
  /** The transactions of recent blocks that no operation has been matched to yet, oldest first. */
  readonly #unclaimed = new Map<string, { readonly atUs: number; readonly blocks: Block[] }>();

  /** @param keepUs The longest time between a block and the end of an operation whose transaction it contains. */
  constructor(log: ChainLog, keepUs: number) {
    this.#log = log;
    this.#keepUs = keepUs;
  }

  completed({ operation, intendedUs, outcome }: Completed): void {
    const { transaction, ok, endpoint, account = outcome.sender ?? null } = outcome;
    const id = transaction === undefined ? null : transactionIdOf(transaction);
    this.#log.chain_transactions.add({
      id,
      operation,
      member: endpoint,
      intended_us: intendedUs,
      acknowledged: Number(ok),
      account,
    });
    if (id === null) return;
    if (ok) this.#pending.set(id, intendedUs / 1000);
    if (!this.#blocksByTransaction.has(id)) this.#blocksByTransaction.set(id, []);
    for (const block of this.#unclaimed.get(id)?.blocks ?? []) this.#include(id, block);
    this.#unclaimed.delete(id);
  }

  /** Receives every block that was read. A transaction is in a block if any member lists it there. */
  block(block: Block, { member, transactions }: Body, isNew: boolean, atUs: number): void {
    const known = this.#bodies.get(block.hash);
    this.#compareWithFirst(block, { member, transactions }, known === undefined, atUs);
    if (!isNew && known === undefined) return;
    const body = { member, transactions: transactions.map(shortenTransaction) };
    if (isNew) {
      this.#bodies.set(block.hash, body);
      if (this.#bodies.size > maxCachedBodies) this.#bodies.delete(this.#bodies.keys().next().value ?? "");
      this.#search(block, body.transactions, atUs);
    } else if (known !== undefined && !isDeepStrictEqual(known.transactions, body.transactions)) {
      const listed = new Set(known.transactions.map(transactionIdOf));
      const ids = new Set(body.transactions.map(transactionIdOf));
      if (isDeepStrictEqual(listed, ids)) return;
      const text = `for block ${block.height}, ${known.member.pod} returned ${listed.size} transactions and ${member.pod} returned ${ids.size}${listed.size === ids.size ? " others" : ""}`;
      this.differentBodies ??= text;
      // A member may keep only headers, and the pods of a group may format transactions differently.
      if (listed.size > 0 && ids.size > 0 && known.member.group === member.group) this.conflictingBodies ??= text;
      const added = body.transactions.filter((one) => !listed.has(transactionIdOf(one)));
      this.#bodies.set(block.hash, { ...known, transactions: [...known.transactions, ...added] });
      this.#search(block, added, atUs);
    }
  }

  /** An empty list is no conflict, because a member may keep only the headers of old blocks. */
  #compareWithFirst({ hash, height }: Block, body: Body, isUncached: boolean, atUs: number): void {
    const { member, transactions } = body;
    const key = `${member.group} ${hash}`;
    const first = this.#digests.get(key);
    if (first === undefined) {
      if (transactions.length > 0) this.#digests.set(key, { member, digest: digestOf(body), atUs });
    } else if (transactions.length === 0) {
      const text = `${member.pod} returns block ${height} without its transactions`;
      if (atUs - first.atUs > indexingUs) this.emptiedBody = { text, atUs };
    } else if (isUncached && first.digest !== digestOf(body))
      this.conflictingBodies ??= `for block ${height}, ${member.pod} returned other transactions than ${first.member.pod} did when the block was new`;
  }

  #search(block: Block, transactions: readonly string[], atUs: number): void {
    this.example = transactions[0] ?? this.example;
    for (const [id, unclaimed] of this.#unclaimed) {
      if (unclaimed.atUs > atUs - this.#keepUs) break;
      this.#unclaimed.delete(id);
    }
    for (const id of transactions.map(transactionIdOf)) {
      if (this.#blocksByTransaction.has(id)) this.#include(id, block);
      else if (this.#unclaimed.has(id)) this.#unclaimed.get(id)?.blocks.push(block);
      else this.#unclaimed.set(id, { atUs, blocks: [block] });
    }
  }

  /** Returns true if every acknowledged transaction that was due in a period is in a final block. */
  areAllFinal(isFinal: (block: Block) => boolean, fromMs: number, toMs: number): boolean {
    for (const [id, dueMs] of this.#pending) {
      if (dueMs > fromMs && dueMs < toMs && !this.#blocksByTransaction.get(id)?.some(isFinal)) return false;
      this.#pending.delete(id);
    }
    return true;
  }

  #include(id: string, block: Block): void {
    this.#blocksByTransaction.get(id)?.push(block);
    this.#log.chain_inclusions.add({ id, ...block });
  }
}
