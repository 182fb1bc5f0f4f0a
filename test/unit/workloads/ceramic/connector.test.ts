import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, onTestFinished, test } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { connect, role } from "../../../../workloads/ceramic/connector.ts";
import { Signer } from "../../../../workloads/ceramic/did.ts";
import { modelDefinition } from "../../../../workloads/ceramic/documents.ts";
import { cborCid, modelGenesis, streamId, streamTypes } from "../../../../workloads/ceramic/streams.ts";
import { WriteOrder } from "../../../../workloads/ceramic/write-order.ts";
import { type Connector, type Outcome, overruled } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { StubCeramicNetwork } from "../../../support/stubs/stub-ceramic.ts";

let network: StubCeramicNetwork;

beforeEach(async () => {
  network = await new StubCeramicNetwork(2).listen();
});

afterEach(() => network.stop());

async function createConnector(operations: RunSpec["operations"], parameters: object, worker = 0): Promise<Connector> {
  const credentials = await mkdtemp(join(tmpdir(), "orrery-ceramic-"));
  onTestFinished(() => rm(credentials, { recursive: true }));
  await writeFile(join(credentials, "admin-seed"), "07".repeat(32));
  const spec = {
    run: "r1",
    seed: 1,
    operations,
    parameters,
    endpoints: network.peers.map(({ endpoint }) => endpoint),
  } as unknown as RunSpec;
  const connector = await connect(spec, { worker, credentials });
  onTestFinished(() => connector.close());
  return connector;
}

/** Performs an operation. The same sequence number produces the same random choices. */
async function perform(connector: Connector, name: string, sequence: number, limitMs = 20_000): Promise<Outcome> {
  const operation = connector.operations[name];
  if (operation === undefined) {
    throw new Error(`no operation ${name}`);
  }
  const endMs = performance.now() + limitMs;
  return await operation({
    sequence,
    random: seededRandom(1, sequence),
    headers: {},
    remainingMs: () => endMs - performance.now(),
  });
}

describe("keys and streams", () => {
  test("a did:key matches the test vector of the specification", () => {
    expect(new Signer(new Uint8Array(32)).did).toBe("did:key:z6MkiTBz1ymuepAQ4HEHYSF1H8quG5GLVVQR3djdX3mDooWp");
  });

  test("a model gets the same stream ID as in js-ceramic 6.11.0", () => {
    const genesis = modelGenesis(new Signer(Buffer.alloc(32, 7)), modelDefinition("m1795283953614", "large"));
    expect(streamId(streamTypes.model, genesis.cid)).toBe(
      "kjzl6hvfrbw6c8rs0rf5az00kf1l2olpctk078ghg621e7b2k8ybzt460xnfo52",
    );
  });
});

describe("setup before the load", () => {
  test("creates the models, indexes them on every peer, and creates documents of each shape for every author", async () => {
    await createConnector({ update: 1 }, { authors: 3, documents: 2 });
    const types = [...network.streams.values()].map(({ type }) => type);
    expect(types.filter((type) => type === streamTypes.model)).toHaveLength(2);
    expect(types.filter((type) => type === streamTypes.document)).toHaveLength(12);
    expect(network.indexed.size).toBe(4);
  });

  test("shares models between workers, or creates models for each author with `model: author`", async () => {
    await createConnector({ create: 1 }, { authors: 2, documents: 0 });
    await createConnector({ create: 1 }, { authors: 2, documents: 0 }, 1);
    expect(network.streams.size).toBe(2);
    await createConnector({ create: 1 }, { authors: 2, documents: 0, model: "author" });
    expect(network.streams.size).toBe(6);
  });

  test.each([
    ["IPFS operations without an RPC endpoint", { ipfs_get: 1 }, {}, /exposes no IPFS RPC endpoint for ceramic-0/],
  ])("rejects %s", async (_, operations, parameters, message) => {
    await expect(createConnector(operations, parameters)).rejects.toThrow(message);
  });

  test("fails without credentials", async () => {
    const spec = { run: "r", seed: 1, operations: { create: 1 }, parameters: {}, endpoints: [] } as unknown as RunSpec;
    await expect(connect(spec, { worker: 0 })).rejects.toThrow(/provides no credentials/);
  });
});

