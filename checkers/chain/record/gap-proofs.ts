import {
  type BlocksContext,
  type MemberBlocks,
  maxConcurrentReads,
  maxGapLength,
  noBlock,
  type WatchedMember,
} from "./member-blocks.ts";

const maxAttempts = 3;

/**
 * Verifies that heights in a member's final chain are empty.
 *
 * A "no block" response can also mean that the block was pruned or is not indexed yet. The parent hash of the next
 * block resolves that. Without a parent hash, the response is trusted only if the member returned a higher final block
 * just before it and a lower block just after it.
 */
export class GapProofs {
  readonly #member: WatchedMember;
  readonly #blocks: MemberBlocks;
  readonly #context: BlocksContext;
  /** The number of failed attempts for each gap, keyed by the height above the gap. */
  readonly #attempts = new Map<number, number>();

  constructor(member: WatchedMember, blocks: MemberBlocks, context: BlocksContext) {
    this.#member = member;
    this.#blocks = blocks;
    this.#context = context;
  }

  /**
   * Checks whether the chain really skipped the empty heights below each newly final block. A gap without enough
   * evidence is checked again on the next call.
   */
  async proveAll(): Promise<void> {
    const { gapTops } = this.#blocks;
    for (const [top, parent] of [...gapTops]) {
      if (!this.#member.canRead) return;
      if (!(await this.#examine(top, parent))) continue;
      gapTops.delete(top);
      this.#attempts.delete(top);
    }
  }

  /** Returns false if the heights below a block must be examined again later. */
  async #examine(top: number, parent: string | undefined): Promise<boolean> {
    const blocks = this.#blocks;
    const below = blocks.blockBelow(top);
    if (below === top - 1) return true;
    if (this.#isStillReading(top, below)) return false;
    if (below === undefined) {
      this.#acceptBreak(top);
      return true;
    }
    if (parent !== undefined) {
      if (blocks.parentBelow(top, parent) === below) this.#accept(below + 1, top - 1);
      return true;
    }
    const heights = Array.from({ length: top - below - 1 }, (_, offset) => top - 1 - offset);
    if (heights.some((height) => blocks.hashAt(height) !== noBlock)) return true;
    if (top > this.#member.readsAsFinal) return false;
    const lowerHash = blocks.hashAt(below);
    if ((await this.#areAbsent(heights)) && (await this.#readAgain(below)) === lowerHash) {
      this.#accept(below + 1, top - 1);
      return true;
    }
    const attempts = (this.#attempts.get(top) ?? 0) + 1;
    this.#attempts.set(top, attempts);
    return attempts >= maxAttempts;
  }

  /**
   * Handles the case that a member no longer has any blocks below `top`, although it once did. The member may have
   * pruned them. If its head had dropped below them, however, it has started a new chain or synchronized from a
   * snapshot.
   */
  #acceptBreak(top: number): void {
    const blocks = this.#blocks;
    const from = Math.max(blocks.base, top - maxGapLength);
    const heights = Array.from({ length: top - from }, (_, offset) => from + offset);
    const isProved = blocks.wasReset && heights.every((height) => blocks.hashAt(height) === noBlock);
    if (heights.some((height) => blocks.hasEverHadBlock(height))) this.#accept(from, top - 1, isProved);
  }

  /** Returns true if any height between a block and the next lower block is still queued for reading. */
  #isStillReading(top: number, below = top - maxGapLength): boolean {
    for (let height = top - 1; height >= below; height -= 1) if (this.#blocks.queue.get(height)) return true;
    return false;
  }

  async #areAbsent(heights: readonly number[]): Promise<boolean> {
    for (let offset = 0; offset < heights.length; offset += maxConcurrentReads) {
      const batch = heights.slice(offset, offset + maxConcurrentReads);
      const answers = await Promise.all(batch.map((height) => this.#blocks.request(height)));
      const found = batch.filter((_, index) => typeof answers[index] === "object");
      for (const height of found) this.#blocks.queue.add(height);
      if (answers.some((answer) => answer !== "absent")) return false;
    }
    return true;
  }

  async #readAgain(height: number): Promise<string | undefined> {
    const isFinal = height <= this.#member.readsAsFinal;
    const answer = await this.#blocks.request(height);
    if (typeof answer !== "object") return undefined;
    this.#blocks.accept(height, answer, isFinal);
    return this.#blocks.hashAt(height);
  }

  #accept(from: number, to: number, isProved = true): void {
    const above = this.#blocks.finalAt(to + 1);
    if (from > to || !above) return;
    if (isProved) this.#blocks.acceptGap(from, to);
    const { index, clock } = this.#context;
    index.addGap({ member: this.#member.endpoint.ordinal, timeUs: clock.nowUs(), from, to, above, isProved });
  }
}
