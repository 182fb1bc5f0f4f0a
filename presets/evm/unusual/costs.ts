import type { Account } from "../accounts.ts";
import { GasCost, type GasEstimator, newAccountTransfer, transferContent } from "../gas.ts";
import { everySecond } from "../periodic.ts";
import { deployment } from "../storage-contract.ts";
import { Assembler } from "./assembler.ts";

/** A constructor that creates each kind of state: an account, two storage words and 256 bytes of code. */
export const referenceProgram = new Assembler().emit(["SSTORE", 0, 1], ["SSTORE", 1, 1], ["RETURN", 0, 256]).code;
/** The gas of that program on Ethereum before the Amsterdam fork, in addition to the gas of a transfer. */
const referenceGas = 32_000 + 2 * 22_100 + 256 * 200;
const refreshSeconds = 5;

/** The costs from which the gas limits of unusual transactions derive. A random program has no estimate if it reverts. */
export interface UnusualCosts {
  /** The gas limit of an empty transfer. */
  readonly transfer: GasCost;
  /** The gas limit of a transfer to a new account. */
  readonly newAccount: GasCost;
  /** The whole factor by which execution costs more than {@link referenceGas} assumes. */
  readonly executionFactor: GasCost;
}

/** Measures the costs until the signal aborts. A revert counts as a success, so no failure would reveal a fork. */
export async function watchCosts(
  estimator: GasEstimator,
  account: Account,
  signal: AbortSignal,
): Promise<UnusualCosts> {
  const emptyTransfer = transferContent(account.address, 0n);
  const measureFactor = async (): Promise<number> => {
    const programGas = await estimator.estimate(account, deployment(referenceProgram));
    const baseGas = await estimator.estimate(account, emptyTransfer);
    return Math.max(1, Math.round((programGas - baseGas) / referenceGas));
  };
  const costs = {
    transfer: await estimator.limitFor(account, emptyTransfer),
    newAccount: await estimator.limitFor(account, newAccountTransfer()),
    executionFactor: await GasCost.measure(1, measureFactor),
  };
  everySecond("estimating gas", signal, async (turn) => {
    if (turn % refreshSeconds === 0) await Promise.all(Object.values(costs).map((cost) => cost.refresh()));
  });
  return costs;
}
