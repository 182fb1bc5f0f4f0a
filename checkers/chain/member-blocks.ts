import { messageOf } from "../../schema/errors.ts";
import type { Endpoint } from "../../schema/run/spec.ts";
import type { Clock } from "../../workloads/core/clock.ts";
import { type Block, type BlockReader, NoBlock } from "../../workloads/core/connector.ts";
import type { BlockIndex } from "./block-index.ts";
import { type QueuedRead, type ReadBlock, ReadQueue, type Walk } from "./read-queue.ts";
import type { ChainLog } from "./rows.ts";

/** The number of concurrent requests for blocks to one member. */
export const readsAtOnce = 4;
/** The longest range of heights without a block that can be recognized. */
export const longestGap = 1_024;
/** After this many heights that were not read before, newer blocks take precedence. */
const readsPerRound = 64;
/** A height below a readable block is given up after this many attempts, which take about 7 s. */
const mostAttempts = 7;
/** A height above the last readable block may only be indexed late. It is tried longer, and near the head without a limit. */
const lateIndex = { mostAttempts: 20, heights: 16 };
/** A walk passes at most this many heights that cannot be read. */
const mostWalkFailures = 8;
/** Stands for the answer "no block" among the hashes. */
export const noBlock = "";

/** The current state of the member whose blocks are read. */
export interface WatchedMember {
  readonly endpoint: Endpoint;
  readonly head: number;
  /** Blocks up to this height count as final if they are requested now. */
  readonly readsAsFinal: number;
  readonly canRead: boolean;
}

export interface BlocksContext {
  readonly reader: BlockReader;
  readonly clock: Clock;
  readonly index: BlockIndex;
  /** The word for a height in messages. */
  readonly heightTerm: string;
  /** Reorgs are recorded only if the log has a table for them. */
  readonly log: Pick<ChainLog, "chain_blocks"> & Partial<ChainLog>;
}

export type Answer = Block | "absent" | "failed";

/**
 * Reads the blocks of one member.
 *
 * Below every new or replaced block, it reads downward until a block has the hash that it had before. A hash covers all earlier
 * blocks, so that walk finds every replaced block. A block counts as final only if it was requested after the member had reported it
 * as final; a hash from before a missed reorg is therefore never mistaken for a fork.
 */
export class MemberBlocks {
  /** The lowest height to read. */
  readonly base: number;
  readonly queue = new ReadQueue();
  /** The final blocks that may have empty heights below them, with the hash of their parent if it is known. */
  readonly gapTops = new Map<number, string | undefined>();
  /** The last error for a block. */
  problem: string | undefined;
  /** The greatest height at which a final block was read. */
  highestFinal = -1;
  /** True if the member's head has fallen below all heights that are read. */
  wasReset = false;
  /** True once a height between two blocks had no block of its own. */
  hasEmptyHeights = false;
  /** Makes every block that is read a row of the log, also if it is unchanged. */
  logsRepeats = false;
  readonly #member: WatchedMember;
  readonly #context: BlocksContext;
  /** The latest answer, and whether it was given as final, by height above the base. */
  readonly #hashes: string[] = [];
  readonly #isFinal: boolean[] = [];
  /** True for each height above the base at which a block was ever read. */
  readonly #shown: boolean[] = [];
  /** All heights up to these have been queued once, and once as final. */
  #queuedUpTo: number;
  #queuedFinalUpTo: number;
  /** The blocks that were replaced since the last reorg was logged. */
  #replaced: ReadBlock[] = [];

  constructor(member: WatchedMember, base: number, context: BlocksContext) {
    this.base = base;
    this.#member = member;
    this.#context = context;
    this.#queuedUpTo = base - 1;
    this.#queuedFinalUpTo = base - 1;
  }

  /** Returns the latest answer at a height: a hash, {@link noBlock}, or undefined if there was none. */
  hashAt(height: number): string | undefined {
    return this.#hashes[height - this.base];
  }

  finalAt(height: number): string | undefined {
    return this.#isFinal[height - this.base] ? this.hashAt(height) : undefined;
  }

