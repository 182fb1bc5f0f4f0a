import { messageOf } from "../../../schema/errors.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import type { Clock } from "../../../workloads/core/clock.ts";
import { type Block, type BlockReader, NoBlockError } from "../../../workloads/core/connector.ts";
import type { BlockIndex } from "./block-index.ts";
import type { ChainLog } from "./observation-log.ts";
import { type ChainWalk, type QueuedRead, type ReadBlock, ReadQueue } from "./read-queue.ts";
import { ReorgLog } from "./reorg-log.ts";

/** The maximum number of concurrent block requests to one member. */
export const maxConcurrentReads = 4;
/** The longest range of empty heights that can be recognized. */
export const maxGapLength = 1_024;
/** The number of unread heights to fetch in one round, after which newer blocks take precedence. */
const readsPerRound = 64;
/** The maximum number of attempts for a height below a readable block. The attempts take about 7 s in total. */
const maxAttempts = 7;
/**
 * Retry limits for heights above the last readable block, which may simply not be indexed yet. They get more attempts,
 * and unlimited attempts within `heights` of the head.
 */
const lateIndexRetries = { mostAttempts: 20, heights: 16 };
/** The maximum number of unreadable heights that a {@link ChainWalk} may skip. */
const maxWalkFailures = 8;
/** The placeholder that is stored instead of a hash when a member has no block at a height. */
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
  /** The term to use for a height in messages ("height" or "position"). */
  readonly heightTerm: string;
  /** Reorgs are recorded only if the log has a table for them. */
  readonly log: Pick<ChainLog, "chain_blocks"> & Partial<ChainLog>;
}

export type BlockResponse = Block | "absent" | "failed";

/**
 * Reads the blocks of one member.
 *
 * After every new or replaced block, the reader walks down the chain until it finds a block whose hash is unchanged. A
 * block hash commits to all earlier blocks, so this walk finds every replaced block. A block counts as final only if it
 * was requested after the member reported it as final. A hash from before an unobserved reorg is therefore never
 * mistaken for a fork.
 */
export class MemberBlocks {
  /** The lowest height to read. */
  readonly base: number;
  readonly queue = new ReadQueue();
  /** The final blocks that may have empty heights below them, with the hash of their parent if it is known. */
  readonly gapTops = new Map<number, string | undefined>();
  /** The most recent error from a block request. */
  problem: string | undefined;
  /** The greatest height at which a final block was read. */
  highestFinal = -1;
  /** True if the member's head has dropped below `base`. */
  wasReset = false;
  /** True once an empty height has been seen between two blocks. */
  hasEmptyHeights = false;
  /** If true, every block that is read is logged, even if it is unchanged. */
  logsRepeats = false;
  /** The heights of the blocks that were read since {@link logsRepeats} was set. */
  readonly repeated = new Set<number>();
  readonly #member: WatchedMember;
  readonly #context: BlocksContext;
  /**
   * The latest hash at each height, and whether it was read as final. Both arrays are indexed by the offset from
   * `base`.
   */
  readonly #hashes: string[] = [];
  readonly #isFinal: boolean[] = [];
  /** Whether a block was ever read at each height, indexed by the offset from `base`. */
  readonly #everHadBlock: boolean[] = [];
  /** The greatest height that has been queued for a first read, and for a reread as a final block. */
  #queuedUpTo: number;
  #queuedFinalUpTo: number;
  /** The blocks that were replaced in the current round of reads. */
  #replaced: ReadBlock[] = [];
  readonly #reorgs: ReorgLog;

  constructor(member: WatchedMember, base: number, context: BlocksContext) {
    this.base = base;
    this.#member = member;
    this.#context = context;
    this.#reorgs = new ReorgLog(member.endpoint.ordinal, context);
    this.#queuedUpTo = base - 1;
    this.#queuedFinalUpTo = base - 1;
  }

  /** Returns the latest result for a height: a hash, {@link noBlock}, or undefined if the height has not been read. */
  hashAt(height: number): string | undefined {
    return this.#hashes[height - this.base];
  }

  finalAt(height: number): string | undefined {
    return this.#isFinal[height - this.base] ? this.hashAt(height) : undefined;
  }

  hasEverHadBlock(height: number): boolean {
    return this.#everHadBlock[height - this.base] === true;
  }

  /** Returns the closest lower height that has a block. If `hash` is given, only a block with that hash matches. */
  blockBelow(height: number, hash?: string): number | undefined {
    for (let lower = height - 1; lower >= Math.max(this.base, height - maxGapLength - 1); lower -= 1)
      if (hash === undefined ? this.hashAt(lower) : this.hashAt(lower) === hash) return lower;
    return undefined;
  }

  /** Returns the height of a block's parent, if the parent has been read from this member. */
  parentBelow(height: number, parent: string | undefined): number | undefined {
    const hash = parent === undefined ? undefined : this.#context.index.canonicalHashOf(parent);
    return hash === undefined ? undefined : this.blockBelow(height, hash);
  }

