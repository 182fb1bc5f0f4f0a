import { BaseAccount } from "cosmjs-types/cosmos/auth/v1beta1/auth";
import { QueryAccountResponse } from "cosmjs-types/cosmos/auth/v1beta1/query";
import { MsgCreateValidator } from "cosmjs-types/cosmos/staking/v1beta1/tx";
import type { Tx } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { pack } from "../../../../presets/cosmos/messages.ts";
import { CosmosApplication, memberValidator, operator } from "../../../support/chains/cosmos-application.ts";
import { gasLimitOf, type StubError } from "../../../support/chains/cosmos-stub.ts";

let chain: CosmosApplication;
beforeEach(() => {
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  chain = new CosmosApplication();
});
afterEach(() => void vi.useRealTimers());

const lastTransaction = () => chain.executed.at(-1) as Tx;
const priceOf = (transaction: Tx, denom: string): number =>
  Number(transaction.authInfo?.fee?.amount.find((one) => one.denom === denom)?.amount ?? 0) / gasLimitOf(transaction);

/** Lets the chain demand a gas price. The default error is that of the Cosmos SDK. */
function demand(price: number, denom: string, error?: StubError): void {
  chain.admit = (transaction) => {
    const log = `insufficient fees; got:  required: ${Math.ceil(price * gasLimitOf(transaction))}${denom}: insufficient fee`;
    return priceOf(transaction, denom) >= price ? undefined : (error ?? { code: 13, codespace: "sdk", log });
  };
}

const creationsIn = ({ body }: Tx): MsgCreateValidator[] =>
  (body?.messages ?? [])
    .filter(({ typeUrl }) => typeUrl === MsgCreateValidator.typeUrl)
    .map(({ value }) => MsgCreateValidator.decode(value));

describe("fees", () => {
  test.each([
    [0.03, "stake", undefined],
    [0.2, "uphoton", undefined],
    [1, "stake", { code: 1, codespace: "feemarket", log: "got length 0: no fee coin provided" }],
    [
      1e9,
      "stake",
      { code: 13, codespace: "sdk", log: "gas prices too low, got: 0stake required: 1000000000stake. Retry" },
    ],
  ])("the load finds a minimum price of %d %s, and pays less than twice that", async (price, denom, error) => {
    demand(price, denom, error);
    expect(await (await chain.connect("send")).perform()).toEqual([]);
    expect(priceOf(lastTransaction(), denom)).toBeLessThan(2 * price);
  });

  test("the load follows a price that rises during the run, and reports it", async () => {
    const { perform, costIncreases } = await chain.connect("send");
    expect(costIncreases()).toEqual({ gas: [] });
    demand(5, "stake");
    expect(await perform()).toEqual([]);
    expect(costIncreases()).toEqual({ gas: [], price: { from: "0stake", to: "6.5536stake" } });
  });

  test("a fixed price that is too low is refused with the chain's error", async () => {
    demand(0.03, "stake");
    await expect(chain.connect("send", { gasPrice: 0.025 })).rejects.toThrow(
      /required: 15000stake.*network.chain.gasPrice/,
    );
  });

  test("a denomination that the chain does not name must be set", async () => {
    demand(0.2, "uphoton", { code: 2, codespace: "photon", log: "invalid fee token" });
    await expect(chain.connect("send")).rejects.toThrow(/invalid fee token. Set network.chain.feeDenom/);
    expect(await (await chain.connect("send", { feeDenom: "uphoton" })).perform()).toEqual([]);
  });

  test("fees are never paid in the denomination whose balances are checked", async () => {
    demand(1, "utest");
    await expect(chain.connect("send")).rejects.toThrow("network.chain.feeDenom");
  });

  test("funds that do not cover the fees of the run are refused", async () => {
    chain.balanceOf = () => 10n ** 10n;
    await expect(chain.connect("send", { gasPrice: 10_000 })).rejects.toThrow(
      /only 10000000000stake, but its fees.*genesis/,
    );
  });

  test("an operator that could not pay for its unjailing is refused", async () => {
    chain.balanceOf = ({ address }) => (address === operator.address ? 0n : 10n ** 12n);
    await expect(chain.connect("send", { gasPrice: 1 })).rejects.toThrow(`${operator.address} has only 0stake`);
  });
});

