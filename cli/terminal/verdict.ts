import { relative } from "node:path";
import { nextSteps } from "../../analysis/report/next-steps.ts";
import { renderSummary } from "../../analysis/report/terminal.ts";
import { isFailingProperty } from "../../analysis/verdict.ts";
import type { RunOutcome } from "../../engine/run/judge/judge.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { Console } from "./console.ts";
import { terminalFormat } from "./console.ts";

/** Prints a run's verdict and the path of its report. */
export function printVerdict(outcome: RunOutcome, console: Console): void {
  const { summary, recomputed, reports } = outcome;
  if (recomputed !== summary) console.warn(changedVerdictWarning(summary, recomputed));
  const text = renderSummary(summary, {
    ...terminalFormat(),
    nextSteps: nextSteps(summary, outcome.folder, process.cwd()),
    report: relative(process.cwd(), reports.html),
  });
  console.result(text.trimEnd(), summary);
}

function changedVerdictWarning({ verdict }: Summary, recomputed: Summary): string {
  const [reason] = [
    ...recomputed.reasons.map(({ text }) => text),
    ...(recomputed.properties ?? []).filter(isFailingProperty).map(({ text }) => text),
    ...recomputed.objectives.flatMap(({ reason }) => reason ?? []),
  ];
  const why = reason === undefined ? "" : `: ${reason.replace(/\.$/, "")}`;
  return `this run keeps its recorded verdict, ${verdict}, although the current version would report ${recomputed.verdict}${why}. Delete its summary.json to judge it again.`;
}