  hasBlockAbove(height: number): boolean {
    for (let higher = height + 1; higher <= Math.min(this.#member.head, height + maxGapLength); higher += 1)
      if (this.hashAt(higher)) return true;
    return false;
  }

  /**
   * Queues the head and the latest readable block for rereading, because they can be replaced without a change in
   * height.
   */
  verifyHead(head: number): void {
    if (head >= this.base) this.queue.add(head);
    const latest = this.blockBelow(head + 1);
    if (latest !== undefined) this.queue.add(latest);
  }

  /** Reads all unread heights up to the head, as well as any queued heights. */
  async readNew(head: number): Promise<void> {
    this.#queuedUpTo = Math.min(this.#queuedUpTo, Math.max(head, this.base - 1));
    if (head > this.#queuedUpTo) this.queue.add(head);
    while (this.#queuedUpTo < head && !this.queue.isFull) this.queue.add(++this.#queuedUpTo);
    await this.readQueued(head);
  }

  /** Rereads the blocks that have become final since they were last read. */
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
    for (let remaining = readsPerRound; remaining > 0 && this.#member.canRead;) {
      const heights = this.queue.due(head, this.#context.clock.nowUs(), maxConcurrentReads);
      if (heights.length === 0) break;
      remaining -= heights.filter((height) => !(this.hashAt(height) && this.queue.get(height)?.walk)).length;
      const final = this.#member.readsAsFinal;
      const answers = await Promise.all(heights.map((height) => this.request(height)));
      for (const [place, height] of heights.entries()) this.accept(height, answers[place] ?? "failed", height <= final);
    }
    this.#logReorg(head);
    this.#reorgs.endRound();
  }

  async request(height: number): Promise<BlockResponse> {
    try {
      return await this.#context.reader.block(this.#member.endpoint, height);
    } catch (error) {
      this.problem = `${this.#context.heightTerm} ${height}: ${messageOf(error)}`;
      return error instanceof NoBlockError ? "absent" : "failed";
    }
  }

  /** Stores the result of a block request and queues any follow-up reads. */
  accept(height: number, received: BlockResponse, isFinal: boolean): void {
    const queued = this.queue.take(height) ?? { failures: 0, dueUs: 0 };
    const { walk } = queued;
    if (typeof received === "object") {
      this.#acceptBlock(height, received, isFinal, walk);
      return;
    }
    // Some chains return an error for an empty height. A height between a block and its parent is known to be empty.
    const answer = height > (walk?.parentHeight ?? height) ? "absent" : received;
    const known = this.hashAt(height);
    const isRemoved = answer === "absent" && known !== undefined && known !== noBlock;
    if (isRemoved && walk === undefined) this.#reorgs.missing.set(height, known);
    if (answer === "absent") this.#store(height, noBlock, false);
    if (this.#isWorthRetrying(height, answer, queued)) this.queue.retry(height, queued, this.#context.clock.nowUs());
    if (walk === undefined) return;
    const failures = walk.failures + Number(answer === "failed");
    const removed = isRemoved ? [...walk.removed, { height, hash: known }] : walk.removed;
    if (isRemoved && this.finalAt(walk.from) && !this.gapTops.has(walk.from)) this.gapTops.set(walk.from, undefined);
    if (failures <= maxWalkFailures && walk.from - height <= maxGapLength && height > this.base)
      this.queue.add(height - 1, { ...walk, failures, removed });
  }

  /** Marks a range of heights as empty and final. */
  acceptGap(from: number, to: number): void {
    for (let height = from; height <= to; height += 1) {
      this.queue.take(height);
      this.#store(height, noBlock, true);
    }
  }

  /** Stores and logs a final result that is not a block, such as the placeholder for a missing log entry. */
  acceptFinal(height: number, hash: string): void {
    this.#store(height, hash, true);
    this.#log(height, hash, true);
  }

  #acceptBlock(height: number, block: Block, isFinal: boolean, walk: ChainWalk | undefined): void {
    const { index } = this.#context;
    const known = this.hashAt(height);
    const hash = index.add(this.#member.endpoint, height, block);
    const wasFinal = this.finalAt(height) === hash;
    this.#store(height, hash, isFinal || wasFinal);
    this.#everHadBlock[height - this.base] = true;
    if (hash !== known || (isFinal && !wasFinal) || this.logsRepeats) this.#log(height, hash, isFinal);
    if (this.logsRepeats) this.repeated.add(height);
    if (isFinal) this.highestFinal = Math.max(this.highestFinal, height);
    else if (!wasFinal) this.#queuedFinalUpTo = Math.min(this.#queuedFinalUpTo, height - 1);
    if (isFinal && !wasFinal) this.gapTops.set(height, block.parent);
    if (walk !== undefined) {
      index.addPredecessor(walk.hash, height);
      this.#replaced.push(...walk.removed);
      this.hasEmptyHeights ||= walk.from - height > 1 + walk.failures || walk.hash === hash;
    }
    if (hash === known) return;
    const previous = known || this.#reorgs.missing.get(height);
    this.#reorgs.missing.delete(height);
    if (previous && previous !== hash) this.#replaced.push({ height, hash: previous });
    if (previous !== hash) this.#reorgs.addBlock(hash);
    const parentHeight = this.parentBelow(height, block.parent);
    if (parentHeight === height - 1) index.addPredecessor(hash, parentHeight);
    else if (height > this.base)
      this.queue.add(height - 1, { from: height, hash, parentHeight, failures: 0, removed: [] });
  }

  #isWorthRetrying(height: number, answer: "absent" | "failed", { failures }: QueuedRead): boolean {
    if (this.hasBlockAbove(height)) return answer === "failed" && failures + 1 < maxAttempts;
    return failures + 1 < lateIndexRetries.mostAttempts || height > this.#member.head - lateIndexRetries.heights;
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
    // Some chains return the previous block for an empty height, and that block may still be in the chain.
    const hashes = new Set([...this.#replaced.map(({ hash }) => hash), ...dropped]);
    hashes.delete(this.hashAt(this.blockBelow(lowest) ?? -1) ?? noBlock);
    this.#replaced = [];
    if (hashes.size > 0) this.#reorgs.addReplaced(lowest, hashes);
  }
}