describe("gas", () => {
  test("a send requests a fifth more than its trial has used", async () => {
    await (await chain.connect("send")).perform();
    expect(gasLimitOf(lastTransaction())).toBe(96_000);
  });

  test("the limit follows a cost that rises, but not beyond four times the first limit", async () => {
    const { perform } = await chain.connect("send");
    chain.gasPerMessage = 120_000;
    expect(await perform(2)).toEqual([]);
    expect(chain.blocks.flat().map(({ code }) => code)).toEqual([0, 11, 0, 0]);
    chain.gasPerMessage = 400_000;
    expect(await perform()).toMatchObject([{ code: "execution_failed" }]);
  });

  test("stake works if a block has room for only one message", async () => {
    chain.maxGas = 150_000;
    expect(await (await chain.connect("stake")).perform()).toEqual([]);
    expect(gasLimitOf(lastTransaction())).toBe(120_000);
  });

  test("all unusual transactions fit into a small block", async () => {
    chain.maxGas = 1_000_000;
    expect(await (await chain.connect("unusual")).perform(25)).toEqual([]);
    expect(chain.executed.map(({ body }) => body?.memo)).toContain("many messages");
  });

  test("a block that is too small for a send is refused", async () => {
    chain.maxGas = 50_000;
    await expect(chain.connect("send")).rejects.toThrow("Check max_gas");
  });
});

test("a chain that discards its results is refused with the setting to change", async () => {
  chain.errors.block_results = "node is not persisting finalize block responses";
  await expect(chain.connect("send")).rejects.toThrow(/is not persisting.*discard_abci_responses = false/);
});

test("the load works if AccountInfo fails, as it does before Cosmos SDK 0.47.5", async () => {
  delete chain.queries.AccountInfo;
  chain.queries.Account = (_, sequence) =>
    QueryAccountResponse.encode({ account: pack(BaseAccount, BaseAccount.fromPartial({ sequence })) });
  expect(await (await chain.connect("send")).perform()).toEqual([]);
});

test("the prefix of validators is read from the chain", async () => {
  chain.validators = [memberValidator("crocncl")];
  expect(await (await chain.connect("stake")).perform()).toEqual([]);
});

test("validators with too little stake for the operation stake are refused", async () => {
  chain.validators = [{ ...memberValidator("cosmosvaloper"), tokens: "500" }];
  await expect(chain.connect("stake")).rejects.toThrow(/too little stake.*network.chain.accounts/);
});

test("a candidate names its delegator, and has the chain's minimum commission", async () => {
  chain.params.minCommissionRate = "200000000000000000";
  await (await chain.connect("unusual")).perform(25);
  expect(chain.executed.flatMap(creationsIn)[0]).toMatchObject({
    delegatorAddress: expect.stringMatching(/^cosmos1/),
    commission: { rate: chain.params.minCommissionRate },
  });
});

test.each([0, 1])("a form that only member %i rejects is kept", async (member) => {
  chain = new CosmosApplication(2);
  chain.simulate = ({ body }, ordinal) =>
    body?.memo !== "" && ordinal === member ? { code: 4, log: "no" } : undefined;
  expect((await chain.connect("unusual")).rejectedForms).toEqual([]);
});

test("a chain that accepts the trial send but has halted is left for the run to judge", async () => {
  chain.commit = () => {};
  expect(await (await chain.connect("send")).perform()).toMatchObject([{ code: "timeout" }]);
});

test("forms that the chain does not accept are named and not sent, but forms that fail in a block are kept", async () => {
  chain.admit = ({ body }) => (body?.memo === "many messages" ? { code: 2, log: "too many" } : undefined);
  chain.simulate = ({ body }) => (body?.memo === "" ? undefined : { code: 4, log: "failed to execute message" });
  const { perform, rejectedForms } = await chain.connect("unusual");
  expect(rejectedForms).toEqual(["last share (failed to execute message)", "many messages (too many)"]);
  expect(await perform(25)).toEqual([]);
});

test("the load names the members whose validator it can unjail", async () => {
  expect((await chain.connect("send")).operatedPods).toEqual(["member-0"]);
  chain.validators = [];
  expect((await chain.connect("send")).operatedPods).toEqual([]);
});
