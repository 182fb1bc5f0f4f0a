import { readFile } from "node:fs/promises";
import { resolve } from "node:path";
import { Option } from "commander";
import { allFinished } from "../../analysis/all-finished.ts";
import { type BisectOptions, type BisectResult, type BisectStep, bisect } from "../../analysis/compare/bisect.ts";
import {
  bisectFailure,
  type FailureStep,
  InvalidBisection,
  type VersionVerdict,
} from "../../analysis/compare/bisect-failure.ts";
import { parseThreshold } from "../../analysis/compare/metric-thresholds.ts";
import { readRunRecord } from "../../analysis/compare/runs.ts";
import { conclusion } from "../../analysis/report/conclusion.ts";
import { plural } from "../../analysis/report/format.ts";
import { type VersionOptions, type VersionRuns, withVersionRuns } from "../../engine/studies/version-runs.ts";
import { fileInputError, RunFailure } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import { visibleText } from "../../schema/logs/line-matcher.ts";
import type { RunRecord } from "../../schema/results/comparison.ts";
import { readExperiment } from "../read-experiment.ts";
import { parseListOption, parsePositiveInteger } from "../terminal/options.ts";
import { parallelOption } from "../terminal/parallel-option.ts";
import { type CommandSession, openSession, setOption, targetCommand } from "../terminal/session.ts";

interface BisectCommandOptions extends VersionOptions {
  readonly good: string;
  readonly bad: string;
  readonly candidates?: string;
  readonly runs?: number;
  readonly maxRuns: number;
  readonly mostRuns?: number;
  readonly metric?: readonly string[];
  readonly threshold?: readonly string[];
}

const bisectExitCodes: Readonly<Record<BisectResult["outcome"], number>> = {
  none: exitCodes.pass,
  found: exitCodes.fail,
  narrowed: exitCodes.inconclusive,
  inconclusive: exitCodes.inconclusive,
};

/** `orrery bisect <experiment>`: finds the first image version that regressed or fails. */
export const command = targetCommand()
  .argument("<experiment>", "experiment file; each version replaces its network.image")
  .option(...setOption)
  .requiredOption("--good <image>", "known good version")
  .requiredOption("--bad <image>", "later version that may have regressed")
  .option("--candidates <list>", "versions in between, oldest first: comma-separated, or a file with one per line")
  .addOption(
    new Option("--fails", "find the first version whose run fails, instead of comparing metrics").conflicts([
      "maxRuns",
      "mostRuns",
      "metric",
      "threshold",
    ]),
  )
  .option(
    "--runs <count>",
    "initial number of runs per version (default: 6); with --fails, the passes of a good version (default: 1)",
    parsePositiveInteger,
  )
  .option("--max-runs <count>", "maximum number of runs per version", parsePositiveInteger, 20)
  .addOption(new Option("--most-runs <count>", "former name of --max-runs").argParser(parsePositiveInteger).hideHelp())
  .option("--metric <name>", "compare only these metrics; fewer metrics need fewer runs", parseListOption)
  .option(
    "--threshold <metric=change>",
    "smallest change that counts as a regression, e.g. get.latency.p99=10%",
    parseListOption,
  )
  .option("-o, --results <folder>", "results folder", "results")
  .addOption(parallelOption("1"))
  .option("--destroy", "also destroy the network of the last version")
  .action(async (file: string, options: BisectCommandOptions) => {
    const session = openSession(options);
    const versions = await versionsOf(options);
    const thresholds = (options.threshold ?? []).map(parseThreshold);
    const loaded = await readExperiment([file], session, { ...(options.set && { set: options.set }) });
    await withVersionRuns({ base: loaded, versions, options }, session, (stack) =>
      bisectAndPrint(versions, { ...options, thresholds }, stack, session),
    );
  });

