import { setTimeout as sleep } from "node:timers/promises";
import { CID } from "multiformats/cid";
import * as digest from "multiformats/hashes/digest";
import { z } from "zod";

/**
 * The address of the anchor contract that Ceramic nodes accept. On a local chain, the contract need not be deployed.
 */
const contract = "0x231055A0852D67C7107Ad0d0DFeab60278fE6AdC";
/** First four bytes of keccak256("anchorDagCbor(bytes32)"). */
const selector = "0x97ad09eb";
const requestTimeoutMs = 30_000;
const receiptTimeoutMs = 120_000;

/** A client for an Ethereum JSON-RPC endpoint whose first account is unlocked. */
export class AnchorChainClient {
  readonly #url: string;
  #requests = 0;

  constructor(url: string) {
    this.#url = url;
  }

  /** Returns the chain's CAIP-2 ID, e.g. `eip155:1337`. */
  async id(): Promise<string> {
    return `eip155:${Number(z.string().parse(await this.#call("eth_chainId", [])))}`;
  }

  /**
   * Sends a transaction that records a Merkle root, and waits until it is mined.
   *
   * @throws Error if the chain does not respond or the transaction is not mined in time
   */
  async anchor(root: CID): Promise<{ readonly txHash: string; readonly blockNumber: number }> {
    const [from] = z
      .array(z.string())
      .min(1)
      .parse(await this.#call("eth_accounts", []));
    const data = `${selector}${Buffer.from(root.multihash.digest).toString("hex")}`;
    const txHash = z.string().parse(await this.#call("eth_sendTransaction", [{ from, to: contract, data }]));
    for (const until = Date.now() + receiptTimeoutMs; Date.now() < until; await sleep(200)) {
      const receipt = receiptSchema.parse(await this.#call("eth_getTransactionReceipt", [txHash]));
      if (receipt === null) continue;
      if (Number(receipt.status) !== 1) throw new Error(`transaction ${txHash} was reverted`);
      return { txHash, blockNumber: Number(receipt.blockNumber) };
    }
    throw new Error(`transaction ${txHash} is in no block after ${receiptTimeoutMs / 1000} s`);
  }

  async #call(method: string, params: readonly unknown[]): Promise<unknown> {
    const response = await fetch(this.#url, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ jsonrpc: "2.0", id: ++this.#requests, method, params }),
      signal: AbortSignal.timeout(requestTimeoutMs),
    });
    const { result, error } = responseSchema.parse(await response.json());
    if (error !== undefined) throw new Error(`${method}: ${error.message}`);
    return result;
  }
}

const receiptSchema = z.object({ status: z.string(), blockNumber: z.string() }).nullable();
const responseSchema = z.object({
  result: z.unknown().optional(),
  error: z.object({ message: z.string() }).optional(),
});

/** Returns the CID of a transaction: its keccak-256 hash with the eth-tx codec. */
export const transactionCid = (txHash: string): CID =>
  CID.createV1(0x93, digest.create(0x1b, Buffer.from(txHash.slice(2), "hex")));
