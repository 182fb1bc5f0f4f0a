import { setTimeout as sleep } from "node:timers/promises";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { log } from "../../../nodes/shared/log.ts";
import type { OperationContext, Outcome } from "../../../workloads/core/connector.ts";
import { deadlineIn } from "../../../workloads/core/deadline.ts";
import { seededRandom } from "../../../workloads/core/random.ts";
import { Account } from "../accounts.ts";
import type { WatchedChain } from "../fees.ts";
import { transferContent } from "../gas.ts";
import { type Chain, publicRoute, type SendContext, type Sender } from "../sender.ts";
import { maxBlobCost } from "../zero-blob.ts";
import type { UnusualCosts } from "./costs.ts";
import { Operands } from "./operands.ts";
import { sharedContractsOf } from "./shared-contracts.ts";
import { type Form, forms, type UnusualTransaction, UnusualTransactions } from "./transactions.ts";

/** The time limit for trying a form before the load. It covers two blocks of Ethereum's mainnet, and a missed one. */
const trialLimitMs = 40_000;
const fundsPollMs = 250;

export interface UnusualSetup {
  readonly chain: WatchedChain;
  /** Sends from the worker's accounts. */
  readonly sender: Sender;
  readonly senderOf: (account: Account, fees: Chain) => Sender;
  readonly factory: string;
  readonly costs: UnusualCosts;
  readonly seed: number;
  /** A secret that is unique to this worker and run. The keys of new accounts derive from it. */
  readonly keySeed: Uint8Array;
}

/** The operation `unusual`. It succeeds when its transaction is in a block, whether or not that reverted. */
export class UnusualOperation {
  readonly #setup: UnusualSetup;
  readonly #transactions: UnusualTransactions;
  #accepted: readonly Form[] = [];
  #newAccounts = 0;

  constructor(setup: UnusualSetup) {
    this.#setup = setup;
    this.#transactions = new UnusualTransactions(
      sharedContractsOf(setup.factory, setup.seed),
      setup.costs,
      setup.chain,
    );
  }

  /** Returns a transaction that must succeed if the chain can run the programs. */
  trial(): UnusualTransaction {
    return this.#transactions.reference();
  }

  /**
   * Tries each form from a new account, so that a transaction that the chain never includes blocks no account of the load.
   *
   * @returns the forms that the chain did not include
   */
  async findAcceptedForms(): Promise<Form[]> {
    const isAccepted = async (form: Form, index: number): Promise<boolean> => {
      const transaction = this.#transactions.of(form, new Operands(seededRandom(this.#setup.seed, index)));
      const { ok, code, message } = await this.#sendFromNewAccount(transaction, deadlineIn(trialLimitMs));
      if (!ok) log("info", "the chain does not accept a form of transaction", { form, problem: message ?? code });
      return ok;
    };
    const results = await Promise.all(forms.map(isAccepted));
    this.#accepted = forms.filter((_, index) => results[index]);
    // A chain needs only one of the two encodings of a blob.
    const hasBlobs = this.#accepted.some((form) => form.startsWith("blob"));
    return forms.filter(
      (form, index) => !results[index] && form !== "blob with cell proofs" && !(form === "blob" && hasBlobs),
    );
  }

  send(context: OperationContext): Promise<Outcome> {
    return this.#setup.costs.transfer.send(() => this.#sendNext(context), context);
  }

  async #sendNext(context: OperationContext): Promise<Outcome> {
    const { chain, sender } = this.#setup;
    const transaction = this.#transactions.next(new Operands(context.random), this.#accepted);
    if (transaction.fromNewAccount !== undefined) return await this.#sendFromNewAccount(transaction, context);
    return acceptRevert(await sender.send(transaction, publicRoute(chain), context));
  }

  /** The outcome names the transaction that funds the account, because only that one is resent after a reorg. */
  async #sendFromNewAccount(transaction: UnusualTransaction, context: SendContext): Promise<Outcome> {
    const { chain, sender, senderOf, keySeed, costs } = this.#setup;
    const route = publicRoute(chain);
    const fees = { ...chain }; // The funds must match the price exactly.
    const account = new Account(keccak_256(Buffer.concat([keySeed, Buffer.from(String(this.#newAccounts++))])));
    const blobCost = transaction.envelope?.type === 3 ? maxBlobCost : 0n;
    const cost = transaction.value + BigInt(transaction.gas) * fees.gasPrice + blobCost;
    const transfer = transferContent(account.address, cost);
    const funding = await costs.newAccount.send((gas) => sender.send({ ...transfer, gas }, route, context), context);
    if (!funding.ok) return funding;
    const newSender = senderOf(account, fees);
    for (const deadline = deadlineIn(Math.min(context.remainingMs(), 20 * fundsPollMs)); ; await sleep(fundsPollMs)) {
      const { ok, code, message } = acceptRevert(
        await newSender.send(transaction, route, { remainingMs: context.remainingMs }),
      );
      if (ok) return funding;
      // The node may not have the block with the funds yet.
      if (code === "insufficient_funds" && deadline.remainingMs() > fundsPollMs) continue;
      const { event: _, ...details } = funding;
      return { ...details, ok, ...(code && { code }), ...(message && { message }) };
    }
  }
}

function acceptRevert(outcome: Outcome): Outcome {
  if (outcome.code !== "reverted") return outcome;
  const { code: _, ...included } = outcome;
  return { ...included, ok: true };
}
