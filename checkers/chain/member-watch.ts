import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run.ts";
import type { Clock } from "../../workloads/core/clock.ts";
import { type BlockReader, NoEntry, UnreadableAnswer } from "../../workloads/core/connector.ts";
import type { ChainLog } from "./rows.ts";

/** The latest block is read again this often, because it can be replaced while the height stays the same. */
const verifyEveryUs = 2_000_000;
/** A final block that a member fails to return this often is unknown. */
const mostAttempts = 3;
/** Limits the memory for a member that reports an absurd height. */
const mostQueued = 10_000;
/** The number of concurrent requests while a log is read again. */
const readsAtOnce = 4;

export interface WatchContext {
  readonly reader: BlockReader;
  readonly clock: Clock;
  /** The number of blocks on top of a final block, if the reader has no request for the final height. */
  readonly depth: number;
  /** Reorgs are recorded only if the log has a table for them. */
  readonly log: Pick<ChainLog, "chain_heads" | "chain_blocks"> & Partial<ChainLog>;
  /** Aborts when no more blocks may be read. */
  readonly signal: AbortSignal;
  /** Receives every block that was read, and returns its hash in the spelling that all members share. */
  take(height: number, block: Awaited<ReturnType<BlockReader["block"]>>, isFinal: boolean, pod: string): string;
}

/**
 * Follows the chain of one member.
 *
 * After each change of the head, it reads blocks downward until one has the hash that it had before. A hash covers all earlier
 * blocks, so that walk finds every replaced block. A block counts as final only if it was read after the member had reported it as
 * final; a hash from before a missed reorganization is therefore never mistaken for a fork.
 */
export class MemberWatch {
  readonly endpoint: Endpoint;
  head = -1;
  final = -1;
  state: "ok" | "silent" | "unreadable" | "no-final" | undefined;
  /** The last error for a block. */
  blockProblem: string | undefined;
  readonly #context: WatchContext;
  /** The lowest height to read, or undefined before blocks are read. */
  #base: number | undefined;
  /** The latest hash that was read, by height above the base. */
  readonly #hashes: string[] = [];
  /** True for each height above the base at which a block was ever read. */
  readonly #shown: boolean[] = [];
  /** The heights that must still be read as final, with the number of failed attempts. */
  readonly #queue = new Map<number, number>();
  #queuedUpTo = 0;
  /** The heights from which further walks start. */
  #starts: number[] = [];
  #verifyAtUs = 0;
  #reading: Promise<void> | undefined;

  constructor(endpoint: Endpoint, context: WatchContext) {
    this.endpoint = endpoint;
    this.#context = context;
  }

  /** Lets later polls read blocks from this height on. */
  readFrom(base: number): void {
    this.#base = base;
    this.#queuedUpTo = base - 1;
  }

