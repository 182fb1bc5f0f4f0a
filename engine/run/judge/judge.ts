import { relative } from "node:path";
import type { NamedOverlay } from "../../../analysis/report/charts/run-charts.ts";
import { nextSteps } from "../../../analysis/report/next-steps.ts";
import { renderSummary } from "../../../analysis/report/terminal.ts";
import { writeReports } from "../../../analysis/report/write-reports.ts";
import { type Analysis, analyse } from "../../../analysis/summary.ts";
import { isFailingProperty } from "../../../analysis/verdict.ts";
import { type Console, terminalFormat } from "../../../cli/terminal/console.ts";
import type { Summary } from "../../../schema/results/summary.ts";

export type RunOutcome = Awaited<ReturnType<typeof judgeRun>>;

/**
 * Analyzes a run folder and writes its reports, and its summary if it has none.
 *
 * @param beforeReports Adds files to the folder that the reports refer to
 * @returns the `summary` and, as `recomputed`, the summary that this version computes. They differ only if a previously
 * recorded verdict is kept.
 */
export async function judgeRun(
  folder: string,
  overlay: NamedOverlay | null = null,
  beforeReports?: (analysis: Analysis) => Promise<void>,
) {
  const analysis = await analyse(folder);
  const { summary, recomputed } = analysis;
  await beforeReports?.(analysis);
  return { summary, recomputed, analysis, folder, reports: await writeReports(folder, analysis, overlay) };
}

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
