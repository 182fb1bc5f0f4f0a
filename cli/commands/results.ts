import { basename, join, resolve } from "node:path";
import { Command } from "commander";
import { failureNamesOf } from "../../analysis/report/requirements.ts";
import { experimentNames, runFolders, uncollectedRuns } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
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
    const folders = (await Promise.all(names.map((name) => runFolders(root, name)))).flat();
    const runs = await Promise.all(folders.map(async (folder) => ({ folder, summary: await readSummary(folder) })));
    const left = (await Promise.all(names.map((name) => formatUncollectedRuns(root, name)))).flat();
    const text = [...runs.map(({ folder, summary }) => formatRun(folder, summary)), ...left].join("\n");
    session.console.result(
      text === "" ? "no runs yet" : text,
      runs.flatMap(({ summary }) => summary ?? []),
    );
  });

const formatUncollectedRuns = async (root: string, experiment: string): Promise<string[]> =>
  (await uncollectedRuns(root, experiment)).map(
    (run) => `${experiment}/${run}  in progress; if its command was killed: orrery collect ${experiment}/${run}`,
  );

function formatRun(folder: string, summary: Summary | undefined): string {
  const id = `${basename(join(folder, ".."))}/${basename(folder)}`;
  if (summary === undefined) {
    return `${id}  no readable summary (orrery report ${id} creates one)`;
  }
  const why = failureNamesOf(summary);
  return [id, summary.verdict, summary.target, ...(why.length > 0 ? [why.join(", ")] : [])].join("  ");
}
