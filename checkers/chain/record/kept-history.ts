import { type Clock, sleepUntil } from "../../../workloads/core/clock.ts";
import { finalReadRetry } from "../poll-timing.ts";
import type { BlockResponse, MemberBlocks, WatchedMember } from "./member-blocks.ts";

/** The number of blocks that are requested again at each retry. */
const readsPerRetry = 8;
/** A member whose answers changed is asked in this many rounds, and this many further denials count as a pattern. */
const recheck = { rounds: 12, minDenials: 2 };

/** Final blocks that a member returned during the run, but did not return reliably after the load. */
export interface VanishedBlocks {
  readonly heights: number[];
  /** The member said that it has no such block. Otherwise, the requests failed. */
  readonly isDenied: boolean;
  /** The member returned the blocks at some requests and denied them at later ones. */
  readonly isIntermittent?: true;
}

export interface HistoryContext {
  readonly clock: Clock;
  readonly signal: AbortSignal;
  /** The members must keep every block. */
  readonly isArchive?: boolean | undefined;
}

/** Checks after the load that a member still returns an evenly spaced sample of its final blocks. */
export class KeptHistory {
  readonly #member: WatchedMember;
  readonly #blocks: MemberBlocks;
  readonly #context: HistoryContext;
  /** The sampled heights, highest first, each with the height of the preceding block. */
  readonly #samples = new Map<number, number | undefined>();

  /** Queues the samples. They must be read before any other method is called. */
  constructor(member: WatchedMember, blocks: MemberBlocks, final: number, count: number, context: HistoryContext) {
    this.#member = member;
    this.#blocks = blocks;
    this.#context = context;
    const step = Math.max(1, Math.ceil((final - blocks.base) / count));
    for (let height = final - step; height >= blocks.base; height -= step) {
      const sample = blocks.blockBelow(height + 1);
      if (sample === undefined) continue;
      this.#samples.set(sample, blocks.blockBelow(sample));
      blocks.queue.add(sample);
    }
  }

  /** True if the member did not return the oldest sample. */
  get hasPruned(): boolean {
    const oldest = [...this.#samples.keys()].at(-1);
    return oldest !== undefined && this.#member.canRead && !this.#blocks.repeated.has(oldest);
  }

  /**
   * Pruning removes the oldest blocks, but may keep single ones, such as checkpoints. A block above two consecutive
   * blocks that the member still returns must therefore be there too.
   *
   * @param sharedHead The height that all backends of the member have reached, if it is a load balancer
   */
  async findVanished(sharedHead: number): Promise<VanishedBlocks | undefined> {
    const blocks = this.#blocks;
    const limitUs = this.#context.clock.nowUs() + finalReadRetry.limitUs;
    const unread = [...this.#samples.keys()].filter((height) => !blocks.repeated.has(height));
    const oldest = this.#context.isArchive ? Number.NEGATIVE_INFINITY : await this.#startOfHistory(Math.max(...unread));
    const expected = unread.filter((height) => height > oldest);
    const answers = new Map<number, BlockResponse>();
    let missing = expected;
    while (missing.length > 0 && this.#context.clock.nowUs() < limitUs) {
      if (!(await this.#pause())) return undefined;
      for (const height of missing.slice(0, readsPerRetry)) answers.set(height, await blocks.request(height));
      missing = missing.filter((height) => typeof answers.get(height) !== "object");
    }
    if (missing.length > 0)
      return { heights: missing.toReversed(), isDenied: missing.some((height) => answers.get(height) === "absent") };
    const wasDenied = (height: number): boolean => height < sharedHead && !blocks.hashAt(height);
    return await this.#findIntermittent(expected.filter(wasDenied));
  }

  /** Requests blocks again that the member first denied and then returned. A late index denies a block only before it has it. */
  async #findIntermittent(heights: readonly number[]): Promise<VanishedBlocks | undefined> {
    const denied: number[] = [];
    for (let round = 0; round < recheck.rounds && heights.length > 0 && (await this.#pause()); round += 1) {
      for (let read = 0; read < readsPerRetry; read += 1) {
        const height = heights.at(-1 - (read % heights.length)) ?? 0;
        if ((await this.#blocks.request(height)) === "absent") denied.push(height);
      }
      if (denied.length >= recheck.minDenials)
        return {
          heights: [...new Set(denied)].sort((one, other) => one - other),
          isDenied: true,
          isIntermittent: true,
        };
    }
    return undefined;
  }

  /** Returns the lowest sampled height whose block and preceding block the member returns, or infinity. */
  async #startOfHistory(highestUnread: number): Promise<number> {
    const blocks = this.#blocks;
    for (const [height, previous] of [...this.#samples].reverse()) {
      if (height > highestUnread || !this.#member.canRead) break;
      if (previous === undefined || !blocks.repeated.has(height)) continue;
      if (blocks.repeated.has(previous) || typeof (await blocks.request(previous)) === "object") return height;
    }
    return Number.POSITIVE_INFINITY;
  }

  /** Waits for the next retry, and returns false if the member can no longer be read. */
  async #pause(): Promise<boolean> {
    const { clock, signal } = this.#context;
    await sleepUntil(clock, clock.nowUs() + finalReadRetry.everyUs, signal);
    return this.#member.canRead;
  }
}
