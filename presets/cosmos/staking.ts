/** Generates the operation `stake`: a valid message that moves stake among the members' validators. */
import { MsgWithdrawDelegatorReward } from "cosmjs-types/cosmos/distribution/v1beta1/tx";
import { BondStatus, type Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import type { Any } from "cosmjs-types/google/protobuf/any";
import { type Draw, pick } from "./draw.ts";
import { coin, delegate, pack, redelegate, undelegate } from "./messages.ts";
import { onePage, type Queries, readBalance, readDelegations, readValidators } from "./queries.ts";

/** All accounts together hold at most one in this many of a validator's tokens, so the genesis decides its weight. */
const stakeLimitDivisor = 10n;
/** A smaller amount can round to no shares at a validator that was slashed. */
const minAmount = 100n;

/** The stake of one account, and the limits on moving it. */
export interface Position {
  /** The members' validators, heaviest first. */
  readonly validators: readonly Validator[];
  readonly delegations: ReadonlyMap<string, bigint>;
  /** The tokens that the account has not delegated. */
  readonly balance: bigint;
  canUndelegate(from: string): boolean;
  canRedelegate(from: string, to: string): boolean;
}

export async function readPosition(queries: Queries, { account, chain, validators: members }: Draw): Promise<Position> {
  const { staking } = queries;
  const delegatorAddr = account.address;
  const [all, delegations, balance, { params }, { unbondingResponses }, { redelegationResponses }] = await Promise.all([
    readValidators(queries),
    readDelegations(queries, delegatorAddr),
    readBalance(queries, delegatorAddr, chain.denom),
    staking.Params(),
    staking.DelegatorUnbondingDelegations({ delegatorAddr, pagination: onePage }),
    staking.Redelegations({ delegatorAddr, srcValidatorAddr: "", dstValidatorAddr: "", pagination: onePage }),
  ]);
  const isFull = ({ entries }: { readonly entries: readonly unknown[] }) => entries.length >= params.maxEntries;
  return {
    validators: all
      .filter(({ operatorAddress }) => members.includes(operatorAddress))
      .sort((one, other) => Number(BigInt(other.tokens) - BigInt(one.tokens))),
    delegations,
    balance,
    canUndelegate: (from) => !unbondingResponses.some((one) => one.validatorAddress === from && isFull(one)),
    // Stake that was redelegated cannot move on until the unbonding time has passed.
    canRedelegate: (from, to) =>
      from !== to &&
      !redelegationResponses.some((one) => {
        const { validatorSrcAddress: source, validatorDstAddress: destination } = one.redelegation;
        return destination === from || (source === from && destination === to && isFull(one));
      }),
  };
}

/** Returns the amount that the account may still add to a validator. Half of the account's tokens are kept for fees. */
export function headroomAt({ tokens, operatorAddress }: Validator, position: Position, { addresses }: Draw): bigint {
  const { validators, delegations, balance } = position;
  const owned = [...delegations.values()].reduce((sum, amount) => sum + amount, balance);
  const validatorLimit = BigInt(tokens) / stakeLimitDivisor / BigInt(addresses.length);
  const accountLimit = owned / 2n / BigInt(validators.length);
  return smaller(smaller(validatorLimit, accountLimit) - (delegations.get(operatorAddress) ?? 0n), balance / 2n);
}

const smaller = (one: bigint, other: bigint): bigint => (one < other ? one : other);

/** Half of the messages move stake from the lightest seat to the heaviest candidate without one, so that the two swap. */
export function drawStakeMessage(position: Position, draw: Draw): Any {
  const { account, random, chain } = draw;
  const { validators, delegations } = position;
  const heldAt = ({ operatorAddress }: Validator): bigint => delegations.get(operatorAddress) ?? 0n;
  const sources = validators.filter((one) => heldAt(one) >= 2n * minAmount);
  const targets = validators.filter((one) => headroomAt(one, position, draw) >= minAmount);
  const isSeated = ({ status }: Validator): boolean => status === BondStatus.BOND_STATUS_BONDED;
  const isContest = random.next() < 0.5;
  const contender = isContest ? targets.find((one) => !isSeated(one) && !one.jailed) : undefined;
  const lastSeat = isContest ? validators.findLast(isSeated) : undefined;
  const target = contender ?? pick(targets, random);
  const source = sources.find((one) => one === lastSeat) ?? pick(sources, random);

  const from = source?.operatorAddress;
  const to = target?.operatorAddress;
  const room = target === undefined ? 0n : headroomAt(target, position, draw);
  // A slash can reduce the delegation before the message is executed, so half of it stays.
  const movable = source === undefined ? 0n : heldAt(source) / 2n;
  const upTo = (limit: bigint) =>
    coin(minAmount + ((limit - minAmount) * BigInt(random.below(1_001))) / 1_000n, chain.denom);
  const messages: Any[] = [];
  if (to !== undefined) messages.push(delegate(account, to, upTo(room)));
  if (from !== undefined && position.canUndelegate(from)) messages.push(undelegate(account, from, upTo(movable)));
  if (from !== undefined && to !== undefined && position.canRedelegate(from, to))
    messages.push(redelegate(account, from, to, upTo(smaller(movable, room))));
  const message = pick(messages, random);
  if (message !== undefined) return message;
  if (from === undefined)
    throw new Error(
      "the validators have too little stake to give each account a share. Raise their stake in the genesis, or lower network.chain.accounts.",
    );
  return pack(MsgWithdrawDelegatorReward, { delegatorAddress: account.address, validatorAddress: from });
}
