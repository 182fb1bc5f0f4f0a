import type { Endpoint } from "../../../schema/run/spec.ts";
import type { Block } from "../../../workloads/core/connector.ts";
import { normalizeHex } from "../../../workloads/core/hex.ts";

/** A range of heights between two final blocks at which a member has no block. */
export interface BlockGap {
  readonly member: number;
  readonly timeUs: number;
  readonly from: number;
  readonly to: number;
  /** The hash of the block above the gap. */
  readonly above: string;
  /** False if the member may have pruned these heights. */
  readonly isProved: boolean;
}

/** The number of links between blocks that show a pattern. */
const minLinks = 5;

/** Receives a block with its canonical hash. `isNew` is true the first time that any member returns the block. */
type BlockListener = (member: Endpoint, height: number, block: Block, isNew: boolean) => void;

/** An index of the blocks that one worker reads from several members. */
export class BlockIndex {
  /** The heights at which members returned different final blocks, or a member changed its final block. */
  readonly conflicts = new Set<number>();
  /** The first height at which members reported different parents for the same block hash. */
  ambiguousHeight: number | undefined;
  /**
   * The known blocks, by normalized hash. `hash` is the hash as it was first returned (the canonical form).
   * `predecessor` is the greatest height at which a member had the preceding block.
   */
  readonly #blocks = new Map<string, { readonly hash: string; readonly parent: string; predecessor: number }>();
  /** The first final block hash that was seen at each height. */
  readonly #finals = new Map<number, string>();
  readonly #gaps: BlockGap[] = [];
  readonly #listener: BlockListener | undefined;

  constructor(listener?: BlockListener) {
    this.#listener = listener;
  }

  /**
   * Adds a block and returns its canonical hash. Members may format the same hash differently, so the first format seen
   * is used.
   */
  add(member: Endpoint, height: number, block: Block): string {
    const known = this.#blocks.get(normalizeHex(block.hash));
    const hash = known?.hash ?? block.hash;
    const parent = normalizeHex(block.parent ?? "");
    if (known === undefined) this.#blocks.set(normalizeHex(hash), { hash, parent, predecessor: -1 });
    else if (known.parent !== parent) this.ambiguousHeight ??= height;
    this.#listener?.(member, height, { ...block, hash }, known === undefined);
    return hash;
  }

  canonicalHashOf(hash: string): string | undefined {
    return this.#blocks.get(normalizeHex(hash))?.hash;
  }

  addFinal(height: number, answer: string): void {
    const first = this.#finals.get(height);
    if (first === undefined) this.#finals.set(height, answer);
    else if (first !== answer) this.conflicts.add(height);
  }

  hasFinal(height: number): boolean {
    return this.#finals.has(height);
  }

  /**
   * Returns the lowest of the latest final blocks whose parents are not the final blocks below them. Returns undefined
   * unless the first blocks were linked, because `parent` may use another hash than `hash`, or be one of several.
   */
  firstOrphan(): { readonly height: number; readonly blocks: number } | undefined {
    const links = [...this.#finals]
      .sort(([one], [other]) => one - other)
      .flatMap(([height, hash]) => {
        const below = this.#finals.get(height - 1);
        const parent = this.#blocks.get(normalizeHex(hash))?.parent;
        return below && below !== hash && parent ? { height, isLinked: parent === normalizeHex(below) } : [];
      });
    const linked = links.findIndex(({ isLinked }) => !isLinked);
    const orphans = links.slice(linked);
    if (linked < minLinks || orphans.length < minLinks || orphans.some(({ isLinked }) => isLinked)) return undefined;
    return { height: orphans[0]?.height ?? 0, blocks: orphans.length };
  }

  /** Records that, on some member, the closest block below the block `hash` was at `height`. */
  addPredecessor(hash: string, height: number): void {
    const block = this.#blocks.get(normalizeHex(hash));
    if (block !== undefined) block.predecessor = Math.max(block.predecessor, height);
  }

  addGap(gap: BlockGap): void {
    this.#gaps.push(gap);
  }

  /**
   * Groups the gaps by cause. A block hash commits to all earlier blocks, so if another member had a block inside a gap
   * and below the same hash, the data is missing rather than empty.
   *
   * - `empty`: the chain has no blocks at these heights.
   * - `holes`: the member's storage lacks the blocks, as after a state sync.
   * - `pruned`: the member may have pruned the blocks.
   * - `breaks`: there is no evidence that the block above the gap builds on the earlier blocks.
   */
  classifyGaps(): Partial<Record<"empty" | "holes" | "breaks" | "pruned", BlockGap[]>> {
    const isHole = ({ above, from }: BlockGap) => (this.#blocks.get(normalizeHex(above))?.predecessor ?? -1) >= from;
    return Object.groupBy(this.#gaps, (gap) => {
      if (gap.isProved) return isHole(gap) ? "holes" : "empty";
      return isHole(gap) ? "pruned" : "breaks";
    });
  }
}
