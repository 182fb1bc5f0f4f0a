import type { ChainTable } from "../read-observations.ts";
import { noEntryPrefix } from "../tables.ts";
import type { ChainRun } from "./run.ts";

/**
 * The row numbers of each member's first and latest final result at one height, or -1. Gap rows are numbered after the
 * block rows.
 */
interface FinalRows {
  readonly first: Int32Array;
  readonly last: Int32Array;
}

/** The final block that a member returned for a height, or its confirmation that the height has no block. */
export interface FinalBlockResult {
  readonly member: number;
  readonly height: number;
  readonly atMs: number;
  /** Empty if the height has no block. */
  readonly hash: string;
}

/** A group of members that have the same block at a height. `places` holds their indexes in the run's endpoints. */
export interface Branch {
  readonly hash: string;
  readonly places: readonly number[];
}

/** The dictionary code that represents "no block" in the hash column. */
const noBlockCode = -1;

/**
 * Returns the height of each block, indexed by the dictionary code of its hash. Some chains return the previous block
 * for an empty height, so the result is the lowest height at which the hash was read. The placeholder for a missing log
 * entry gets -1.
 */
export function heightsOfBlocks({ rows, data, texts }: ChainTable<"chain_blocks">): Float64Array {
  const heights = Float64Array.from(texts.hash, (hash) => (hash.startsWith(noEntryPrefix) ? -1 : Infinity));
  for (let row = 0; row < rows; row += 1) {
    const code = data.hash[row] ?? 0;
    heights[code] = Math.min(heights[code] ?? 0, data.height[row] ?? 0);
  }
  return heights;
}

/** The final results of all members, by height. A result is either a block or proof that the height has no block. */
export class FinalBlocks {
  /** The heights that have a final result, in ascending order. */
  readonly heights: readonly number[];
  /** Every case in which a member changed its final result for a height. */
  readonly changes: { readonly before: FinalBlockResult; readonly after: FinalBlockResult }[] = [];
  readonly #run: ChainRun;
  readonly #finals = new Map<number, FinalRows>();
  readonly #heightOf: Float64Array;
  /** By height, the members whose latest block there is not final and matches no member's final block. */
  readonly #dissenters = new Map<number, Set<number>>();

