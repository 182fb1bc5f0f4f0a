import type { MeasuredRun } from "../../analysis/measured-run.ts";
import type { LostWrite } from "../../schema/results.ts";
import type { BuiltInJudgement, Violation } from "../checker.ts";
import { lossText, lostWriteCells, lostWriteHeads, shownLossText, writesText } from "./text.ts";
import { durabilityOf } from "./totals.ts";
import { doubtsOf } from "./validity.ts";

/** Sums the read-back results of all workers. */
export function judge(run: MeasuredRun): BuiltInJudgement | undefined {
  const totals = durabilityOf(run.workers);
  if (totals === null) {
    if (!run.objectives.some(({ metric }) => metric === "lost_writes" || metric === "missing_writes")) return undefined;
    return {
      metrics: {},
      ...doubtsOf(run, null),
      coverage: "",
      explain: () => "no worker read its writes back",
      section: () => null,
    };
  }
  const { acknowledged, lost, missing, examples = [] } = totals;
  const violation = (kind: string, caption: string, isLost: boolean): Violation => {
    const own = examples.filter((example) => (example.lost ?? true) === isLost);
    const atMs = lastWriteMs(own, run);
    const proof = { caption, heads: lostWriteHeads, rows: own.map(lostWriteCells) };
    return { kind, text: lossText(totals), ...(atMs !== undefined && { atMs }), proof };
  };
  return {
    metrics: { lost_writes: lost, ...(missing !== undefined && { missing_writes: missing }) },
    violations: [
      ...(lost > 0 ? [violation("lost-writes", "Lost writes", true)] : []),
      ...((missing ?? 0) > 0 ? [violation("different-data", "Missing writes", false)] : []),
    ],
    ...doubtsOf(run, totals),
    coverage: `${shownLossText(totals)}.`,
    ...(acknowledged > 0 && { text: writesText(totals) }),
    explain: (metric) => {
      if (metric === "missing_writes" && missing === undefined) return "writes were not read back from each member";
      return acknowledged === 0 ? "no write was acknowledged that could be read back" : undefined;
    },
    amend: (summary) => ({ ...summary, durability: totals }),
  };
}

/** Returns when the last write to any of these keys was acknowledged. The fault that lost it came soon after. */
function lastWriteMs(examples: readonly LostWrite[], { workers, measureFromMs }: MeasuredRun): number | undefined {
  let lastUs = Number.NEGATIVE_INFINITY;
  for (const { events } of workers) {
    const { accesses, completedUs, outcomes, outcome } = events;
    if (accesses === null) continue;
    const places = new Set(examples.map(({ key }) => accesses.keys.indexOf(key)));
    accesses.key.forEach((key, row) => {
      const isWritten = places.has(key) && accesses.effect[row] !== -1 && outcomes[outcome[row] ?? -1] === "ok";
      if (key !== -1 && isWritten) lastUs = Math.max(lastUs, completedUs[row] ?? lastUs);
    });
  }
  return Number.isFinite(lastUs) ? Math.round(lastUs / 1_000 - measureFromMs) : undefined;
}
