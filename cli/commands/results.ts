import { basename, join, resolve } from "node:path";
import { Command } from "commander";
import { failureNamesOf } from "../../analysis/report/requirements.ts";
import { experimentNames, runFolders, uncollectedRuns } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
import { scenariosOfRuns } from "../../analysis/study/folders.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

/** `orrery results [experiment]`: lists the stored runs and their verdicts. */
export const command = new Command()
  .argument("[experiment]", "list only this experiment's runs")
  .option("-o, --results <folder>", "results folder", "results")
  .option("--json", "print the summaries as JSON")
  .action(async (experiment: string | undefined, options: ResultsOptions) => {
    const session = openSession(options);
    const root = resolve(options.results);
    const names = experiment === undefined ? await experimentNames(root) : [experiment];
    const runs = (await Promise.all(names.map((name) => readRuns(root, name, session.console.warn)))).flat();
    const left = (await Promise.all(names.map((name) => formatUncollectedRuns(root, name)))).flat();
    const text = [...runs.map(formatRun), ...left].join("\n");
    session.console.result(
      text === "" ? "no runs yet" : text,
      runs.flatMap(({ summary }) => summary ?? []),
    );
  });

interface ListedRun {
  readonly folder: string;
  readonly summary: Summary | undefined;
  readonly scenario: string | undefined;
}

async function readRuns(root: string, experiment: string, warn: (text: string) => void): Promise<ListedRun[]> {
  const scenarios = await scenariosOfRuns(root, experiment, warn);
  const read = async (folder: string) => ({
    folder,
    summary: await readSummary(folder),
    scenario: scenarios.get(basename(folder)),
  });
  return await Promise.all((await runFolders(root, experiment)).map(read));
}

const formatUncollectedRuns = async (root: string, experiment: string): Promise<string[]> =>
  (await uncollectedRuns(root, experiment)).map(
    (run) => `${experiment}/${run}  in progress; if its command was killed: orrery collect ${experiment}/${run}`,
  );

function formatRun({ folder, summary, scenario }: ListedRun): string {
  const id = `${basename(join(folder, ".."))}/${basename(folder)}`;
  if (summary === undefined) {
    return `${id}  no readable summary (orrery report ${id} creates one)`;
  }
  const why = failureNamesOf(summary).join(", ");
  return [id, summary.verdict, summary.target, why, scenario && `(scenario ${scenario})`].filter(Boolean).join("  ");
}
