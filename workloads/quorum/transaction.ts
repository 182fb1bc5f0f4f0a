import { hmac } from "@noble/hashes/hmac.js";
import { sha256 } from "@noble/hashes/sha2.js";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { getPublicKey, hashes, sign } from "@noble/secp256k1";

// Deterministic signing (RFC 6979) needs an HMAC instead of randomness.
hashes.hmacSha256 = (key, message) => hmac(sha256, key, message);
hashes.sha256 = sha256;

/** A legacy transaction, which every GoQuorum and clique network accepts, with or without EIP-1559. */
export interface Transaction {
  readonly nonce: number;
  readonly gasPrice: bigint;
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
 * Signs a public transaction (EIP-155).
 *
 * @param key The 32-byte private key.
 * @param chainId Must not be 1 on a GoQuorum network, which treats a `v` of 37 or 38 as private.
 */
export function signTransaction(transaction: Transaction, key: Uint8Array, chainId: number): SignedTransaction {
  const fields = fieldsOf(transaction);
  const unsigned = encodeList([...fields, numberBytes(BigInt(chainId)), emptyBytes, emptyBytes]);
  return signAndEncode(fields, unsigned, key, 2 * chainId + 35);
}

/** Signs a GoQuorum private transaction. Its data is the hash of a payload, and its signature includes no chain ID. */
export function signPrivateTransaction(transaction: Transaction, key: Uint8Array): SignedTransaction {
  const fields = fieldsOf(transaction);
  return signAndEncode(fields, encodeList(fields), key, 37);
}

/** Returns the address of a private key: the last 20 bytes of its public key's hash, as lowercase 0x-prefixed hex. */
export function addressOf(key: Uint8Array): string {
  return toHex(keccak_256(getPublicKey(key, false).subarray(1)).subarray(-20));
}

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

function signAndEncode(
  fields: readonly Uint8Array[],
  unsigned: Uint8Array,
  key: Uint8Array,
  firstV: number,
): SignedTransaction {
  const signature = sign(keccak_256(unsigned), key, { prehash: false, format: "recovered" });
  const v = firstV + (signature[0] ?? 0);
  const [r, s] = [signature.subarray(1, 33), signature.subarray(33, 65)].map(withoutLeadingZeros);
  const encoded = encodeList([...fields, numberBytes(BigInt(v)), r ?? emptyBytes, s ?? emptyBytes]);
  return { raw: toHex(encoded), hash: toHex(keccak_256(encoded)) };
}

/** Encodes a list of byte strings in RLP (Ethereum yellow paper, appendix B). */
export function encodeList(items: readonly Uint8Array[]): Uint8Array {
  const body = Buffer.concat(items.flatMap(encodeString));
  return new Uint8Array(Buffer.concat([header(0xc0, body.length), body]));
}

function encodeString(bytes: Uint8Array): Uint8Array[] {
  const [first] = bytes;
  return bytes.length === 1 && first !== undefined && first < 0x80 ? [bytes] : [header(0x80, bytes.length), bytes];
}

function header(offset: number, length: number): Uint8Array {
  if (length <= 55) {
    return Uint8Array.of(offset + length);
  }
  const size = numberBytes(BigInt(length));
  return Uint8Array.of(offset + 55 + size.length, ...size);
}

/** Encodes a number as big-endian bytes without leading zeros. Zero is encoded as no bytes. */
function numberBytes(value: bigint): Uint8Array {
  if (value === 0n) {
    return emptyBytes;
  }
  const hex = value.toString(16);
  return new Uint8Array(Buffer.from(hex.length % 2 === 0 ? hex : `0${hex}`, "hex"));
}

function withoutLeadingZeros(bytes: Uint8Array): Uint8Array {
  const start = bytes.findIndex((byte) => byte !== 0);
  return start === -1 ? emptyBytes : bytes.subarray(start);
}