  /** Asks for the member's heights, and starts reading new blocks in the background. */
  async poll(): Promise<void> {
    const { reader, depth, clock, log } = this.#context;
    const { state, head, final } = this;
    let failure: { readonly error: unknown; readonly state: MemberWatch["state"] } | undefined;
    try {
      const reported = await reader.final?.(this.endpoint).catch((error: unknown) => {
        if (!(error instanceof UnreadableAnswer)) throw error;
        failure = { error, state: "no-final" }; // some chains return an error until their first block is final
        return final;
      });
      this.head = await reader.head(this.endpoint);
      this.final = Math.max(-1, Math.min(reported ?? this.head - depth, this.head));
    } catch (error) {
      failure = { error, state: error instanceof UnreadableAnswer ? "unreadable" : "silent" };
    }
    this.state = failure?.state ?? "ok";
    if (state !== this.state || head !== this.head || final !== this.final) {
      const problem = failure === undefined ? null : messageOf(failure.error).slice(0, 300);
      const seen = { state: this.state, head: this.head, final: this.final, problem };
      log.chain_heads.add({ member: this.endpoint.ordinal, time_us: clock.nowUs(), ...seen });
      this.#verifyAtUs = 0;
    }
    this.#reading ??= this.#readBlocks().finally(() => {
      this.#reading = undefined;
    });
  }

  /** Reads the remaining blocks after the last poll, and then an evenly spread sample of final blocks again. */
  async finish(samples: number): Promise<void> {
    await this.#reading;
    this.#verifyAtUs = 0;
    await this.#readBlocks();
    const step = Math.max(1, Math.ceil((this.final - (this.#base ?? 0)) / samples));
    for (let height = this.final; height >= (this.#base ?? this.final + 1); height -= step) this.#starts.push(height);
    await this.#readBlocks();
  }

  /**
   * Reads positions of a replicated log again, because an entry does not cover the earlier ones as a hash does. A missing entry counts
   * as a replacement.
   *
   * @param positions Positions at which some member has had an entry
   * @returns the number of positions that could not be read
   */
  async reread(positions: readonly number[]): Promise<number> {
    const [base = 0, left] = [this.#base, positions.values()];
    const isRead = async (position: number) => this.#canRead && (await this.#read(position, base, true)) !== "failed";
    let unread = 0;
    const work = async (): Promise<void> => {
      for (const position of left) if (!(await isRead(position)) && !(await isRead(position))) unread += 1;
    };
    await Promise.all(Array.from({ length: readsAtOnce }, work));
    return unread;
  }

  hasShown(height: number): boolean {
    return this.#shown[height - (this.#base ?? 0)] === true;
  }

  get #canRead(): boolean {
    return this.state !== "silent" && !this.#context.signal.aborted;
  }

  async #readBlocks(): Promise<void> {
    const [base, starts] = [this.#base, this.#starts];
    if (base === undefined || !this.#canRead) return;
    this.#starts = [];
    const nowUs = this.#context.clock.nowUs();
    if (nowUs >= this.#verifyAtUs) {
      this.#verifyAtUs = nowUs + verifyEveryUs;
      const failedAt = await this.#walkDown(this.head, base);
      if (failedAt !== undefined) this.#starts.push(failedAt);
    }
    for (const start of starts) await this.#walkDown(Math.min(start, this.head), base);
    for (const [height, attempts] of [...this.#queue]) {
      if (!this.#canRead) return;
      if (height > this.final || !this.#queue.has(height) || (await this.#read(height, base)) !== "failed") continue;
      if (attempts + 1 < mostAttempts) this.#queue.set(height, attempts + 1);
      else this.#queue.delete(height);
    }
  }

  /** Reads blocks downward until one is unchanged. If a block cannot be read, returns the height that remains to be verified. */
  async #walkDown(from: number, base: number): Promise<number | undefined> {
    const tip = base + this.#hashes.length - 1;
    const isFromHead = from === this.head;
    const replaced: number[] = [];
    let height = from;
    let result = "new";
    for (; height >= base && result !== "same" && result !== "failed"; height -= 1) {
      result = this.#canRead ? await this.#read(height, base) : "failed";
      if (result === "replaced") replaced.push(height);
    }
    const [highest, lowest] = [replaced[0], replaced.at(-1)];
    if (highest !== undefined && lowest !== undefined) {
      // If the new branch is shorter, the blocks above its head were replaced as well.
      const dropped = isFromHead ? this.#hashes.splice(from - base + 1).length : 0;
      const { log, clock } = this.#context;
      const reorg = { height: lowest, depth: highest - lowest + 1 + dropped };
      log.chain_reorgs?.add({ member: this.endpoint.ordinal, time_us: clock.nowUs(), ...reorg });
    }
    return result === "failed" ? Math.min(height + 1, tip) : undefined;
  }

  /** @param mustExist The block is final, and its absence is a result instead of a failure. */
  async #read(height: number, base: number, mustExist = false): Promise<"new" | "same" | "replaced" | "failed"> {
    const { reader, log, clock, take } = this.#context;
    while (this.#queuedUpTo < this.final && this.#queue.size < mostQueued) this.#queue.set(++this.#queuedUpTo, 0);
    const isFinal = mustExist || height <= this.final;
    const block = await reader.block(this.endpoint, height).catch((error: unknown) => {
      if (mustExist && error instanceof NoEntry) return { hash: `none@${height}`, transactions: [] };
      this.blockProblem = `height ${height}: ${messageOf(error)}`;
      return undefined;
    });
    if (block === undefined) return "failed";
    const [known, hash] = [this.#hashes[height - base], take(height, block, isFinal, this.endpoint.pod)];
    this.#hashes[height - base] = hash;
    this.#shown[height - base] = true;
    const wasQueued = isFinal && this.#queue.delete(height);
    if (hash === known && !wasQueued) return "same";
    log.chain_blocks.add({
      member: this.endpoint.ordinal,
      time_us: clock.nowUs(),
      height,
      hash,
      final: Number(isFinal),
    });
    if (!isFinal && height <= this.#queuedUpTo) this.#queue.set(height, 0); // the member's final height has fallen
    return known === undefined ? "new" : known === hash ? "same" : "replaced";
  }
}
