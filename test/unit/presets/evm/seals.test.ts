import {
  concat,
  encodeRlp,
  keccak256,
  type RlpStructuredDataish,
  SigningKey,
  toBeArray,
  Wallet,
  ZeroAddress,
  ZeroHash,
} from "ethers";
import fc from "fast-check";
import { expect, test } from "vitest";
import { evmRequests } from "../../../../presets/evm/requests.ts";
import { decodeList, encodeList, type RlpItem } from "../../../../presets/evm/rlp.ts";
import { createSealReader } from "../../../../presets/evm/seals.ts";
import { toHex } from "../../../../presets/evm/transaction.ts";
import { compileBlockReader } from "../../../../workloads/custom/blocks.ts";
import type { RequestCompiler } from "../../../../workloads/custom/single-request.ts";

// The headers are encoded and signed with ethers. The suite `quorum` reads the blocks of real nodes.
const keys = [1, 2, 3, 4].map((number) => new SigningKey(`0x${String(number).padStart(64, "0")}`));
const addresses = keys.map((key) => new Wallet(key).address.toLowerCase());
const vanity = ZeroHash;

const headerWith = (fields: { extraData: string; miner?: string; baseFeePerGas?: string }) => ({
  parentHash: keccak256("0x01"),
  sha3Uncles: keccak256("0xc0"),
  miner: ZeroAddress,
  stateRoot: keccak256("0x02"),
  transactionsRoot: keccak256("0x03"),
  receiptsRoot: keccak256("0x04"),
  logsBloom: `0x${"00".repeat(256)}`,
  difficulty: "0x1",
  number: "0x1a",
  gasLimit: "0x1c9c380",
  gasUsed: "0x0",
  timestamp: "0x6553f100",
  ...fields,
  mixHash: ZeroHash,
  nonce: "0x0000000000000000",
});
type Header = ReturnType<typeof headerWith>;

function hashOf({ baseFeePerGas, ...header }: Header): string {
  const fields = [...Object.values(header), ...(baseFeePerGas === undefined ? [] : [baseFeePerGas])];
  const isNumber = (index: number) => (index >= 7 && index <= 11) || index === 15;
  return keccak256(encodeRlp(fields.map((field, index) => (isNumber(index) ? toBeArray(field) : field))));
}

function seal(digest: string, validator: number): string {
  const { r, s, yParity } = keys[validator]?.sign(digest) ?? expect.fail();
  return concat([r, s, Uint8Array.of(yParity)]);
}

function cliqueBlock(signer: number, fields: { miner?: string; baseFeePerGas?: string } = {}) {
  const extraData = concat([vanity, seal(hashOf(headerWith({ ...fields, extraData: vanity })), signer)]);
  const header = headerWith({ ...fields, extraData });
  return { ...header, hash: hashOf(header) };
}

test.each([{}, { baseFeePerGas: "0x7" }])("recovers the signer of a Clique block with %o", (fields) => {
  expect(createSealReader()(cliqueBlock(2, fields))).toEqual({ proposer: addresses[2] });
});

test("a block with a miner counts only if its signer is known, because other algorithms sign other data", () => {
  const read = createSealReader();
  const vote = cliqueBlock(1, { miner: addresses[3] as string });
  expect([read(vote), read(cliqueBlock(1)), read(vote)]).toEqual([{}, ...Array(2).fill({ proposer: addresses[1] })]);
});

test("recovers the proposer and the signers of a QBFT block from a later round", () => {
  const extraOf = (seals: string[]) => encodeRlp([vanity, addresses, [], "0x02", seals]);
  const miner = addresses[1] as string;
  const digest = hashOf(headerWith({ miner, extraData: extraOf([]) }));
  const block = {
    ...headerWith({ miner, extraData: extraOf([0, 1, 3].map((one) => seal(digest, one))) }),
    hash: ZeroHash,
  };
  expect(createSealReader()(block)).toEqual({
    proposer: miner,
    signers: addresses.toSpliced(2, 1),
    validators: addresses,
  });
});

test("recovers the proposer and the signers of an IBFT block", () => {
  const headerOf = (own: string, seals: string[]) =>
    headerWith({ extraData: concat([vanity, encodeRlp([addresses, own, seals])]) });
  const own = seal(keccak256(hashOf(headerOf("0x", []))), 3);
  const hash = hashOf(headerOf(own, []));
  const seals = [0, 1, 2].map((one) => seal(keccak256(concat([hash, "0x02"])), one));
  const expected = { proposer: addresses[3], signers: addresses.slice(0, 3), validators: addresses };
  expect(createSealReader()({ ...headerOf(own, seals), hash })).toEqual(expected);
});

