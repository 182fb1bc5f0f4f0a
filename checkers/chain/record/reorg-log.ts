import type { Clock } from "../../../workloads/core/clock.ts";
import type { ChainLog } from "./observation-log.ts";

interface Context {
  readonly clock: Clock;
  readonly log: Partial<ChainLog>;
}

interface Reorg {
  readonly row: number;
  readonly replaced: Set<string>;
  /** The blocks that were first read together with the reorg, or later. */
  readonly newBlocks: Set<string>;
  height: number;
}

/**
 * Logs the reorgs of one member. A member may need several seconds for one, so that successive rounds of reads each
 * find a part of it. Another reorg replaces at least one block of the new branch, and a further part replaces none.
 */
export class ReorgLog {
  /** The blocks that the member has stopped serving without a replacement so far, by height. */
  readonly missing = new Map<number, string>();
  readonly #member: number;
  readonly #context: Context;
  readonly #blocksOfRound: string[] = [];
  #last: Reorg | undefined;

  constructor(member: number, context: Context) {
    this.#member = member;
    this.#context = context;
  }

  addBlock(hash: string): void {
    this.#blocksOfRound.push(hash);
  }

  /** @param height The lowest height of the replaced blocks */
  addReplaced(height: number, hashes: ReadonlySet<string>): void {
    const { log, clock } = this.#context;
    const table = log.chain_reorgs;
    if (table === undefined) return;
    if (this.#last === undefined || [...hashes].some((hash) => this.#last?.newBlocks.has(hash))) {
      this.#last = { row: table.length, replaced: new Set(), newBlocks: new Set(), height };
      table.add({ member: this.#member, time_us: clock.nowUs(), height, depth: 0 });
    }
    const reorg = this.#last;
    for (const hash of hashes) reorg.replaced.add(hash);
    reorg.height = Math.min(reorg.height, height);
    const { data } = table.table;
    data.height[reorg.row] = reorg.height;
    data.depth[reorg.row] = reorg.replaced.size;
  }

  endRound(): void {
    for (const hash of this.#blocksOfRound.splice(0)) this.#last?.newBlocks.add(hash);
  }
}
