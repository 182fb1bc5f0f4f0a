import { mkdtemp, readFile, rm, writeFile } from "node:fs/promises";
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import * as dagCbor from "@ipld/dag-cbor";
import { id as keccakOf } from "ethers";
import fc from "fast-check";
import { base36 } from "multiformats/bases/base36";
import { CID } from "multiformats/cid";
import { sha256 } from "multiformats/hashes/sha2";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { anchorBatch } from "../../../../nodes/cas/anchoring.ts";
import { encodeCborBlock } from "../../../../nodes/cas/blocks.ts";
import { AnchorChainClient, transactionCid } from "../../../../nodes/cas/chain.ts";
import { merkleTree } from "../../../../nodes/cas/merkle.ts";
import { AnchorQueue } from "../../../../nodes/cas/queue.ts";
import { createAnchorApp } from "../../../../nodes/cas/server.ts";
import { genesisCidOf } from "../../../../nodes/cas/stream-id.ts";
import { encodeCar } from "../../../../nodes/shared/car.ts";

/** Returns a CID with the dag-jose codec, like the CID of a signed event. */
const tip = async (number: number): Promise<CID> =>
  CID.createV1(0x85, await sha256.digest(new TextEncoder().encode(`tip ${number}`)));
const tips = async (count: number): Promise<CID[]> =>
  await Promise.all(Array.from({ length: count }, (_, n) => tip(n)));
const streamOf = (cid: CID): string => base36.encode(Uint8Array.from([0xce, 0x01, 0x03, ...cid.bytes]));

/** Parses the roots and blocks of a CAR file, independently of the encoder under test. */
function readCar(bytes: Uint8Array): { readonly roots: readonly CID[]; readonly blocks: ReadonlyMap<string, unknown> } {
  const sections: Uint8Array[] = [];
  for (let at = 0; at < bytes.length;) {
    let size = 0;
    for (let shift = 0, more = true; more; shift += 7) {
      const byte = bytes[at++] ?? 0;
      size += (byte & 0x7f) << shift;
      more = byte >= 0x80;
    }
    sections.push(bytes.subarray(at, at + size));
    at += size;
  }
  const [header, ...rest] = sections;
  const { roots } = dagCbor.decode<{ readonly roots: CID[] }>(header ?? new Uint8Array());
  const blocks = rest.map((section): [string, unknown] => {
    const [cid, data] = CID.decodeFirst(section);
    return [cid.toString(), dagCbor.decode(data)];
  });
  return { roots, blocks: new Map(blocks) };
}

describe("merkleTree", () => {
  test("returns a dag-cbor root and, for each leaf, a witness whose path and blocks lead from the root to that leaf", async () => {
    await fc.assert(
      fc.asyncProperty(fc.integer({ min: 1, max: 70 }), async (count) => {
        const leaves = await tips(count);
        const { root, witnesses } = await merkleTree(leaves);
        expect(root.code).toBe(dagCbor.code);
        for (const [index, { path, blocks }] of witnesses.entries()) {
          const byCid = new Map(blocks.map(({ cid, bytes }) => [cid.toString(), dagCbor.decode<CID[]>(bytes)]));
          const end = path.split("/").reduce((at, side) => byCid.get(at.toString())?.[Number(side)] ?? root, root);
          expect(end.toString()).toBe(leaves[index]?.toString());
        }
      }),
      { numRuns: 30 },
    );
  });

  test("rejects an empty list of leaves", async () => {
    await expect(merkleTree([])).rejects.toThrow("at least one leaf");
  });
});

test("an encoded CAR file decodes to the same root and blocks", async () => {
  const blocks = [await encodeCborBlock({ a: "x".repeat(300) }), await encodeCborBlock([1, 2])];
  const { roots, blocks: read } = readCar(encodeCar(blocks));
  expect(roots.map(String)).toEqual([String(blocks[0]?.cid)]);
  expect([...read.values()]).toEqual([{ a: "x".repeat(300) }, [1, 2]]);
});

