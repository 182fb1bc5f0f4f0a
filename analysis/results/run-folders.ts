import { existsSync } from "node:fs";
import { readdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { fileInputError } from "../../schema/errors.ts";

/** The name of the folder for an experiment's studies, which is a sibling of its run folders. */
export const studiesFolder = "studies";

/** Returns the run folders of an experiment, oldest first. */
export async function runFolders(results: string, experiment: string): Promise<string[]> {
  const folder = join(results, experiment);
  const names = await foldersIn(folder);
  return names
    .filter((name) => !name.endsWith(uncollectedSuffix) && name !== studiesFolder)
    .map((name) => join(folder, name));
}

/** The suffix of the folder of a run that is in progress, or whose command was interrupted. */
export const uncollectedSuffix = ".incomplete";

/** Returns the IDs of the runs of an experiment whose results have not been collected. */
export async function uncollectedRuns(results: string, experiment: string): Promise<string[]> {
  const names = await foldersIn(join(results, experiment));
  return (
    names
      .filter((name) => name.endsWith(uncollectedSuffix))
      .map((name) => name.slice(0, -uncollectedSuffix.length))
      // The command may have exited after collecting a run but before removing its `.incomplete` folder.
      .filter((run) => !names.includes(run))
  );
}

/** Returns the names of the experiments that have results. */
export const experimentNames = (results: string): Promise<string[]> => foldersIn(results);

/** Returns the sorted names of the subfolders of a folder. Empty if the folder does not exist. */
export async function foldersIn(path: string): Promise<string[]> {
  const entries = await readdir(path, { withFileTypes: true }).catch((error: NodeJS.ErrnoException) => {
    if (error.code === "ENOENT") return [];
    throw error;
  });
  return entries
    .filter((entry) => entry.isDirectory())
    .map(({ name }) => name)
    .sort();
}

/**
 * Returns the folder of a run.
 *
 * @param argument The folder's path, `<experiment>/<run-id>`, or `<experiment>` for its newest run
 * @throws InputError if there is no such run
 */
export async function findRun(results: string, argument: string): Promise<string> {
  const isRunFolder = ["spec.json", "conductor.json"].some((file) => existsSync(join(argument, file)));
  if (isRunFolder && (argument.startsWith(".") || !existsSync(join(results, argument)))) return resolve(argument);
  const [experiment = "", run] = argument.replace(/\/$/, "").split("/").slice(-2);
  const folders = await runFolders(results, experiment);
  const found = run === undefined ? folders.at(-1) : folders.find((folder) => folder.endsWith(`/${run}`));
  if (found === undefined) {
    throw fileInputError(argument, `there is no such run in ${results}.`, "`orrery results` lists them.");
  }
  return found;
}
