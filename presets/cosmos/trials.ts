/**
 * Tries each operation before the load, to find its gas and its fee. During the load, a wrong description of the chain
 * could not be distinguished from a broken chain.
 */

import { log } from "../../nodes/shared/log.ts";
import { messageOf } from "../../schema/errors.ts";
import { type Deadline, deadlineIn } from "../../workloads/core/deadline.ts";
import { discardsResults } from "../cometbft/driver.ts";
import { type Chain, readLimitMs } from "./chain.ts";
import { feeOf, isMessageError, isOutOfGas } from "./costs.ts";
import { expectedSequenceIn } from "./delivery.ts";
import { type Draw, smallSend } from "./draw.ts";
import { coin, delegate, redelegate, undelegate } from "./messages.ts";
import type { CheckResult, CosmosNode } from "./node.ts";
import { queriesOf, readAccount } from "./queries.ts";
import { type Content, type Submission, submit } from "./sender.ts";
import { drawStakeMessage, readPosition } from "./staking.ts";
import { trialOfForm, unusualForms } from "./unusual.ts";

/** A later staking message can need more gas than its trial, because it pays out the rewards of more delegations. */
const rewardsMargin = 1.25;

/** Without the results of blocks, no transaction would ever be seen to succeed. */
export async function requireBlockResults({ nodes, feed }: Chain): Promise<void> {
  await nodes
    .read(deadlineIn(readLimitMs), (node) => node.transactions(feed.height))
    .catch((error: unknown) => {
      const fix = discardsResults(messageOf(error))
        ? "Set discard_abci_responses = false in the members' config.toml"
        : "Check that network.chain.port serves the methods block and block_results";
      throw new Error(`the results of transactions cannot be read; ${messageOf(error)}. ${fix}.`);
    });
}

function feeFix({ gasPrice }: Chain): string {
  if (gasPrice > 0)
    return "Check network.chain.feeDenom, and raise network.chain.gasPrice or remove it, so that the price is found";
  return "Set network.chain.feeDenom to a denomination that the chain accepts for fees, and let the genesis give each address in ORRERY_ACCOUNTS enough of it";
}

/** @param otherFix The advice for an error that concerns neither the fee nor the gas */
function refusalOf(chain: Chain, what: string, submission: Submission, otherFix: string): Error {
  const { outcome, executed, rejection = executed, feeError } = submission;
  const refuse = (fix: string, cause = outcome.message) => new Error(`a trial ${what} failed: ${cause}. ${fix}.`);
  if (rejection === undefined)
    return refuse("Check the members' logs, and that they pass transactions on to each other");
  if (isOutOfGas(rejection)) return refuse("Check max_gas and the costs of gas in the genesis");
  if (isMessageError(rejection.log)) return refuse(otherFix);
  if (feeError !== undefined)
    return refuse(feeFix(chain), [...new Set([feeError, rejection.log])].join("; with a higher fee: "));
  if (!rejection.log.includes("insufficient funds")) return refuse(otherFix);
  return refuse("Check network.chain.feeDenom and network.chain.gasPrice, and the funds in the genesis");
}

export async function trySend(draw: Draw, deadline: Deadline): Promise<void> {
  const { chain, account, addresses } = draw;
  const recipient = addresses.find((address) => address !== account.address);
  const submission = await submit(chain, account, { messages: [smallSend(draw, recipient)] }, deadline);
  const fix = "Check that network.chain.sendDenom may be sent, and that the chain accepts secp256k1 accounts";
  const { outcome, executed } = submission;
  // A chain that has accepted the transaction is described correctly. The run judges whether it is too slow.
  const isPending = submission.isPending && chain.feed.problem === undefined;
  if (outcome.ok) chain.costs.measure("send", executed?.gas_used ?? 0);
  else if (isPending) log("warn", "the trial send reached no block, so its gas is unknown");
  else throw refusalOf(chain, "send", submission, fix);
}

