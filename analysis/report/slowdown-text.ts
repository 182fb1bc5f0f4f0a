import type { Summary } from "../../schema/results/summary.ts";
import { formatMs, formatNames, formatRatio, formatSeconds } from "./format.ts";

/** Describes an amount of load, of which one half precedes the onset of a slowdown. */
export const loadText = (onset: string, loadMs: number): string =>
  onset === "middle"
    ? `${formatSeconds(loadMs / 1000)} of load`
    : `${formatSeconds(loadMs / 2000)} of load both before and after the faults`;

/** Returns one sentence on the smallest slowdown that a passing run could have detected, or an empty string. */
export function slowdownText({ verdict, shown_slowdown: shown }: Summary): string {
  if (verdict !== "pass" || shown === undefined) return "";
  const { subjects, limit } = shown;
  const slowdown = subjects.length === 0 ? "slowdown" : `slowdown of ${formatNames(subjects)}`;
  if (limit === undefined) return `This run could not have detected any ${slowdown}, short of a halt.`;
  const { added_ms: addedMs, usual_ms: usualMs, onset, halving_load_ms: halvingMs } = limit;
  const share = usualMs ? ` (${formatRatio(Math.ceil((100 * addedMs) / usualMs) / 100)})` : "";
  const lasting = formatSeconds(Math.round(limit.lasting_ms / 1000));
  const period = onset === "middle" ? `its last ${lasting}` : `the ${lasting} after the last fault`;
  const halving = halvingMs === undefined ? "more load would not" : `${loadText(onset, halvingMs)} would`;
  return `This run could have detected a ${slowdown} by ${formatMs(addedMs)}${share} or more throughout ${period}; ${halving} halve that.`;
}
