/** The forms of the operation `unusual`. Some must fail; all members must execute each in the same way. */
import { toBech32 } from "@cosmjs/encoding";
import { MsgMultiSend } from "cosmjs-types/cosmos/bank/v1beta1/tx";
import { PubKey } from "cosmjs-types/cosmos/crypto/ed25519/keys";
import { MsgWithdrawDelegatorReward } from "cosmjs-types/cosmos/distribution/v1beta1/tx";
import { Description } from "cosmjs-types/cosmos/staking/v1beta1/staking";
import { MsgCreateValidator } from "cosmjs-types/cosmos/staking/v1beta1/tx";
import type { Any } from "cosmjs-types/google/protobuf/any";
import { privateKeyOf, publicKeyOf } from "../../schema/derived-keys.ts";
import { type Draw, drawRecipient, pick, smallSend } from "./draw.ts";
import { coin, delegate, moduleAddress, pack, redelegate, send, undelegate } from "./messages.ts";
import { readBalance, readDelegations } from "./queries.ts";
import type { Content } from "./sender.ts";
import { headroomAt, readPosition } from "./staking.ts";

const maxMessages = 100;
const maxAmount = 2n ** 256n - 1n;
/** A validator needs a million tokens for one unit of voting power, so these candidates never get a seat. */
const maxCandidateStake = 1_000;
/** A send needs about half of its gas to pass `CheckTx`. */
const minScarceShare = 0.3;
/** A single transaction takes at most this share of a block's gas, so that it does not displace the other operations. */
const maxBlockShare = 0.5;

type Form = (draw: Draw) => Content | Promise<Content>;

const randomBytes = ({ random }: Draw, length: number): Uint8Array =>
  Uint8Array.from({ length }, () => random.below(256));

/** The balance passes through zero, but returns, because the account must be able to go on sending. */
async function entireBalance(draw: Draw): Promise<Content> {
  const { account, chain, random } = draw;
  const [balance] = await draw.read(
    async (queries) => [await readBalance(queries, account.address, chain.sendDenom)] as const,
  );
  const entry = (address: string, amount: bigint) => ({ address, coins: [coin(amount, chain.sendDenom)] });
  const outputs = [entry(drawRecipient(draw), 1n), entry(account.address, balance - 1n)];
  if (random.next() < 0.5)
    return { messages: [pack(MsgMultiSend, { inputs: [entry(account.address, balance)], outputs })] };
  return { messages: [send(account, account.address, coin(balance + BigInt(random.below(2)), chain.sendDenom))] };
}

/** Undelegates or redelegates an amount. A redelegation goes to a member's validator. */
function leave(draw: Draw, from: string, amount: bigint, to = pick(draw.validators, draw.random)): Any {
  const { account, chain, random } = draw;
  return to === undefined || random.next() < 0.5
    ? undelegate(account, from, coin(amount, chain.denom))
    : redelegate(account, from, to, coin(amount, chain.denom));
}

async function entireDelegation(draw: Draw): Promise<Content> {
  const { account, chain, random, validators } = draw;
  const position = await draw.read((queries) => readPosition(queries, draw));
  const held = pick(
    [...position.delegations].filter(([validator]) => validators.includes(validator)),
    random,
  );
  const from = held?.[0] ?? pick(validators, random) ?? account.validatorAddress;
  const amount = held?.[1] ?? 1n;
  const target = pick(
    position.validators.filter((one) => headroomAt(one, position, draw) >= amount),
    random,
  );
  const first =
    held === undefined
      ? delegate(account, from, coin(amount, chain.denom))
      : pack(MsgWithdrawDelegatorReward, { delegatorAddress: account.address, validatorAddress: from });
  const last = target
    ? leave(draw, from, amount, target.operatorAddress)
    : undelegate(account, from, coin(amount, chain.denom));
  return { messages: [first, last] };
}

/** Creates a candidate without a node, or removes its last share, or does both in one transaction. */
async function lastShare(draw: Draw): Promise<Content> {
  const { account, random } = draw;
  const delegations = await draw.read((queries) => readDelegations(queries, account.address));
  const held = delegations.get(account.validatorAddress);
  if (held !== undefined) return { messages: [leave(draw, account.validatorAddress, held)] };
  const stake = BigInt(1 + random.below(maxCandidateStake));
  const removal = random.next() < 0.5 ? [leave(draw, account.validatorAddress, stake)] : [];
  return { messages: [await createCandidate(draw, stake), ...removal] };
}

async function createCandidate(draw: Draw, stake: bigint): Promise<Any> {
  const { account, chain } = draw;
  const { params } = await draw.read(({ staking }) => staking.Params());
  // Rates have 18 decimals. Some chains enforce a minimum without stating it in the parameters, so 10 % replaces zero.
  const rate = String(BigInt(params.minCommissionRate) || 10n ** 17n);
  return pack(MsgCreateValidator, {
    description: Description.fromPartial({ moniker: "candidate" }),
    commission: { rate, maxRate: rate, maxChangeRate: "0" },
    minSelfDelegation: "1",
    delegatorAddress: account.address,
    validatorAddress: account.validatorAddress,
    pubkey: pack(PubKey, { key: publicKeyOf(privateKeyOf(randomBytes(draw, 32), "ed25519")) }),
    value: coin(stake, chain.denom),
  });
}

function tooLittleGas(draw: Draw): Content {
  const share = minScarceShare + (1 - minScarceShare) * draw.random.next();
  return { messages: [smallSend(draw)], scarceGas: Math.ceil(share * draw.chain.costs.gasFor("send")) };
}

function manyMessages(draw: Draw): Content {
  const fitting = draw.chain.costs.messagesWithin(maxBlockShare);
  const limit = Math.max(2, Math.min(maxMessages, fitting));
  return { messages: Array.from({ length: 2 + draw.random.below(limit - 1) }, () => smallSend(draw)) };
}

const forms: Readonly<Record<string, Form>> = {
  "entire balance": entireBalance,
  "entire delegation": entireDelegation,
  "last share": lastShare,
  "too little gas": tooLittleGas,
  "many messages": manyMessages,
  "failing last message": (draw) => ({
    messages: [smallSend(draw), send(draw.account, drawRecipient(draw), coin(maxAmount, draw.chain.sendDenom))],
  }),
  "new or blocked recipient": (draw) => {
    const { prefix } = draw.chain;
    const recipients = [toBech32(prefix, randomBytes(draw, 20)), moduleAddress(prefix, "bonded_tokens_pool")];
    return { messages: [smallSend(draw, pick(recipients, draw.random))] };
  },
};

export const unusualForms: readonly string[] = Object.keys(forms);

/** Returns a transaction of one of the given forms. Its memo names the form. */
export async function drawUnusual(draw: Draw, names: readonly string[]): Promise<Content> {
  const memo = pick(names, draw.random) as string;
  return { ...(await (forms[memo] as Form)(draw)), memo };
}

/** Returns a transaction that shows if a chain accepts a form. `last share` tests nothing unless its candidate is created. */
export async function trialOfForm(name: string, draw: Draw): Promise<{ content: Content; mustSucceed: boolean }> {
  const content = await drawUnusual(draw, [name]);
  const creation = content.messages.filter(({ typeUrl }) => typeUrl === MsgCreateValidator.typeUrl);
  if (creation.length === 0) return { content, mustSucceed: false };
  return { content: { ...content, messages: creation }, mustSucceed: true };
}