async function bisectAndPrint(
  versions: readonly string[],
  options: BisectCommandOptions & Required<Pick<BisectOptions, "thresholds">>,
  stack: VersionRuns,
  session: CommandSession,
): Promise<void> {
  const runs = options.runs ?? (options.fails === true ? 1 : 6);
  try {
    const result =
      options.fails === true
        ? await bisectFailure(versions, (version) => verdictOf(version, stack, session), {
            runs,
            slots: stack.slots,
            onStep: (step) => session.console.info(failureStepText(step)),
          })
        : await bisect(versions, (version, count) => runVersion(version, count, stack, session), {
            runs,
            maxRuns: Math.max(runs, options.mostRuns ?? options.maxRuns),
            thresholds: options.thresholds,
            ...(options.metric === undefined ? {} : { metrics: options.metric }),
            onStep: (step) => session.console.info(stepText(step)),
          });
    session.console.result((options.fails === true ? failureText : regressionText)(result, options), result);
    process.exitCode = bisectExitCodes[result.outcome];
  } catch (error) {
    if (!(error instanceof InvalidBisection)) throw error;
    session.console.result(error.message, { outcome: "invalid", reason: error.message });
    process.exitCode = exitCodes.invalid;
  }
}

/** Runs a version once. A version that does not start may have another defect, so it counts as invalid. */
async function verdictOf(
  version: string,
  stack: VersionRuns,
  { console, signals }: CommandSession,
): Promise<VersionVerdict> {
  console.info(`${version}: starting a run on a new network`);
  try {
    const { summary } = await stack.run(version);
    return { run: `${summary.experiment}/${summary.run}`, verdict: summary.verdict, reason: conclusion(summary) };
  } catch (error) {
    if (!(error instanceof RunFailure) || signals.command.aborted) throw error;
    return { run: null, verdict: "invalid", reason: error.message };
  }
}

/**
 * Runs the experiment with the given image version until `count` runs are valid.
 *
 * @throws InvalidBisection if `count` runs are invalid first
 */
async function runVersion(
  version: string,
  count: number,
  stack: VersionRuns,
  { console }: CommandSession,
): Promise<RunRecord[]> {
  const runs: RunRecord[] = [];
  const invalid: string[] = [];
  const runOnce = async (number: number): Promise<void> => {
    console.info(`${version}: run ${number} of ${count}`);
    const { folder, summary } = await stack.run(version);
    const { record, against } = await readRunRecord(folder);
    if (against.length === 0) {
      runs.push(record);
      console.info(`  ${summary.run} ${summary.verdict}`);
    } else {
      invalid.push(`${summary.run} (${against.join(", ")})`);
      console.warn(`run ${summary.run} is invalid: ${against.join(", ")}`);
    }
  };
  while (runs.length < count) {
    const length = Math.min(count - runs.length, stack.slots());
    await allFinished(Array.from({ length }, (_, index) => runOnce(runs.length + index + 1)));
    if (invalid.length >= count) {
      throw new InvalidBisection(`${version}: too many invalid runs to compare: ${invalid.join(", ")}`);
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

const outcomeLabels = {
  pass: "good",
  fail: "bad",
  regression: "bad",
  inconclusive: "unclear",
  invalid: "invalid",
} as const;

function stepText({ version, outcome, runs, comparison }: BisectStep): string {
  const worse = comparison.metrics.filter(({ finding }) => finding === "worse").map(({ metric }) => metric);
  return `${version}: ${outcomeLabels[outcome]} after ${runs} runs${worse.length === 0 ? "" : ` (${worse.join(", ")})`}`;
}

function failureStepText({ version, outcome, runs, verdicts }: FailureStep): string {
  const lines = verdicts.map(({ run, verdict, reason }) => `  ${run ?? "a run without results"} ${verdict}: ${reason}`);
  return visibleText([`${version}: ${outcomeLabels[outcome]} after ${plural(runs, "run")}`, ...lines].join("\n"), "\n");
}

function failureText({ outcome, among }: BisectResult<unknown>, { bad }: BisectCommandOptions): string {
  switch (outcome) {
    case "found":
      return `${among[0]} is the first version that fails`;
    case "narrowed":
      return `the first version that fails is one of ${among.join(", ")}; all but the last had too many invalid runs`;
    case "none":
      return `${bad} passes: no failure found; raise --runs if the failure is rare`;
    case "inconclusive":
      return `${bad} had too many invalid runs to show that it fails`;
  }
}

function regressionText({ outcome, among }: BisectResult<unknown>, { good, bad }: BisectCommandOptions): string {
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
