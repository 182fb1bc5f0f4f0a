import type { EvidenceGap } from "../../../analysis/checkers/judgement.ts";
import { HeightTimeline } from "../heights.ts";
import type { ChainObservations } from "../read-observations.ts";
import { type ChainTableName, chainTables } from "../tables.ts";
import { heightsOfBlocks } from "./final-blocks.ts";
import { fixes } from "./run.ts";

/**
 * The number of duplicate head hashes to tolerate. A reorg between two requests can turn a former head into an empty
 * height.
 */
const maxRepeatedHeads = 2;

/**
 * Detects a misconfigured `chain` section in the experiment. Observations made with it prove neither agreement nor a
 * fork.
 */
export function whyMisconfigured({
  startHeight,
  chain_heads: heads,
  chain_blocks: blocks,
}: ChainObservations): EvidenceGap | undefined {
  if (startHeight === null) {
    const text = `no member reported its height: ${heads.texts.problem[0] ?? "none was asked"}.`;
    return { text, fix: fixes.section };
  }
  const { rows, data, texts } = blocks;
  const heightOf = heightsOfBlocks(blocks);
  const timelineOf = HeightTimeline.of(heads);
  // A member may return the previous block for an empty height, but never for its own head.
  const repeatedHeads = new Set<number>();
  for (let row = 0; row < rows; row += 1) {
    const code = data.hash[row] ?? 0;
    const height = data.height[row] ?? 0;
    const original = heightOf[code] ?? -1;
    if (original === height || original === -1) continue;
    if (timelineOf(data.member[row] ?? 0).at((data.time_us[row] ?? 0) / 1000 + 0.001).head === height)
      repeatedHeads.add(height);
    if (repeatedHeads.size <= maxRepeatedHeads) continue;
    const text = `the blocks at heights ${original} and ${height} have the same hash, ${texts.hash[code]}, so chain.block does not return the hash of the requested block.`;
    return { text, fix: fixes.section };
  }
  return undefined;
}

/** Checks that each table has as many rows as its worker recorded. Missing rows could hide a violation. */
export function whyTablesIncomplete(workers: readonly ChainObservations[]): EvidenceGap | undefined {
  for (const [index, worker] of workers.entries()) {
    for (const name of Object.keys(chainTables) as ChainTableName[]) {
      const recorded = worker.rows?.[name] ?? worker[name].rows;
      if (recorded === worker[name].rows) continue;
      return {
        text: `worker ${index} recorded ${recorded} rows of ${name}, but its file has ${worker[name].rows}.`,
        fix: fixes.again,
      };
    }
  }
  return undefined;
}
