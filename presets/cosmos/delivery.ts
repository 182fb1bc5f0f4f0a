import { messageOf } from "../../schema/errors.ts";
import type { Outcome } from "../../workloads/core/connector.ts";
import type { Deadline } from "../../workloads/core/deadline.ts";
import type { Account, SignedFields } from "./account.ts";
import type { Chain } from "./chain.ts";
import {
  type BroadcastResult,
  type CheckResult,
  type CosmosNode,
  type ExecutedTransaction,
  hasUsedSequence,
} from "./node.ts";
import { isAnswer, retryMs, sleep, within } from "./nodes.ts";
import { queriesOf, readAccount } from "./queries.ts";

/** A transaction that is in no block after this time is sent again, because a restart empties the mempool. */
const resendMs = 5_000;
/** After this number of blocks, a node may have evicted a transaction that it still knows. */
const evictionBlocks = 3;

/** The fields of a transaction that depend neither on its account nor on the chain's identity. */
type Offer = Pick<SignedFields, "messages" | "memo" | "gas" | "fee">;

export interface DeliveryResult {
  /** It is `ok` only if the transaction was executed successfully. */
  readonly outcome: Outcome;
  readonly executed?: ExecutedTransaction;
  /** The result of `CheckTx`, if that rejected the transaction. */
  readonly rejection?: CheckResult;
  /** True if the time ran out after a node had accepted the transaction. */
  readonly isPending?: boolean;
}

/** Returns the sequence that a node expects, if it has rejected a transaction for its sequence. */
export function expectedSequenceIn({ log }: CheckResult): number | undefined {
  const expected = /account sequence mismatch, expected (\d+)/.exec(log)?.[1];
  return expected === undefined ? undefined : Number(expected);
}

/** The signed versions of a transaction. They have the same sequence, so at most one of them is executed. */
interface Signed {
  readonly sequence: number;
  readonly versions: { readonly transaction: string; readonly executed: Promise<ExecutedTransaction> }[];
  /** The nodes that have rejected the latest version. */
  readonly rejectedBy: Set<CosmosNode>;
  /** Once a node may have the transaction, it never gets another sequence, because both could be executed. */
  mayBeKnown: boolean;
  wasAccepted: boolean;
  /** The height of the chain when the latest version was signed. */
  height: number;
}

/** The way of an operation's transaction into a block. */
export class Delivery {
  readonly #chain: Chain;
  readonly #account: Account;
  readonly #context: Deadline;
  readonly #nodes: readonly CosmosNode[];
  #signed: Signed | undefined;
  #turn = 0;
  #failedAt: number | undefined;
  #problem = { code: "timeout", message: "there was no time to send the transaction" };

  /** @param nodes The nodes in the order in which to try them */
  constructor(chain: Chain, account: Account, nodes: readonly CosmosNode[], context: Deadline) {
    this.#chain = chain;
    this.#account = account;
    this.#nodes = nodes;
    this.#context = context;
  }

