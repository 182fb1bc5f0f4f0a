import { BondStatus, type Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { UnseatedReason, ValidatorSet } from "../../workloads/core/validator-set.ts";
import type { MemberCall } from "../../workloads/core/whole-answers.ts";
import { addressReader } from "./consensus-address.ts";
import { CosmosNode } from "./node.ts";
import { readProviderSeats } from "./provider-seats.ts";
import { queriesOf, readValidators } from "./queries.ts";

/** Reads the weights from CometBFT, and the reasons why other candidates have no seat from the staking module. */
export async function readValidatorSet(call: MemberCall, member: Endpoint, height: number): Promise<ValidatorSet> {
  const node = new CosmosNode(call, member);
  const queries = queriesOf(node, height);
  const [weights, validators, { params }] = await Promise.all([
    node.votingPowers(height),
    readValidators(queries),
    queries.staking.Params(),
  ]);
  const addressOf = addressReader(validators, weights);
  const weightOf = (one: Validator): number | undefined => weights.get(addressOf(one));
  const unit = tokensPerPower(validators, weightOf);
  const powerOf = ({ tokens }: Validator): number => Math.floor(Number(tokens) / unit);
  const bonded = validators.filter(({ status }) => status === BondStatus.BOND_STATUS_BONDED);
  const providerSeats = bonded.length > weights.size ? await readProviderSeats(node, height) : Infinity;
  const seats = Math.min(params.maxValidators, providerSeats);
  // Among validators of equal power, those that have a seat come first.
  const entitled = bonded
    .toSorted((one, other) => powerOf(other) - powerOf(one) || (weightOf(other) ?? 0) - (weightOf(one) ?? 0))
    .slice(0, seats);
  const lastSeatPower = entitled.length < seats ? 0 : Math.min(...entitled.map(powerOf));
  const reasonOf = (one: Validator): UnseatedReason => {
    if (one.jailed) return "jailed";
    return entitled.includes(one) || powerOf(one) > lastSeatPower ? "pending" : "outranked";
  };
  const unseated = validators.filter((one) => powerOf(one) > 0 && weightOf(one) === undefined);
  return { weights, unseated: new Map(unseated.map((one) => [addressOf(one), reasonOf(one)])) };
}

/** No query returns the power reduction. It is a power of ten, so it shows in the stake of any validator with a seat. */
function tokensPerPower(validators: readonly Validator[], weightOf: (one: Validator) => number | undefined): number {
  const [ratio] = validators.flatMap((one) => Number(one.tokens) / (weightOf(one) ?? Number.NaN) || []);
  if (ratio === undefined) throw new Error("the staking module knows none of the validators of the chain");
  return 10 ** Math.round(Math.log10(ratio));
}
