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
 * The feed says nothing while nothing happens, not even that it is there: whether the peer lives is asked beside it.
 * One that did not answer so many times in a row is as good as gone.
 */
const probeEveryMs = 1_000;
const probeLimitMs = 2_000;
const mostUnanswered = 3;
const openAfter = 2;
/**
 * js-ceramic 6.11 looks for news and then waits to be told of more: what comes between the two it tells with the next
 * news, which after the last write of a run never come. A second stream, opened when the feed has been quiet for this
 * long with writes untold, is told at once, with the time they had.
 */
const quietMs = 2_000;
const catchUpMs = 1_500;
/** The first stream begins this long before the driver was started, so that clocks may differ by as much. */
const lookBackMs = 60_000;
/** A peer's `Date` header has whole seconds. */
const dateStepMs = 1_000;

/** A document in the feed: `commitId` is its newest state, `resumeToken` the place in the feed. */
const documentSchema = z.object({ commitId: z.string(), resumeToken: z.string().regex(/^\d{19,}$/) });

const logSchema = z.object({ state: z.object({ log: z.array(z.object({ cid: z.string() })) }) });
const logLimitMs = 10_000;

/** First token for a feed that was never read: resume tokens are ms since 1970 by the peer's clock, and a count. */
export const firstToken = (nowMs: number): string => `${Math.floor(nowMs - lookBackMs)}000000`;

/** By the peer's clock, µs since 1970: when the document's state came into the feed. */
const tokenUs = (token: string): number => Number(token.slice(0, -6)) * 1000;

/**
 * Follows one stream of a peer's `GET /api/v0/feed/aggregation/documents` (server-sent events). Nothing is ever missed:
 * the peer keeps what it told, and a new stream goes on after the place of the last.
 *
 * @param first Where to begin when there was no stream before.
 * @throws Error when the stream cannot be had, breaks off, or is not as agreed.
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
  let heardMs = performance.now();
  const open = (): void => {
    if (!isOpen) feed.delivered((delivery) => delivery.opened(true));
    isOpen = true;
  };
  const catchUp = async (): Promise<void> => {
    if (performance.now() - heardMs > quietMs && order.isBehind(feed.endpoint.ordinal)) {
      await lookForMore(feed, order, first, either);
      heardMs = performance.now();
    }
  };
  const alive = watchLife(feed.endpoint.url, { open, catchUp, end: (why) => ended.abort(why) }, either);
  try {
    const path = `/api/v0/feed/aggregation/documents?after=${feed.cursor ?? first}`;
    const answer = await client.request({ method: "GET", path, signal: either });
    if (answer.statusCode !== 200) {
      throw new Error(`GET ${path} returned ${answer.statusCode} ${(await answer.body.text()).slice(0, 200)}`);
    }
    const reader = new DocumentReader(feed, order, openedUs(answer.headers.date));
    for await (const chunk of answer.body) {
      open();
      const overtaken = reader.read(chunk);
      heardMs = performance.now();
      for (const state of overtaken) {
        void showLog(feed, order, state, either).catch((error: unknown) => ended.abort(error)); // the rest goes on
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

/** The end of the second in which the peer answered, by its clock; what happened before it may have been replayed. */
function openedUs(date: string | string[] | undefined): number {
  const ms = Date.parse(String(date));
  return Number.isNaN(ms) ? Number.POSITIVE_INFINITY : (ms + dateStepMs) * 1000;
}

/** Takes what a further stream tells within a moment. */
async function lookForMore(feed: MemberFeed, order: WriteOrder, first: string, signal: AbortSignal): Promise<void> {
  const path = `/api/v0/feed/aggregation/documents?after=${feed.cursor ?? first}`;
  try {
    const answer = await fetch(new URL(path, feed.endpoint.url), {
      signal: AbortSignal.any([signal, AbortSignal.timeout(catchUpMs)]),
    });
    const reader = new DocumentReader(feed, order, openedUs(answer.headers.get("date") ?? undefined));
    for await (const chunk of answer.body ?? []) {
      for (const state of reader.read(chunk)) await showLog(feed, order, state, signal);
    }
  } catch {
    // its time is over, or the peer is gone, which the first stream tells
  }
}

