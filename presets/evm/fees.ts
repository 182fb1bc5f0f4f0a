import { z } from "zod";
import type { Outcome } from "../../workloads/core/connector.ts";
import { RpcError } from "../../workloads/core/rpc-error.ts";
import { everySecond } from "./periodic.ts";
import { askAll, availableNode, type NodeRpc, quantity, smallQuantity } from "./rpc.ts";
import type { Chain } from "./sender.ts";
import type { Fees } from "./transaction.ts";

const requestLimitMs = 5_000;
/** The base fee grows by at most an eighth per block, so this factor covers 19 full blocks. */
const baseFeeHeadroom = 10n;

/** The search for a minimum price ends at a million gwei. */
const highestMinimum = 10n ** 15n;
/** A transaction requests at most this share of a block, because the block gas limit can fall while it waits. */
const blockShare = 0.9;

const headerSchema = z.object({
  number: smallQuantity,
  baseFeePerGas: quantity.nullish(),
  gasLimit: smallQuantity.nullish(),
});

interface Head {
  /** The highest head seen. */
  readonly height: number;
  /** The most gas that a transaction should request. */
  readonly maxGas: number;
}

export interface WatchedChain extends Chain, Head {
  /**
   * Calls `send`, and doubles the fees of all later transactions for as long as it is rejected as too cheap. This finds
   * a minimum price that the nodes do not suggest. It must not be used under load, when full pools answer the same.
   */
  findAcceptedFees(send: () => Promise<Outcome>): Promise<Outcome>;
}

/** Returns a chain whose fees follow the nodes' suggestions until the signal aborts. */
export async function watchFees(nodes: readonly NodeRpc[], signal: AbortSignal): Promise<WatchedChain> {
  const views = await askAll(nodes, async (node) => ({
    id: smallQuantity.parse(await node.call("eth_chainId", [], requestLimitMs)),
    ...(await readFees(node)),
  }));
  const chain = views.reduce((best, one) => (one.height > best.height ? one : best));
  let minimum = 0n;
  everySecond("reading the fees", signal, async (turn) => {
    const fees = await readFees(availableNode(nodes, turn));
    // A node that is behind has outdated fees.
    if (fees.height >= chain.height) Object.assign(chain, fees, atLeast(fees, minimum));
  });
  const findAcceptedFees = async (send: () => Promise<Outcome>): Promise<Outcome> => {
    for (let underpriced: Outcome | undefined; ;) {
      const offered = chain.tip ?? chain.gasPrice;
      const outcome = await send();
      // The suggestion follows recent blocks, so it can exceed the minimum now and fall below it later.
      if (outcome.ok && minimum < offered) minimum = offered;
      Object.assign(chain, atLeast(chain, minimum));
      // A node's cap on fees can end the search, but the minimum is the cause.
      if (outcome.code === "refused") return underpriced ?? outcome;
      if (outcome.code !== "underpriced" || offered >= highestMinimum) return outcome;
      underpriced = outcome;
      if (minimum <= offered) minimum = 2n * offered + 1n;
      Object.assign(chain, atLeast(chain, minimum));
    }
  };
  return Object.assign(chain, { findAcceptedFees });
}

/** Returns the price that a transaction pays at the current base fee, without the headroom that it offers. */
export const paidPriceOf = ({ gasPrice, tip }: Fees): bigint =>
  tip === undefined ? gasPrice : tip + (gasPrice - 2n * tip) / baseFeeHeadroom;

/** Raises the tip, or the price of a legacy transaction, to a minimum. */
function atLeast({ gasPrice, tip }: Fees, minimum: bigint): Fees {
  const missing = minimum - (tip ?? gasPrice);
  if (missing <= 0n) return { gasPrice, tip };
  return { gasPrice: gasPrice + missing, tip: tip === undefined ? undefined : minimum };
}

/** Returns EIP-1559 fees if the node's latest block has a base fee, and otherwise a legacy price. */
async function readFees(node: NodeRpc): Promise<Fees & Head> {
  const ask = async (method: string) => quantity.parse(await node.call(method, [], requestLimitMs));
  const header = await node.call("eth_getBlockByNumber", ["latest", false], requestLimitMs);
  const { number: height, baseFeePerGas: baseFee, gasLimit } = headerSchema.parse(header);
  const maxGas = gasLimit ? Math.floor(blockShare * gasLimit) : Number.POSITIVE_INFINITY;
  if (baseFee == null) return { height, maxGas, gasPrice: await ask("eth_gasPrice"), tip: undefined };
  const [price, suggestedTip] = await Promise.all([
    ask("eth_gasPrice"),
    ask("eth_maxPriorityFeePerGas").catch((error: unknown) => {
      if (!(error instanceof RpcError)) throw error;
      return 0n;
    }),
  ]);
  // Only the suggested price includes a node's minimum price.
  const tip = price > baseFee + suggestedTip ? price - baseFee : suggestedTip;
  // The second tip is headroom for a base fee that starts near zero.
  return { height, maxGas, gasPrice: baseFeeHeadroom * baseFee + 2n * tip, tip };
}
