import type { NamedOverlay } from "../../../analysis/report/charts/run-charts.ts";
import { writeReports } from "../../../analysis/report/write-reports.ts";
import { type Analysis, analyse } from "../../../analysis/summary.ts";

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