/** A state that the feed told of a document of ours, made by somebody else's commit, such as an anchor. */
interface Overtaken {
  readonly commit: string;
  readonly memberUs: number;
}

/** Our writes below such a commit show at the peer as well: its log of the document says which. */
async function showLog(
  feed: MemberFeed,
  order: WriteOrder,
  { commit, memberUs }: Overtaken,
  signal: AbortSignal,
): Promise<void> {
  const { id, genesis } = documentOf(commit);
  const answer = await fetch(new URL(`/api/v0/streams/${id}?sync=${neverSync}`, feed.endpoint.url), {
    signal: AbortSignal.any([signal, AbortSignal.timeout(logLimitMs)]),
  });
  const { state } = logSchema.parse(await answer.json());
  const events = state.log.map(({ cid }) => commitId(streamTypes.document, genesis, CID.parse(cid)));
  const below = events.slice(0, events.indexOf(commit) + 1); // what came since has a time of its own
  feed.delivered((delivery) => {
    for (const event of below.flatMap((one) => order.shownBy(feed.endpoint.ordinal, one))) {
      delivery.seen(event, memberUs, true);
    }
  });
}

/** Calls by which the watch on a peer's life steers the stream beside it. */
interface Life {
  open(): void;
  catchUp(): Promise<void>;
  end(why: Error): void;
}

/**
 * Ends the stream when the peer no longer answers. The peer sends nothing before it has something to tell, no headers
 * either: a request for the feed that is under way while the peer answers others, twice, counts as open.
 */
async function watchLife(url: string, { open, catchUp, end }: Life, signal: AbortSignal): Promise<void> {
  let answered = 0;
  let unanswered = 0;
  while (!signal.aborted) {
    const alive = await isAlive(url, signal);
    if (signal.aborted) {
      return;
    }
    answered += alive ? 1 : 0;
    unanswered = alive ? 0 : unanswered + 1;
    if (answered === openAfter) {
      open();
    }
    if (alive) {
      await catchUp();
    }
    if (unanswered === mostUnanswered) {
      end(new Error(`the peer did not answer ${mostUnanswered} times in a row`));
      return;
    }
    await sleep(probeEveryMs, undefined, { signal }).catch(() => undefined); // told to stop: the loop ends
  }
}

/** True when a peer answers at all, whatever its IPFS does. */
export async function isAlive(url: string, signal: AbortSignal, limitMs = probeLimitMs): Promise<boolean> {
  try {
    const answer = await fetch(new URL("/api/v0/node/healthcheck?checkIpfs=false", url), {
      signal: AbortSignal.any([signal, AbortSignal.timeout(limitMs)]),
    });
    await answer.arrayBuffer();
    return answer.ok;
  } catch {
    return false; // whatever it is, it does not answer now
  }
}

/** Turns the events of one stream into writes. */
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

  /** @returns states below which there may be writes that were not told */
  read(chunk: Uint8Array): readonly Overtaken[] {
    const overtaken: Overtaken[] = [];
    const { ordinal } = this.#feed.endpoint;
    this.#feed.delivered((delivery) => {
      const lines = (this.#rest + this.#decoder.decode(chunk, { stream: true })).split(/\r?\n/);
      this.#rest = lines.pop() ?? "";
      for (const line of lines) {
        if (!line.startsWith("data:")) continue;
        const { commitId: commit, resumeToken } = documentSchema.parse(JSON.parse(line.slice(5)));
        const memberUs = tokenUs(resumeToken);
        for (const event of this.#order.shownBy(ordinal, commit)) {
          delivery.seen(event, memberUs, memberUs < this.#openedUs);
        }
        if (this.#order.isOvertaken(ordinal, documentOf(commit).id, commit)) overtaken.push({ commit, memberUs });
        delivery.reached(resumeToken);
      }
    });
    return overtaken;
  }
}
