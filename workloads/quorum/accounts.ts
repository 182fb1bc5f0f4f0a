import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";
import { deriveKey } from "../../schema/derived-keys.ts";
import type { NodeRpc } from "./rpc.ts";
import { addressOf, type SignedTransaction } from "./transaction.ts";

const setUpLimitMs = 10_000;
const rebroadcastLimitMs = 2_000;

const quantity = z.string().transform(BigInt);

/**
 * Derives the private key of an account from the key in the credentials. components/quorum/keys.ts derives the matching
 * address.
 */
export function accountKey(accountsKey: string, ordinal: number): Uint8Array {
  return new Uint8Array(deriveKey(accountsKey, `account/${ordinal}/secp256k1`));
}

/**
 * Loads the accounts of one worker. The credentials folder contains `accounts-key`, from which accounts are derived
 * (see {@link accountKey}), and `accounts`, the number of accounts funded in the genesis block. Each account belongs to
 * exactly one worker, so that the worker can track its nonces.
 *
 * @throws Error if no account is left for this worker.
 */
export async function loadWorkerAccounts(
  folder: string | undefined,
  node: NodeRpc,
  { worker, workers }: { readonly worker: number; readonly workers: number },
): Promise<Account[]> {
  if (folder === undefined) {
    throw new Error("the network provides no credentials: drivers have no accounts to sign with");
  }
  const read = async (file: string, pattern: RegExp, what: string) => {
    const text = (await readFile(join(folder, file), "utf8")).trim();
    if (!pattern.test(text)) throw new Error(`${join(folder, file)} must contain ${what}`);
    return text;
  };
  const accountsKey = await read("accounts-key", /^[0-9a-f]{64}$/, "64 hex digits");
  const accounts = Number(await read("accounts", /^[1-9][0-9]*$/, "a number"));
  const ordinals = Array.from({ length: accounts }, (_, ordinal) => ordinal).filter((n) => n % workers === worker);
  if (ordinals.length === 0) {
    const fix = "set network.accounts to at least the number of workers";
    throw new Error(`${accounts} accounts leave none for worker ${worker} of ${workers}; ${fix}`);
  }
  const workerAccounts = ordinals.map((ordinal) => new Account(accountKey(accountsKey, ordinal)));
  await Promise.all(workerAccounts.map((account) => account.recover(node)));
  return workerAccounts;
}

/**
 * An account with locally tracked nonces. Querying the node for each nonce would cost a round trip and miss in-flight
 * transactions. A transaction with an unknown outcome keeps its nonce and is resent when the account is next used,
 * because all later transactions depend on it.
 */
export class Account {
  readonly key: Uint8Array;
  /** The address, as 0x-prefixed hex. */
  readonly address: string;
  readonly #unsettled = new Map<number, SignedTransaction>();
  readonly #free: number[] = [];
  #next = 0;
  #needsRecovery = false;
  #recovery: Promise<void> | undefined;

  constructor(key: Uint8Array) {
    this.key = key;
    this.address = addressOf(key);
  }

  /** Reserves and returns the lowest unused nonce. */
  takeNonce(): number {
    const free = this.#free.shift();
    if (free !== undefined) {
      return free;
    }
    this.#next += 1;
    return this.#next - 1;
  }

  /** Records that a transaction with this nonce is about to be sent. */
  sending(nonce: number, signed: SignedTransaction): void {
    this.#unsettled.set(nonce, signed);
  }

  /** Records that the transaction with this nonce is in a block. */
  settled(nonce: number): void {
    this.#unsettled.delete(nonce);
  }

  /** Releases a nonce for reuse. Call this only if no node received the transaction. */
  releaseNonce(nonce: number): void {
    this.#unsettled.delete(nonce);
    this.#free.push(nonce);
    this.#free.sort((a, b) => a - b);
  }

  /** Marks the account for recovery, because a transaction's outcome is unknown or the local nonce count is wrong. */
  markForRecovery(): void {
    this.#needsRecovery = true;
  }

  /** Recovers the account if it is marked for recovery. Concurrent callers share one recovery. */
  async ready(node: NodeRpc): Promise<void> {
    if (this.#needsRecovery) {
      this.#recovery ??= this.recover(node).finally(() => {
        this.#recovery = undefined;
      });
      await this.#recovery;
    }
  }

  /**
   * Queries a node for the account's next nonce, discards the transactions that were mined, and resends the others.
   *
   * @throws RpcTransportError or RpcError if the node does not return the nonce.
   */
  async recover(node: NodeRpc): Promise<void> {
    const count = async (block: string) =>
      Number(quantity.parse(await node.call("eth_getTransactionCount", [this.address, block], setUpLimitMs)));
    const [mined, pending] = await Promise.all([count("latest"), count("pending")]);
    for (const nonce of this.#unsettled.keys()) {
      if (nonce < mined) this.#unsettled.delete(nonce);
    }
    const usable = this.#free.filter((nonce) => nonce >= mined);
    this.#free.splice(0, this.#free.length, ...usable);
    const above = this.#unsettled.size + usable.length === 0 ? pending : Math.max(this.#next, pending);
    this.#next = Math.max(above, mined);
    this.#needsRecovery = false;
    const raws = [...this.#unsettled.values()].map(({ raw }) => raw);
    await Promise.allSettled(raws.map((raw) => node.call("eth_sendRawTransaction", [raw], rebroadcastLimitMs)));
  }
}
