import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../schema/errors.ts";
import type { OperationContext, Outcome } from "../core/connector.ts";
import type { Account } from "./accounts.ts";
import type { Inclusions, Receipt } from "./inclusions.ts";
import { type NodeRpc, RpcRefusal, RpcSilence } from "./rpc.ts";
import { type Signed, signTransaction, type Transaction } from "./transaction.ts";

/** With less time than this left nothing is tried again. */
const leastAttemptMs = 20;
/** A node that has answered nothing for this long is left for another; one that is merely slow is not. */
const attemptLimitMs = 2_000;
/** The same for a private transaction, which only its own node can take once its manager has told the parties. */
const privateAttemptLimitMs = 10_000;
const pauseMs = 20;
/** A transaction that is in no block after this time is handed to another node as well. */
const firstInsistenceMs = 4_000;

/** Content of a transaction, without what the account and the chain add. */
export type Content = Pick<Transaction, "to" | "value" | "data" | "gas">;

/** A way to sign a transaction and hand it to a node. */
export interface Way {
  readonly sign: (transaction: Transaction, account: Account) => Signed;
  readonly method: string;
  readonly parameters: (signed: Signed) => readonly unknown[];
  /** The only node it can go to, and that knows how it ended; any one when absent. */
  readonly node?: NodeRpc;
}

type Time = Pick<OperationContext, "remainingMs">;

/** A time that is over so many ms from now. */
export function endsIn(limitMs: number): Time {
  const endMs = performance.now() + limitMs;
  return { remainingMs: () => endMs - performance.now() };
}

export interface Chain {
  readonly id: number;
  readonly gasPrice: bigint;
}

/** The way of a public transaction. */
export function publicWay({ id }: Pick<Chain, "id">): Way {
  return {
    sign: (transaction, account) => signTransaction(transaction, account.key, id),
    method: "eth_sendRawTransaction",
    parameters: ({ raw }) => [raw],
  };
}

/** Meaning of a node's refusal, by the words of geth's pool (core/error.go, core/tx_pool.go). */
const refusals: readonly (readonly [RegExp, "known" | "low" | "taken" | string])[] = [
  [/already known|known transaction/, "known"],
  [/nonce too low/, "low"],
  [/replacement transaction underpriced/, "taken"],
  [/txpool is full/, "txpool_full"],
  [/insufficient funds/, "insufficient_funds"],
  [/exceeds block gas limit|intrinsic gas too low/, "gas"],
  [/oversized data|exceeds max/, "too_large"],
  [/transaction underpriced|gas price/i, "underpriced"],
];

const meaningOf = (refusal: RpcRefusal): string =>
  refusals.find(([pattern]) => pattern.test(refusal.message))?.[1] ?? "refused";

/** Sends transactions of a worker's accounts and waits for their receipts. */
export class Sender {
  readonly #chain: Chain;
  readonly #nodes: readonly NodeRpc[];
  readonly #accounts: readonly Account[];
  readonly #inclusions: Inclusions;
  #turn = 0;

  constructor(chain: Chain, nodes: readonly NodeRpc[], accounts: readonly Account[], inclusions: Inclusions) {
    this.#chain = chain;
    this.#nodes = nodes;
    this.#accounts = accounts;
    this.#inclusions = inclusions;
  }

  /**
   * Sends one transaction, to node after node until one takes it, and settles when it is in a block or the time is up.
   * It succeeds when it did not revert.
   */
  async send(content: Content, way: Way, context: Time): Promise<Outcome> {
    const home = this.#turn++ % this.#accounts.length; // one node for an account keeps its transactions in order
    const account = this.#accounts[home] as Account;
    for (let attempts = 1; ; attempts += 1) {
      const node = way.node ?? this.node(home);
      const attempt = await this.#attempt(account, content, way, node, context);
      const sent = { ...attempt, attempts: attempts + attempt.attempts - 1 };
      if (sent.code !== "nonce" || context.remainingMs() < leastAttemptMs) {
        return sent;
      }
      await sleep(pauseMs);
    }
  }

