/** Gives the CometBFT stub the queries of a Cosmos SDK application, and connects the preset's load to it. */
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fromBech32, toBech32 } from "@cosmjs/encoding";
import { QueryBalanceRequest, QueryBalanceResponse } from "cosmjs-types/cosmos/bank/v1beta1/query";
import { QueryParamsResponse, QueryValidatorsResponse } from "cosmjs-types/cosmos/staking/v1beta1/query";
import { BondStatus, Params, Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import { onTestFinished, vi } from "vitest";
import { Account } from "../../../presets/cosmos/account.ts";
import { connectCosmos } from "../../../presets/cosmos/load.ts";
import { operatorAccount } from "../../../presets/cosmos/preset.ts";
import { accountKey } from "../../../schema/derived-keys.ts";
import type { OperationContext, Outcome } from "../../../workloads/core/connector.ts";
import { deadlineIn } from "../../../workloads/core/deadline.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { CosmosStub, decode } from "./cosmos-stub.ts";
import { loopbackSpec } from "./rpc-network.ts";

const accountsKey = "07".repeat(32);
export const operator = await Account.fromKey(accountKey(accountsKey, operatorAccount(0)), "cosmos");

export const memberValidator = (prefix: string): Validator =>
  Validator.fromPartial({
    operatorAddress: toBech32(prefix, fromBech32(operator.address, 90).data),
    tokens: "1000000000",
    status: BondStatus.BOND_STATUS_BONDED,
  });

/** A chain with one validator. Its transactions change no state except the sequence. Tests of the load need fake timers. */
export class CosmosApplication extends CosmosStub {
  validators = [memberValidator("cosmosvaloper")];
  params = Params.fromPartial({ maxValidators: 100, maxEntries: 7, minCommissionRate: "0" });
  balanceOf: (request: QueryBalanceRequest) => bigint = () => 10n ** 24n;
  override gasPerMessage = 80_000;

  constructor(size = 1) {
    super(size);
    for (const list of ["DelegatorDelegations", "DelegatorUnbondingDelegations", "Redelegations", "Validator"])
      this.queries[list] = () => ({ finish: () => new Uint8Array() });
    this.queries.Validators = () => QueryValidatorsResponse.encode({ validators: this.validators });
    this.queries.Params = () => QueryParamsResponse.encode({ params: this.params });
    this.queries.Balance = (bytes) => {
      const request = QueryBalanceRequest.decode(bytes);
      return QueryBalanceResponse.encode({
        balance: { denom: request.denom, amount: String(this.balanceOf(request)) },
      });
    };
  }

  get executed() {
    return this.blocks.flat().map(({ transaction }) => decode(transaction));
  }

  /** Connects a load with one operation. `perform` sends that operation repeatedly, and returns the failures. */
  async connect(operation: string, settings: Readonly<Record<string, unknown>> = {}) {
    const { call, endpoints } = this;
    const credentials = await mkdtemp(join(tmpdir(), "orrery-cosmos-"));
    onTestFinished(() => rm(credentials, { recursive: true }));
    await writeFile(join(credentials, "accounts-key"), accountsKey);
    await writeFile(join(credentials, "accounts"), "1");
    const keys = [accountKey(accountsKey, 0)];
    const connector = await this.#withBlocks(
      connectCosmos({
        spec: loopbackSpec({ chain: { preset: "cosmos" } }, { operations: { [operation]: 1 } }, endpoints),
        operations: [operation],
        settings,
        call,
        endpoints,
        credentials,
        worker: 0,
        urlOf: () => "",
        readAccounts: async () => ({ all: keys, own: keys }),
      }),
    );
    onTestFinished(() => connector.close());
    const random = seededRandom(1);
    const perform = async (count = 1): Promise<Outcome[]> => {
      const outcomes: Outcome[] = [];
      while (outcomes.length < count) {
        const context = { ...deadlineIn(20_000), random } as OperationContext;
        outcomes.push(await this.#withBlocks(connector.operations[operation]?.(context) as Promise<Outcome>));
      }
      return outcomes.filter(({ ok }) => !ok);
    };
    return {
      perform,
      costIncreases: () => connector.costIncreases?.(),
      operatedPods: connector.operatedPods,
      rejectedForms: connector.chainTraits?.rejectedForms,
    };
  }

  /** Advances the time and makes blocks until a promise is settled. */
  async #withBlocks<Result>(promise: Promise<Result>): Promise<Result> {
    let isSettled = false;
    void Promise.allSettled([promise]).then(() => {
      isSettled = true;
    });
    while (!isSettled) {
      if (this.nodes.some(({ mempool }) => mempool.length > 0)) this.commit();
      await vi.advanceTimersByTimeAsync(100);
    }
    return await promise;
  }
}
