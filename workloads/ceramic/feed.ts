import { setTimeout as sleep } from "node:timers/promises";
import { CID } from "multiformats/cid";
import { Client } from "undici";
import { z } from "zod";
import type { MemberFeed } from "../core/connector.ts";
import { connectMember } from "../core/http-connection.ts";
import { neverSync } from "./peer.ts";
import { commitId, documentOf, streamTypes } from "./streams.ts";
import type { WriteOrder } from "./write-order.ts";

/**
 * The feed has no heartbeat, so a separate health check detects whether the peer is alive. A peer that misses
 * `maxFailedProbes` checks in a row is treated as down.
 */
const probeIntervalMs = 1_000;
const probeLimitMs = 2_000;
const maxFailedProbes = 3;
const probesUntilOpen = 2;
/**
 * Works around a race in js-ceramic 6.11, which reads new events and then waits for a notification. An event that
 * arrives between these steps is delivered only with the next event, which never comes after the last write of a run.
 * If the feed is quiet for this long while writes are unreported, a second stream is opened. It receives those events
 * immediately, with their original timestamps.
 */
const quietMs = 2_000;
const catchUpMs = 1_500;
/** The first stream starts this long before the driver did, to tolerate clock skew. */
const lookBackMs = 60_000;
/** The resolution of a peer's `Date` header. */
const dateResolutionMs = 1_000;

/**
 * A document event in the feed. `commitId` identifies the document's latest state, and `resumeToken` is the position in
 * the feed.
 */
const documentSchema = z.object({ commitId: z.string(), resumeToken: z.string().regex(/^\d{19,}$/) });

const logSchema = z.object({ state: z.object({ log: z.array(z.object({ cid: z.string() })) }) });
const logLimitMs = 10_000;

/**
 * Returns the initial resume token. A token consists of Unix milliseconds on the peer's clock, followed by a counter.
 */
export const firstToken = (nowMs: number): string => `${Math.floor(nowMs - lookBackMs)}000000`;

/** Returns the time at which an event entered the feed, in Unix microseconds on the peer's clock. */
const tokenUs = (token: string): number => Number(token.slice(0, -6)) * 1000;

/**
 * Follows one stream of a peer's `GET /api/v0/feed/aggregation/documents` (server-sent events). No events are missed,
 * because the peer stores them and a new stream resumes from the last position.
 *
 * @param first The resume token to use if there was no earlier stream.
 * @throws Error if the stream cannot be opened, is interrupted, or is malformed.
 */
export async function followDocuments(
  feed: MemberFeed,
  order: WriteOrder,
  first: string,
  signal: AbortSignal,
): Promise<void> {
  const client = new Client(feed.endpoint.url, { connect: connectMember, headersTimeout: 0, bodyTimeout: 0 });
  const ended = new AbortController();
  const either = AbortSignal.any([signal, ended.signal]);
  let isOpen = false;
  let lastEventMs = performance.now();
  const open = (): void => {
    if (!isOpen) feed.delivered((delivery) => delivery.opened(true));
    isOpen = true;
  };
  const catchUp = async (): Promise<void> => {
    if (performance.now() - lastEventMs > quietMs && order.isBehind(feed.endpoint.ordinal)) {
      await readCatchUpStream(feed, order, first, either);
      lastEventMs = performance.now();
    }
  };
  const alive = monitorHealth(feed.endpoint.url, { open, catchUp, end: (why) => ended.abort(why) }, either);
  try {
    const path = `/api/v0/feed/aggregation/documents?after=${feed.cursor ?? first}`;
    const response = await client.request({ method: "GET", path, signal: either });
    if (response.statusCode !== 200) {
      throw new Error(`GET ${path} returned ${response.statusCode} ${(await response.body.text()).slice(0, 200)}`);
    }
    const reader = new DocumentReader(feed, order, openedUs(response.headers.date));
    for await (const chunk of response.body) {
      open();
      const foreignCommits = reader.read(chunk);
      lastEventMs = performance.now();
      for (const state of foreignCommits) {
        // Reading the stream continues while the log is fetched.
        void reportWritesFromLog(feed, order, state, either).catch((error: unknown) => ended.abort(error));
      }
    }
    throw new Error("the feed was interrupted");
  } catch (error) {
    throw ended.signal.aborted && ended.signal.reason instanceof Error ? ended.signal.reason : error;
  } finally {
    ended.abort();
    await alive;
    await client.destroy();
  }
}

/** Returns the end of the second in which the peer responded, on the peer's clock. Earlier events may be replays. */
function openedUs(date: string | string[] | undefined): number {
  const ms = Date.parse(String(date));
  return Number.isNaN(ms) ? Number.POSITIVE_INFINITY : (ms + dateResolutionMs) * 1000;
}

