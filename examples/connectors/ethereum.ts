import { computeAddress, hexlify, SigningKey, Transaction, toBeHex, toUtf8Bytes } from "ethers";
import type { CustomConnector } from "orrery";

const fees = { gasLimit: 100_000, maxFeePerGas: 10n ** 10n, maxPriorityFeePerGas: 10n ** 9n };

/** For each member's ordinal, the nonce after the highest one that the member has acknowledged. */
const unusedNonces = new Map<number, number>();

/**
 * Sends signed transactions. Each member gets them from an account of its own, so a partition leaves no gaps in the
 * nonces. The private keys 1, 2, 3, ... are public: use them on test networks only, and with one worker.
 */
export const connect: CustomConnector["connect"] = async ({ host, port, ordinal }) => {
  const rpc = async (method: string, params: readonly unknown[], signal: AbortSignal): Promise<string> => {
    const body = JSON.stringify({ jsonrpc: "2.0", id: 1, method, params });
    const headers = { "content-type": "application/json" };
    const response = await fetch(`http://${host}:${port}/`, { method: "POST", headers, body, signal });
    const { result, error } = (await response.json()) as { result: string; error?: { message: string } };
    if (error !== undefined) throw new Error(error.message);
    return result;
  };
  const signer = new SigningKey(toBeHex(ordinal + 1, 32));
  const to = computeAddress(signer);
  // After a failure, the driver connects again, and the member's count fills any gap that the failure has left.
  // A killed geth restarts at an older block and accepts used nonces again, so the count alone can be too low.
  const count = Number(await rpc("eth_getTransactionCount", [to, "pending"], AbortSignal.timeout(5000)));
  let nonce = Math.max(count, unusedNonces.get(ordinal) ?? 0);
  return {
    send: async ({ value, signal }) => {
      const data = hexlify(toUtf8Bytes(value));
      const transaction = Transaction.from({ type: 2, chainId: 1337, nonce: nonce++, to, data, ...fees });
      transaction.signature = signer.sign(transaction.unsignedHash);
      const hash = await rpc("eth_sendRawTransaction", [transaction.serialized], signal);
      unusedNonces.set(ordinal, Math.max(transaction.nonce + 1, unusedNonces.get(ordinal) ?? 0));
      return hash;
    },
  };
};
