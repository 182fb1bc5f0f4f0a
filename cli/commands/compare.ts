import { writeFile } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { Command, Option } from "commander";
import { type CompareNamedOptions, compareNamed } from "../../analysis/compare/comparison-input.ts";
import { renderComparison, renderComparisonMarkdown } from "../../analysis/compare/render-comparison.ts";
import { compareStudies } from "../../analysis/study/compare.ts";
import { findStudy, readStudy } from "../../analysis/study/folders.ts";
import { writeAtomically } from "../../analysis/write-atomically.ts";
import { fileInputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { Comparison, ComparisonOutcome } from "../../schema/results/comparison.ts";
import {
  allowOption,
  type ComparisonOptions,
  comparisonSettings,
  metricOption,
  thresholdOption,
} from "../terminal/comparison-options.ts";
import { parseListOption } from "../terminal/options.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

interface CompareCommandOptions extends ResultsOptions, ComparisonOptions {
  readonly baselines: string;
  readonly baseline?: readonly string[];
  readonly excludeInvalid?: boolean;
  readonly all?: boolean;
  readonly markdown?: string;
  readonly output?: string;
}

const comparisonExitCodes: Readonly<Record<ComparisonOutcome, number>> = {
  pass: exitCodes.pass,
  regression: exitCodes.fail,
  invalid: exitCodes.invalid,
  inconclusive: exitCodes.inconclusive,
};

/** `orrery compare <baseline> <candidate>`: checks whether any metric has regressed by more than its threshold. */
export const command = new Command()
  .argument("<runs...>", "baseline, then candidate; each is a run, comma-separated runs, a saved baseline or a study")
  .option("-b, --baseline <runs>", "baseline runs; all arguments are then candidate runs", parseListOption)
  .option(...thresholdOption)
  .option(...metricOption)
  .option(...allowOption)
  .option("--exclude-invalid", "skip invalid runs")
  .addOption(
    new Option("--leave-out-invalid", "former name of --exclude-invalid").implies({ excludeInvalid: true }).hideHelp(),
  )
  .option("--all", "also list the metrics that are not judged, with the reasons")
  .option("--markdown <file>", "also write the comparison as Markdown")
  .option("--output <file>", "path of comparison.json (default: in the candidate's latest run folder)")
  .option("-o, --results <folder>", "results folder", "results")
  .option("--baselines <folder>", "baselines folder", "baselines")
  .option("--json", "print the comparison as JSON")
  .action(async (runs: string[], options: CompareCommandOptions) => {
    const session = openSession(options);
    const comparison = await compareArguments(runs, options);
    const text = renderComparison(comparison.document, {
      color: process.stdout.isTTY === true,
      width: process.stdout.columns ?? 100,
      all: options.all === true,
    });
    if (options.markdown !== undefined) {
      await writeFile(options.markdown, renderComparisonMarkdown(comparison.document));
    }
    if (comparison.file !== undefined) {
      await writeAtomically(comparison.file, `${JSON.stringify(comparison.document, null, 2)}\n`);
      session.console.info(`written to ${relative(process.cwd(), comparison.file)}`);
    }
    session.console.result(text.trimEnd(), comparison.document);
    process.exitCode = comparisonExitCodes[comparison.document.outcome];
  });

async function compareArguments(
  runs: readonly string[],
  options: CompareCommandOptions,
): Promise<{ document: Comparison; file: string | undefined }> {
  const [first, second] = splitBaselineAndCandidate(runs, options.baseline);
  const places = { results: resolve(options.results), baselines: resolve(options.baselines) };
  const [before, now] = await Promise.all([first, second].map((names) => findStudy(places.results, names.join())));
  const fileIn = (folder: string | undefined) =>
    options.output === undefined ? folder && join(folder, "comparison.json") : resolve(options.output);
  if (before !== undefined && now !== undefined) {
    return {
      document: compareStudies(await readStudy(before), await readStudy(now), settingsOf(options)),
      file: fileIn(now),
    };
  }
  const { comparison, candidate } = await compareNamed(first, second, places, settingsOf(options));
  const newest = candidate && [...candidate.folders].sort().at(-1);
  return { document: comparison, file: candidate && fileIn(newest) };
}

function splitBaselineAndCandidate(
  runs: readonly string[],
  baseline: readonly string[] | undefined,
): [readonly string[], readonly string[]] {
  const [first, second] = runs;
  if (baseline !== undefined) {
    return [baseline, runs];
  }
  if (first === undefined || second === undefined || runs.length > 2) {
    throw fileInputError(
      runs.join(" "),
      `expected two arguments, baseline and candidate, but got ${runs.length}.`,
      "Separate the runs of each side with commas (a,b,c d,e,f), or use --baseline <runs> <run...>",
    );
  }
  return [[first], [second]];
}

const settingsOf = (options: CompareCommandOptions): CompareNamedOptions => ({
  ...comparisonSettings(options),
  leaveOutInvalid: options.excludeInvalid === true,
});