/** Opens a second stream briefly and processes the events that it delivers. */
async function readCatchUpStream(
  feed: MemberFeed,
  order: WriteOrder,
  first: string,
  signal: AbortSignal,
): Promise<void> {
  const path = `/api/v0/feed/aggregation/documents?after=${feed.cursor ?? first}`;
  try {
    const response = await fetch(new URL(path, feed.endpoint.url), {
      signal: AbortSignal.any([signal, AbortSignal.timeout(catchUpMs)]),
    });
    const reader = new DocumentReader(feed, order, openedUs(response.headers.get("date") ?? undefined));
    for await (const chunk of response.body ?? []) {
      for (const state of reader.read(chunk)) await reportWritesFromLog(feed, order, state, signal);
    }
  } catch {
    // Either the time limit expired or the peer is down, which the main stream detects.
  }
}

/**
 * A feed event for one of this worker's documents whose latest commit was not made by the worker, such as an anchor.
 */
interface ForeignCommit {
  readonly commit: string;
  readonly memberUs: number;
}

/**
 * Reports this worker's writes that precede a foreign commit, because they are visible on the peer too. The peer's log
 * of the document lists them.
 */
async function reportWritesFromLog(
  feed: MemberFeed,
  order: WriteOrder,
  { commit, memberUs }: ForeignCommit,
  signal: AbortSignal,
): Promise<void> {
  const { id, genesis } = documentOf(commit);
  const response = await fetch(new URL(`/api/v0/streams/${id}?sync=${neverSync}`, feed.endpoint.url), {
    signal: AbortSignal.any([signal, AbortSignal.timeout(logLimitMs)]),
  });
  const { state } = logSchema.parse(await response.json());
  const events = state.log.map(({ cid }) => commitId(streamTypes.document, genesis, CID.parse(cid)));
  const below = events.slice(0, events.indexOf(commit) + 1); // Later commits are reported with their own timestamps.
  feed.delivered((delivery) => {
    for (const event of below.flatMap((one) => order.markVisible(feed.endpoint.ordinal, one))) {
      delivery.seen(event, memberUs, true);
    }
  });
}

/** The callbacks through which the health check controls the stream. */
interface HealthCallbacks {
  open(): void;
  catchUp(): Promise<void>;
  end(why: Error): void;
}

/**
 * Polls the peer's health, and ends the stream when the peer stops responding. The peer sends nothing, not even
 * headers, until it has an event. A pending feed request therefore counts as open once the peer has passed two health
 * checks.
 */
async function monitorHealth(url: string, { open, catchUp, end }: HealthCallbacks, signal: AbortSignal): Promise<void> {
  let passedProbes = 0;
  let failedProbes = 0;
  while (!signal.aborted) {
    const alive = await isAlive(url, signal);
    if (signal.aborted) {
      return;
    }
    passedProbes += alive ? 1 : 0;
    failedProbes = alive ? 0 : failedProbes + 1;
    if (passedProbes === probesUntilOpen) {
      open();
    }
    if (alive) {
      await catchUp();
    }
    if (failedProbes === maxFailedProbes) {
      end(new Error(`the peer did not answer ${maxFailedProbes} times in a row`));
      return;
    }
    await sleep(probeIntervalMs, undefined, { signal }).catch(() => undefined); // An abort ends the loop.
  }
}

/** Returns true if a peer responds to a health check, regardless of the state of its IPFS node. */
export async function isAlive(url: string, signal: AbortSignal, limitMs = probeLimitMs): Promise<boolean> {
  try {
    const response = await fetch(new URL("/api/v0/node/healthcheck?checkIpfs=false", url), {
      signal: AbortSignal.any([signal, AbortSignal.timeout(limitMs)]),
    });
    await response.arrayBuffer();
    return response.ok;
  } catch {
    return false; // Any error means that the peer is not responding.
  }
}

/** Parses the events of one stream and reports the writes that they make visible. */
class DocumentReader {
  readonly #decoder = new TextDecoder();
  readonly #feed: MemberFeed;
  readonly #order: WriteOrder;
  readonly #openedUs: number;
  #rest = "";

  constructor(feed: MemberFeed, order: WriteOrder, openedUs: number) {
    this.#feed = feed;
    this.#order = order;
    this.#openedUs = openedUs;
  }

  /** Processes a chunk of the stream. Returns the foreign commits that may hide unreported writes. */
  read(chunk: Uint8Array): readonly ForeignCommit[] {
    const foreignCommits: ForeignCommit[] = [];
    const { ordinal } = this.#feed.endpoint;
    this.#feed.delivered((delivery) => {
      const lines = (this.#rest + this.#decoder.decode(chunk, { stream: true })).split(/\r?\n/);
      this.#rest = lines.pop() ?? "";
      for (const line of lines) {
        if (!line.startsWith("data:")) continue;
        const { commitId: commit, resumeToken } = documentSchema.parse(JSON.parse(line.slice(5)));
        const memberUs = tokenUs(resumeToken);
        for (const event of this.#order.markVisible(ordinal, commit)) {
          delivery.seen(event, memberUs, memberUs < this.#openedUs);
        }
        if (this.#order.isOvertaken(ordinal, documentOf(commit).id, commit)) foreignCommits.push({ commit, memberUs });
        delivery.reached(resumeToken);
      }
    });
    return foreignCommits;
  }
}
