import { BaseAccount } from "cosmjs-types/cosmos/auth/v1beta1/auth";
import * as auth from "cosmjs-types/cosmos/auth/v1beta1/query";
import * as bank from "cosmjs-types/cosmos/bank/v1beta1/query";
import { PageRequest } from "cosmjs-types/cosmos/base/query/v1beta1/pagination";
import * as gov from "cosmjs-types/cosmos/gov/v1/query";
import * as staking from "cosmjs-types/cosmos/staking/v1beta1/query";
import { type CosmosNode, QueryError } from "./node.ts";

/** Every list that the preset reads fits on this page. The load adds at most one validator for each of its accounts. */
export const onePage = PageRequest.fromPartial({ limit: 100_000n });

/** Returns the query services of a node for the state after a block. The default is the latest block. */
export function queriesOf(node: CosmosNode, height = 0) {
  const rpc = {
    request: (service: string, method: string, data: Uint8Array) => node.query(`/${service}/${method}`, data, height),
  };
  return {
    auth: new auth.QueryClientImpl(rpc),
    bank: new bank.QueryClientImpl(rpc),
    gov: new gov.QueryClientImpl(rpc),
    staking: new staking.QueryClientImpl(rpc),
  };
}

export type Queries = ReturnType<typeof queriesOf>;

/** Before Cosmos SDK 0.47.5, `AccountInfo` fails for an account that has never signed. */
async function readAccountInfo({ auth }: Queries, address: string): Promise<BaseAccount | undefined> {
  try {
    return (await auth.AccountInfo({ address })).info;
  } catch (error) {
    if (!(error instanceof QueryError)) throw error;
    const { account } = await auth.Account({ address });
    if (account?.typeUrl !== BaseAccount.typeUrl) throw error;
    return BaseAccount.decode(account.value);
  }
}

export async function readAccount(queries: Queries, address: string) {
  const info = await readAccountInfo(queries, address);
  if (info === undefined) throw new Error(`there is no account ${address}`);
  return { accountNumber: info.accountNumber, sequence: Number(info.sequence) };
}

export const readBalance = async ({ bank }: Queries, address: string, denom: string): Promise<bigint> =>
  BigInt((await bank.Balance({ address, denom })).balance?.amount ?? 0);

/** Returns all validators, including those without a seat. */
export const readValidators = async ({ staking }: Queries) =>
  (await staking.Validators({ status: "", pagination: onePage })).validators;

/** Returns the amount that an account has delegated to each validator. */
export async function readDelegations({ staking }: Queries, delegatorAddr: string): Promise<Map<string, bigint>> {
  const { delegationResponses } = await staking.DelegatorDelegations({ delegatorAddr, pagination: onePage });
  return new Map(
    delegationResponses.map(({ delegation, balance }) => [delegation.validatorAddress, BigInt(balance.amount)]),
  );
}