  /** The node with this number, counted round, or the next one that serves. */
  node(number: number): NodeRpc {
    const first = number % this.#nodes.length;
    const inTurn = [...this.#nodes.slice(first), ...this.#nodes.slice(0, first)];
    return (inTurn.find(({ serves }) => serves) ?? inTurn[0]) as NodeRpc;
  }

  /** One transaction with one nonce; `code` is `nonce` when another nonce may do. */
  async #attempt(account: Account, content: Content, way: Way, first: NodeRpc, context: Time): Promise<Outcome> {
    try {
      await account.ready(first);
    } catch (error) {
      return {
        ok: false,
        code: codeOf(error),
        message: messageOf(error),
        endpoint: first.endpoint.ordinal,
        attempts: 1,
      };
    }
    const nonce = account.take();
    const signed = way.sign({ ...content, nonce, gasPrice: this.#chain.gasPrice }, account);
    account.sending(nonce, signed);
    const receipt = this.#inclusions.expect(signed.hash, context.remainingMs(), way.node);
    const handed = await this.#hand(signed, way, first, context);
    const { endpoint, attempts } = handed;
    if (handed.code !== undefined) {
      this.#inclusions.forget(signed.hash);
      if (handed.code === "nonce") account.settled(nonce); // another transaction has it
      if (handed.code !== "nonce" && handed.surelyNot) account.giveBack(nonce);
      else account.doubt();
      return { ok: false, code: handed.code, message: handed.message, endpoint, attempts };
    }
    const found = await this.#insist(receipt, signed, way, endpoint, context);
    if (found === undefined) {
      account.doubt();
      return { ok: false, code: "timeout", endpoint, attempts, transaction: signed.hash };
    }
    account.settled(nonce);
    const earlierMs = { inclusion: performance.now() - found.includedAtMs };
    const how = { endpoint, attempts, earlierMs, transaction: signed.hash };
    return found.status === 1 ? { ok: true, event: signed.hash, ...how } : { ok: false, code: "reverted", ...how };
  }

  /**
   * Waits for a receipt. A node that took a transaction may die before it told another, so one that is in no block after
   * some time goes to the next node too, at ever longer intervals.
   */
  async #insist(receipt: Promise<Receipt | undefined>, signed: Signed, way: Way, taker: number, { remainingMs }: Time) {
    let pauseMs = firstInsistenceMs;
    for (let turn = taker + 1; way.node === undefined && remainingMs() > pauseMs; turn += 1) {
      if (await endsWithin(receipt, pauseMs)) break;
      const again = this.node(turn).call(way.method, way.parameters(signed), attemptLimitMs);
      await again.catch(() => undefined); // most often because it is known already; the receipt tells
      pauseMs *= 2;
    }
    return await receipt;
  }

  /**
   * Hands a transaction to a node, to the next where one does not answer: it is the same transaction everywhere.
   *
   * @returns why no node took it, if so; `surelyNot`: none has it
   */
  async #hand(signed: Signed, way: Way, first: NodeRpc, { remainingMs }: Time) {
    let surelyNot = true;
    let node = first;
    for (let attempts = 1; ; attempts += 1) {
      const { ordinal: endpoint } = node.endpoint;
      try {
        const patienceMs = remainingMs();
        const limitMs = way.node === undefined ? attemptLimitMs : privateAttemptLimitMs;
        await node.call(way.method, way.parameters(signed), Math.min(limitMs, patienceMs), patienceMs);
        return { endpoint, attempts, code: undefined, surelyNot: false };
      } catch (error) {
        if (error instanceof RpcRefusal) {
          const meaning = meaningOf(error);
          const distributed = meaning === "refused" && way.node !== undefined; // Tessera takes a payload once
          if (meaning === "known" || ((meaning === "low" || distributed) && !surelyNot)) {
            return { endpoint, attempts, code: undefined, surelyNot: false }; // it is there, or was, by an earlier attempt
          }
          const code = meaning === "low" || meaning === "taken" ? "nonce" : meaning;
          return { endpoint, attempts, code, message: error.message, surelyNot };
        }
        surelyNot &&= error instanceof RpcSilence && !error.sent;
        if (remainingMs() < leastAttemptMs) {
          return { endpoint, attempts, code: codeOf(error), message: messageOf(error), surelyNot };
        }
        await sleep(pauseMs);
        node = way.node ?? this.node(endpoint + 1);
      }
    }
  }
}

/** Without an abort signal: its error, made for each transaction, was a tenth of the driver's CPU. */
async function endsWithin(promise: Promise<unknown>, limitMs: number): Promise<boolean> {
  let timer: NodeJS.Timeout | undefined;
  const late = new Promise<boolean>((resolve) => {
    timer = setTimeout(() => resolve(false), limitMs);
  });
  const ended = await Promise.race([promise.then(() => true), late]);
  clearTimeout(timer);
  return ended;
}

/** A short stable word for what went wrong between driver and node. */
export function codeOf(error: unknown): string {
  if (error instanceof RpcRefusal) {
    return meaningOf(error);
  }
  if (error instanceof RpcSilence) {
    return error.timedOut ? "timeout" : error.sent ? "reset" : "unreachable";
  }
  throw error;
}
