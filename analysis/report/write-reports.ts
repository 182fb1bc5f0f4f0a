import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import { fileInputError } from "../../schema/errors.ts";
import { createBaseline, overlayOfBaseline } from "../compare/baseline.ts";
import { readRunRecord } from "../compare/runs.ts";
import { readTraces } from "../results/optional-files.ts";
import { readSummary } from "../stored-summary.ts";
import type { Analysis } from "../summary.ts";
import { readExcerpt } from "../timeline/excerpt.ts";
import { writeAtomically } from "../write-atomically.ts";
import type { NamedOverlay } from "./charts/run-charts.ts";
import { renderAnalysis } from "./html/analysis-page.ts";
import { renderIndex } from "./html/index-page.ts";
import { readPictures } from "./html/pictures.ts";
import { renderReport } from "./html/run-page.ts";
import { renderJunit } from "./junit.ts";
import { renderMarkdown } from "./markdown.ts";

/** The file names of a run's reports, by format. */
export const reportFiles = {
  html: "report.html",
  markdown: "report.md",
  junit: "junit.xml",
  analysis: "analysis.html",
} as const;
export type ReportFormat = keyof typeof reportFiles;

/**
 * Writes `report.html`, `report.md`, `junit.xml` and `analysis.html` into a run folder, atomically replacing existing
 * files. If the raw results are no longer readable, existing reports are kept.
 *
 * @param overlay The baseline to draw in the background of the charts.
 * @returns The path of each report.
 * @throws InputError if the folder does not exist.
 */
export async function writeReports(
  runFolder: string,
  analysis: Analysis,
  overlay: NamedOverlay | null = null,
): Promise<Record<ReportFormat, string>> {
  const isLost = analysis.completeRun === null && analysis.summary !== analysis.recomputed;
  const excerpt = await readExcerpt(runFolder, analysis.summary);
  const texts: Record<ReportFormat, string> = {
    html: renderReport(analysis, {
      overlay,
      excerpt,
      traces: await readTraces(runFolder),
      pictures: await readPictures(runFolder),
    }),
    markdown: renderMarkdown(analysis.summary, excerpt),
    junit: renderJunit(analysis.summary),
    analysis: renderAnalysis(`${analysis.summary.experiment}/${analysis.summary.run}`, analysis.completeRun),
  };
  const files = Object.entries(texts).map(async ([format, text]) => {
    const file = join(runFolder, reportFiles[format as ReportFormat]);
    if (!isLost || !existsSync(file)) await writeAtomically(file, text);
    return [format, file];
  });
  return Object.fromEntries(await Promise.all(files));
}

/**
 * Merges runs into an overlay for the charts of another run.
 *
 * @throws InputError if a run does not exist or its results are damaged.
 */
export async function overlayOfRuns(name: string, runFolders: readonly string[]): Promise<NamedOverlay> {
  const runs = await Promise.all(runFolders.map(readRunRecord));
  const damaged = runFolders.find((_, index) => runs[index]?.workers.length === 0);
  if (damaged !== undefined)
    throw fileInputError(damaged, "its results are damaged.", "Choose a run with intact results.");
  return { name, ...overlayOfBaseline(createBaseline("overlay", runs, new Date(0))) };
}

/**
 * Writes `index.html` into an experiment's folder. It lists the runs, their verdicts and the trends of their key
 * figures.
 *
 * @param runFolders The runs, oldest first.
 * @returns The path of the page.
 */
export async function writeIndex(experimentFolder: string, runFolders: readonly string[]): Promise<string> {
  const runs = await Promise.all(
    runFolders.map(async (folder) => ({ folder: basename(folder), summary: await readSummary(folder) })),
  );
  const file = join(experimentFolder, "index.html");
  await writeAtomically(file, renderIndex(basename(experimentFolder), runs));
  return file;
}
