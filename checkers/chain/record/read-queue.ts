/** A block that a member returned earlier. */
export interface ReadBlock {
  readonly height: number;
  readonly hash: string;
}

/**
 * The state of a walk down the chain from a new or replaced block. The walk rereads lower heights until it finds an
 * unchanged block.
 */
export interface ChainWalk {
  /** The height of the last block that the walk read. */
  readonly from: number;
  readonly hash: string;
  /** The height of the parent of the block at `from`, if the block reports a parent and the parent has been read. */
  readonly parentHeight: number | undefined;
  /** The number of heights below `from` that could not be read. */
  readonly failures: number;
  /** The previously read blocks below `from` that the member no longer has. */
  readonly removed: readonly ReadBlock[];
}

export interface QueuedRead {
  readonly failures: number;
  readonly dueUs: number;
  readonly walk?: ChainWalk | undefined;
}

const firstRetryUs = 100_000;
const maxRetryUs = 2_000_000;
/** The maximum queue length. It limits memory use if a member reports an implausibly large height. */
const maxQueueLength = 10_000;

/**
 * The heights to read from one member. Higher heights are read first, because a block hash commits to all earlier
 * blocks.
 */
export class ReadQueue {
  readonly #reads = new Map<number, QueuedRead>();

  get isFull(): boolean {
    return this.#reads.size >= maxQueueLength;
  }

  get(height: number): QueuedRead | undefined {
    return this.#reads.get(height);
  }

  /** Queues a height to be read immediately. */
  add(height: number, walk?: ChainWalk): void {
    const queued = this.#reads.get(height);
    this.#reads.set(height, { failures: queued?.failures ?? 0, dueUs: 0, walk: walk ?? queued?.walk });
  }

  take(height: number): QueuedRead | undefined {
    const queued = this.#reads.get(height);
    this.#reads.delete(height);
    return queued;
  }

  /** Queues a failed read again, with exponential backoff. */
  retry(height: number, { failures, walk }: QueuedRead, nowUs: number): void {
    const dueUs = nowUs + Math.min(maxRetryUs, firstRetryUs * 2 ** failures);
    this.#reads.set(height, { failures: failures + 1, dueUs, walk });
  }

  /** Returns the highest `count` heights up to `top` that are due, in descending order. */
  due(top: number, nowUs: number, count: number): number[] {
    const heights: number[] = [];
    for (const [height, { dueUs }] of this.#reads) {
      if (height > top || dueUs > nowUs || height < (heights[count - 1] ?? 0)) continue;
      heights.splice(heights.findLastIndex((other) => other > height) + 1, 0, height);
      heights.length = Math.min(heights.length, count);
    }
    return heights;
  }
}
