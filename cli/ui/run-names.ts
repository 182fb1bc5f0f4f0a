import { readFile } from "node:fs/promises";
import { basename, join } from "node:path";
import { experimentNames, runFolders, uncollectedRuns, uncollectedSuffix } from "../../analysis/results/run-folders.ts";
import { fileInputError } from "../../schema/errors.ts";
import { exists, ifMissing } from "../../toolchain/files.ts";
import type { WrittenExperiment } from "./experiment-page.ts";

/** Identifies a run by its experiment and ID. */
export interface RunName {
  readonly experiment: string;
  readonly run: string;
}

/** Returns the names (`experiment/run`) of all stored runs, newest first. */
export async function allRuns(results: string): Promise<string[]> {
  const all = (await experimentNames(results)).map(async (experiment) =>
    (await runFolders(results, experiment)).map((folder) => `${experiment}/${basename(folder)}`),
  );
  return (await Promise.all(all)).flat().reverse();
}

/**
 * Parses a run name and checks that the run exists.
 *
 * @throws InputError if the run is neither stored nor in progress
 */
export async function requireRun(results: string, name: string): Promise<RunName> {
  const [experiment = "", run = "", ...rest] = name.split("/");
  const known = [
    ...(await runFolders(results, experiment)).map((folder) => basename(folder)),
    ...(await uncollectedRuns(results, experiment)),
  ];
  if (isFolderName(experiment) && rest.length === 0 && known.includes(run)) return { experiment, run };
  throw fileInputError(name, "there is no such run.", "See the Runs page for all runs.");
}

/** Reads the source text of a run's experiment. */
export async function writtenExperiment(results: string, name: string): Promise<WrittenExperiment> {
  const { experiment, run } = await requireRun(results, name);
  const folder = join(results, experiment, run);
  const isCollected = await exists(folder);
  const file = join(isCollected ? folder : `${folder}${uncollectedSuffix}`, "experiment.yaml");
  return { name, source: await ifMissing(readFile(file, "utf8"), "It was not saved.") };
}

const isFolderName = (part: string): boolean => !/^\.{0,2}$|[/\\\0]/.test(part);

/**
 * Reads a file from the results folder.
 *
 * @throws InputError if the file does not exist
 */
export async function resultFile(results: string, path: readonly string[]): Promise<string> {
  const text = path.every(isFolderName)
    ? await ifMissing(readFile(join(results, ...path), "utf8"), undefined)
    : undefined;
  if (text !== undefined) return text;
  const [experiment, run] = path;
  throw fileInputError(
    path.join("/"),
    "there is no such file.",
    `\`orrery report ${experiment}/${run}\` generates the report.`,
  );
}
