import { MsgMultiSend, MsgSend } from "cosmjs-types/cosmos/bank/v1beta1/tx";
import type { Coin } from "cosmjs-types/cosmos/base/v1beta1/coin";
import type { Any } from "cosmjs-types/google/protobuf/any";
import type { BlockEffects, BuiltInStateRules, StateChange } from "../../workloads/core/state-rules.ts";
import type { MemberCall } from "../../workloads/core/whole-answers.ts";
import type { Account } from "./account.ts";
import { CosmosNode, type ExecutedTransaction, hasUsedSequence } from "./node.ts";
import { queriesOf, readAccount, readBalance } from "./queries.ts";
import { decodeTransaction } from "./transactions.ts";

/** Returns the rules for the accounts' sequences, and for the balances and the supply of a denomination that only sends move. */
export function cosmosStateRules(call: MemberCall, accounts: readonly Account[], denom: string): BuiltInStateRules {
  const addresses = new Map(accounts.map(({ publicKey, address }) => [keyText(publicKey), address]));
  const value: BuiltInStateRules["value"] = async (member, { field, account }, height) => {
    const queries = queriesOf(new CosmosNode(call, member), height);
    if (field === "supply") return BigInt((await queries.bank.SupplyOf({ denom })).amount.amount);
    if (field === "balance") return await readBalance(queries, account, denom);
    return BigInt((await readAccount(queries, account)).sequence);
  };
  return {
    keys: [
      { field: "supply", account: denom },
      ...accounts.flatMap(({ address }) => ["balance", "sequence"].map((field) => ({ field, account: address }))),
    ],
    value,
    latestValue: (member, key) => value(member, key, 0),
    effects: async (member, height) =>
      effectsOf(await new CosmosNode(call, member).transactions(height), addresses, denom),
  };
}

const keyText = (publicKey: Any | undefined): string => Buffer.from(publicKey?.value ?? []).toString("hex");

/** @param addresses The address of each of the load's accounts, by public key */
function effectsOf(
  all: readonly ExecutedTransaction[],
  addresses: ReadonlyMap<string, string>,
  denom: string,
): BlockEffects {
  const changes: StateChange[] = [];
  let succeeded = 0;
  for (const executed of all.filter(hasUsedSequence)) {
    const { authInfo, body } = decodeTransaction(executed.transaction);
    const signers = authInfo?.signerInfos.flatMap(({ publicKey }) => addresses.get(keyText(publicKey)) ?? []) ?? [];
    changes.push(...signers.map((account) => ({ field: "sequence", account, amount: 1n })));
    if (executed.code !== 0) continue;
    changes.push(...(body?.messages ?? []).flatMap((message) => transfersIn(message, denom)));
    if (signers.length > 0) succeeded += 1;
  }
  return { changes, succeeded, gasUsed: all.reduce((sum, { gas_used }) => sum + gas_used, 0) };
}

function transfersIn({ typeUrl, value }: Any, denom: string): StateChange[] {
  const change = (account: string, coins: readonly Coin[], sign: bigint): StateChange[] =>
    coins
      .filter((one) => one.denom === denom)
      .map(({ amount }) => ({ field: "balance", account, amount: sign * BigInt(amount) }));
  if (typeUrl === MsgSend.typeUrl) {
    const { fromAddress, toAddress, amount } = MsgSend.decode(value);
    return [...change(fromAddress, amount, -1n), ...change(toAddress, amount, 1n)];
  }
  if (typeUrl !== MsgMultiSend.typeUrl) return [];
  const { inputs, outputs } = MsgMultiSend.decode(value);
  return [
    ...inputs.flatMap(({ address, coins }) => change(address, coins, -1n)),
    ...outputs.flatMap(({ address, coins }) => change(address, coins, 1n)),
  ];
}
