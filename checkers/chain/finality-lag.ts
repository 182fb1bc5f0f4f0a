import { firstIndex, type HeightStep } from "./heights.ts";

/** The usual lag is the largest one of at least this many first advances, and of all in this time. */
const baseline = { advances: 3, ms: 5_000 };
/** The lag may be this many times the usual one, plus the slack. */
const tolerance = 2;
const slack = { blocks: 2, ms: 2_000 };

/** The distance from the final height to the head, right after the final height advanced. */
export interface FinalityLag {
  readonly atMs: number;
  readonly blocks: number;
  /** The age of the block that became final. */
  readonly ms: number;
}

export interface TrailingFinality {
  readonly usualBlocks: number;
  /** The latest advances of the final height, all of which left it unusually far behind. Never empty. */
  readonly lags: readonly FinalityLag[];
}

/**
 * Compares the distance between the head and the final height with that at the start. It must have grown both in blocks
 * and in time, because a change of the block rate alone changes one of the two.
 *
 * @returns undefined if the latest advance of the final height was normal
 */
export function findTrailingFinality(
  heads: readonly HeightStep[],
  finals: readonly HeightStep[],
): TrailingFinality | undefined {
  const lagOf = ({ atMs, height }: HeightStep): FinalityLag => {
    const head = heads[firstIndex(heads.length, (index) => (heads[index]?.atMs ?? 0) > atMs) - 1];
    const made = heads[firstIndex(heads.length, (index) => (heads[index]?.height ?? 0) >= height)];
    return { atMs, blocks: Math.max(0, (head?.height ?? 0) - height), ms: Math.max(0, atMs - (made?.atMs ?? atMs)) };
  };
  // The age of the blocks from before the first poll is unknown.
  const advances = finals.filter(({ height }) => height > (heads[0]?.height ?? height));
  const endMs = (advances[0]?.atMs ?? 0) + baseline.ms;
  const first = advances.filter(({ atMs }, index) => index < baseline.advances || atMs <= endMs).map(lagOf);
  const usual = (unit: "blocks" | "ms"): number => Math.max(0, ...first.map((lag) => lag[unit]));
  const limit = { blocks: tolerance * usual("blocks") + slack.blocks, ms: tolerance * usual("ms") + slack.ms };
  const isNormal = ({ blocks, ms }: FinalityLag): boolean => blocks <= limit.blocks || ms <= limit.ms;
  const lags = advances.slice(advances.findLastIndex((step) => isNormal(lagOf(step))) + 1).map(lagOf);
  return lags.length === 0 ? undefined : { usualBlocks: usual("blocks"), lags };
}