test.each([
  ["a proof-of-stake block", { ...cliqueBlock(0), difficulty: "0x0" }],
  ["a header with fields that are not hashed here", { ...cliqueBlock(0), hash: ZeroHash }],
  ["a genesis block", { ...cliqueBlock(0), extraData: `0x${"00".repeat(97)}` }],
  ["an incomplete block", { hash: ZeroHash }],
  ["no block", null],
])("names no validator for %s", (_, block) => {
  expect(createSealReader()(block)).toEqual({});
});

test("RLP lists are encoded as ethers encodes them, and decoded again", () => {
  const bytes = fc.uint8Array({ maxLength: 80, size: "max" });
  const lists = fc.array(fc.oneof(bytes, fc.array(bytes, { maxLength: 5 })), { maxLength: 6 });
  const asHex = (item: RlpItem): RlpStructuredDataish => (item instanceof Uint8Array ? toHex(item) : item.map(asHex));
  fc.assert(
    fc.property(lists, (list) => {
      const encoded = encodeList(list);
      expect(toHex(encoded)).toBe(encodeRlp(list));
      expect(decodeList(encoded)?.map(asHex)).toEqual(list.map(asHex));
      expect(decodeList(encoded.subarray(0, -1))).toBeUndefined();
    }),
    { seed: 1 },
  );
});

type Sealing = { by: number; adds?: number; drops?: number; lists?: number[] };

/** Returns the validators of the last block of a Clique chain whose genesis names the first three keys. */
async function signersAfter(sealings: Sealing[], { reads = 1, prunedBelow = 0 } = {}) {
  const chain: (Header & { hash: string })[] = [];
  const all: Sealing[] = [{ by: 0, lists: [0, 1, 2] }, ...sealings, { by: 0 }];
  for (const [height, { by, adds, drops, lists = [] }] of all.entries()) {
    const extraData = concat([vanity, ...addresses.filter((_, key) => lists.includes(key)).sort()]);
    const header = {
      ...headerWith({ extraData, miner: addresses[adds ?? drops ?? -1] ?? ZeroAddress }),
      parentHash: chain.at(-1)?.hash ?? ZeroHash,
      number: `0x${height.toString(16)}`,
      ...(adds !== undefined && { nonce: "0xffffffffffffffff" }),
    };
    header.extraData = concat([extraData, height === 0 ? new Uint8Array(65) : seal(hashOf(header), by)]);
    chain.push({ ...header, hash: hashOf(header) });
  }
  const respond: RequestCompiler =
    () =>
    async (_, { height = 0 }) => {
      const result = height < prunedBelow ? null : { ...chain[height], transactions: [] };
      return { kind: "answer", status: 200, body: JSON.stringify({ jsonrpc: "2.0", id: 1, result }) };
    };
  const reader = compileBlockReader({ ...evmRequests(), final: "head" }, respond, createSealReader());
  const readHead = () => reader.block({ pod: "node-0", group: "member", ordinal: 0, url: "" }, chain.length - 1);
  for (let read = 1; read < reads; read += 1) await readHead();
  return (await readHead())
    .validators?.()
    .validators?.map((address) => addresses.indexOf(address))
    .sort();
}

const add = (by: number): Sealing => ({ by, adds: 3 });
const drop = (by: number): Sealing => ({ by, drops: 2 });

test.each<[string, Sealing[], number[]]>([
  ["include one that never seals", [{ by: 1 }], [0, 1, 2]],
  ["grow by a majority", [add(0), add(1)], [0, 1, 2, 3]],
  ["shrink by a majority", [drop(0), drop(1)], [0, 1]],
  ["have one vote each", [add(1), add(1)], [0, 1, 2]],
  ["can withdraw a vote", [add(0), { by: 0, drops: 3 }, add(1)], [0, 1, 2]],
  ["lose their votes when they are dropped", [add(2), drop(0), drop(1), add(1)], [0, 1]],
  ["lose their votes at a checkpoint", [add(0), { by: 2, lists: [0, 1, 2] }, add(1)], [0, 1, 2]],
])("the signers of a Clique chain %s", async (_, sealings, expected) => {
  expect(await signersAfter(sealings)).toEqual(expected);
});

test("the signers are unknown until the headers since a checkpoint have been read", async () => {
  const long = Array(70).fill({ by: 1 });
  expect(await signersAfter(long)).toBeUndefined();
  expect(await signersAfter(long, { reads: 2 })).toEqual([0, 1, 2]);
  expect(await signersAfter([{ by: 1 }], { prunedBelow: 1 })).toBeUndefined();
  expect(await signersAfter([{ by: 1, lists: [0, 1] }], { prunedBelow: 1 })).toEqual([0, 1]);
});
