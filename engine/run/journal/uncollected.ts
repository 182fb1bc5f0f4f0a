import { existsSync } from "node:fs";
import { mkdir, readFile, rm, rmdir } from "node:fs/promises";
import { dirname, join } from "node:path";
import { uncollectedSuffix } from "../../../analysis/results/run-folders.ts";
import { writeAtomically } from "../../../analysis/write-atomically.ts";
import { type LoadedExperiment, loadExperiment } from "../../../schema/load.ts";
import { projectCommitSchema } from "../../../schema/results/environment.ts";
import { fileError } from "../../../toolchain/file-errors.ts";
import { ifMissing } from "../../../toolchain/files.ts";
import { inSlot, resultsName } from "../../studies/slots/slot-names.ts";

/** Returns the path of the saved experiment of a run in progress. */
export const markerPath = (results: string, experiment: string, run: string): string =>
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

/** Returns the experiment of a run that was started on this machine and not collected, if there is one. */
export async function markedExperiment(
  results: string,
  name: string,
  run: string,
): Promise<LoadedExperiment | undefined> {
  const marker = markerPath(results, name, run);
  if (!existsSync(marker)) return undefined;
  return inSlot(await loadExperiment(marker), Number(await ifMissing(readFile(slotPath(marker), "utf8"), 1)));
}

/** Returns the commit that earlier versions stored next to the marker. */
export async function markedCommit(results: string, loaded: LoadedExperiment, run: string) {
  const file = join(dirname(markerPath(results, resultsName(loaded), run)), "commit.json");
  return existsSync(file) ? projectCommitSchema.parse(JSON.parse(await readFile(file, "utf8"))) : undefined;
}
