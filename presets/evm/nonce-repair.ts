/**
 * A missing transaction blocks all later ones of its account. It goes missing when a node loses its pool, when a reorg
 * removes its block, or when a submission fails. All three cases look the same: a node's pending nonce stays below the
 * account's. Each second, every account is therefore compared at one node, in rotation, and that node is sent the
 * transactions that it lacks. They have their original bytes, so none can execute twice.
 */
import { RpcError } from "../../workloads/core/rpc-error.ts";
import type { Account } from "./accounts.ts";
import type { GasCost } from "./gas.ts";
import { everySecond } from "./periodic.ts";
import { rpcErrorCode } from "./rejections.ts";
import { askAll, availableNode, type NodeRpc } from "./rpc.ts";
import type { Chain } from "./sender.ts";
import type { SentHistory } from "./sent-history.ts";
import { fromHex, signTransaction } from "./transaction.ts";

const requestLimitMs = 2_000;
/** The limit for one account in one turn. It is the number of out-of-order transactions that geth queues. */
const maxResent = 64;

export interface RepairSetup {
  readonly chain: Chain;
  readonly nodes: readonly NodeRpc[];
  /** The gas limit of a plain transfer. */
  readonly transferGas: GasCost;
}

/** Closes the nonce gaps of accounts with a history, until the signal aborts. */
export function repairNonces(setup: RepairSetup, accounts: readonly Account[], signal: AbortSignal): void {
  const repairs = accounts.flatMap((account) =>
    account.history ? new AccountRepair(setup, account, account.history) : [],
  );
  everySecond("resending transactions", signal, (turn) =>
    Promise.all(repairs.map((repair, index) => repair.run(availableNode(setup.nodes, index + turn)))),
  );
}

class AccountRepair {
  readonly #setup: RepairSetup;
  readonly #account: Account;
  readonly #history: SentHistory;
  /** The nodes that have rejected a transaction since the fees or the gas costs changed, by nonce. */
  readonly #outdatedAt = new Map<number, Set<NodeRpc>>();

  constructor(setup: RepairSetup, account: Account, history: SentHistory) {
    this.#setup = setup;
    this.#account = account;
    this.#history = history;
  }

  async run(node: NodeRpc): Promise<void> {
    if (this.#history.end === 0) return;
    const first = await this.#pendingNonce(node);
    if (!this.#history.isDue(first)) return;
    // A node that is only behind needs no substitutes for the transactions that other nodes have.
    let lowestGap = first;
    if (this.#history.get(first) === undefined)
      lowestGap = Math.max(...(await askAll(this.#setup.nodes, (one) => this.#pendingNonce(one))));
    // If the node rejects the first transaction, for example because its pool is full, the others would only add load.
    if (lowestGap > first || !(await this.#resend(node, first))) return;
    await Promise.all(Array.from({ length: maxResent - 1 }, (_, offset) => this.#resend(node, first + 1 + offset)));
  }

  #pendingNonce(node: NodeRpc): Promise<number> {
    return this.#account.countAt(node, "pending", requestLimitMs);
  }

  /** Sends the transaction with a nonce if it is due, and returns true if the node accepted it as new. */
  async #resend(node: NodeRpc, nonce: number): Promise<boolean> {
    if (!this.#history.isDue(nonce)) return false;
    const { raw, gasPrice } = this.#history.get(nonce) ?? this.#substitute(nonce);
    try {
      await node.call("eth_sendRawTransaction", [raw], requestLimitMs);
      return true;
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      const code = rpcErrorCode(error);
      if (code === "gas") await this.#setup.transferGas.refresh();
      if (code === "gas" || (code === "underpriced" && this.#setup.chain.gasPrice > gasPrice))
        this.#noteOutdated(node, nonce);
      return false;
    }
  }

  /** Replaces a transaction once all nodes have rejected its price or its gas. A single node may only have a full pool. */
  #noteOutdated(node: NodeRpc, nonce: number): void {
    const nodes = (this.#outdatedAt.get(nonce) ?? new Set()).add(node);
    this.#outdatedAt.set(nonce, nodes);
    if (!this.#setup.nodes.every((one) => nodes.has(one) || !one.isAvailable)) return;
    this.#outdatedAt.delete(nonce);
    this.#substitute(nonce);
  }

  /** Signs an empty transfer that uses up a nonce whose transaction was rejected, forgotten or priced out. */
  #substitute(nonce: number) {
    const { chain, transferGas } = this.#setup;
    const { gasPrice, tip } = chain;
    const transfer = {
      to: fromHex(this.#account.address),
      value: 0n,
      data: new Uint8Array(),
      gas: transferGas.value,
      nonce,
      gasPrice,
      tip,
    };
    const sent = { raw: signTransaction(transfer, this.#account.key, chain.id).raw, gasPrice };
    this.#account.claimNonce(nonce);
    this.#history.add(nonce, sent);
    return sent;
  }
}