  hasShown(height: number): boolean {
    return this.#shown[height - this.base] === true;
  }

  /** Returns the nearest height below this one that has a block, or the block with this hash. */
  blockBelow(height: number, hash?: string): number | undefined {
    for (let lower = height - 1; lower >= Math.max(this.base, height - longestGap - 1); lower -= 1)
      if (hash === undefined ? this.hashAt(lower) : this.hashAt(lower) === hash) return lower;
    return undefined;
  }

  /** Returns the height of a block's parent, if that has been read from this member. */
  parentBelow(height: number, parent: string | undefined): number | undefined {
    const hash = parent === undefined ? undefined : this.#context.index.spellingOf(parent);
    return hash === undefined ? undefined : this.blockBelow(height, hash);
  }

  hasBlockAbove(height: number): boolean {
    for (let higher = height + 1; higher <= Math.min(this.#member.head, height + longestGap); higher += 1)
      if (this.hashAt(higher)) return true;
    return false;
  }

  /** Queues the head and the latest readable block, which can be replaced while the height stays the same. */
  verifyHead(head: number): void {
    if (head >= this.base) this.queue.add(head);
    const latest = this.blockBelow(head + 1);
    if (latest !== undefined) this.queue.add(latest);
  }

  /** Reads the heights up to the head that were not read yet, and those that are queued. */
  async readNew(head: number): Promise<void> {
    this.#queuedUpTo = Math.min(this.#queuedUpTo, Math.max(head, this.base - 1));
    if (head > this.#queuedUpTo) this.queue.add(head);
    while (this.#queuedUpTo < head && !this.queue.isFull) this.queue.add(++this.#queuedUpTo);
    await this.readQueued(head);
  }

  /** Reads the blocks again that have become final since they were read. */
  async readFinal(head: number): Promise<void> {
    const final = Math.max(this.#member.readsAsFinal, this.base - 1);
    this.#queuedFinalUpTo = Math.min(this.#queuedFinalUpTo, final);
    while (this.#queuedFinalUpTo < final && !this.queue.isFull) {
      const height = ++this.#queuedFinalUpTo;
      if (this.hashAt(height) && this.finalAt(height) === undefined) this.queue.add(height);
    }
    await this.readQueued(head);
  }

  async readQueued(head: number): Promise<void> {
    for (let left = readsPerRound; left > 0 && this.#member.canRead; ) {
      const heights = this.queue.due(head, this.#context.clock.nowUs(), readsAtOnce);
      if (heights.length === 0) break;
      left -= heights.filter((height) => !(this.hashAt(height) && this.queue.get(height)?.walk)).length;
      const final = this.#member.readsAsFinal;
      const answers = await Promise.all(heights.map((height) => this.request(height)));
      for (const [place, height] of heights.entries()) this.accept(height, answers[place] ?? "failed", height <= final);
    }
    this.#logReorg(head);
  }

  async request(height: number): Promise<Answer> {
    try {
      return await this.#context.reader.block(this.#member.endpoint, height);
    } catch (error) {
      this.problem = `${this.#context.heightTerm} ${height}: ${messageOf(error)}`;
      return error instanceof NoBlock ? "absent" : "failed";
    }
  }

  /** Stores an answer, and queues the reads that follow from it. */
  accept(height: number, received: Answer, isFinal: boolean): void {
    const queued = this.queue.take(height) ?? { failures: 0, dueUs: 0 };
    const { walk } = queued;
    if (typeof received === "object") {
      this.#acceptBlock(height, received, isFinal, walk);
      return;
    }
    // Some chains return an error for an empty height, and there is no block between a block and its parent.
    const answer = height > (walk?.parentHeight ?? height) ? "absent" : received;
    const known = this.hashAt(height);
    const isRemoved = answer === "absent" && known !== undefined && known !== noBlock;
    if (answer === "absent") this.#store(height, noBlock, false);
    if (this.#isWorthRetrying(height, answer, queued)) this.queue.retry(height, queued, this.#context.clock.nowUs());
    if (walk === undefined) return;
    const failures = walk.failures + Number(answer === "failed");
    const removed = isRemoved ? [...walk.removed, { height, hash: known }] : walk.removed;
    if (isRemoved && this.finalAt(walk.from) && !this.gapTops.has(walk.from)) this.gapTops.set(walk.from, undefined);
    if (failures <= mostWalkFailures && walk.from - height <= longestGap && height > this.base)
      this.queue.add(height - 1, { ...walk, failures, removed });
  }

  /** Marks a range of heights as empty and final. */
  acceptGap(from: number, to: number): void {
    for (let height = from; height <= to; height += 1) {
      this.queue.take(height);
      this.#store(height, noBlock, true);
    }
  }

  /** Logs a final answer that is not a block. */
  acceptFinal(height: number, hash: string): void {
    this.#store(height, hash, true);
    this.#log(height, hash, true);
  }

  #acceptBlock(height: number, block: Block, isFinal: boolean, walk: Walk | undefined): void {
    const { index } = this.#context;
    const known = this.hashAt(height);
    const hash = index.add(this.#member.endpoint, height, block);
    const wasFinal = this.finalAt(height) === hash;
    this.#store(height, hash, isFinal || wasFinal);
    this.#shown[height - this.base] = true;
    if (hash !== known || (isFinal && !wasFinal) || this.logsRepeats) this.#log(height, hash, isFinal);
    if (isFinal) this.highestFinal = Math.max(this.highestFinal, height);
    else if (!wasFinal) this.#queuedFinalUpTo = Math.min(this.#queuedFinalUpTo, height - 1);
    if (isFinal && !wasFinal) this.gapTops.set(height, block.parent);
    if (walk !== undefined) {
      index.addPredecessor(walk.hash, height);
      this.#replaced.push(...walk.removed);
      this.hasEmptyHeights ||= walk.from - height > 1 + walk.failures || walk.hash === hash;
    }
    if (hash === known) return;
    if (known) this.#replaced.push({ height, hash: known });
    const parentHeight = this.parentBelow(height, block.parent);
    if (parentHeight === height - 1) index.addPredecessor(hash, parentHeight);
    else if (height > this.base)
      this.queue.add(height - 1, { from: height, hash, parentHeight, failures: 0, removed: [] });
  }

  #isWorthRetrying(height: number, answer: "absent" | "failed", { failures }: QueuedRead): boolean {
    if (this.hasBlockAbove(height)) return answer === "failed" && failures + 1 < mostAttempts;
    return failures + 1 < lateIndex.mostAttempts || height > this.#member.head - lateIndex.heights;
  }

  #store(height: number, hash: string, isFinal: boolean): void {
    this.#hashes[height - this.base] = hash;
    this.#isFinal[height - this.base] = isFinal;
  }

  #log(height: number, hash: string, isFinal: boolean): void {
    const { log, clock, index } = this.#context;
    const member = this.#member.endpoint.ordinal;
    log.chain_blocks.add({ member, time_us: clock.nowUs(), height, hash, final: Number(isFinal) });
    if (isFinal) index.addFinal(height, hash);
  }

  #logReorg(head: number): void {
    if (this.#replaced.length === 0) return;
    // If the new branch is shorter, the blocks above its head were replaced as well.
    const kept = Math.max(0, head - this.base + 1);
    const dropped = this.#hashes.splice(kept).filter((hash) => hash !== noBlock);
    this.#isFinal.splice(kept);
    const lowest = this.#replaced.reduce((least, { height }) => Math.min(least, height), Number.POSITIVE_INFINITY);
    // Some chains answer for an empty height with the previous block, which may still be in the chain.
    const hashes = new Set([...this.#replaced.map(({ hash }) => hash), ...dropped]);
    hashes.delete(this.hashAt(this.blockBelow(lowest) ?? -1) ?? noBlock);
    this.#replaced = [];
    if (hashes.size === 0) return;
    const { log, clock } = this.#context;
    log.chain_reorgs?.add({
      member: this.#member.endpoint.ordinal,
      time_us: clock.nowUs(),
      height: lowest,
      depth: hashes.size,
    });
  }
}
