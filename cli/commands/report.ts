import { readFile } from "node:fs/promises";
import { basename, join, relative, resolve } from "node:path";
import { Command, Option } from "commander";
import { isBaselineName, overlayOfBaseline, readBaseline } from "../../analysis/compare/baseline.ts";
import type { NamedOverlay } from "../../analysis/report/charts/run-charts.ts";
import { overlayOfRuns, type ReportFormat, reportFiles, writeIndex } from "../../analysis/report/write-reports.ts";
import { findRun, runFolders } from "../../analysis/results/run-folders.ts";
import { judgeRun } from "../../engine/run/judge/judge.ts";
import { fileInputError } from "../../schema/errors.ts";
import { openInBrowser } from "../terminal/browser.ts";
import { type CommandSession, openSession, type ResultsOptions } from "../terminal/session.ts";
import { printVerdict } from "../terminal/verdict.ts";

interface ReportOptions extends ResultsOptions {
  readonly open?: boolean;
  readonly format?: ReportFormat;
  readonly index?: boolean;
  readonly baseline?: string;
  readonly baselines: string;
}

/** `orrery report <experiment>[/<run>]`: recomputes a run's verdict and reports from its raw results. */
export const command = new Command()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest run")
  .option("-o, --results <folder>", "results folder", "results")
  .addOption(
    new Option("-f, --format <format>", "print the report in this format instead of the summary").choices(
      Object.keys(reportFiles),
    ),
  )
  .option("-b, --baseline <runs>", "overlay a saved baseline or comma-separated runs on the charts")
  .option("--baselines <folder>", "baselines folder", "baselines")
  .option("--index", "write the index page of all the experiment's runs instead")
  .option("--open", "open the report in the browser")
  .option("--json", "print the summary as JSON")
  .action(async (argument: string, options: ReportOptions) => {
    const session = openSession(options);
    const results = resolve(options.results);
    if (options.index === true) {
      await writeExperimentIndex(results, argument, session);
      return;
    }
    const folder = await findRun(results, argument);
    const overlay =
      options.baseline === undefined ? null : await overlayOf(options.baseline, results, options.baselines);
    const outcome = await judgeRun(folder, overlay);
    if (options.format !== undefined) {
      process.stdout.write(await readFile(outcome.reports[options.format], "utf8"));
    } else {
      printVerdict(outcome, session.console);
    }
    if (options.open === true) {
      openInBrowser(outcome.reports.html, session.console);
    }
  });

/**
 * Returns the chart overlay for the saved baseline with this name or, if there is none, for the comma-separated runs.
 */
async function overlayOf(argument: string, results: string, baselines: string): Promise<NamedOverlay> {
  const stored = isBaselineName(argument) ? await readBaseline(resolve(baselines), argument) : undefined;
  if (stored !== undefined) {
    return { name: argument, ...overlayOfBaseline(stored) };
  }
  const folders = await Promise.all(argument.split(",").map((name) => findRun(results, name)));
  return await overlayOfRuns(folders.map((folder) => basename(folder)).join(", "), folders);
}

/** Writes `results/<experiment>/index.html`. */
async function writeExperimentIndex(results: string, argument: string, { console }: CommandSession): Promise<void> {
  const [experiment = ""] = argument.split("/");
  const folders = await runFolders(results, experiment);
  if (folders.length === 0) {
    throw fileInputError(argument, `no runs found in ${results}.`, "`orrery results` lists them.");
  }
  const page = await writeIndex(join(results, experiment), folders);
  console.result(relative(process.cwd(), page), { page, runs: folders.length });
}