/** Sends each kind of message of the operation `stake`. The failures of one kind would stay below the limit of its success ratio. */
export async function tryStake(draw: Draw, deadline: Deadline): Promise<void> {
  const { chain, account, validators } = draw;
  const position = await draw.read((queries) => readPosition(queries, draw));
  drawStakeMessage(position, draw); // It throws if no amount is possible.
  const amount = (tokens: bigint) => coin(tokens, chain.denom);
  // An earlier run on the same network may have used up the account's entries at some validators.
  const sources = validators.filter((one) => position.canUndelegate(one));
  const pairs = sources.flatMap((from) =>
    validators.filter((to) => position.canRedelegate(from, to)).map((to) => ({ from, to })),
  );
  const from = pairs[0]?.from ?? sources[0];
  if (from === undefined) return;
  const messages = [
    delegate(account, from, amount(1_000n)),
    undelegate(account, from, amount(200n)),
    ...pairs.slice(0, 1).map(({ to }) => redelegate(account, from, to, amount(200n))),
  ];
  const fix = "Check network.chain.denom. If the chain does not allow this message, remove the operation stake";
  let gasUsed = 0;
  for (const message of messages) {
    const submission = await submit(chain, account, { messages: [message] }, deadline);
    if (!submission.outcome.ok) throw refusalOf(chain, `of ${message.typeUrl.split(".").at(-1)}`, submission, fix);
    gasUsed = Math.max(gasUsed, submission.executed?.gas_used ?? 0);
  }
  chain.costs.measure("stake", rewardsMargin * gasUsed);
}

/** Executes a transaction at a node without changing the chain. */
async function simulate({ chain, account }: Draw, { messages, memo = "" }: Content, node: CosmosNode) {
  const { chainId, costs } = chain;
  const gas = costs.gasFor(undefined, messages.length);
  const state = await readAccount(queriesOf(node), account.address);
  const fields = { ...state, messages, memo, gas, fee: feeOf(gas, costs.price), chainId };
  const result = await node.simulate(await account.sign(fields));
  // A simulation starts from the state after the transactions in the node's mempool.
  const sequence = expectedSequenceIn(result);
  const last = sequence === undefined ? result : await node.simulate(await account.sign({ ...fields, sequence }));
  if (expectedSequenceIn(last) !== undefined) throw new Error(last.log);
  return last;
}

/** Returns the chain's error if it rejects a form. A form about which the nodes disagree is kept, because it may split the chain. */
async function rejectionOf(form: string, draw: Draw, deadline: Deadline): Promise<string | undefined> {
  const { nodes } = draw.chain;
  const { content, mustSucceed } = await trialOfForm(form, draw);
  const isWorthSending = (result: CheckResult): boolean =>
    result.code === 0 ||
    isOutOfGas(result) ||
    /\bpanic\b/.test(result.log) ||
    (isMessageError(result.log) && !mustSucceed);
  const first = await nodes.read(deadline, (node) => simulate(draw, content, node));
  if (isWorthSending(first)) return undefined;
  const all = await Promise.allSettled(nodes.all.map((node) => simulate(draw, content, node)));
  return all.some((one) => one.status === "fulfilled" && isWorthSending(one.value)) ? undefined : first.log;
}

/**
 * Returns the forms of `unusual` that the chain does not accept, with its errors. They are only simulated, because they
 * can split a chain, and no checker would see that before the load.
 */
export async function findRejectedForms(draw: Draw, deadline: Deadline): Promise<Map<string, string>> {
  const rejected = new Map<string, string>();
  const plain = await draw.chain.nodes.read(deadline, (node) => simulate(draw, { messages: [smallSend(draw)] }, node));
  // A chain that cannot simulate a plain send reveals nothing about the forms.
  if (plain.code !== 0) return rejected;
  for (const form of unusualForms) {
    const error = await rejectionOf(form, draw, deadline);
    if (error !== undefined) rejected.set(form, error.slice(0, 200));
  }
  if (rejected.size < unusualForms.length) return rejected;
  throw new Error(`the chain accepts no form of unusual: ${[...rejected.values()][0]}. Remove that operation.`);
}
