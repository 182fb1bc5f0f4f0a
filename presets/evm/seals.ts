/** Recovers the validators of Clique, IBFT and QBFT blocks from the signatures in their `extraData`. */

import { keccak_256 } from "@noble/hashes/sha3.js";
import { recover } from "tiny-secp256k1";
import { z } from "zod";
import type { BlockValidators } from "../../workloads/core/connector.ts";
import type { ValidatorsReader } from "../../workloads/core/preset-driver.ts";
import { CliqueSigners, type CliqueStep } from "./clique-signers.ts";
import { decodeList, encodeList, numberBytes, type RlpItem } from "./rlp.ts";
import { addressOfPublicKey, fromHex, toHex } from "./transaction.ts";

const vanityLength = 32;
const sealLength = 65;
const addressLength = 20;
/** IBFT appends this message code to the hash that its validators sign. */
const ibftCommitCode = 2;

const hex = z.string().regex(/^0x[\da-f]*$/i);
const bytes = hex.transform(fromHex);
const number = z
  .string()
  .regex(/^0x[\da-f]+$/i)
  .transform((text) => numberBytes(BigInt(text)));

/** The fields of a header, in the order in which they are hashed. */
const headerSchema = z.object({
  parentHash: bytes,
  sha3Uncles: bytes,
  miner: bytes,
  stateRoot: bytes,
  transactionsRoot: bytes,
  receiptsRoot: bytes,
  logsBloom: bytes,
  difficulty: number,
  number,
  gasLimit: number,
  gasUsed: number,
  timestamp: number,
  extraData: bytes,
  mixHash: bytes,
  nonce: bytes,
  baseFeePerGas: number.nullish(),
});
type Header = z.output<typeof headerSchema>;

const hashWith = (header: Header, extraData: Uint8Array): Uint8Array =>
  keccak_256(encodeList(Object.values({ ...header, extraData }).filter((field) => field != null)));

/**
 * Returns a function that reads the validators of a result of `eth_getBlockByNumber`. It names none for a block of any
 * other consensus algorithm, so a signature is never attributed to a wrong address.
 */
export function createSealReader(): ValidatorsReader {
  const proposers = new Set<string>();
  const signers = new CliqueSigners();
  const read = (block: unknown): BlockValidators => {
    const { header, hash } = parseBlock(block);
    if (header === undefined || hash === undefined) return {};
    return qbftValidators(header) ?? ibftValidators(header, hash) ?? cliqueValidators(header, hash, proposers, signers);
  };
  const prepare: ValidatorsReader["prepare"] = async (block, blockAt) => {
    const step = cliqueStepOf(block);
    // Parlia's blocks all look like votes, and its history would be read in vain.
    if (step === undefined || (step.vote !== undefined && !step.vote.adds && signers.isEmpty)) return;
    // If an ancestor is unreadable, the block has no validator set, and the next block tries again.
    await signers.add(step, (height) => blockAt(height).then(cliqueStepOf, () => undefined));
  };
  return Object.assign(read, { prepare });
}

const parseBlock = (block: unknown) => ({
  header: headerSchema.safeParse(block).data,
  hash: bytes.safeParse(Object(block).hash).data,
});

/** Returns the address that signed a digest, or an empty string if the signature is malformed. */
function signerOf(digest: Uint8Array, seal: RlpItem): string {
  if (!(seal instanceof Uint8Array) || seal.length !== sealLength) return "";
  const recoveryId = seal[sealLength - 1];
  if (recoveryId !== 0 && recoveryId !== 1) return "";
  try {
    const key = recover(digest, seal.subarray(0, -1), recoveryId, false);
    return key === null ? "" : addressOfPublicKey(key);
  } catch {
    return ""; // The library throws for values that are not a signature, such as the zeros of a genesis block.
  }
}

const isList = (item: RlpItem | undefined): item is readonly RlpItem[] => Array.isArray(item);

