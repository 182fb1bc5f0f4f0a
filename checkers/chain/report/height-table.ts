import type { TextTable } from "../../../schema/results/summary.ts";
import type { HeightTimeline } from "../heights.ts";
import { type ChainRun, formatRunTime } from "../judge/run.ts";

const maxRows = 10;

/** A stalled member. `measure` indicates whether its head or its final height stopped advancing. */
export interface StalledMember {
  readonly pod: string;
  readonly timeline: HeightTimeline;
  readonly measure: "head" | "final";
}

/**
 * Returns a table of the members' heights at the given time, including when each member stalled or became unreachable.
 */
export function heightTable(
  run: ChainRun,
  caption: string,
  members: readonly StalledMember[],
  atMs: number,
): TextTable {
  const rows = members.slice(0, maxRows).map(({ pod, timeline, measure }) => {
    const last = timeline.at(atMs);
    const changes = [...timeline].filter((one, index) => one[measure] !== timeline.sampleAt(index - 1)[measure]);
    const since = last.state === "ok" ? changes.findLast((one) => one.atMs <= atMs) : last;
    const heights = [last.head, last.final].map((height) => (height < 0 ? "–" : String(height)));
    return [pod, ...heights, since?.atMs ? formatRunTime(run, since.atMs) : "–", last.problem || "–"];
  });
  return { caption, heads: ["member", "head:", "final:", "since:", "error"], rows };
}
