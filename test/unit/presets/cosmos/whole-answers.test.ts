import { hash } from "node:crypto";
import { Tx } from "cosmjs-types/cosmos/tx/v1beta1/tx";
import { expect, test } from "vitest";
import { cosmosWholeAnswers } from "../../../../presets/cosmos/whole-answers.ts";
import { RpcError } from "../../../../workloads/core/rpc-error.ts";

const encode = (signatures: Uint8Array[]) =>
  Buffer.from(Tx.encode(Tx.fromPartial({ body: { memo: "text" }, signatures })).finish());
const signed = encode([new Uint8Array(64)]);
const transactions = [Buffer.from("ffffffff", "hex"), signed, encode([])].map((bytes) => bytes.toString("base64"));
const block = { hash: "b", parent: "a", transactions };

test("data that the application injects is not looked up by hash, because it can recur", () => {
  const lookUps = cosmosWholeAnswers.requestsFor(5, block, () => undefined).filter(({ method }) => method === "tx");
  expect(lookUps).toEqual([{ method: "tx", params: { hash: hash("sha256", signed, "base64") } }]);
});

test("injected data whose results differ is named by its hash", async () => {
  expect(await cosmosWholeAnswers.transactionAt?.(block, ["txs_results", 0])).toMatch(/^\w{64} \(no messages\)$/);
});

test.each([
  ["transaction indexing is disabled", "unsupported"],
  ["the TxIndexer.Get method is not supported", "unsupported"],
  ["node is not persisting finalize block responses", "unsupported"],
  ["tx (AB) not found", "absent"],
  ["leveldb: closed", undefined],
])("the error %j means %s", (text, meaning) => {
  expect(cosmosWholeAnswers.meaningOf?.(new RpcError(-32603, "Internal error", text))).toBe(meaning);
});