  /**
   * Signs a transaction, and sends it until it is in a block or is rejected. A further call replaces the offer, and
   * continues at the same node. Call {@link forget} after the last one.
   */
  async run(offer: Offer): Promise<DeliveryResult> {
    if (this.#signed?.mayBeKnown) await this.#addVersion(offer, this.#signed);
    else this.forget();
    // A node can be one block behind the one that reported the account's last transaction.
    let mayLag = true;
    while (this.#context.remainingMs() > 0) {
      const result = await this.#attempt(offer);
      if (typeof result === "object") return result;
      if (result === "again") continue;
      if (result === "behind" && mayLag) mayLag = false;
      else this.#moveOn();
      const executed = await this.#awaitBlock(retryMs);
      if (executed !== undefined) return executed;
    }
    const isPending = this.#signed?.wasAccepted === true;
    const { problem } = this.#chain.feed;
    if (isPending && problem !== undefined)
      this.#problem.message = `the transaction reached no block that could be read; ${problem}`;
    return { outcome: this.#outcome(this.#problem), isPending };
  }

  forget(): void {
    for (const { transaction } of this.#signed?.versions ?? []) this.#chain.feed.forget(transaction);
    this.#signed = undefined;
  }

  get #node(): CosmosNode {
    return this.#nodes[this.#turn % this.#nodes.length] as CosmosNode;
  }

  #moveOn(): void {
    this.#failedAt ??= this.#node.endpoint.ordinal;
    this.#turn += 1;
  }

  /** Sends the transaction to the current node. Returns the result, or the reason to continue. */
  async #attempt(offer: Offer): Promise<DeliveryResult | "again" | "behind" | "failed"> {
    const node = this.#node;
    const ask = <Result extends object>(request: () => Promise<Result>) =>
      this.#chain.nodes.ask(node, this.#context.remainingMs(), request);
    try {
      this.#account.state ??= await ask(() => readAccount(queriesOf(node), this.#account.address));
      const signed = this.#signed ?? (await this.#sign(offer, this.#account.state.sequence));
      const check = await ask(() => node.broadcast(signed.versions.at(-1)?.transaction ?? ""));
      return await this.#handle(check, signed, offer);
    } catch (error) {
      if (this.#signed !== undefined && !isAnswer(error)) this.#signed.mayBeKnown = true;
      this.#problem = { code: isAnswer(error) ? "rpc_error" : "unavailable", message: messageOf(error) };
      return "failed";
    }
  }

  async #handle(check: BroadcastResult, signed: Signed, offer: Offer): Promise<DeliveryResult | "again" | "behind"> {
    // With `keep-invalid-txs-in-cache`, a node also knows the transactions that it has rejected or evicted. Only
    // other bytes are checked again.
    const mayBeEvicted = this.#chain.feed.height >= signed.height + evictionBlocks;
    if (check.isKnown && (signed.rejectedBy.has(this.#node) || !signed.mayBeKnown || mayBeEvicted)) {
      const executed = await this.#awaitBlock(retryMs);
      if (executed === undefined) await this.#addVersion(offer, signed);
      return executed ?? "again";
    }
    const expected = expectedSequenceIn(check);
    const hasOtherVersion = signed.mayBeKnown && signed.versions.length > 1 && expected === signed.sequence + 1;
    if (check.code !== 0) signed.rejectedBy.add(this.#node);
    else signed.rejectedBy.delete(this.#node);
    if (check.code === 0 || hasOtherVersion) {
      signed.mayBeKnown = true;
      signed.wasAccepted = true;
      this.#problem = { code: "timeout", message: "the transaction passed CheckTx, but reached no block" };
      return (await this.#awaitBlock(resendMs)) ?? "again";
    }
    this.#problem = { code: expected === undefined ? "rejected" : "sequence", message: check.log };
    // Until its first block after a restart, a node verifies signatures as it does for the genesis.
    if (check.log.includes("verify account number (0)") && this.#account.state?.accountNumber !== 0n) return "behind";
    if (expected !== undefined && expected < (this.#account.state?.sequence ?? 0)) return "behind";
    if (expected !== undefined && expected !== signed.sequence && !signed.mayBeKnown) {
      // A transaction of an operation that timed out is in a block or in this node's mempool.
      await this.#sign(offer, expected);
      return "again";
    }
    // The node may reject the transaction because it is already in a block.
    const executed = signed.mayBeKnown ? await this.#awaitBlock(resendMs) : undefined;
    return executed ?? { outcome: this.#outcome(this.#problem), rejection: check };
  }

  async #sign(offer: Offer, sequence: number): Promise<Signed> {
    const signed: Signed = {
      sequence,
      versions: [],
      rejectedBy: new Set(),
      mayBeKnown: false,
      wasAccepted: false,
      height: 0,
    };
    this.forget();
    await this.#addVersion(offer, signed);
    this.#signed = signed;
    return signed;
  }

  /** Each version has one unit of gas less than the previous one. */
  async #addVersion(offer: Offer, signed: Signed): Promise<void> {
    const { sequence, versions } = signed;
    const { chainId, feed } = this.#chain;
    const accountNumber = this.#account.state?.accountNumber ?? 0n;
    const gas = offer.gas - versions.length;
    const transaction = await this.#account.sign({ ...offer, gas, chainId, accountNumber, sequence });
    versions.push({ transaction, executed: feed.watch(transaction) });
    signed.rejectedBy.clear();
    signed.height = feed.height;
  }

  async #awaitBlock(limitMs: number): Promise<DeliveryResult | undefined> {
    const waitMs = Math.max(0, Math.min(limitMs, this.#context.remainingMs()));
    const signed = this.#signed;
    if (signed === undefined) return await sleep(waitMs);
    const executed = await within(waitMs, Promise.race(signed.versions.map((version) => version.executed)));
    if (executed === undefined) return undefined;
    this.forget();
    const { state } = this.#account;
    this.#account.height = executed.height;
    if (state !== undefined && hasUsedSequence(executed)) state.sequence = signed.sequence + 1;
    const problem = executed.code === 0 ? undefined : { code: "execution_failed", message: executed.log };
    return { outcome: this.#outcome(problem, executed.transaction), executed };
  }

  #outcome(
    problem: { readonly code: string; readonly message: string } | undefined,
    transaction = this.#signed?.versions.at(-1)?.transaction,
  ): Outcome {
    const { ordinal } = this.#node.endpoint;
    return {
      ok: problem === undefined,
      ...problem,
      endpoint: ordinal,
      attempts: Math.min(this.#turn + 1, this.#nodes.length),
      ...(this.#failedAt !== undefined && this.#failedAt !== ordinal && { failedAt: this.#failedAt }),
      ...(transaction !== undefined && { transaction }),
      account: this.#account.address,
    };
  }
}
