/** Checks before the load that the accounts can pay for it. An account that ran out later would look like a broken chain. */
import { messageOf } from "../../schema/errors.ts";
import { deadlineIn } from "../../workloads/core/deadline.ts";
import type { Account } from "./account.ts";
import { type Chain, readLimitMs } from "./chain.ts";
import { feeAmountOf } from "./costs.ts";
import { queriesOf, readBalance } from "./queries.ts";

/** The amount of `sendDenom` lasts for a million sends. Delegations adapt to the balance, so they need less. */
const minBalances = { sendDenom: 10n ** 9n, denom: 10n ** 6n };
/** The transactions of an account besides the load: those of the recovery phase, or an operator's votes and unjailing. */
const spareTransactions = 10;

async function balanceOf({ nodes }: Chain, { address }: Account, denom: string): Promise<bigint> {
  const { balance } = await nodes
    .read(deadlineIn(readLimitMs), async (node) => ({ balance: await readBalance(queriesOf(node), address, denom) }))
    .catch((error: unknown) => {
      throw new Error(`the balance of ${address} cannot be read: ${messageOf(error)}. Check network.chain.prefix.`);
    });
  return balance;
}

const genesisFix = (amount: bigint, denom: string): string =>
  `let the genesis give each address in ORRERY_ACCOUNTS ${10n * amount}${denom} or more`;

export async function requireBalance(chain: Chain, account: Account, field: keyof typeof minBalances): Promise<void> {
  const denom = chain[field];
  const balance = await balanceOf(chain, account, denom);
  if (balance >= minBalances[field]) return;
  const fix = `Check network.chain.${field}, or ${genesisFix(minBalances[field], denom)}`;
  throw new Error(`the account ${account.address} has only ${balance}${denom}. ${fix}.`);
}

/** @param loadGas The gas that the account needs for its share of the load */
export async function requireFeeFunds(chain: Chain, account: Account, loadGas = 0): Promise<void> {
  const { price } = chain.costs;
  // Stake can take half of the balance, and `unusual` has some large transactions.
  const needed = feeAmountOf(2 * loadGas + spareTransactions * chain.costs.gasFor(undefined), price);
  const balance = needed === 0n ? 0n : await balanceOf(chain, account, price.denom);
  if (balance >= needed) return;
  const fees = `its fees can reach ${needed}${price.denom} at a gas price of ${price.perGas}`;
  const fix = `Lower the gas price, or ${genesisFix(needed, price.denom)}`;
  throw new Error(`the account ${account.address} has only ${balance}${price.denom}, but ${fees}. ${fix}.`);
}
