import type { Any } from "cosmjs-types/google/protobuf/any";
import type { Deadline } from "../../workloads/core/deadline.ts";
import type { Account } from "./account.ts";
import type { Chain } from "./chain.ts";
import { type Costs, feeOf, isOutOfGas, refusesFee } from "./costs.ts";
import { Delivery, type DeliveryResult } from "./delivery.ts";

export interface Content {
  readonly messages: readonly Any[];
  readonly memo?: string;
  /** The operation whose measured gas limit applies. */
  readonly operation?: string;
  /** A gas limit that is meant to be too low. It is raised only until the transaction gets into a block. */
  readonly scarceGas?: number;
}

/** The time limit for a transaction, and the ordinal of the only pod to send it to. */
export type SendContext = Deadline & { readonly endpoint?: number | undefined };

export interface Submission extends DeliveryResult {
  /** The first error about the fee, if a node has returned one. */
  readonly feeError?: string | undefined;
}

/**
 * Sends messages until they are in a block or are rejected. Like a wallet, it offers more gas or a higher fee if the chain
 * demands it. The account must not be in use elsewhere.
 */
export async function submit(
  chain: Chain,
  account: Account,
  content: Content,
  context: SendContext,
): Promise<Submission> {
  const nodes = chain.nodes
    .inTurn()
    .filter(({ endpoint }) => endpoint.ordinal === (context.endpoint ?? endpoint.ordinal));
  if (nodes.length === 0) throw new Error(`pod ${context.endpoint} receives no transactions`);
  const delivery = new Delivery(chain, account, nodes, context);
  return await offerUntilAccepted(delivery, chain.costs, content).finally(() => delivery.forget());
}

async function offerUntilAccepted(delivery: Delivery, costs: Costs, content: Content): Promise<Submission> {
  const { messages, memo = "", operation, scarceGas } = content;
  const higherGas = (tried: number, { executed }: DeliveryResult): number | undefined => {
    if (scarceGas === undefined) return costs.higherGas(operation, messages.length, tried);
    return executed === undefined ? Math.ceil(1.1 * tried) : undefined;
  };

  let gas = scarceGas ?? costs.gasFor(operation, messages.length);
  let { price } = costs;
  let feeError: string | undefined;
  for (;;) {
    const result = await delivery.run({ messages, memo, gas, fee: feeOf(gas, price) });
    const answer = result.executed ?? result.rejection;
    if (result.outcome.ok || result.isPending) costs.confirm(operation, gas, price);
    if (result.outcome.ok || answer === undefined) return result;
    if (refusesFee(answer)) feeError ??= answer.log;
    const nextGas = isOutOfGas(answer) ? higherGas(gas, result) : undefined;
    const nextPrice = refusesFee(answer) ? costs.higherPrice(price, answer) : undefined;
    if (nextGas === undefined && nextPrice === undefined) return { ...result, feeError };
    gas = nextGas ?? gas;
    price = nextPrice ?? price;
  }
}
