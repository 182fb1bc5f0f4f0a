import { setTimeout as sleep } from "node:timers/promises";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { setUpLimitMs } from "../../schema/run/time-limits.ts";
import { deadlineIn } from "../../workloads/core/deadline.ts";
import type { Account } from "./accounts.ts";
import { paidPriceOf, type WatchedChain } from "./fees.ts";
import { type GasCost, type GasEstimator, newAccountTransfer, transferContent } from "./gas.ts";
import { askAll, type NodeRpc, quantity, smallQuantity } from "./rpc.ts";
import { publicRoute, type Sender, type TransactionContent } from "./sender.ts";
import { deployCode, deployment } from "./storage-contract.ts";
import { balanceCall, tokenCode, tokenContent } from "./token-contract.ts";
import { contractAddressOf } from "./transaction.ts";
import { factoryCode } from "./unusual/shared-contracts.ts";

const requestLimitMs = 5_000;
const pollMs = 250;
/** The longest wait for the transactions of an earlier run, and for nodes that are behind. */
const catchUpLimitMs = 40_000;
/** Transaction pools limit the pending transactions of one account, some to five. A rejection lowers this window. */
const fundedAtOnce = 100;
const mintedTokens = 10n ** 24n;

/** Returns the addresses of the load's contracts. They are the same for all workers and runs of a network. */
export const contractsOf = (deployer: string) => ({
  token: contractAddressOf(deployer, 0),
  storage: contractAddressOf(deployer, 1),
  factory: contractAddressOf(deployer, 2),
});

/** The advice for a transaction that fails before the load, by the code of its outcome. */
const fixes: Readonly<Record<string, string>> = {
  insufficient_funds:
    "Give every address in $ORRERY_ACCOUNTS more funds in the genesis, or set network.chain.fundFrom to a key with enough funds.",
  underpriced: "Higher fees did not help. Lower the nodes' minimum gas price in network.command, or in the genesis.",
  gas: "Raise the block gas limit in the genesis, or remove the operation that needs this from workload.operations.",
};
const otherFix =
  "Configure the chain to accept this transaction, or remove the operation that needs it from workload.operations.";

/** Prepares a network for the load. Each step skips the work that an earlier run has done. */
export class Preparation {
  readonly #nodes: readonly NodeRpc[];
  readonly #chain: WatchedChain;
  readonly #estimator: GasEstimator;
  readonly #senderOf: (account: Account) => Sender;
  readonly #deadline = deadlineIn(setUpLimitMs);

  constructor(
    nodes: readonly NodeRpc[],
    chain: WatchedChain,
    estimator: GasEstimator,
    senderOf: (account: Account) => Sender,
  ) {
    this.#nodes = nodes;
    this.#chain = chain;
    this.#estimator = estimator;
    this.#senderOf = senderOf;
  }

