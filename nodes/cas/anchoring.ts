import { setTimeout as sleep } from "node:timers/promises";
import { CID } from "multiformats/cid";
import { messageOf } from "../../schema/errors.ts";
import { type Block, encodeCar } from "../shared/car.ts";
import { log } from "../shared/log.ts";
import { encodeCborBlock } from "./blocks.ts";
import { type AnchorChainClient, transactionCid } from "./chain.ts";
import { merkleTree, type Witness } from "./merkle.ts";
import type { AnchorQueue, AnchorRequest } from "./queue.ts";
import { genesisCidOf } from "./stream-id.ts";

const retryMs = 1_000;

/**
 * Anchors pending requests in batches until the signal aborts. Failed batches are retried.
 *
 * @param lingerMs How long to wait for more requests before a batch is closed
 */
export async function anchorAll(
  queue: AnchorQueue,
  chain: AnchorChainClient,
  lingerMs: number,
  signal: AbortSignal,
): Promise<void> {
  while (!signal.aborted) {
    try {
      if (queue.pending().length === 0) await sleep(100, undefined, { signal });
      else {
        await sleep(lingerMs, undefined, { signal });
        await anchorBatch(queue, chain);
      }
    } catch (error) {
      if (signal.aborted) return;
      log("error", "a batch was not anchored; it is tried again", { problem: messageOf(error) });
      await sleep(retryMs, undefined, { signal }).catch(() => undefined); // An abort ends the loop.
    }
  }
}

/**
 * Anchors the oldest requests in one transaction. If a stream has several pending tips, only the newest is anchored,
 * and the others are marked as replaced. After a crash between the transaction and the queue update, the requests are
 * anchored again, which is harmless.
 *
 * @param batchSize The maximum number of requests per transaction
 */
export async function anchorBatch(queue: AnchorQueue, chain: AnchorChainClient, batchSize = 1_024): Promise<void> {
  const batch = queue.pending().slice(0, batchSize);
  const newest = [...new Map(batch.map((request) => [request.streamId, request])).values()];
  if (newest.length === 0) return;
  const tree = await merkleTree(newest.map(({ cid }) => CID.parse(cid)));
  const chainId = await chain.id();
  const { txHash, blockNumber } = await chain.anchor(tree.root);
  const proof = await encodeCborBlock({
    chainId,
    root: tree.root,
    txHash: transactionCid(txHash),
    txType: "f(bytes32)",
  });
  const atMs = Date.now();
  const anchored = await Promise.all(
    newest.map(async (request, index) => {
      const witness = tree.witnesses[index] ?? { path: "", blocks: [] };
      return { kind: "anchored" as const, cid: request.cid, atMs, ...(await anchorOf(request, proof, witness)) };
    }),
  );
  const replaced = batch
    .filter((request) => !newest.includes(request))
    .map(({ cid }) => ({ kind: "replaced" as const, cid, atMs }));
  await queue.write([...anchored, ...replaced]);
  log("info", "anchored", { requests: anchored.length, replaced: replaced.length, txHash, blockNumber });
}

async function anchorOf({ cid, streamId }: AnchorRequest, proof: Block, { path, blocks }: Witness) {
  const anchor = await encodeCborBlock({ id: genesisCidOf(streamId), prev: CID.parse(cid), proof: proof.cid, path });
  const car = encodeCar([anchor, proof, ...blocks]);
  return { anchorCid: anchor.cid.toString(), witness: Buffer.from(car).toString("base64").replace(/=+$/, "") };
}
