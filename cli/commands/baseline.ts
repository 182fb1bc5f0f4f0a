import { rm } from "node:fs/promises";
import { join, relative, resolve } from "node:path";
import { Command } from "commander";
import { baselineNames, createBaseline, readBaseline, writeBaseline } from "../../analysis/compare/baseline.ts";
import { failingChecks, requireComparable } from "../../analysis/compare/compare.ts";
import { readRuns } from "../../analysis/compare/comparison-input.ts";
import { fileInputError } from "../../schema/errors.ts";
import { exitCodes } from "../../schema/exit-codes.ts";
import type { Baseline } from "../../schema/results/comparison.ts";
import { type CommandSession, openSession, type ResultsOptions } from "../terminal/session.ts";

interface BaselineOptions extends ResultsOptions {
  readonly baselines: string;
}

const subcommand = (name: string): Command =>
  new Command(name)
    .option("--baselines <folder>", "baselines folder", "baselines")
    .option("--json", "print the result as JSON");

/** `orrery baseline set|ls|rm`: manages baselines, the named sets of runs that other runs are compared with. */
export const command = new Command()
  .addCommand(
    subcommand("set")
      .description("save runs as a baseline, replacing any with the same name (exit code 2 if a run is invalid)")
      .argument("<name>", "name of the baseline")
      .argument("<runs...>", "experiment/run-id, run id or folder")
      .option("-o, --results <folder>", "results folder", "results")
      .action((name: string, runs: string[], options: BaselineOptions) =>
        setBaseline(name, runs, options, openSession(options)),
      ),
  )
  .addCommand(
    subcommand("ls")
      .description("list the baselines")
      .action((options: BaselineOptions) => listBaselines(resolve(options.baselines), openSession(options))),
  )
  .addCommand(
    subcommand("rm")
      .description("remove a baseline and keep its runs")
      .argument("<name>", "name of the baseline")
      .action((name: string, options: BaselineOptions) =>
        removeBaseline(name, resolve(options.baselines), openSession(options)),
      ),
  );

async function setBaseline(
  name: string,
  runs: readonly string[],
  options: BaselineOptions,
  { console }: CommandSession,
): Promise<void> {
  const folders = { results: resolve(options.results), baselines: resolve(options.baselines) };
  const read = await readRuns(runs, folders);
  const unusable = read
    .map(({ record, against }) => ({ record, checks: [...against, ...failingChecks(record)] }))
    .filter(({ checks }) => checks.length > 0);
  if (unusable.length > 0) {
    for (const { record, checks } of unusable) {
      console.warn(`${record.experiment}/${record.run} cannot be a baseline: ${checks.join(", ")}`);
    }
    console.result("baseline not saved: it requires valid runs in which most operations succeeded", {
      stored: false,
    });
    process.exitCode = exitCodes.invalid;
    return;
  }
  requireComparable(read.map(({ record }) => record));
  const baseline = createBaseline(name, read, new Date());
  const file = await writeBaseline(folders.baselines, baseline);
  console.result(`${formatBaseline(baseline)}\nwritten to ${relative(process.cwd(), file)}`, baseline);
}

async function listBaselines(folder: string, { console }: CommandSession): Promise<void> {
  const names = await baselineNames(folder);
  const baselines = (await Promise.all(names.map((name) => readBaseline(folder, name)))).flatMap((one) => one ?? []);
  console.result(baselines.map(formatBaseline).join("\n") || "no baselines yet", baselines);
}

async function removeBaseline(name: string, folder: string, { console }: CommandSession): Promise<void> {
  if ((await readBaseline(folder, name)) === undefined) {
    throw fileInputError(name, `there is no such baseline in ${folder}.`, "`orrery baseline ls` lists them.");
  }
  await rm(join(folder, `${name}.json`));
  console.result(`baseline ${name} is removed`, { removed: name });
}

function formatBaseline({ name, set: when, runs }: Baseline): string {
  const experiments = [...new Set(runs.map(({ experiment }) => experiment))].join(", ");
  return `${name}  ${experiments}  ${runs.length} ${runs.length === 1 ? "run" : "runs"}  set ${when.slice(0, 10)}`;
}