  /** Reads the next nonces. A backlog from an earlier run would slow this run down, so the pools may drain first. */
  async readNonces(accounts: readonly Account[]): Promise<void> {
    const isDrained = async (account: Account): Promise<boolean> => {
      const highest = async (block: "latest" | "pending") =>
        Math.max(...(await askAll(this.#nodes, (node) => account.countAt(node, block))));
      return (await highest("pending")) <= (await highest("latest"));
    };
    const busy = await waitForAll(accounts, isDrained, catchUpLimitMs);
    if (busy.length > 0) log("warn", "transactions of an earlier run are still pending", { accounts: busy.length });
    await Promise.all(accounts.map((account) => askAll(this.#nodes, (node) => account.recover(node))));
  }

  /** Divides half of the funder's balance among the addresses, except those that already have half of their share. */
  async fund(funder: Account, addresses: readonly string[]): Promise<void> {
    const share = (await this.#balanceOf(funder.address)) / BigInt(2 * addresses.length);
    if (share === 0n)
      throw new Error(
        `the account of network.chain.fundFrom, ${funder.address}, has no funds. Name a key that the genesis funds.`,
      );
    const poor = await waitForAll(addresses, async (address) => 2n * (await this.#balanceOf(address)) >= share, 0);
    const limit = await this.#estimator.limitFor(funder, newAccountTransfer());
    const step = `funding ${poor.length} accounts`;
    let open = poor.map((address) => transferContent(address, share));
    for (let window = fundedAtOnce; open.length > 0;) {
      const transfers = open.slice(0, window);
      const offered = this.#chain.tip ?? this.#chain.gasPrice;
      // A full pool also calls a transaction too cheap, so only the first of a window may raise the fees.
      const results = await Promise.allSettled(
        transfers.map((transfer, index) => this.#send(funder, transfer, step, limit, index === 0)),
      );
      const hasRaisedFees = (this.#chain.tip ?? this.#chain.gasPrice) > 2n * offered;
      const rejected = transfers.filter((_, index) => results[index]?.status === "rejected");
      const [failure] = results.filter((one) => one.status === "rejected");
      if (failure !== undefined && (transfers.length === 1 || this.#deadline.remainingMs() < pollMs))
        throw failure.reason;
      if (failure !== undefined && !hasRaisedFees)
        window = transfers.length - rejected.length || Math.ceil(transfers.length / 2);
      open = [...rejected, ...open.slice(transfers.length)];
    }
  }

  /** Sends an empty transfer from an account to itself, and returns its hash once the nodes have its block. */
  async sendEmptyTransfer(account: Account, limit: GasCost): Promise<string> {
    const hash = await this.#send(account, transferContent(account.address, 0n), "a first transfer", limit);
    await this.#awaitNodes();
    return hash;
  }

  /** Sends one transaction of each operation, so that a load that cannot work is refused instead of failing the network. */
  async tryOperations(accounts: readonly Account[], trials: ReadonlyMap<string, TransactionContent>): Promise<void> {
    await Promise.all(
      [...trials].map(([name, content], index) =>
        this.#send(accounts[index % accounts.length] as Account, content, `the trial of the operation ${name}`),
      ),
    );
    await this.#awaitNodes();
  }

  async lowestBalance(accounts: readonly Account[]): Promise<bigint> {
    const balances = await Promise.all(accounts.map(({ address }) => this.#balanceOf(address)));
    return balances.toSorted((one, other) => Number(one - other))[0] ?? 0n;
  }

  /**
   * Requires that each account can pay for a transaction with this gas limit.
   *
   * @param isFunding True if the first worker is funding the accounts, in which case this method waits for it
   */
  async requireFunds(accounts: readonly Account[], gas: number, isFunding = false): Promise<void> {
    const least = BigInt(gas) * this.#chain.gasPrice + 1n;
    const hasFunds = async ({ address }: Account) => (await this.#balanceOf(address)) >= least;
    const [poor] = await waitForAll(accounts, hasFunds, isFunding ? this.#deadline.remainingMs() : 0);
    if (poor === undefined) return await this.#awaitNodes();
    const fix = isFunding
      ? "Give network.chain.fundFrom more funds, or read the log of the first worker, which distributes them."
      : fixes.insufficient_funds;
    throw new Error(
      `the account ${poor.address} of the load has less than ${least} wei, which one transaction may cost. ${fix}`,
    );
  }

  /** Requires that each account can pay for its share of the load. One that ran out later would look like a broken chain. */
  async requireLoadFunds(accounts: readonly Account[], gasPerAccount: number): Promise<void> {
    const needed = BigInt(Math.ceil(gasPerAccount)) * paidPriceOf(this.#chain);
    const balance = await this.lowestBalance(accounts);
    if (balance >= needed) return;
    throw new Error(
      `an account has only ${balance} wei, but its share of the load may cost ${needed}. ${fixes.insufficient_funds}`,
    );
  }

  /** Creates the contracts that do not exist yet, with the nonces that {@link contractsOf} assumes. */
  async deployContracts(deployer: Account, needsFactory: boolean): Promise<void> {
    const next = deployer.takeNonce();
    deployer.releaseNonce(next);
    for (const content of [tokenCode, deployCode, ...(needsFactory ? [factoryCode] : [])].slice(next).map(deployment))
      await this.#send(deployer, content, "deploying a contract");
  }

  async awaitContracts(addresses: readonly string[]): Promise<void> {
    const exists = async (address: string) => (await this.#highest("eth_getCode", address)) > 0n;
    const [missing] = await waitForAll(addresses, exists, this.#deadline.remainingMs());
    if (missing === undefined) return await this.#awaitNodes();
    const fix = "Destroy the network to deploy it again, or send only `transfer`.";
    throw new Error(`the contract ${missing} of the load does not exist after ${setUpLimitMs / 1000} s. ${fix}`);
  }

  async mintTokens(token: string, accounts: readonly Account[]): Promise<void> {
    const mint = async (account: Account): Promise<void> => {
      if (2n * (await this.#highest("eth_call", balanceCall(token, account.address))) >= mintedTokens) return;
      const content = tokenContent(token, "mint", account.address, mintedTokens);
      await this.#send(account, content, "minting tokens");
    };
    await Promise.all(accounts.map(mint));
    await this.#awaitNodes();
  }

  /** Waits until the nodes have the latest block, so that none rejects a transaction that depends on it. */
  async #awaitNodes(): Promise<void> {
    const heads = () =>
      askAll(this.#nodes, async (node) => smallQuantity.parse(await node.call("eth_blockNumber", [], requestLimitMs)));
    const behind = await waitForAll(
      [Math.max(...(await heads()))],
      async (head) => Math.min(...(await heads())) >= head,
      requestLimitMs,
    );
    if (behind.length > 0) log("warn", "a node is behind before the load", { head: behind[0] });
  }

  #balanceOf(address: string): Promise<bigint> {
    return this.#highest("eth_getBalance", address);
  }

  /** Returns the highest value that a node reports for its latest block. Empty data counts as zero. */
  async #highest(method: string, subject: unknown): Promise<bigint> {
    const values = await askAll(this.#nodes, async (node) => {
      const result = await node.call(method, [subject, "latest"], requestLimitMs);
      return result === "0x" ? 0n : quantity.parse(result);
    });
    return values.toSorted((one, other) => Number(other - one))[0] ?? 0n;
  }

  /** Sends a transaction, waits for its block, and returns its hash. The transaction is sent again while the pool is full. */
  async #send(
    account: Account,
    content: TransactionContent,
    step: string,
    knownLimit?: GasCost,
    mayRaiseFees = true,
  ): Promise<string> {
    const limit = knownLimit ?? (await this.#estimator.limitFor(account, content));
    const sendWith = (gas: number) =>
      this.#senderOf(account).send({ ...content, gas }, publicRoute(this.#chain), this.#deadline);
    const send = () => limit.send(sendWith, this.#deadline);
    for (;;) {
      const outcome = await (mayRaiseFees ? this.#chain.findAcceptedFees(send) : send());
      const { ok, code, message = code, transaction = "" } = outcome;
      if (ok) return transaction;
      if (code === "no_status")
        throw new Error(
          "the chain's receipts have no status. The evm preset needs the Byzantium fork: activate it in the genesis.",
        );
      if (code === "timeout" || this.#deadline.remainingMs() < pollMs)
        throw new Error(
          `${step} did not finish within ${setUpLimitMs / 1000} s. Check that the chain produces blocks, or lower network.chain.accounts.`,
        );
      if (code !== "txpool_full") {
        const cause = code === "reverted" ? await this.#revertReason(account, content) : message;
        const fix = fixes[/gas required exceeds|out of gas/i.test(cause ?? "") ? "gas" : (code ?? "")] ?? otherFix;
        throw new Error(`${step} from ${account.address} failed: ${cause}. ${fix}`);
      }
      await sleep(pollMs);
    }
  }

  /** A receipt has no message, but a node explains why it cannot estimate the same transaction. */
  #revertReason(account: Account, content: TransactionContent): Promise<string> {
    return this.#estimator.estimate(account, content).then(
      () => "it reverted",
      (error: unknown) => `it reverted, and eth_estimateGas answers: ${messageOf(error)}`,
    );
  }
}

/** Polls until all items meet a condition or the time is up, and returns those that do not meet it. */
async function waitForAll<Item>(items: readonly Item[], isMet: (item: Item) => Promise<boolean>, limitMs: number) {
  const { remainingMs } = deadlineIn(limitMs);
  for (let open = items; ; await sleep(pollMs)) {
    const met = await Promise.all(open.map(isMet));
    open = open.filter((_, index) => !met[index]);
    if (open.length === 0 || remainingMs() <= 0) return open;
  }
}
