import artifact from "./contracts/Storage.json" with { type: "json" };
import { fromHex, selectorOf, toHex } from "./transaction.ts";

/** Code that makes the contract of contracts/Storage.sol. */
export const deployCode = fromHex(artifact.bytecode);

const putSelector = selectorOf("put(uint256,bytes)");
const getSelector = selectorOf("get(uint256)");
const wordBytes = 32;

/** Data of a call of `put` (contract ABI: head of the key and the value's place, then its length and bytes, padded). */
export function encodePut(key: bigint, value: Uint8Array): Uint8Array {
  const padding = new Uint8Array((wordBytes - (value.length % wordBytes)) % wordBytes);
  const words = [word(key), word(BigInt(2 * wordBytes)), word(BigInt(value.length))];
  return new Uint8Array(Buffer.concat([putSelector, ...words, value, padding]));
}

/** Data of a call of `get`, as 0x and hex. */
export function encodeGet(key: bigint): string {
  return toHex(new Uint8Array(Buffer.concat([getSelector, word(key)])));
}

/** The address has no such contract: for a node that catches up, not yet. */
export class NoContract extends Error {}

/**
 * Decodes the result of `get`; null when the key was never written.
 *
 * @param result 0x and hex.
 * @throws NoContract when it is no answer of this contract.
 */
export function decodeGet(result: string): Uint8Array | null {
  const bytes = fromHex(result);
  const length =
    bytes.length < 2 * wordBytes ? undefined : Number(BigInt(toHex(bytes.subarray(wordBytes, 2 * wordBytes))));
  if (length === undefined || bytes.length < 2 * wordBytes + length) {
    throw new NoContract(
      `get returned ${bytes.length} bytes, which is not a value: there is no such contract at this address`,
    );
  }
  return length === 0 ? null : bytes.subarray(2 * wordBytes, 2 * wordBytes + length);
}

function word(value: bigint): Uint8Array {
  return new Uint8Array(Buffer.from(value.toString(16).padStart(2 * wordBytes, "0"), "hex"));
}
