import { resolve } from "node:path";
import { Command } from "commander";
import { readLogLines, sourceNames } from "../../analysis/results/log-lines.ts";
import { measureStartMs } from "../../analysis/results/read-run.ts";
import { findRun } from "../../analysis/results/run-folders.ts";
import { fileInputError } from "../../schema/errors.ts";
import { visibleText } from "../../schema/logs/line-matcher.ts";
import type { LogLine } from "../../schema/logs/log-format.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

/** `orrery logs <run>`: prints the member logs of a run in time order. */
export const command = new Command()
  .argument("<run>", "experiment/run-id, or an experiment name for its latest run")
  .option("-o, --results <folder>", "results folder", "results")
  .option("--json", "print the lines as JSON")
  .action(async (argument: string, options: ResultsOptions) => {
    const { console } = openSession(options);
    const folder = await findRun(resolve(options.results), argument);
    const lines = await readSortedLines(folder);
    const measureAtMs = await measureStartMs(folder);
    const sourceOf = sourceNames(lines);
    const widest = lines.reduce((most, line) => Math.max(most, sourceOf(line).length), 0);
    const texts = lines.map((line) => {
      const seconds = ((line.atMs - measureAtMs) / 1000).toFixed(3);
      return `${seconds.padStart(9)} s  ${sourceOf(line).padEnd(widest)}  ${visibleText(line.text)}`;
    });
    console.result(texts.join("\n"), lines);
  });

/**
 * Reads a run's log lines, sorted by time.
 *
 * @throws InputError if the run has no member logs
 */
async function readSortedLines(folder: string): Promise<LogLine[]> {
  try {
    const lines: LogLine[] = [];
    for await (const line of readLogLines(folder)) lines.push(line);
    return lines.sort((first, second) => first.atMs - second.atMs);
  } catch (error) {
    if (!(error instanceof Error && "code" in error && error.code === "ENOENT")) throw error;
    const fix = "Set observe: {logs: true} in the experiment and run it again.";
    throw fileInputError(folder, "the run has no member logs.", fix);
  }
}