describe("operations", () => {
  test("create, update, read and query succeed, and each reported write can be read back", async () => {
    const connector = await createConnector(
      { create: 1, update: 1, read: 1, query: 1 },
      { authors: 2, shapes: ["large"] },
    );
    for (let sequence = 0; sequence < 12; sequence += 1) {
      for (const name of ["create", "update", "read", "query"]) {
        const outcome = await perform(connector, name, sequence);
        expect(outcome, name).toMatchObject({ ok: true, attempts: 1 });
        expect([0, 1]).toContain(outcome.endpoint);
        if (outcome.write !== undefined) {
          expect(outcome.event).toMatch(/^k/);
          expect(await connector.readBack?.(outcome.write.key)).toBe(outcome.write.value);
        }
      }
    }
  });

  test("are sent to the peer whose index matches the worker's, or to the first peer with `peers: first`", async () => {
    const perWorker = await createConnector({ create: 1 }, { documents: 0, peers: "worker" }, 1);
    const first = await createConnector({ create: 1 }, { documents: 0, peers: "first" }, 1);
    expect((await perform(perWorker, "create", 1)).endpoint).toBe(1);
    expect((await perform(first, "create", 2)).endpoint).toBe(0);
  });

  test("run one at a time for each author, and fail with no_author if all authors stay busy until the timeout", async () => {
    const connector = await createConnector({ update: 1 }, { authors: 1, documents: 1 });
    const outcomes = await Promise.all([1, 2, 3, 4, 5].map((sequence) => perform(connector, "update", sequence)));
    expect(outcomes.map(({ ok }) => ok)).toEqual([true, true, true, true, true]);
    const first = perform(connector, "update", 6);
    const second = perform(connector, "update", 7, 0);
    for (const peer of network.peers) peer.held = second;
    expect(await second).toMatchObject({ ok: false, code: "no_author", attempts: 0 });
    expect(await first).toMatchObject({ ok: true });
  });

  test("an update retries once with the latest commit if the stream changed unexpectedly", async () => {
    const connector = await createConnector({ update: 1 }, { authors: 1, shapes: ["small"], documents: 1 });
    const [stream] = [...network.streams.values()].filter(({ type }) => type === streamTypes.document);
    const other = (await perform(connector, "update", 1)).ok && stream?.log.at(-2);
    stream?.log.push(other || stream.genesis); // Simulate a commit from another writer.
    expect(await perform(connector, "update", 2)).toMatchObject({ ok: true, attempts: 2, write: { lingering: true } });
  });

  test("fail with the HTTP status if the peer rejects them, and succeed after the peer recovers", async () => {
    const connector = await createConnector({ update: 1, read: 1 }, { authors: 1, shapes: ["small"] });
    network.peer(0).refusing = true;
    expect(await perform(connector, "update", 1)).toMatchObject({
      ok: false,
      code: "http_500",
      answer: expect.any(String),
      endpoint: 0,
    });
    network.peer(0).refusing = false;
    expect(await perform(connector, "update", 2)).toMatchObject({ ok: true });
  });

  test("a read fails as stale if the peer returns content other than the last write", async () => {
    const connector = await createConnector({ read: 1 }, { authors: 1, shapes: ["small"] });
    for (const stream of network.streams.values()) {
      stream.content = { ...stream.content, red: 300 };
    }
    expect(await perform(connector, "read", 1)).toMatchObject({ ok: false, code: "stale" });
  });

  test("an update that an anchor commit displaced from the log is reported as discarded by conflict resolution, not as lost", async () => {
    const connector = await createConnector({ update: 1 }, { authors: 1, shapes: ["small"] });
    const { write: { key, value } = { key: "", value: "" } } = await perform(connector, "update", 1);
    network.peer(0).refusing = true;
    expect(await perform(connector, "update", 2)).toMatchObject({ ok: false });
    const stream = network.streams.get(key);
    const anchor = cborCid(Buffer.from("an anchor"));
    network.anchors.add(anchor.toString());
    stream?.log.push(anchor);
    expect(await connector.readBack?.(key)).toBe(value); // The rejected update never entered the log.
    stream?.log.splice(-2, 1);
    expect(await connector.readBack?.(key)).toBe(overruled);
  });

  test("a query fails if the index lacks the author's document, even if other documents match", async () => {
    const connector = await createConnector({ query: 1 }, { authors: 2, shapes: ["large"] });
    expect(await perform(connector, "query", 1)).toMatchObject({ ok: true });
    const { endpoint } = await perform(connector, "query", 1);
    const documents = [...network.streams].filter(([, { type }]) => type === streamTypes.document);
    const authorDocument = documents[endpoint]?.[0] ?? "";
    network.peer(endpoint).missing.add(authorDocument);
    expect(await perform(connector, "query", 1)).toMatchObject({ ok: false, code: "wrong_answer" });
  });

  test("produce the same write for the same seed and run", async () => {
    const write = async (): Promise<Outcome> => {
      const connector = await createConnector({ create: 1 }, { documents: 0 });
      return await perform(connector, "create", 5);
    };
    const first = await write();
    expect(first.event).toBeDefined();
    expect(await write()).toEqual(first);
  });

  test("a peer has the role `peer` if it responds, and no role if it is down", async () => {
    const endpoints = network.peers.map(({ endpoint }) => endpoint);
    const expected = endpoints.map(({ pod, ordinal }) => ({ pod, ordinal, role: "peer" }));
    expect(await Promise.all(endpoints.map(role))).toEqual(expected);
    await network.peer(1).stop();
    expect(await Promise.all(endpoints.map(role))).toEqual([expected[0], undefined]);
    await network.peer(1).listen();
  });
});

test("when an event becomes visible, WriteOrder returns it and the stream's earlier writes once, and ignores unknown events", () => {
  const order = new WriteOrder();
  for (const [stream, event] of [
    ["s", "s1"],
    ["s", "s2"],
    ["t", "t1"],
    ["s", "s3"],
  ] as const) {
    order.add(stream, event);
  }
  expect(order.markVisible(0, "s2")).toEqual(["s1", "s2"]);
  expect(order.markVisible(1, "s3")).toEqual(["s1", "s2", "s3"]);
  expect(order.markVisible(0, "s3")).toEqual(["s3"]);
  expect(order.markVisible(0, "s3")).toEqual([]);
  expect(order.markVisible(0, "s1")).toEqual([]);
  expect(order.markVisible(0, "other")).toEqual([]);
});
