import { BondStatus, Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import { MsgBeginRedelegate, MsgDelegate, MsgUndelegate } from "cosmjs-types/cosmos/staking/v1beta1/tx";
import type { Any } from "cosmjs-types/google/protobuf/any";
import { expect, test } from "vitest";
import type { Draw } from "../../../../presets/cosmos/draw.ts";
import { drawStakeMessage, type Position } from "../../../../presets/cosmos/staking.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";

const genesis = { v0: 3_000_000_000n, v1: 3_000_000_000n, v2: 3_000_000_000n, v3: 2_000_000_000n, v4: 2_000_000_000n };
const seats = 4;
const addresses = Array.from({ length: 64 }, (_, ordinal) => `account-${ordinal}`);

function movesIn({ typeUrl, value }: Any): [validator: string, amount: bigint][] {
  if (typeUrl === MsgBeginRedelegate.typeUrl) {
    const { validatorSrcAddress, validatorDstAddress, amount } = MsgBeginRedelegate.decode(value);
    return [
      [validatorSrcAddress, -BigInt(amount.amount)],
      [validatorDstAddress, BigInt(amount.amount)],
    ];
  }
  if (typeUrl !== MsgDelegate.typeUrl && typeUrl !== MsgUndelegate.typeUrl) return [];
  const { validatorAddress, amount } = MsgDelegate.decode(value);
  return [[validatorAddress, (typeUrl === MsgDelegate.typeUrl ? 1n : -1n) * BigInt(amount.amount)]];
}

/** Applies generated messages to five validators, and returns their stakes after each. */
function simulate(count: number, limits: Pick<Position, "canUndelegate" | "canRedelegate">, funds = 10n ** 12n) {
  const tokens = new Map(Object.entries(genesis));
  const held = addresses.map(() => new Map<string, bigint>());
  return Array.from({ length: count }, (_, step) => {
    const delegations = held[step % held.length] as Map<string, bigint>;
    const validators = [...tokens]
      .sort(([, one], [, other]) => Number(other - one))
      .map(([operatorAddress, stake], rank) => {
        const status = rank < seats ? BondStatus.BOND_STATUS_BONDED : BondStatus.BOND_STATUS_UNBONDING;
        return Validator.fromPartial({ operatorAddress, tokens: String(stake), status });
      });
    const draw = { account: { address: "own" }, random: seededRandom(1, step), chain: { denom: "stake" }, addresses };
    const balance = [...delegations.values()].reduce((left, amount) => left - amount, funds);
    const message = drawStakeMessage({ validators, delegations, balance, ...limits }, draw as unknown as Draw);
    for (const [validator, amount] of movesIn(message)) {
      tokens.set(validator, (tokens.get(validator) ?? 0n) + amount);
      delegations.set(validator, (delegations.get(validator) ?? 0n) + amount);
      expect(delegations.get(validator)).toBeGreaterThan(0n);
    }
    return {
      type: message.typeUrl.split(".").at(-1),
      balance,
      tokens: new Map(tokens),
      unseated: validators.at(-1)?.operatorAddress,
    };
  });
}

test("the load changes the last seat, and adds at most a ninth to the stake of any validator", () => {
  const steps = simulate(3_000, { canUndelegate: () => true, canRedelegate: (from, to) => from !== to });
  const swaps = steps.slice(0, 200).filter(({ unseated }, step) => step > 0 && unseated !== steps[step - 1]?.unseated);
  expect(swaps.length).toBeGreaterThan(5);
  expect(new Set(steps.map(({ type }) => type))).toEqual(
    new Set(["MsgDelegate", "MsgUndelegate", "MsgBeginRedelegate"]),
  );
  for (const [validator, stake] of Object.entries(genesis))
    expect(steps.every(({ tokens }) => (tokens.get(validator) ?? 0n) <= (stake * 10n) / 9n)).toBe(true);
});

test("an account that is poor in comparison with the validators keeps half of its tokens", () => {
  const steps = simulate(3_000, { canUndelegate: () => true, canRedelegate: () => false }, 1_000_000n);
  expect(Math.min(...steps.map(({ balance }) => Number(balance)))).toBeGreaterThanOrEqual(500_000);
});

test("an account that can move no stake withdraws its rewards instead", () => {
  const steps = simulate(6_000, { canUndelegate: () => false, canRedelegate: () => false });
  expect(new Set(steps.map(({ type }) => type))).toEqual(new Set(["MsgDelegate", "MsgWithdrawDelegatorReward"]));
});
