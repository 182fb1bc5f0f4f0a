import { join } from "node:path";
import { asyncBufferFromFile, parquetReadObjects } from "hyparquet";
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { ReplicationWatch } from "../../../../checkers/replication/watch.ts";
import type { ReplicationResult } from "../../../../schema/results/run-files.ts";
import { Signer } from "../../../../workloads/ceramic/did.ts";
import { modelDefinition } from "../../../../workloads/ceramic/documents.ts";
import { firstToken, followDocuments } from "../../../../workloads/ceramic/feed.ts";
import { CeramicPeer } from "../../../../workloads/ceramic/peer.ts";
import {
  cborCid,
  commitId,
  documentChange,
  documentGenesis,
  modelGenesis,
  streamId,
  streamTypes,
} from "../../../../workloads/ceramic/streams.ts";
import { WriteOrder } from "../../../../workloads/ceramic/write-order.ts";
import type { Clock } from "../../../../workloads/core/clock.ts";
import type { MemberFeed } from "../../../../workloads/core/connector.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";
import { StubCeramicNetwork } from "../../../support/stubs/stub-ceramic.ts";
import { acknowledged } from "../../../support/stubs/stub-peers.ts";
import { temporaryFolder } from "../../../support/toolchain.ts";

/** A clock that the test sets manually. Scheduled callbacks run after 2 ms of real time. */
class ManualClock implements Clock {
  us = 1_700_000_000_000_000;
  nowUs(): number {
    return this.us;
  }
  schedule(_atUs: number, callback: () => void): () => void {
    const timer = setTimeout(callback, 2);
    return () => clearTimeout(timer);
  }
}

const admin = new Signer(Buffer.alloc(32, 7));
const model = modelGenesis(admin, modelDefinition("m", "small"));
const modelId = streamId(streamTypes.model, model.cid);
const waitOptions = { timeout: 30_000, interval: 2 };

let network: StubCeramicNetwork;
let clock: ManualClock;
let order: WriteOrder;
/** The cursors that the worker has reached in each peer's feed, across reconnections. The index is the peer ordinal. */
let reached: Set<string>[];
let watch: ReplicationWatch;

beforeEach(async () => {
  network = await new StubCeramicNetwork(2).listen();
  clock = new ManualClock();
  network.nowMs = () => clock.us / 1000;
  order = new WriteOrder();
  reached = [new Set(), new Set()];
  const endpoints = network.peers.map(({ endpoint }) => endpoint);
  const first = firstToken(clock.us / 1000);
  const observe = (feed: MemberFeed, signal: AbortSignal) => followDocuments(trackCursors(feed), order, first, signal);
  const plan = { endpoints, deadlineMs: 10_000, timeoutMs: 1_000, worker: 0 };
  const neverAborted = new AbortController().signal;
  watch = new ReplicationWatch(plan, observe, clock, neverAborted);
  await waitForFeed(0);
  await waitForFeed(1);
  clock.us += 5_000_000;
});

afterEach(() => network.stop());

function trackCursors(feed: MemberFeed): MemberFeed {
  return {
    endpoint: feed.endpoint,
    get cursor() {
      return feed.cursor;
    },
    delivered: (deliver) =>
      feed.delivered((delivery) =>
        deliver({
          ...delivery,
          reached: (cursor) => {
            delivery.reached(cursor);
            reached[feed.endpoint.ordinal]?.add(cursor);
          },
        }),
      ),
  };
}

const waitForFeed = (ordinal: number): Promise<void> =>
  vi.waitFor(() => expect(network.peer(ordinal).openFeeds).toBe(1), waitOptions);

/** Creates a document on the first peer without publishing it to any feed. */
async function createDocument(
  index: number,
): Promise<{ id: string; event: string; genesis: ReturnType<typeof documentGenesis> }> {
  const genesis = documentGenesis(admin, modelId, { red: 1 }, Buffer.from(`document-${index}`));
  const id = streamId(streamTypes.document, genesis.cid);
  const event = commitId(streamTypes.document, genesis.cid, genesis.cid);
  order.add(id, event);
  const peer = new CeramicPeer(network.peer(0).endpoint);
  expect(await peer.create(streamTypes.document, genesis, { limitMs: 20_000 })).toMatchObject({ ok: true });
  await peer.close();
  return { id, event, genesis };
}

