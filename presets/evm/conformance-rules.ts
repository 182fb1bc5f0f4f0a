import { randomBytes } from "node:crypto";
import type { Endpoint } from "../../schema/run/spec.ts";
import { deadlineIn } from "../../workloads/core/deadline.ts";
import { Account } from "./accounts.ts";
import { maxBatchCalls } from "./call-queue.ts";
import { findFeeMismatch } from "./fee-model.ts";
import { watchFees } from "./fees.ts";
import { GasEstimator, transferContent } from "./gas.ts";
import { InclusionTracker } from "./inclusions.ts";
import { EvmLedgerReader } from "./ledger-reader.ts";
import { polledBlocks } from "./polled-blocks.ts";
import { NodeRpc } from "./rpc.ts";
import { publicRoute, Sender } from "./sender.ts";
import { fromHex } from "./transaction.ts";

const requestLimitMs = 5_000;
const blockLimitMs = 30_000;

/**
 * Returns the conformance rules for the signed load of the `evm` preset, to be checked against one node.
 *
 * @param fundedKey The key from which one empty transfer is sent. Without it, only the node's rejection is checked.
 */
export function evmRules(endpoint: Endpoint, fundedKey: string | undefined): Record<string, () => Promise<void>> {
  const withNode = (check: (node: NodeRpc) => Promise<unknown>) => async () => {
    const node = new NodeRpc(endpoint);
    await check(node).finally(() => node.close());
  };
  const sendBatch = (node: NodeRpc) =>
    Promise.all(Array.from({ length: maxBatchCalls }, () => node.call("eth_chainId", [], requestLimitMs)));
  const rule =
    fundedKey === undefined
      ? "a signed transaction without funds is rejected for that reason; a key in chain.fundFrom would test its inclusion"
      : "a signed transaction is included, and costs what its receipt shows";
  return {
    [`it answers a batch of ${maxBatchCalls} calls`]: withNode(sendBatch),
    [rule]: withNode((node) => sendTransfer(node, fundedKey)),
  };
}

async function sendTransfer(node: NodeRpc, fundedKey: string | undefined): Promise<void> {
  const account = new Account(fundedKey === undefined ? randomBytes(32) : fromHex(fundedKey));
  const ended = new AbortController();
  const chain = await watchFees([node], ended.signal);
  const inclusions = new InclusionTracker([node], 0, polledBlocks(chain.height));
  try {
    const route = publicRoute(chain);
    const sender = new Sender(chain, [node], [account], inclusions);
    const transfer = transferContent(account.address, 0n);
    const { value: gas } = await new GasEstimator([node], chain).limitFor(account, transfer);
    await account.recover(node);
    const value = fundedKey === undefined ? 1n : 0n; // A chain without fees would accept an empty transfer.
    const {
      ok,
      code,
      message = code,
      transaction = "",
    } = await chain.findAcceptedFees(() => sender.send({ ...transfer, gas, value }, route, deadlineIn(blockLimitMs)));
    if (fundedKey === undefined && code === "insufficient_funds") return;
    if (!ok || fundedKey === undefined)
      throw new Error(`the transfer from ${account.address} ended with: ${message ?? "success"}`);
    const reader = new EvmLedgerReader([account.address], "", (_, method, params) =>
      node.call(method, params, requestLimitMs),
    );
    const mismatch = await findFeeMismatch(reader, [node.endpoint], transaction);
    if (mismatch !== undefined) throw new Error(`${mismatch}. Add balances to \`waive\``);
  } finally {
    ended.abort();
    await inclusions.close();
  }
}
