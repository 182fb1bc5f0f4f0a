import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import fc from "fast-check";
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import type { RunSpec } from "../../../../schema/run/spec.ts";
import { checkAnchors, sampleOf, sampleSize } from "../../../../workloads/ceramic/anchors.ts";
import { connect } from "../../../../workloads/ceramic/connector.ts";
import { measureMemberRate } from "../../../../workloads/ceramic/member-rate.ts";
import { CeramicPeer } from "../../../../workloads/ceramic/peer.ts";
import { parseEventCount, storedEvents } from "../../../../workloads/ceramic/recon.ts";
import type { Connector } from "../../../../workloads/core/connector.ts";
import { seededRandom } from "../../../../workloads/core/random.ts";
import { StubCeramicNetwork } from "../../../support/stubs/stub-ceramic.ts";

let network: StubCeramicNetwork;
const neverAborted = new AbortController().signal;

beforeEach(async () => {
  network = await new StubCeramicNetwork(2).listen();
});

afterEach(() => network.stop());

async function connectWorker(
  run: string,
  parameters: object = {},
  worker = 0,
  operation = "create",
): Promise<Connector> {
  const credentials = await mkdtemp(join(tmpdir(), "orrery-ceramic-"));
  onTestFinished(() => rm(credentials, { recursive: true }));
  await writeFile(join(credentials, "admin-seed"), "07".repeat(32));
  const spec = {
    run,
    seed: 1,
    operations: { [operation]: 1 },
    parameters: { authors: 2, documents: 0, shapes: ["small"], ...parameters },
    endpoints: network.peers.map(({ endpoint }) => endpoint),
  } as unknown as RunSpec;
  const connector = await connect(spec, { worker, credentials });
  onTestFinished(() => connector.close());
  return connector;
}

async function create(connector: Connector, count: number): Promise<string[]> {
  const keys: string[] = [];
  for (let sequence = 0; sequence < count; sequence += 1) {
    const context = { sequence, random: seededRandom(sequence), headers: {}, remainingMs: () => 20_000 };
    const outcome = await connector.operations.create?.(context);
    expect(outcome?.ok).toBe(true);
    keys.push(outcome?.write?.key ?? "");
  }
  return keys;
}

const span = { fromMs: 0, toMs: 50, begun: Promise.resolve() };

describe("the member_rate metric", () => {
  test("counts only the documents of the current run", async () => {
    const earlier = await connectWorker("r1");
    const current = await connectWorker("r2");
    const rateWhileWriting = async (writer: Connector) => {
      network.countRequests = 0;
      const writeDocuments = async () => {
        while (network.countRequests < network.peers.length) await sleep(1);
        await create(writer, 2);
      };
      return (await current.measureDuring?.({ ...span, ended: writeDocuments() }))?.member_rate;
    };
    expect(await rateWhileWriting(earlier)).toEqual({ members: { 0: 0, 1: 0 } });
    expect(await rateWhileWriting(current)).not.toEqual({ members: { 0: 0, 1: 0 } });
  });

  test("is measured by the first worker if models are shared, and by every worker if each author has a model", async () => {
    expect((await connectWorker("r1", {}, 1)).measureDuring).toBeUndefined();
    expect((await connectWorker("r1", { model: "author" }, 1)).measureDuring).toBeDefined();
  });

  test("is not measured if the workload only updates documents", async () => {
    expect((await connectWorker("r1", { documents: 1 }, 0, "update")).measureDuring).toBeUndefined();
  });

  test("has a value only if every member reports its count both before and after the measure phase", async () => {
    vi.useFakeTimers({ toFake: ["performance"] });
    onTestFinished(() => void vi.useRealTimers());
    const endpoints = network.peers.map((peer) => peer.endpoint);
    const measure = async (failingOrdinal?: number) => {
      let calls = 0;
      const count = async ({ ordinal }: { ordinal: number }): Promise<number> => {
        calls += 1;
        if (ordinal === failingOrdinal && calls > endpoints.length) throw new Error("gone");
        return calls > endpoints.length ? 25 : 5;
      };
      return await measureMemberRate(count, endpoints, {
        ...span,
        ended: vi.advanceTimersByTimeAsync(50).then(() => undefined),
      });
    };
    const sinceMs = performance.now();
    const { member_rate } = (await measure()) as { member_rate: { members: Record<string, number> } };
    const tookMs = performance.now() - sinceMs; // This is at least the time between the two counts.
    expect(Object.keys(member_rate.members)).toEqual(["0", "1"]);
    for (const rate of Object.values(member_rate.members)) {
      expect(rate).toBeGreaterThanOrEqual(20_000 / tookMs);
      expect(rate).toBeLessThan(Number.POSITIVE_INFINITY);
    }
    const problem = `${endpoints[1]?.pod} did not report how many events it held after the measure phase`;
    expect(await measure(1)).toEqual({ member_rate: { problem } });
  });

  test("reads the event counter of ceramic-one under either its new or its old metric name", async () => {
    const name = "ceramic_one_store_key_value_insert_count_total";
    expect(parseEventCount(`# TYPE ${name} counter\n${name} 12\nother 3\n`)).toBe(12);
    expect(parseEventCount(`${name}{a="b"} 2\n${name}{a="c"} 5\n`)).toBe(7);
    expect(parseEventCount("ceramic_store_key_value_insert_count_total 4\n")).toBe(4);
    expect(() => parseEventCount("up 1\n")).toThrow(/there is no ceramic_one_store/);
    await expect(storedEvents({ group: "g", ordinal: 0, pod: "p", url: "http://127.0.0.1:1" })).rejects.toThrow(
      /metrics endpoint for p/,
    );
  });
});