async function stopAndRead(): Promise<{ result: ReplicationResult; rows: Row[] }> {
  const folder = await temporaryFolder();
  const file = join(folder, "replication.parquet");
  const replication = await watch.stop();
  await watch.write(file);
  return {
    result: replication,
    rows: (await parquetReadObjects({ file: await asyncBufferFromFile(file) })) as unknown as Row[],
  };
}

interface Row {
  readonly event: string;
  readonly member: number;
  readonly accepted_us: bigint;
  readonly seen_us: bigint | null;
  readonly state: string;
}

const timesAt = (rows: readonly Row[], member: number): number[] =>
  rows
    .filter((row) => row.member === member && row.seen_us !== null)
    .map((row) => Number((row.seen_us ?? 0n) - row.accepted_us) / 1000)
    .sort((a, b) => a - b);

const percentile = (sorted: readonly number[], share: number): number =>
  sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)] ?? Number.NaN;

/** Compares the second peer's measured times with the injected delays. Its feed is down for a third of the writes. */
test("measured percentiles match the injected delays within 2 ms or 2 %, even if the feed is interrupted", async () => {
  const random = uniformRandom(11);
  const events = 300;
  const injectedMs: number[] = [];
  const timeline: { readonly atUs: number; readonly act: () => Promise<void> | void }[] = [];
  let accepted = clock.us;
  for (let index = 0; index < events; index += 1) {
    const { id, event } = await createDocument(index);
    accepted += 20_000;
    const acceptedUs = accepted;
    const delayUs = Math.round(logNormal(random, 300_000, 0.6));
    injectedMs.push(delayUs / 1000);
    timeline.push(
      { atUs: acceptedUs, act: () => watch.completed(acknowledged(event, acceptedUs), true) },
      { atUs: acceptedUs, act: () => publish(0, id) },
      { atUs: acceptedUs + delayUs, act: () => publish(1, id) },
    );
  }
  const breakUs = clock.us + 2_000_000;
  timeline.push({ atUs: breakUs, act: () => network.peer(1).close(true) });
  timeline.push({
    atUs: breakUs + 2_000_000,
    act: async () => {
      network.peer(1).close(false);
      await waitForFeed(1);
      await vi.waitFor(() => expect(reached[1]?.size).toBe(publishedCounts[1]), waitOptions);
    },
  });
  const publishedCounts = [0, 0];
  async function publish(ordinal: number, id: string): Promise<void> {
    network.peer(ordinal).show(id);
    publishedCounts[ordinal] = (publishedCounts[ordinal] ?? 0) + 1;
    const isInterrupted = ordinal === 1 && clock.us >= breakUs && clock.us < breakUs + 2_000_000;
    if (!isInterrupted) {
      await vi.waitFor(() => expect(reached[ordinal]?.size).toBe(publishedCounts[ordinal]), waitOptions);
    }
  }
  for (const { atUs, act } of timeline.sort((a, b) => a.atUs - b.atUs)) {
    clock.us = atUs;
    await act();
  }
  const { result: replication, rows } = await stopAndRead();
  const measuredMs = timesAt(rows, 1);
  const sorted = injectedMs.sort((a, b) => a - b);
  expect(measuredMs).toHaveLength(events);
  expect(replication.members[1]?.streams).toBeGreaterThan(1);
  for (const share of [0.5, 0.9, 0.95, 0.99, 0.999]) {
    const expectedMs = percentile(sorted, share);
    expect(Math.abs(percentile(measuredMs, share) - expectedMs), `p${share}`).toBeLessThanOrEqual(
      Math.max(2, 0.02 * expectedMs),
    );
  }
}, 60_000);

