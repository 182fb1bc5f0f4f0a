import { type FileHandle, mkdir, open, readFile } from "node:fs/promises";
import { join } from "node:path";
import { z } from "zod";

const requestRecord = z.strictObject({
  kind: z.literal("request"),
  /** The CID of the stream tip to anchor. */
  cid: z.string(),
  streamId: z.string(),
  atMs: z.number(),
});
const anchoredRecord = z.strictObject({
  kind: z.literal("anchored"),
  cid: z.string(),
  atMs: z.number(),
  anchorCid: z.string(),
  /** A base64-encoded CAR file with the anchor and its proof. */
  witness: z.string(),
});
const replacedRecord = z.strictObject({ kind: z.literal("replaced"), cid: z.string(), atMs: z.number() });
const record = z.discriminatedUnion("kind", [requestRecord, anchoredRecord, replacedRecord]);
type QueueRecord = z.output<typeof record>;

/** An anchor request and its outcome. The request is pending while `end` is undefined. */
export interface AnchorRequest extends z.output<typeof requestRecord> {
  readonly end?: z.output<typeof anchoredRecord | typeof replacedRecord>;
}

/**
 * A durable queue of anchor requests, stored in an append-only file with one line per request and per outcome. Records
 * are on disk when `add` or `write` resolves. A line truncated by a crash is dropped when the file is reopened.
 */
export class AnchorQueue {
  readonly #file: FileHandle;
  readonly #requests = new Map<string, AnchorRequest>();
  #writing: Promise<void> = Promise.resolve();

  private constructor(file: FileHandle) {
    this.#file = file;
  }

  static async open(folder: string): Promise<AnchorQueue> {
    await mkdir(folder, { recursive: true });
    const path = join(folder, "requests.jsonl");
    const text = await readFile(path, "utf8").catch((error: NodeJS.ErrnoException) => {
      if (error.code === "ENOENT") return "";
      throw error;
    });
    const completeLines = text.slice(0, text.lastIndexOf("\n") + 1);
    const file = await open(path, "a");
    await file.truncate(Buffer.byteLength(completeLines));
    const queue = new AnchorQueue(file);
    for (const line of completeLines.split("\n")) if (line !== "") queue.#apply(record.parse(JSON.parse(line)));
    return queue;
  }

  get(cid: string): AnchorRequest | undefined {
    return this.#requests.get(cid);
  }

  /** Returns the pending requests, oldest first. */
  pending(): AnchorRequest[] {
    return [...this.#requests.values()].filter(({ end }) => end === undefined);
  }

  /** Adds a request, or returns the existing request for the same tip. */
  async add(streamId: string, cid: string): Promise<AnchorRequest> {
    const known = this.#requests.get(cid);
    if (known === undefined) await this.write([{ kind: "request", cid, streamId, atMs: Date.now() }]);
    const request = known ?? this.#requests.get(cid);
    if (request === undefined) throw new Error(`request ${cid} was not kept`);
    return request;
  }

  async close(): Promise<void> {
    await this.#writing.catch(() => undefined); // The caller of `write` has already received the error.
    await this.#file.close();
  }

  /**
   * Appends requests and outcomes to the file. Writes are serialized, and the in-memory state is updated only after the
   * data is synced.
   */
  async write(records: readonly QueueRecord[]): Promise<void> {
    const write = this.#writing.then(async () => {
      await this.#file.appendFile(records.map((one) => `${JSON.stringify(one)}\n`).join(""));
      await this.#file.sync();
      for (const one of records) this.#apply(one);
    });
    this.#writing = write.catch(() => undefined);
    await write;
  }

  #apply(one: QueueRecord): void {
    const known = this.#requests.get(one.cid);
    if (one.kind !== "request") {
      if (known !== undefined) this.#requests.set(one.cid, { ...known, end: one });
    } else if (known === undefined) {
      this.#requests.set(one.cid, one); // Concurrent requests for the same tip can be logged twice. The first one wins.
    }
  }
}
