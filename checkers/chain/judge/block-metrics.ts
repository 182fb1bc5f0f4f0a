import { formatTenths, plural } from "../../../analysis/report/format.ts";
import { never } from "../../shared/liveness/limits.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { FinalBlocks } from "./final-blocks.ts";
import { type FinalityGap, lengthOf, longestOf } from "./finality-gaps.ts";
import { type ChainFindings, type ChainRun, formatRunTime } from "./run.ts";
import { faultReleaseTimes } from "./settle-period.ts";

/**
 * Measures the block time and the longest gap between final blocks.
 *
 * @returns a clause that describes the longest gap. Operation metrics do not reveal a halt if a mempool
 * acknowledges the operations.
 */
export function measureBlockTimes(
  run: ChainRun,
  blocks: FinalBlocks,
  gaps: readonly FinalityGap[],
  isHaltPermanent: boolean,
  { metrics }: ChainFindings,
): string[] {
  const { heads, finals, terms, measureFromMs: fromMs } = run;
  const toMs = Math.min(fromMs + run.spec.phases.measureMs, run.all.endMs); // A violation can end the run early.
  const longest = longestOf(gaps);
  const longestMs = isHaltPermanent ? never : Math.max(0, longest ? lengthOf(longest) : 0);
  metrics.finality_gap = longestMs;
  const steps = heads.steps.filter(({ atMs, height }) => atMs >= fromMs && atMs < toMs && height >= run.startHeight);
  const first = steps[0];
  const last = steps.at(-1);
  if (first && last && last !== first) {
    const empty = blocks.heights.filter(
      (height) => height > first.height && height <= last.height && blocks.hashAt(height) === "",
    );
    metrics.block_time = (last.atMs - first.atMs) / Math.max(1, last.height - first.height - empty.length);
  }
  if (longestMs === never) return [`the ${terms.chain} stopped at ${terms.finalHeight} ${finals.at(never)}`];
  return longest?.isHalt
    ? [`${terms.noProgress} for ${formatTenths(longestMs)}`]
    : [`the longest interval between ${terms.finalBlocks} was ${formatTenths(longestMs)}`];
}

/**
 * Adds the metrics for reorgs after the warm-up, and a table of the deepest reorgs. Ties are ordered by closeness to
 * the end of a fault.
 *
 * @returns a clause that describes the deepest reorg
 */
export function measureReorgs(run: ChainRun, { metrics, tables }: ChainFindings): string[] {
  const { terms } = run;
  const { data } = run.all.chain_reorgs;
  const releases = faultReleaseTimes(run.faults);
  const reorgs = Array.from(data.member, (member, row) => {
    const atMs = (data.time_us[row] ?? 0) / 1000;
    const afterFaultMs = Math.min(...releases.map((releaseMs) => Math.abs(atMs - releaseMs)), 1e12);
    return { member, atMs, height: data.height[row] ?? 0, depth: data.depth[row] ?? 0, afterFaultMs };
  })
    .filter(({ atMs }) => atMs >= run.measureFromMs)
    .sort((one, other) => other.depth - one.depth || one.afterFaultMs - other.afterFaultMs);
  const byMember = Map.groupBy(reorgs, ({ member }) => member);
  metrics.reorgs = Math.max(0, ...[...byMember.values()].map(({ length }) => length));
  metrics.reorg_depth = reorgs[0]?.depth ?? 0;
  if (reorgs.length === 0) return [];
  tables.push({
    caption: `The deepest ${terms.reorg}s`,
    heads: [`${terms.reorg} at member`, "time:", `from ${terms.height}:`, "depth:"],
    rows: reorgs
      .slice(0, 5)
      .map(({ member, atMs, height, depth }) => [
        podNameOf(run, member),
        formatRunTime(run, atMs),
        String(height),
        String(depth),
      ]),
  });
  return [`the deepest ${terms.reorg} replaced ${plural(metrics.reorg_depth, terms.block, terms.blocks)}`];
}
