import { Client } from "undici";
import { z } from "zod";
import type { FeedDelivery, MemberFeed } from "../core/connector.ts";
import { connectMember } from "../core/http-connection.ts";

/** A member sends a line every second. It is considered down if it is silent for this long. */
const idleTimeoutMs = 5_000;

/** One line of `GET /feed`. See nodes/kv/src/feed.rs. */
const lineSchema = z.object({
  /** The log index of a change. */
  index: z.int().optional(),
  /** When the change was applied, in µs since the Unix epoch on the member's clock. */
  at: z.int().optional(),
  /** The index up to which all changes are included in the member's state. */
  state: z.int().optional(),
  /** The last index that the member has applied. */
  applied: z.int().optional(),
  end: z.string().optional(),
  error: z.string().optional(),
});

/**
 * Reads one stream of a member's feed of changes to keys that start with `prefix`. No change is missed, because each
 * stream starts with the index up to which all changes are visible on the member.
 *
 * @throws Error if the stream cannot be opened, is interrupted or is malformed
 */
export async function followFeed(feed: MemberFeed, prefix: string, signal: AbortSignal): Promise<void> {
  const client = new Client(feed.endpoint.url, {
    connect: connectMember,
    headersTimeout: idleTimeoutMs,
    bodyTimeout: idleTimeoutMs,
  });
  try {
    const query = new URLSearchParams({ prefix, ...(feed.cursor === null ? {} : { after: feed.cursor }) });
    const answer = await client.request({ method: "GET", path: `/feed?${query}`, signal });
    if (answer.statusCode !== 200) {
      throw new Error(`GET /feed returned ${answer.statusCode} ${(await answer.body.text()).slice(0, 200)}`);
    }
    const lines = new LineReader();
    for await (const chunk of answer.body) {
      feed.delivered((delivery) => lines.read(chunk, delivery));
    }
    throw new Error(lines.end ?? "the feed was interrupted");
  } finally {
    await client.destroy();
  }
}

/** Reads the lines of one stream. */
class LineReader {
  readonly #decoder = new TextDecoder();
  #rest = "";
  /** The index up to which changes predate this stream. */
  #replayedTo: number | undefined;
  /** The reason why the member ended the stream. */
  end: string | undefined;

  read(chunk: Uint8Array, delivery: FeedDelivery): void {
    const lines = (this.#rest + this.#decoder.decode(chunk, { stream: true })).split("\n");
    this.#rest = lines.pop() ?? "";
    for (const line of lines) {
      this.#handleLine(lineSchema.parse(JSON.parse(line)), delivery);
    }
  }

  #handleLine({ index, at, state, applied, end, error }: z.output<typeof lineSchema>, delivery: FeedDelivery): void {
    if (state !== undefined) {
      const first = this.#replayedTo === undefined;
      this.#replayedTo ??= applied ?? state;
      if (first) {
        delivery.opened(true);
      }
      delivery.caughtUp((event) => Number(event) <= state, first);
      delivery.reached(String(state));
    } else if (index !== undefined) {
      delivery.seen(String(index), at, index <= (this.#replayedTo ?? 0));
      delivery.reached(String(index));
    } else if (end !== undefined) {
      this.end = `${end}: ${error ?? "no reason given"}`;
    }
  }
}
