import type { Endpoint } from "../../schema/run/spec.ts";
import type { Block } from "../../workloads/core/connector.ts";
import { normalized } from "./transaction-watch.ts";

/** Heights between two final blocks at which a member has no block. */
export interface Gap {
  readonly member: number;
  readonly timeUs: number;
  readonly from: number;
  readonly to: number;
  /** The hash of the block above the gap. */
  readonly above: string;
  /** False if the member may have pruned these heights. */
  readonly isProved: boolean;
}

/** Receives a block with the shared spelling of its hash. `isNew` is true the first time that any member returns it. */
type BlockListener = (member: Endpoint, height: number, block: Block, isNew: boolean) => void;

/** Combines the blocks that one worker reads from several members. */
export class BlockIndex {
  /** The heights at which members gave different final answers, or one member changed its answer. */
  readonly conflicts = new Set<number>();
  /** The first height at which members named different parents for one hash. */
  ambiguousHeight: number | undefined;
  /** The first spelling of each hash, and the greatest height at which a member had the block's predecessor. */
  readonly #blocks = new Map<string, { readonly hash: string; readonly parent: string; predecessor: number }>();
  /** The first final answer at each height. */
  readonly #finals = new Map<number, string>();
  readonly #gaps: Gap[] = [];
  readonly #listener: BlockListener | undefined;

  constructor(listener?: BlockListener) {
    this.#listener = listener;
  }

  /** Adds a block that was read, and returns its hash in the spelling that all members share. */
  add(member: Endpoint, height: number, block: Block): string {
    const known = this.#blocks.get(normalized(block.hash));
    const hash = known?.hash ?? block.hash;
    const parent = normalized(block.parent ?? "");
    if (known === undefined) this.#blocks.set(normalized(hash), { hash, parent, predecessor: -1 });
    else if (known.parent !== parent) this.ambiguousHeight ??= height;
    this.#listener?.(member, height, { ...block, hash }, known === undefined);
    return hash;
  }

  spellingOf(hash: string): string | undefined {
    return this.#blocks.get(normalized(hash))?.hash;
  }

  addFinal(height: number, answer: string): void {
    const first = this.#finals.get(height);
    if (first === undefined) this.#finals.set(height, answer);
    else if (first !== answer) this.conflicts.add(height);
  }

  hasFinal(height: number): boolean {
    return this.#finals.has(height);
  }

  /** Notes that a member had a block at `height` as the next one below the block `hash`. */
  addPredecessor(hash: string, height: number): void {
    const block = this.#blocks.get(normalized(hash));
    if (block !== undefined) block.predecessor = Math.max(block.predecessor, height);
  }

  addGap(gap: Gap): void {
    this.#gaps.push(gap);
  }

  /**
   * Separates empty heights from holes in a member's storage. A hash covers all earlier blocks, so a gap is a hole if any member had
   * a block inside it below the same hash. State sync leaves such holes. A gap that is neither proved nor a hole is a break:
   * nothing shows that the block above it builds on the earlier ones.
   */
  classifyGaps(): Partial<Record<"empty" | "holes" | "breaks" | "pruned", Gap[]>> {
    const isHole = ({ above, from }: Gap) => (this.#blocks.get(normalized(above))?.predecessor ?? -1) >= from;
    return Object.groupBy(this.#gaps, (gap) => {
      if (gap.isProved) return isHole(gap) ? "holes" : "empty";
      return isHole(gap) ? "pruned" : "breaks";
    });
  }
}
