/** A block that a member returned earlier. */
export interface ReadBlock {
  readonly height: number;
  readonly hash: string;
}

/** A descent from a new or replaced block that reads lower heights again until a block is unchanged. */
export interface Walk {
  /** The height of the last block that the walk read. */
  readonly from: number;
  readonly hash: string;
  /** The height of that block's parent, if the block names it and it has been read. */
  readonly parentHeight: number | undefined;
  /** The heights since that block which could not be read. */
  readonly failures: number;
  /** The blocks since that block at whose heights the member no longer has one. */
  readonly removed: readonly ReadBlock[];
}

export interface QueuedRead {
  readonly failures: number;
  readonly dueUs: number;
  readonly walk?: Walk | undefined;
}

const firstRetryUs = 100_000;
const longestRetryUs = 2_000_000;
/** Limits the memory for a member that reports an absurd height. */
const mostQueued = 10_000;

/** The heights that must be read from one member. The highest come first, because a recent block covers all earlier ones. */
export class ReadQueue {
  readonly #reads = new Map<number, QueuedRead>();

  get isFull(): boolean {
    return this.#reads.size >= mostQueued;
  }

  get(height: number): QueuedRead | undefined {
    return this.#reads.get(height);
  }

  /** Makes a height due at once. */
  add(height: number, walk?: Walk): void {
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
    const dueUs = nowUs + Math.min(longestRetryUs, firstRetryUs * 2 ** failures);
    this.#reads.set(height, { failures: failures + 1, dueUs, walk });
  }

  /** Returns the highest heights up to `top` that are due, in falling order. */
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
