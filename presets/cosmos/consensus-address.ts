import { ECDH, hash } from "node:crypto";
import { keccak_256 } from "@noble/hashes/sha3.js";
import { PubKey } from "cosmjs-types/cosmos/crypto/ed25519/keys";
import type { Validator } from "cosmjs-types/cosmos/staking/v1beta1/staking";

/** All types of keys have the same Protobuf encoding. */
const keyOf = ({ consensusPubkey }: Validator): Uint8Array =>
  PubKey.decode(consensusPubkey?.value ?? new Uint8Array()).key;
const typeOf = ({ consensusPubkey }: Validator): string => consensusPubkey?.typeUrl ?? "";
const toHex = (address: Uint8Array): string => Buffer.from(address).toString("hex").toUpperCase();

function ethereumAddressOf(validator: Validator): string {
  const point = ECDH.convertKey(keyOf(validator), "secp256k1", undefined, undefined, "uncompressed") as Buffer;
  return toHex(keccak_256(point.subarray(1)).subarray(-20));
}

/**
 * Returns a function that gives the address under which a validator appears in blocks. A secp256k1 key is hashed as in
 * Bitcoin or as in Ethereum. Chains name these types as they like, so the validators with a seat show which applies.
 *
 * @param seats The addresses of the validators that have a seat
 */
export function addressReader(validators: readonly Validator[], seats: Pick<ReadonlySet<string>, "has">) {
  const isSecp256k1 = (one: Validator): boolean => typeOf(one).includes("secp256k1");
  const isEthereum = (one: Validator): boolean => isSecp256k1(one) && seats.has(ethereumAddressOf(one));
  const ethereumTypes = new Set(validators.filter(isEthereum).map(typeOf));
  return (validator: Validator): string => {
    if (ethereumTypes.has(typeOf(validator))) return ethereumAddressOf(validator);
    const digest = hash("sha256", keyOf(validator), "buffer");
    return toHex(isSecp256k1(validator) ? hash("ripemd160", digest, "buffer") : digest.subarray(0, 20));
  };
}
