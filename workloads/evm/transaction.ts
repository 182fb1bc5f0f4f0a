import { keccak_256 } from "@noble/hashes/sha3.js";
import { pointFromScalar, signRecoverable } from "tiny-secp256k1";
import { encodeList, numberBytes, type RlpItem } from "./rlp.ts";

/** The fees of a transaction, in wei per gas. */
export interface Fees {
  /** The price of a legacy transaction, or the maximum price of an EIP-1559 transaction. */
  readonly gasPrice: bigint;
  /** The maximum priority fee of an EIP-1559 transaction. Undefined for a legacy transaction. */
  readonly tip?: bigint | undefined;
}

export interface Transaction extends Fees {
  readonly nonce: number;
  readonly gas: number;
  /** The recipient's 20-byte address, or empty to create a contract. */
  readonly to: Uint8Array;
  readonly value: bigint;
  readonly data: Uint8Array;
}

export interface SignedTransaction {
  /** The encoded transaction for `eth_sendRawTransaction`, as 0x-prefixed hex. */
  readonly raw: string;
  /** The transaction hash, as 0x-prefixed hex. */
  readonly hash: string;
}

/**
 * Signs a public transaction (EIP-155 or EIP-1559).
 *
 * @param key The 32-byte private key.
 * @param chainId Must not be 1 on a GoQuorum network, which treats a `v` of 37 or 38 as private.
 */
export function signTransaction(transaction: Transaction, key: Uint8Array, chainId: number): SignedTransaction {
  if (transaction.tip !== undefined) return signWithTip(transaction, transaction.tip, key, chainId);
  const fields = fieldsOf(transaction);
  const unsigned = encodeList([...fields, numberBytes(BigInt(chainId)), emptyBytes, emptyBytes]);
  return withHash(encodeList([...fields, ...signatureFields(unsigned, key, 2 * chainId + 35)]));
}

/** Signs a GoQuorum private transaction. Its data is the hash of a payload, and its signature includes no chain ID. */
export function signPrivateTransaction(transaction: Transaction, key: Uint8Array): SignedTransaction {
  const fields = fieldsOf(transaction);
  return withHash(encodeList([...fields, ...signatureFields(encodeList(fields), key, 37)]));
}

/** Returns the address of a private key: the last 20 bytes of its public key's hash, as lowercase 0x-prefixed hex. */
export function addressOf(key: Uint8Array): string {
  const publicKey = pointFromScalar(key, false);
  if (publicKey === null) throw new RangeError("the key is not a secp256k1 private key");
  return addressOfPublicKey(publicKey);
}

/** Returns the address of an uncompressed public key. */
export const addressOfPublicKey = (key: Uint8Array): string => toHex(keccak_256(key.subarray(1)).subarray(-20));

/** Returns the address of the contract that an account creates with the given nonce. */
export function contractAddressOf(creator: string, nonce: number): string {
  return toHex(keccak_256(encodeList([fromHex(creator), numberBytes(BigInt(nonce))])).subarray(-20));
}

/** ABI-encodes a number as 32 bytes. */
export const encodeWord = (value: bigint): Uint8Array => fromHex(value.toString(16).padStart(64, "0"));

/** Returns a function selector: the first four bytes of the hash of a signature such as `get(uint256)`. */
export function selectorOf(signature: string): Uint8Array {
  return keccak_256(new TextEncoder().encode(signature)).subarray(0, 4);
}

export const toHex = (bytes: Uint8Array): string => `0x${Buffer.from(bytes).toString("hex")}`;
export const fromHex = (text: string): Uint8Array => new Uint8Array(Buffer.from(text.replace(/^0x/, ""), "hex"));

const emptyBytes = new Uint8Array();

function fieldsOf({ nonce, gasPrice, gas, to, value, data }: Transaction): Uint8Array[] {
  return [numberBytes(BigInt(nonce)), numberBytes(gasPrice), numberBytes(BigInt(gas)), to, numberBytes(value), data];
}

/** Signs an EIP-1559 transaction, which has type 2, with an empty access list. */
function signWithTip(transaction: Transaction, tip: bigint, key: Uint8Array, chainId: number): SignedTransaction {
  const [nonce = emptyBytes, ...others] = fieldsOf(transaction);
  const fields = [numberBytes(BigInt(chainId)), nonce, numberBytes(tip), ...others, []];
  const encode = (items: readonly RlpItem[]) => Buffer.concat([Uint8Array.of(2), encodeList(items)]);
  return withHash(encode([...fields, ...signatureFields(encode(fields), key, 0)]));
}

/** Returns the fields `v`, `r` and `s` of a deterministic signature (RFC 6979). */
function signatureFields(unsigned: Uint8Array, key: Uint8Array, firstV: number): Uint8Array[] {
  const { signature, recoveryId } = signRecoverable(keccak_256(unsigned), key);
  return [
    numberBytes(BigInt(firstV + recoveryId)),
    withoutLeadingZeros(signature.subarray(0, 32)),
    withoutLeadingZeros(signature.subarray(32)),
  ];
}

const withHash = (encoded: Uint8Array): SignedTransaction => ({
  raw: toHex(encoded),
  hash: toHex(keccak_256(encoded)),
});

function withoutLeadingZeros(bytes: Uint8Array): Uint8Array {
  const start = bytes.findIndex((byte) => byte !== 0);
  return start === -1 ? emptyBytes : bytes.subarray(start);
}