test("a commit counts as visible when the feed reports a later commit to its stream, and a duplicate feed entry counts once", async () => {
  const { id, event, genesis } = await createDocument(0);
  const accepted = clock.us;
  const changes = [];
  let tip = genesis.cid;
  const peer = new CeramicPeer(network.peer(0).endpoint);
  for (const red of [2, 3]) {
    const commit = documentChange(admin, genesis.cid, tip, [{ op: "replace", path: "/red", value: red }]);
    const name = commitId(streamTypes.document, genesis.cid, commit.cid);
    order.add(id, name);
    expect(await peer.change(id, commit, { limitMs: 20_000 })).toMatchObject({ ok: true });
    tip = commit.cid;
    changes.push(name);
  }
  await peer.close();
  for (const name of [event, ...changes]) {
    watch.completed(acknowledged(name, accepted), true);
  }
  clock.us += 250_000;
  for (const ordinal of [0, 1]) {
    network.peer(ordinal).show(id);
    network.peer(ordinal).show(id); // js-ceramic reports each new stream twice.
    await vi.waitFor(() => expect(reached[ordinal]?.size).toBe(2), waitOptions);
  }
  const { result: replication, rows } = await stopAndRead();
  expect(rows).toHaveLength(6);
  expect(timesAt(rows, 0)).toEqual([250, 250, 250]);
  expect(timesAt(rows, 1)).toEqual([250, 250, 250]);
  expect(replication).toMatchObject({ events: 3, duplicates: 0, unclaimed: 0 });
});

test("a write counts as visible if the feed reports only the anchor commit that follows it", async () => {
  const { id, event } = await createDocument(0);
  watch.completed(acknowledged(event, clock.us), true);
  network.streams.get(id)?.log.push(cborCid(Buffer.from("an anchor")));
  clock.us += 250_000;
  for (const ordinal of [0, 1]) network.peer(ordinal).show(id);
  await vi.waitFor(() => expect(order.isBehind(0) || order.isBehind(1)).toBe(false), waitOptions);
  const { rows } = await stopAndRead();
  expect([timesAt(rows, 0), timesAt(rows, 1)]).toEqual([[250], [250]]);
});

test("fetches the last write from a stalled feed and records the time at which the peer originally stored it", async () => {
  const before = await createDocument(0);
  for (const ordinal of [0, 1]) {
    network.peer(ordinal).show(before.id);
    await vi.waitFor(() => expect(reached[ordinal]?.size).toBe(1), waitOptions);
  }
  const last = await createDocument(1);
  network.peer(1).stuck = true;
  const acceptedUs = clock.us;
  watch.completed(acknowledged(before.event, acceptedUs), true);
  watch.completed(acknowledged(last.event, acceptedUs), true);
  clock.us += 40_000;
  network.peer(0).show(last.id);
  network.peer(1).show(last.id);
  await vi.waitFor(() => expect(reached[0]?.size).toBe(2), waitOptions);
  clock.us += 3_000_000;
  await vi.waitFor(() => expect(reached[1]?.size).toBe(2), waitOptions);
  const { rows } = await stopAndRead();
  expect(timesAt(rows, 1)).toEqual([0, 40]);
});

test("marks writes as unknown on an unreachable peer, and as missing on a reachable peer that never reports them", async () => {
  await watch.stop();
  const endpoints = network.peers.map(({ endpoint }) => endpoint);
  await network.peer(1).stop();
  const observe = (feed: MemberFeed, signal: AbortSignal) =>
    followDocuments(trackCursors(feed), order, firstToken(clock.us / 1000), signal);
  const plan = { endpoints, deadlineMs: 10_000, timeoutMs: 1_000, worker: 0 };
  watch = new ReplicationWatch(plan, observe, clock, new AbortController().signal);
  await waitForFeed(0);
  const { id, event } = await createDocument(1);
  network.peer(0).show(id); // This proves that the feed delivers events.
  await vi.waitFor(() => expect(reached[0]?.size).toBe(1), waitOptions);
  clock.us += 1_000_000;
  watch.completed(acknowledged(event, clock.us), true);
  watch.completed(acknowledged("never", clock.us), true);
  clock.us += 20_000_000;
  const { rows } = await stopAndRead();
  const states = rows.map(({ event: name, member, state }) => `${name === event ? "shown" : name} ${member} ${state}`);
  expect(states).toEqual(["shown 0 seen", "shown 1 unknown", "never 0 missing", "never 1 unknown"]);
  await network.peer(1).listen();
});