describe("the anchor check", () => {
  test("uses a sample that is large enough to estimate a ratio within 2 % at 99 % confidence", () => {
    expect([1, 100, 10_000, 1_000_000].map(sampleSize)).toEqual([1, 98, 2_932, 4_131]);
    expect(sampleSize(0)).toBe(0);
    fc.assert(
      fc.property(fc.array(fc.integer(), { maxLength: 50 }), fc.nat(60), fc.nat(), (values, size, seed) => {
        const list = values.map((value, index) => `${index} ${value}`);
        const sample = sampleOf(list, size, seededRandom(seed));
        expect(new Set(sample).size).toBe(Math.min(size, list.length));
        expect(sample.every((item) => list.includes(item))).toBe(true);
        expect(sampleOf(list, size, seededRandom(seed))).toEqual(sample);
      }),
    );
  });

  test("counts anchored, pending, failed, unrequested and unreadable documents separately", async () => {
    const keys = await create(await connectWorker("r1", { anchors: { wait: 0 } }), 8);
    const status = ["ANCHORED", "ANCHORED", "FAILED", "PENDING", "PROCESSING", "NOT_REQUESTED", "ANCHORED", "ANCHORED"];
    keys.forEach((key, index) => {
      const stream = network.streams.get(key);
      expect(stream).toBeDefined();
      Object.assign(stream ?? {}, { anchorStatus: status[index] });
    });
    network.peer(1).missing.add(keys[7] ?? "");
    const peers = network.peers.map(({ endpoint }) => new CeramicPeer(endpoint));
    onTestFinished(async () => {
      await Promise.all(peers.map((peer) => peer.close()));
    });
    const created = keys.map((id) => ({ id, peer: peers[network.streams.get(id)?.creator ?? -1] ?? expect.fail() }));
    expect(await checkAnchors(created, peers, { waitMs: 0, seed: 1, stop: neverAborted })).toEqual({
      created: 8,
      sampled: 8,
      unread: 1,
      anchored: 3,
      pending: 2,
      failed: 1,
      notRequested: 1,
    });
  });

  test("queries the peer that created each document, because other peers do not know about failed anchors", async () => {
    const connector = await connectWorker("r1", { anchors: { wait: 0 } });
    const streams = (await create(connector, 8)).map((key) => network.streams.get(key) ?? expect.fail());
    expect(new Set(streams.map(({ creator }) => creator)).size).toBe(2);
    for (const stream of streams) stream.anchorStatus = "FAILED";
    expect(await connector.measureAfter?.(neverAborted, async () => [])).toMatchObject({ bad_anchors: { value: 8 } });
  });

  test("stops waiting as soon as no anchor is pending", async () => {
    const connector = await connectWorker("r1", { anchors: { wait: 3_600 } });
    const keys = await create(connector, 3);
    for (const key of keys) Object.assign(network.streams.get(key) ?? {}, { anchorStatus: "ANCHORED" });
    expect(await connector.measureAfter?.(neverAborted, async () => [])).toMatchObject({
      bad_anchors: { value: 0 },
      anchored_ratio: { part: 3, of: 3 },
    });
  });

  test("runs only if the anchors parameter is set", async () => {
    expect((await connectWorker("r1")).measureAfter).toBeUndefined();
    const connector = await connectWorker("r1", { anchors: { wait: 0 } });
    await create(connector, 3);
    expect(await connector.measureAfter?.(neverAborted, async () => [])).toMatchObject({
      anchored_ratio: { part: 0, of: 3 },
    });
  });
});
