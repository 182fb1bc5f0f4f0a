import { existsSync } from "node:fs";
import { mkdir, readFile, rm, rmdir } from "node:fs/promises";
import { dirname, join, relative } from "node:path";
import { uncollectedRuns, uncollectedSuffix } from "../../../analysis/results/run-folders.ts";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { fileInputError } from "../../../schema/errors.ts";
import { type LoadedExperiment, loadExperiment } from "../../../schema/load.ts";
import { fileError } from "../../../toolchain/file-errors.ts";
import { ifMissing } from "../../../toolchain/files.ts";
import { inSlot, resultsName } from "../../studies/slots/slot-names.ts";

/**
 * Returns the path of the saved experiment of a run in progress. `orrery collect` needs only this file and the
 * conductor.
 */
const markerPath = (results: string, experiment: string, run: string): string =>
  join(results, experiment, `${run}${uncollectedSuffix}`, "experiment.yaml");

/** Returns the path of the file with the number of the run's slot. The first slot has none. */
const slotPath = (marker: string): string => join(dirname(marker), "slot");

/**
 * Marks a run as started by saving its experiment, so that it can be collected even if the command is killed.
 *
 * @throws EnvironmentError if the file cannot be written
 */
export async function markUncollected(results: string, loaded: LoadedExperiment, run: string): Promise<void> {
  const marker = markerPath(results, resultsName(loaded), run);
  try {
    await mkdir(dirname(marker), { recursive: true });
    if (loaded.slot !== undefined) await writeAtomically(slotPath(marker), String(loaded.slot.number));
    await writeAtomically(marker, loaded.source);
  } catch (error) {
    throw fileError(error) ?? error;
  }
}

export async function unmarkUncollected(
  results: string,
  loaded: Pick<LoadedExperiment, "experiment" | "slot">,
  run: string,
): Promise<void> {
  // The journal creates its file asynchronously, so the folder can gain an entry during the removal.
  await rm(dirname(markerPath(results, resultsName(loaded), run)), { recursive: true, force: true, maxRetries: 3 });
  // The removal fails, as intended, if the folder contains other runs.
  await rmdir(join(results, resultsName(loaded))).catch(() => undefined);
}

/**
 * Finds a run that was started but not collected.
 *
 * @param argument `<experiment>/<run-id>`, or `<experiment>` for the newest such run
 * @throws InputError if there is no such run
 */
export async function findUncollected(
  results: string,
  argument: string,
): Promise<{ readonly loaded: LoadedExperiment; readonly run: string }> {
  const [experiment = "", id] = argument.replace(/\/$/, "").split("/").slice(-2);
  const runs = await uncollectedRuns(results, experiment);
  const run = runs.findLast((one) => id === undefined || one === id);
  if (run === undefined) {
    const others = runs.length === 0 ? "" : ` There are ${runs.join(", ")}.`;
    const fix = `\`orrery results\` lists the collected runs.${others}`;
    throw fileInputError(argument, `there is no such uncollected run in ${results}.`, fix);
  }
  const marker = markerPath(results, experiment, run);
  if (!existsSync(marker)) {
    const fix = `Restore the experiment file as it was when the run started: cp <file> ${relative(process.cwd(), marker)}`;
    throw fileInputError(marker, "the experiment of this run is missing.", fix);
  }
  const slot = Number(await ifMissing(readFile(slotPath(marker), "utf8"), 1));
  return { loaded: inSlot(await loadExperiment(marker), slot), run };
}
