import { randomBytes } from "node:crypto";
import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { transferGas } from "../../schema/systems/quorum-gas-costs.ts";
import type { Outcome } from "../../workloads/core/connector.ts";
import type { Deadline } from "../../workloads/core/deadline.ts";
import type { CostIncreases } from "../../workloads/core/ledger-reader.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import type { Account } from "./accounts.ts";
import type { WatchedChain } from "./fees.ts";
import { askAll, type NodeRpc, smallQuantity } from "./rpc.ts";
import type { TransactionContent } from "./sender.ts";
import { fromHex, toHex } from "./transaction.ts";

const requestLimitMs = 5_000;

export const transferContent = (to: string, value: bigint): TransactionContent => ({
  to: fromHex(to),
  value,
  data: new Uint8Array(),
  gas: transferGas,
});

/** Returns a transfer that creates its recipient, for which some chains charge many times the gas of other transfers. */
export const newAccountTransfer = (): TransactionContent => transferContent(toHex(randomBytes(20)), 1n);

/** Asks the nodes for the gas that transactions need. */
export class GasEstimator {
  readonly #nodes: readonly NodeRpc[];
  readonly #chain: WatchedChain;

  constructor(nodes: readonly NodeRpc[], chain: WatchedChain) {
    this.#nodes = nodes;
    this.#chain = chain;
  }

  /** Returns the highest estimate of any node, because a node that is behind may not have reached a fork. */
  async estimate({ address }: Account, { to, value, data }: TransactionContent): Promise<number> {
    const call = {
      from: address,
      ...(to.length > 0 && { to: toHex(to) }),
      value: `0x${value.toString(16)}`,
      data: toHex(data),
    };
    const ask = async (node: NodeRpc) =>
      smallQuantity.parse(await node.call("eth_estimateGas", [call], requestLimitMs));
    return Math.max(...(await askAll(this.#nodes, ask)));
  }

  /**
   * Returns the gas limit for transactions that cost no more than a sample. It is the sample's own limit, or twice the
   * estimate on a chain that charges more. The margin shrinks if a block could not hold it.
   */
  limitFor(account: Account, sample: TransactionContent): Promise<GasCost> {
    return GasCost.measure(
      sample.gas,
      () => this.estimate(account, sample),
      (estimate) => {
        const withMargin = estimate <= sample.gas ? sample.gas : 2 * estimate;
        return Math.max(estimate, Math.min(withMargin, this.#chain.maxGas));
      },
    );
  }
}

/** A measured cost that can change during a run: at a fork, or on a rollup with the price of its base chain. */
export class GasCost {
  readonly #measure: () => Promise<number>;
  readonly #withMargin: (measured: number) => number;
  #measured: number;
  #refreshing: Promise<void> | undefined;
  #lastProblem: string | undefined;

  private constructor(measured: number, measure: () => Promise<number>, withMargin: (measured: number) => number) {
    this.#measured = measured;
    this.#withMargin = withMargin;
    this.#measure = measure;
  }

  /** @param assumed The value on Ethereum, for nodes that give no estimate */
  static async measure(
    assumed: number,
    measure: () => Promise<number>,
    withMargin = (measured: number) => measured,
  ): Promise<GasCost> {
    try {
      return new GasCost(await measure(), measure, withMargin);
    } catch (error) {
      if (!(error instanceof RpcError)) throw error;
      log("warn", "gas cannot be estimated, so Ethereum's costs are assumed", { problem: error.message });
      return new GasCost(assumed, measure, withMargin);
    }
  }

  get measured(): number {
    return this.#measured;
  }

  /** The cost with its margin. */
  get value(): number {
    return this.#withMargin(this.#measured);
  }

  /** Measures the cost again, and keeps the last value if no node gives an estimate. Concurrent callers share a request. */
  refresh(): Promise<void> {
    this.#refreshing ??= this.#update().finally(() => {
      this.#refreshing = undefined;
    });
    return this.#refreshing;
  }

  /**
   * Calls `send` with the current value, and once more if a changed cost explains its failure. A receipt does not
   * distinguish exhausted gas from other reverts.
   */
  async send(send: (gas: number) => Promise<Outcome>, { remainingMs }: Deadline): Promise<Outcome> {
    const offered = this.value;
    const outcome = await send(offered);
    if (outcome.code !== "gas" && outcome.code !== "reverted") return outcome;
    if (this.value === offered) await this.refresh();
    // A lower limit helps only after a rejection, when blocks have become smaller.
    const mayHelp = outcome.code === "gas" ? this.value !== offered : this.#measured > offered;
    if (!mayHelp || remainingMs() <= 0) return outcome;
    const repeated = await send(this.value);
    return { ...repeated, attempts: outcome.attempts + repeated.attempts };
  }

  async #update(): Promise<void> {
    try {
      this.#measured = await this.#measure();
    } catch (error) {
      const problem = messageOf(error);
      if (problem !== this.#lastProblem) log("warn", "gas cannot be estimated, so the last limit is kept", { problem });
      this.#lastProblem = problem;
    }
  }
}

/** Returns a function that lists the operations whose limit has risen since this call. */
export function watchIncreases(limits: ReadonlyMap<string, GasCost>): () => CostIncreases {
  const watched = [...limits].map(([operation, limit]) => ({
    operation,
    limit,
    from: limit.value,
    cost: limit.measured,
  }));
  return () => ({
    gas: watched.flatMap(({ operation, limit, from, cost }) =>
      limit.measured > cost && limit.value > from ? { operation, from, to: limit.value } : [],
    ),
  });
}
