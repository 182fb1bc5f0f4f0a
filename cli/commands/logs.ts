import { resolve } from "node:path";
import { styleText } from "node:util";
import { Command, InvalidArgumentError, Option } from "commander";
import { missingLogsFix } from "../../analysis/report/next-steps.ts";
import { measureStartMs } from "../../analysis/results/read-run.ts";
import { findRun } from "../../analysis/results/run-folders.ts";
import { readSummary } from "../../analysis/stored-summary.ts";
import { filterOf, parseOffset, type TimelineSelection } from "../../analysis/timeline/selection.ts";
import { entriesOf, formatRow, readTimeline, rowsOf } from "../../analysis/timeline/timeline.ts";
import { fileInputError } from "../../schema/errors.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { terminalFormat } from "../terminal/console.ts";
import { parseListOption } from "../terminal/options.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

interface LogsOptions extends ResultsOptions, TimelineSelection {
  readonly events?: boolean;
}

/** `orrery logs <run>`: prints the member logs and the events of a run in time order. */
export const command = new Command()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest run")
  .option("-o, --results <folder>", "results folder", "results")
  .option("-m, --member <names>", "only these pods, by name or number; comma-separated or repeated", parseListOption)
  .option("-c, --container <names>", "only these containers; comma-separated or repeated", parseListOption)
  .option("--from <time>", "start at this time into the measure phase, such as 30s or -5s", parseTime)
  .option("--to <time>", "end at this time into the measure phase", parseTime)
  .addOption(
    new Option(
      "--around <moment>",
      "only the time around damage, violation, violation:<property>, halt, fault:<number>, end, or a time",
    ).conflicts(["from", "to"]),
  )
  .option("--window <duration>", "time before and after the moment of --around (default: 10s)", parseTime)
  .option("--events", "include faults, exits and other events; the default without --json")
  .option("--no-events", "print only the members' lines")
  .option("--json", "print the lines as JSON")
  .action(async (argument: string, options: LogsOptions) => {
    const { console } = openSession(options);
    const folder = await findRun(resolve(options.results), argument);
    const summary = await summaryOf(folder);
    const measureFromMs = await measureStartMs(folder);
    const filter = await filterOf(options, folder, summary, measureFromMs);
    const { lines, events, containers, problems } = await readTimeline(folder, summary, measureFromMs, filter);
    if (lines === null) throw fileInputError(folder, "the run has no member logs.", missingLogsFix);
    for (const problem of problems) console.warn(problem);
    if (lines.length === 0) console.info("No log line matches.");
    const entries = (options.events ?? !options.json) ? entriesOf({ lines, events }) : lines;
    const { color } = terminalFormat();
    const texts = (options.json ? [] : rowsOf(entries, measureFromMs, containers)).map((row) =>
      row.isEvent && color ? styleText(["bold", "yellow"], formatRow(row)) : formatRow(row),
    );
    console.result(texts.join("\n"), entries);
  });

function parseTime(text: string): number {
  const ms = parseOffset(text);
  if (ms === undefined) throw new InvalidArgumentError("Expected a time with a unit, such as 30s, 1.5m or 500ms.");
  return ms;
}

/** Returns the stored summary. The run is analyzed only if it has none, or one from before summaries listed damage. */
async function summaryOf(folder: string): Promise<Summary> {
  const stored = await readSummary(folder);
  if (stored !== undefined && (stored.verdict === "pass" || stored.damage !== undefined)) return stored;
  const { analyseRun } = await import("../../analysis/summary.ts");
  return (await analyseRun(folder)).summary;
}