test("genesisCidOf extracts the CID of the first event from a StreamID, and rejects other strings", async () => {
  const cid = await tip(1);
  expect(genesisCidOf(streamOf(cid)).toString()).toBe(cid.toString());
  // This StreamID comes from the js-ceramic documentation.
  expect(genesisCidOf("k2t6wyfsu4pg0t2n4j8ms3s33xsgqjhtto04mvq8w5a2v5xo48idyz38l7ydki").version).toBe(1);
  expect(() => genesisCidOf(base36.encode(Uint8Array.from([1, 2, 3])))).toThrow("is no StreamID");
});

describe("AnchorQueue", () => {
  let folder: string;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-cas-"));
  });
  afterEach(() => rm(folder, { recursive: true, force: true }));

  test("keeps requests and their outcomes across a restart, and discards a partially written record", async () => {
    const queue = await AnchorQueue.open(folder);
    await Promise.all(["a", "b", "c", "a"].map((cid) => queue.add("stream", cid)));
    await queue.write([
      { kind: "anchored", cid: "a", atMs: 5, anchorCid: "x", witness: "w" },
      { kind: "replaced", cid: "b", atMs: 5 },
    ]);
    await queue.close();
    const file = join(folder, "requests.jsonl");
    await writeFile(file, `${await readFile(file, "utf8")}{"kind":"request","cid":"d`);

    const reopened = await AnchorQueue.open(folder);
    expect(reopened.pending().map(({ cid }) => cid)).toEqual(["c"]);
    expect(reopened.get("a")?.end).toMatchObject({ kind: "anchored", anchorCid: "x", witness: "w" });
    expect(reopened.get("b")?.end).toMatchObject({ kind: "replaced" });
    expect(reopened.get("d")).toBeUndefined();
    await reopened.add("stream", "e");
    await reopened.close();
    const third = await AnchorQueue.open(folder);
    expect(third.pending().map(({ cid }) => cid)).toEqual(["c", "e"]);
    await third.close();
  });
});

/** A fake chain that confirms every transaction immediately, unless `down` is set. */
class FakeChain {
  readonly sent: Record<string, string>[] = [];
  down = false;
  readonly #server: Server = createServer((request, response) => {
    let body = "";
    request.on("data", (text) => {
      body += text;
    });
    request.on("end", () => {
      const { method, params } = JSON.parse(body) as { readonly method: string; readonly params: never[] };
      response.end(
        JSON.stringify(this.down ? { error: { message: "down" } } : { result: this.#answer(method, params) }),
      );
    });
  });