/** Returns the validators of a BFT block, or undefined if a seal is not from one of them. */
function committedBy(set: readonly RlpItem[], proposer: string, signers: string[]): BlockValidators | undefined {
  const validators = set.flatMap((address) => (isList(address) ? [] : toHex(address)));
  const isValid = signers.length > 0 && [proposer, ...signers].every((address) => validators.includes(address));
  return isValid ? { proposer, signers, validators } : undefined;
}

function qbftValidators(header: Header): BlockValidators | undefined {
  const fields = decodeList(header.extraData) ?? [];
  const [, set, , , seals] = fields;
  if (!isList(set) || !isList(seals)) return undefined;
  const digest = hashWith(header, encodeList([...fields.slice(0, 4), []]));
  const signers = seals.map((seal) => signerOf(digest, seal));
  return committedBy(set, toHex(header.miner), signers);
}

function ibftValidators(header: Header, hash: Uint8Array): BlockValidators | undefined {
  const [set, seal, seals] = decodeList(header.extraData.subarray(vanityLength)) ?? [];
  if (!isList(set) || seal === undefined || !isList(seals)) return undefined;
  const unsealed = Buffer.concat([header.extraData.subarray(0, vanityLength), encodeList([set, new Uint8Array(), []])]);
  const proposer = signerOf(keccak_256(hashWith(header, unsealed)), seal);
  const digest = keccak_256(Buffer.concat([hash, Uint8Array.of(ibftCommitCode)]));
  const signers = seals.map((one) => signerOf(digest, one));
  return committedBy(set, proposer, signers);
}

const isZero = (value: Uint8Array): boolean => value.every((byte) => byte === 0);

const isCliqueBlock = (header: Header, hash: Uint8Array): boolean =>
  header.extraData.length >= vanityLength + sealLength &&
  ["0x01", "0x02"].includes(toHex(header.difficulty)) &&
  toHex(hashWith(header, header.extraData)) === toHex(hash);

const sealerOf = (header: Header): string =>
  signerOf(hashWith(header, header.extraData.subarray(0, -sealLength)), header.extraData.subarray(-sealLength));

/** @param known The proposers of earlier blocks */
function cliqueValidators(
  header: Header,
  hash: Uint8Array,
  known: Set<string>,
  signers: CliqueSigners,
): BlockValidators {
  if (!isCliqueBlock(header, hash)) return {};
  const proposer = sealerOf(header);
  const validators = signers.after(toHex(header.parentHash));
  // Clique sets `miner` only to vote. Parlia always sets it, and signs other data.
  if (isZero(header.miner)) known.add(proposer);
  if (validators?.includes(proposer)) return { proposer, validators };
  return known.has(proposer) ? { proposer } : {};
}

function cliqueStepOf(block: unknown): CliqueStep | undefined {
  const { header, hash } = parseBlock(block);
  const height = Number(Object(block).number);
  if (header === undefined || hash === undefined || (height > 0 && !isCliqueBlock(header, hash))) return undefined;
  const step = { hash: toHex(hash), parent: toHex(header.parentHash), height };
  const list = header.extraData.subarray(vanityLength, -sealLength);
  if (height === 0 || list.length > 0) return { ...step, checkpoint: listedSigners(list, height) };
  if (isZero(header.miner)) return step;
  return { ...step, vote: { voter: sealerOf(header), candidate: toHex(header.miner), adds: !isZero(header.nonce) } };
}

/** Returns no signers for the list of another algorithm, such as one with weights. Only a genesis may be unsorted. */
function listedSigners(list: Uint8Array, height: number): string[] {
  if (list.length % addressLength !== 0) return [];
  const listed = Array.from({ length: list.length / addressLength }, (_, index) =>
    toHex(list.subarray(index * addressLength, (index + 1) * addressLength)),
  );
  const sorted = [...new Set(listed)].sort();
  return height === 0 || sorted.join() === listed.join() ? sorted : [];
}