  constructor(run: ChainRun) {
    this.#run = run;
    const { chain_blocks: blocks, chain_gaps: gaps } = run.all;
    this.#heightOf = heightsOfBlocks(blocks);
    const places = new Map(run.spec.endpoints.map(({ ordinal }, memberIndex) => [ordinal, memberIndex]));
    const memberIndexOf = (member = -1): number => {
      const memberIndex = places.get(member);
      if (memberIndex === undefined)
        throw new Error(`the observations name member ${member}, which the run does not have`);
      return memberIndex;
    };
    let gap = 0;
    const addGapsBefore = (timeUs: number): void => {
      for (; gap < gaps.rows && (gaps.data.time_us[gap] ?? 0) < timeUs; gap += 1) {
        for (let height = gaps.data.from_height[gap] ?? 0; height <= (gaps.data.to_height[gap] ?? -1); height += 1)
          this.#addFinal(memberIndexOf(gaps.data.member[gap]), height, blocks.rows + gap);
      }
    };
    for (let row = 0; row < blocks.rows; row += 1) {
      addGapsBefore(blocks.data.time_us[row] ?? 0);
      const memberIndex = memberIndexOf(blocks.data.member[row]);
      const height = blocks.data.height[row] ?? 0;
      if (blocks.data.final[row] === 1) this.#addFinal(memberIndex, height, row);
      else this.#addUnfinalized(memberIndex, height, row);
    }
    addGapsBefore(Number.POSITIVE_INFINITY);
    this.heights = [...this.#finals.keys()].sort((one, other) => one - other);
  }

  /**
   * Returns the hash that most members had at a height at the end of the run, or an empty string if they had no block
   * there.
   */
  hashAt(height: number): string | undefined {
    return this.branchesAt(height, "last")[0]?.hash;
  }

  /** Returns whether a member returned a final result for a height. */
  has(memberIndex: number, height: number): boolean {
    return (this.#finals.get(height)?.last[memberIndex] ?? -1) >= 0;
  }

  /** Returns the number of members that returned a final result for a height. */
  memberCountAt(height: number): number {
    return this.#finals.get(height)?.last.reduce((sum, row) => sum + Number(row >= 0), 0) ?? 0;
  }

  resultOf(memberIndex: number, height: number, which: keyof FinalRows): FinalBlockResult | undefined {
    const row = this.#finals.get(height)?.[which][memberIndex] ?? -1;
    return row === -1 ? undefined : this.#resultAt(row, height);
  }

  /** Returns true if a member's last block at a height was not final and differed from the final block. */
  dissents(memberIndex: number, height: number): boolean {
    return this.#dissenters.get(height)?.has(memberIndex) === true;
  }

  /** Groups members by their first or last result at a height, largest group first. */
  branchesAt(height: number, which: keyof FinalRows): Branch[] {
    const groups = new Map<number, number[]>();
    this.#finals.get(height)?.[which].forEach((row, memberIndex) => {
      if (row >= 0 && groups.get(this.#codeOf(row))?.push(memberIndex) === undefined)
        groups.set(this.#codeOf(row), [memberIndex]);
    });
    return [...groups]
      .map(([code, places]) => ({ hash: this.#run.all.chain_blocks.texts.hash[code] ?? "", places }))
      .sort((one, other) => other.places.length - one.places.length);
  }

  /**
   * Returns true if the members' first or last results at a height differ. A fork that has healed is visible only in
   * the first results.
   */
  differ(height: number, which: keyof FinalRows): boolean {
    const rows = this.#finals.get(height)?.[which] ?? new Int32Array();
    const code = this.#codeOf(rows.find((row) => row >= 0) ?? -1);
    return rows.some((row) => row >= 0 && this.#codeOf(row) !== code);
  }

  #addFinal(memberIndex: number, height: number, row: number): void {
    const empty = () => new Int32Array(this.#run.spec.endpoints.length).fill(-1);
    const finals = this.#finals.get(height) ?? { first: empty(), last: empty() };
    const before = finals.last[memberIndex] ?? -1;
    if (before === -1) finals.first[memberIndex] = row;
    else if (this.#codeOf(before) !== this.#codeOf(row))
      this.changes.push({ before: this.#resultAt(before, height), after: this.#resultAt(row, height) });
    finals.last[memberIndex] = row;
    this.#finals.set(height, finals);
    this.#dissenters.get(height)?.delete(memberIndex);
  }

  #addUnfinalized(memberIndex: number, height: number, row: number): void {
    const rows = this.#finals.get(height)?.last;
    if (rows === undefined) return;
    if (rows.some((final) => final >= 0 && this.#codeOf(final) === this.#codeOf(row)))
      this.#dissenters.get(height)?.delete(memberIndex);
    else this.#dissenters.set(height, (this.#dissenters.get(height) ?? new Set<number>()).add(memberIndex));
  }

  #codeOf(row: number): number {
    const { hash, height } = this.#run.all.chain_blocks.data;
    const code = hash[row] ?? noBlockCode;
    return code !== noBlockCode && this.#heightOf[code] === height[row] ? code : noBlockCode;
  }

  #resultAt(row: number, height: number): FinalBlockResult {
    const { chain_blocks: blocks, chain_gaps: gaps } = this.#run.all;
    const { member, time_us } = row < blocks.rows ? blocks.data : gaps.data;
    const tableRow = row < blocks.rows ? row : row - blocks.rows;
    const hash = blocks.texts.hash[this.#codeOf(row)] ?? "";
    return { member: member[tableRow] ?? -1, height, atMs: (time_us[tableRow] ?? 0) / 1000, hash };
  }
}
