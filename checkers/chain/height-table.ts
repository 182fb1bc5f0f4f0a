import type { TextTable } from "../../schema/results/summary.ts";
import type { Timeline } from "./heights.ts";
import { type ChainRun, timeOf } from "./run.ts";

const mostRows = 10;

/** A member, and the height of it that stood still. */
export interface StalledMember {
  readonly pod: string;
  readonly timeline: Timeline;
  readonly measure: "head" | "final";
}

/** Returns a table of the heights that members had at a time, and since when each had stood still or been unreachable. */
export function heightTable(
  run: ChainRun,
  caption: string,
  members: readonly StalledMember[],
  atMs: number,
): TextTable {
  const rows = members.slice(0, mostRows).map(({ pod, timeline, measure }) => {
    const last = timeline.at(atMs);
    const changes = [...timeline].filter((one, index) => one[measure] !== timeline.sighting(index - 1)[measure]);
    const since = last.state === "ok" ? changes.findLast((one) => one.atMs <= atMs) : last;
    const heights = [last.head, last.final].map((height) => (height < 0 ? "–" : String(height)));
    return [pod, ...heights, since?.atMs ? timeOf(run, since.atMs) : "–", last.problem || "–"];
  });
  return { caption, heads: ["member", "head:", "final:", "since:", "error"], rows };
}