  #answer(method: string, params: readonly never[]): unknown {
    if (method === "eth_chainId") return "0x539";
    if (method === "eth_accounts") return ["0x01"];
    if (method === "eth_getTransactionReceipt") return { status: "0x1", blockNumber: "0x2" };
    this.sent.push(params[0] as unknown as Record<string, string>);
    return `0x${"ab".repeat(32)}`;
  }

  async start(): Promise<AnchorChainClient> {
    await new Promise<void>((resolve) => this.#server.listen(0, "127.0.0.1", resolve));
    return new AnchorChainClient(`http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`);
  }

  stop(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}

describe("the stub anchor service", () => {
  let folder: string;
  let queue: AnchorQueue;
  let fake: FakeChain;
  let chain: AnchorChainClient;
  beforeEach(async () => {
    folder = await mkdtemp(join(tmpdir(), "orrery-cas-"));
    queue = await AnchorQueue.open(folder);
    fake = new FakeChain();
    chain = await fake.start();
  });
  afterEach(async () => {
    fake.stop();
    await queue.close();
    await rm(folder, { recursive: true, force: true });
  });
  const call = async (path: string, body?: object) => {
    const init = body === undefined ? {} : { method: "POST", body: JSON.stringify(body) };
    const response = await createAnchorApp(queue, chain).request(path, init);
    return { status: response.status, body: (await response.json()) as Record<string, never> };
  };
  const requestAnchor = async (cid: CID, stream: string) =>
    await call("/api/v0/requests", { streamId: stream, cid: cid.toString(), timestamp: "2026-01-01T00:00:00Z" });

  test("anchors a batch of requests in one transaction, and returns a witness that proves each request", async () => {
    const requested = await tips(3);
    for (const cid of requested)
      expect(await requestAnchor(cid, streamOf(cid))).toMatchObject({ status: 201, body: { status: "PENDING" } });
    await anchorBatch(queue, chain, 10);
    expect(fake.sent).toHaveLength(1);

    for (const cid of requested) {
      const { body } = await call(`/api/v0/requests/${cid}`);
      expect(body).toMatchObject({ status: "COMPLETED", cid: cid.toString(), streamId: streamOf(cid) });
      const { roots, blocks } = readCar(Buffer.from(String(body.witnessCar), "base64"));
      const anchor = blocks.get(String(roots[0])) as { id: CID; prev: CID; proof: CID; path: string };
      expect(String(roots[0])).toBe((body.anchorCommit as unknown as { cid: string }).cid);
      expect([String(anchor.id), String(anchor.prev)]).toEqual([String(cid), String(cid)]);
      const proof = blocks.get(String(anchor.proof)) as { chainId: string; root: CID; txHash: CID; txType: string };
      expect(proof).toMatchObject({ chainId: "eip155:1337", txType: "f(bytes32)" });
      expect(String(proof.txHash)).toBe(String(transactionCid(`0x${"ab".repeat(32)}`)));
      const callData = `${keccakOf("anchorDagCbor(bytes32)").slice(0, 10)}${Buffer.from(proof.root.multihash.digest).toString("hex")}`;
      expect(fake.sent[0]?.data).toBe(callData);
      const leaf = anchor.path
        .split("/")
        .reduce((at, side) => (blocks.get(String(at)) as CID[])[Number(side)] as CID, proof.root);
      expect(String(leaf)).toBe(String(cid));
    }
  });

  test("anchors only the newest tip of a stream, and marks older tips as replaced", async () => {
    const [first, second] = await tips(2);
    const stream = streamOf(first as CID);
    await requestAnchor(first as CID, stream);
    await requestAnchor(second as CID, stream);
    await anchorBatch(queue, chain, 10);
    expect((await call(`/api/v0/requests/${first}`)).body.status).toBe("REPLACED");
    expect((await call(`/api/v0/requests/${second}`)).body.status).toBe("COMPLETED");
  });

  test("keeps a request pending while the chain is down, and anchors it in the next batch", async () => {
    const [cid] = await tips(1);
    await requestAnchor(cid as CID, streamOf(cid as CID));
    fake.down = true;
    await expect(anchorBatch(queue, chain, 10)).rejects.toThrow("down");
    expect((await call(`/api/v0/requests/${cid}`)).body.status).toBe("PENDING");
    fake.down = false;
    await anchorBatch(queue, chain, 10);
    expect((await call(`/api/v0/requests/${cid}`)).body.status).toBe("COMPLETED");
  });

  test("anchors a tip only once if it is requested repeatedly", async () => {
    const [cid] = await tips(1);
    await Promise.all([
      requestAnchor(cid as CID, streamOf(cid as CID)),
      requestAnchor(cid as CID, streamOf(cid as CID)),
    ]);
    await anchorBatch(queue, chain, 10);
    await requestAnchor(cid as CID, streamOf(cid as CID));
    await anchorBatch(queue, chain, 10);
    expect(fake.sent).toHaveLength(1);
  });

  test("reports its chain ID, and rejects malformed and unknown requests", async () => {
    expect((await call("/api/v0/service-info/supported_chains")).body).toEqual({ supportedChains: ["eip155:1337"] });
    expect(await call("/api/v0/requests", { cid: "x" })).toMatchObject({ status: 400 });
    expect(await call("/api/v0/requests", { streamId: "kx", cid: "x" })).toMatchObject({
      status: 400,
      body: { error: expect.stringContaining("cannot be read") },
    });
    expect(await call("/api/v0/requests/unknown")).toMatchObject({ status: 404 });
  });
});
