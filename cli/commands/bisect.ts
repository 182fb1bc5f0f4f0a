import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { Option } from "commander";
import { type BisectResult, type BisectStep, bisect } from "../../analysis/compare/bisect.ts";
import { parseThreshold } from "../../analysis/compare/metric-thresholds.ts";
import { readRunRecord } from "../../analysis/compare/runs.ts";
import { fileInputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { type LoadedExperiment, loadExperiment } from "../../schema/load.ts";
import type { RunRecord } from "../../schema/results/comparison.ts";
import { readExperiment } from "../read-experiment.ts";
import { newRunId } from "../stages/request.ts";
import { executeRun } from "../stages/run.ts";
import { StackRuns } from "../studies/stack-runs.ts";
import { parseListOption, parsePositiveInteger } from "../terminal/options.ts";
import { openSession, type ResultsOptions, type Session, setOption, targetCommand } from "../terminal/session.ts";

interface BisectCommandOptions extends ResultsOptions {
  readonly good: string;
  readonly bad: string;
  readonly candidates?: string;
  readonly runs: number;
  readonly maxRuns: number;
  readonly mostRuns?: number;
  readonly metric?: readonly string[];
  readonly threshold?: readonly string[];
  readonly destroy?: boolean;
}

const bisectExitCodes: Readonly<Record<BisectResult["outcome"], number>> = {
  none: exitCodes.pass,
  found: exitCodes.fail,
  narrowed: exitCodes.inconclusive,
  inconclusive: exitCodes.inconclusive,
};

/** Too many runs were invalid to compare anything. */
class InvalidRuns extends Error {}

/** `orrery bisect <experiment>`: finds the first image version that regressed. */
export const command = targetCommand()
  .argument("<experiment>", "experiment file; each version replaces its network.image")
  .option(...setOption)
  .requiredOption("--good <image>", "known good version")
  .requiredOption("--bad <image>", "later version that may have regressed")
  .option("--candidates <list>", "versions in between, oldest first: comma-separated, or a file with one per line")
  .option("--runs <count>", "initial number of runs per version", parsePositiveInteger, 6)
  .option("--max-runs <count>", "maximum number of runs per version", parsePositiveInteger, 20)
  .addOption(new Option("--most-runs <count>", "former name of --max-runs").argParser(parsePositiveInteger).hideHelp())
  .option("--metric <name>", "compare only these metrics; fewer metrics need fewer runs", parseListOption)
  .option(
    "--threshold <metric=change>",
    "smallest change that counts as a regression, e.g. get.latency.p99=10%",
    parseListOption,
  )
  .option("-o, --results <folder>", "results folder", "results")
  .option("--destroy", "destroy the stack afterwards, unless it was already deployed")
  .action(async (file: string, options: BisectCommandOptions) => {
    const session = openSession(options);
    const versions = await versionsOf(options);
    const thresholds = (options.threshold ?? []).map(parseThreshold);
    const loaded = await readExperiment([file], session, { ...(options.set && { set: options.set }) });
    const stack = new StackRuns(loaded, options, resolve(options.results), session);
    try {
      const result = await bisect(versions, (version, count) => runVersion(loaded, version, count, stack, session), {
        runs: options.runs,
        maxRuns: Math.max(options.runs, options.mostRuns ?? options.maxRuns),
        thresholds,
        ...(options.metric === undefined ? {} : { metrics: options.metric }),
        onStep: (step) => session.console.info(stepText(step)),
      });
      session.console.result(resultText(result, options), result);
      process.exitCode = bisectExitCodes[result.outcome];
    } catch (error) {
      if (!(error instanceof InvalidRuns)) {
        throw error;
      }
      session.console.result(error.message, { outcome: "invalid", reason: error.message });
      process.exitCode = exitCodes.invalid;
    } finally {
      await stack.close(options.destroy === true && !session.signals.command.aborted);
      session.console.settle();
    }
  });

/**
 * Runs the experiment with the given image version until `count` runs are valid.
 *
 * @throws InvalidRuns if `count` runs are invalid first
 */
async function runVersion(
  { files, changes }: LoadedExperiment,
  version: string,
  count: number,
  stack: StackRuns,
  { console, signals }: Session,
): Promise<RunRecord[]> {
  const loaded = await loadExperiment(files, { ...changes, "network.image": version });
  const runs: RunRecord[] = [];
  const invalid: string[] = [];
  while (runs.length < count) {
    signals.command.throwIfAborted();
    const run = newRunId(new Date());
    console.info(`${version}: run ${runs.length + 1} of ${count}, ${run}`);
    const { folder } = await executeRun(await stack.prepareRun(loaded, run));
    const { record, against } = await readRunRecord(folder);
    if (against.length === 0) {
      runs.push(record);
    } else {
      invalid.push(`${run} (${against.join(", ")})`);
      console.warn(`run ${run} is invalid: ${against.join(", ")}`);
    }
    if (invalid.length >= count) {
      throw new InvalidRuns(`${version}: too many invalid runs to compare: ${invalid.join(", ")}`);
    }
  }
  return runs;
}

/**
 * Returns the good version, the candidates and the bad version, in order. If the candidate list includes the good or
 * bad version, entries outside that range are dropped.
 */
async function versionsOf({ good, bad, candidates = "" }: BisectCommandOptions): Promise<string[]> {
  const file = /[,@:]/.test(candidates) || candidates === "" ? undefined : resolve(candidates);
  const text = file === undefined ? candidates.replaceAll(",", "\n") : await readList(file);
  const lines = text
    .split("\n")
    .map((line) => line.replace(/#.*$/, "").trim())
    .filter((line) => line !== "");
  const from = lines.indexOf(good) + 1;
  const to = lines.includes(bad) ? lines.indexOf(bad) : lines.length;
  const versions = [good, ...lines.slice(from, to), bad];
  if (new Set(versions).size !== versions.length || from > to) {
    throw fileInputError(
      "--candidates",
      `a version is listed twice, or the bad version comes first: ${versions.join(", ")}.`,
      "List each version once, from --good to --bad.",
    );
  }
  return versions;
}

async function readList(file: string): Promise<string> {
  return await readFile(file, "utf8").catch((error: NodeJS.ErrnoException) => {
    throw fileInputError(
      "--candidates",
      `${file} cannot be read (${error.code}).`,
      "Pass a readable file or a comma-separated list of versions.",
    );
  });
}

const outcomeLabels = { pass: "good", regression: "bad", inconclusive: "unclear", invalid: "invalid" } as const;

function stepText({ version, outcome, runs, comparison }: BisectStep): string {
  const worse = comparison.metrics.filter(({ finding }) => finding === "worse").map(({ metric }) => metric);
  return `${version}: ${outcomeLabels[outcome]} after ${runs} runs${worse.length === 0 ? "" : ` (${worse.join(", ")})`}`;
}

function resultText({ outcome, among }: BisectResult, { good, bad }: BisectCommandOptions): string {
  switch (outcome) {
    case "found":
      return `${among[0]} is the first bad version`;
    case "narrowed":
      return `the first bad version is one of ${among.join(", ")}; they could not be distinguished from ${good} with these runs: raise --max-runs, or compare fewer metrics with --metric`;
    case "none":
      return `${bad} is no worse than ${good}: no regression found`;
    case "inconclusive":
      return `${bad} could not be distinguished from ${good} with these runs: raise --max-runs, or compare fewer metrics with --metric`;
  }
}
