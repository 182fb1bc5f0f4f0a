import type { RunSpec } from "../../schema/run/spec.ts";
import type { OperationContext } from "../../workloads/core/connector.ts";
import { createValueGenerator } from "../../workloads/core/values.ts";
import { transferContent } from "./gas.ts";
import type { EvmOperation } from "./preset.ts";
import type { TransactionContent } from "./sender.ts";
import { putContent } from "./storage-contract.ts";
import { tokenContent } from "./token-contract.ts";
import { fromHex } from "./transaction.ts";

const maxAmount = 1_000_000;
/** An account can afford at least this many transfers of the largest amount, even if it receives none. */
const affordableTransfers = 10_000n;
const storedValueBytes = 32;
/** The load writes neither key. The estimate needs one that stays empty, because new storage costs the most. */
const sampleKey = Number.MAX_SAFE_INTEGER;
const trialKey = sampleKey - 1;

export interface OperationSetup {
  readonly worker: number;
  /** The number of storage keys that `call` writes in each worker. */
  readonly keys: number;
  /** The addresses of the accounts of all workers. */
  readonly addresses: readonly string[];
  /** The recipient of samples and trials: an account of this worker, because others may not be funded yet. */
  readonly ownAddress: string;
  readonly lowestBalance: bigint;
  readonly contracts: { readonly token: string; readonly storage: string };
}

/** The transactions of one operation. */
interface OperationContents {
  /** The most expensive transaction, from which the gas is estimated. */
  readonly sample: TransactionContent;
  /** The transaction to try before the load, if sending the sample would make it cheaper. */
  readonly trial?: TransactionContent;
  next(context: OperationContext): TransactionContent;
}

/** Transfers stay among the load's accounts, so that both of their ends are checked. */
export function operationContents(
  { run }: RunSpec,
  { worker, keys, addresses, ownAddress, lowestBalance, contracts }: OperationSetup,
): Record<Exclude<EvmOperation, "unusual">, OperationContents> {
  const recipient = ({ random }: OperationContext) => addresses[random.below(addresses.length)] as string;
  const amount = ({ random }: OperationContext, max: number) => BigInt(1 + random.below(max));
  const maxWei = Math.max(1, Math.min(maxAmount, Number(lowestBalance / affordableTransfers)));
  const createValue = createValueGenerator(worker, run, storedValueBytes);
  const storage = fromHex(contracts.storage);
  return {
    transfer: {
      sample: transferContent(ownAddress, BigInt(maxWei)),
      next: (context) => transferContent(recipient(context), amount(context, maxWei)),
    },
    token_transfer: {
      sample: tokenContent(contracts.token, "transfer", ownAddress, BigInt(maxAmount)),
      next: (context) => tokenContent(contracts.token, "transfer", recipient(context), amount(context, maxAmount)),
    },
    call: {
      sample: putContent(storage, sampleKey, createValue(0)),
      trial: putContent(storage, trialKey, createValue(0)),
      next: ({ random, sequence }) => putContent(storage, worker * keys + random.below(keys), createValue(sequence)),
    },
  };
}
