/** Recognizes a chain that has lost final blocks at all members, and has then grown again from a lower height. */
import { never } from "../../shared/liveness/limits.ts";
import type { FinalBlocks } from "./final-blocks.ts";
import type { ChainRun } from "./run.ts";

export interface Rewind {
  readonly text: string;
  /** True if the chain ended below its former final height. Progress is measured only above that height. */
  readonly hidesProgress: boolean;
  /** True if some of the new blocks are below the heights that the driver reads. */
  readonly hidesBlocks: boolean;
}

/** Call this only if final blocks were lost or replaced, because the heights also fall while members replay their blocks. */
export function findRewind({ timelines, finals, terms }: ChainRun, blocks: FinalBlocks): Rewind | undefined {
  const lowestHeads = timelines.map((timeline) => {
    let peakFinal = -1;
    let lowest = never;
    for (const { head, final } of timeline) {
      if (head < peakFinal) lowest = Math.min(lowest, head);
      peakFinal = Math.max(peakFinal, final);
    }
    return lowest;
  });
  const from = Math.max(...lowestHeads);
  const to = Math.max(...timelines.map((timeline) => timeline.at().head));
  if (to <= from) return undefined;
  return {
    text: `the ${terms.chain} fell back to ${terms.height} ${from}, and then rose to ${to}`,
    hidesProgress: to < finals.at(never),
    hidesBlocks: from + 1 < (blocks.heights[0] ?? 0),
  };
}
