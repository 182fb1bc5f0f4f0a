import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { fileInputError, type InputError } from "../../schema/errors.ts";
import type { Comparison } from "../../schema/results/comparison.ts";
import { experimentNames } from "../results/run-folders.ts";
import { baselineNames, isBaselineName, readBaseline } from "./baseline.ts";
import { type CompareOptions, type ComparisonSide, compareRuns, invalidComparison } from "./compare.ts";
import { type LoadedRun, readRunRecord } from "./runs.ts";

/** The folders in which runs and baselines are looked up. */
export interface ComparisonFolders {
  /** The folder that contains the run results. */
  readonly results: string;
  /** The folder that contains the stored baselines. */
  readonly baselines: string;
}

/** One side of a comparison, loaded from disk. */
export interface LoadedSide extends ComparisonSide {
  /** The run folders, in argument order. Runs from a stored baseline have none. */
  readonly folders: readonly string[];
  readonly invalid: Omit<Comparison["left_out"][number], "side">[];
}

/** Splits comma-separated arguments into the names of runs or baselines. */
const splitNames = (arguments_: readonly string[]): string[] =>
  arguments_.flatMap((argument) => argument.split(",")).filter((name) => name !== "");

/**
 * Loads the runs that the arguments name. Each name is a run folder, `experiment/run`, a run ID or a stored baseline.
 *
 * @throws InputError if a name matches none of these
 */
export async function readSide(arguments_: readonly string[], places: ComparisonFolders): Promise<LoadedSide> {
  const names = splitNames(arguments_);
  const runs: ComparisonSide["runs"][number][] = [];
  const folders: string[] = [];
  const invalid: LoadedSide["invalid"] = [];
  for (const name of names) {
    const folder = await findRunFolder(name, places.results);
    const baseline =
      folder === undefined && isBaselineName(name) ? await readBaseline(places.baselines, name) : undefined;
    if (folder !== undefined) {
      const { record, against } = await readRunRecord(folder);
      if (against.length > 0) {
        invalid.push({ experiment: record.experiment, run: record.run, checks: [...against] });
      } else {
        runs.push(record);
        folders.push(folder);
      }
    } else if (baseline !== undefined) {
      runs.push(...baseline.runs);
    } else {
      throw await notFoundError(name, places);
    }
  }
  return {
    name: names.length === 1 && folders.length + invalid.length === 0 ? names[0] : undefined,
    runs,
    folders,
    invalid,
  };
}

/** Settings of {@link compareNamed}. */
export interface CompareNamedOptions extends CompareOptions {
  /** Excludes invalid runs from the comparison. Otherwise, any invalid run makes the comparison invalid. */
  readonly leaveOutInvalid?: boolean;
}

/** A comparison, together with the loaded candidate runs. */
export interface NamedComparison {
  readonly comparison: Comparison;
  /** Undefined when invalid runs left nothing to compare. */
  readonly candidate: LoadedSide | undefined;
}

/**
 * Loads the named runs or baselines and compares them.
 *
 * @throws InputError in the same cases as {@link readSide} and {@link compareRuns}
 */
export async function compareNamed(
  baselineNames: readonly string[],
  candidateNames: readonly string[],
  places: ComparisonFolders,
  options?: CompareNamedOptions,
): Promise<NamedComparison> {
  return compareSides(await readSide(baselineNames, places), await readSide(candidateNames, places), options);
}

/** Compares two sides that are already loaded. */
export function compareSides(
  baseline: LoadedSide,
  candidate: LoadedSide,
  { leaveOutInvalid = false, ...options }: CompareNamedOptions = {},
): NamedComparison {
  const invalid = [
    ...baseline.invalid.map((run) => ({ ...run, side: "baseline" as const })),
    ...candidate.invalid.map((run) => ({ ...run, side: "candidate" as const })),
  ];
  if ((invalid.length > 0 && !leaveOutInvalid) || baseline.runs.length === 0 || candidate.runs.length === 0) {
    return { comparison: invalidComparison(baseline, candidate, invalid), candidate: undefined };
  }
  return { comparison: compareRuns(baseline, candidate, { ...options, leftOut: invalid }), candidate };
}

/**
 * Reads the runs for a new baseline. Only run folders are accepted, not stored baselines.
 *
 * @throws InputError if a run does not exist
 */
export async function readRuns(arguments_: readonly string[], places: ComparisonFolders): Promise<LoadedRun[]> {
  const runs: LoadedRun[] = [];
  for (const name of splitNames(arguments_)) {
    const folder = await findRunFolder(name, places.results);
    if (folder === undefined) {
      throw await notFoundError(name, places);
    }
    runs.push(await readRunRecord(folder));
  }
  return runs;
}

/**
 * Returns the folder of a run that is named by path, by `experiment/run`, or by an ID that is unique among all
 * experiments.
 */
async function findRunFolder(name: string, results: string): Promise<string | undefined> {
  const asExperiment = (await experimentNames(results)).map((experiment) => join(results, experiment, name));
  const candidates = [resolve(name), join(results, name), ...asExperiment];
  const found = [...new Set(candidates)].filter((candidate) => existsSync(join(candidate, "conductor.json")));
  if (found.length > 1) {
    throw fileInputError(name, `several runs have this name: ${found.join(", ")}.`, "Write experiment/run.");
  }
  return found[0];
}

async function notFoundError(name: string, { results, baselines }: ComparisonFolders): Promise<InputError> {
  const known = await baselineNames(baselines);
  const others = known.length === 0 ? "there are no baselines yet" : `baselines are ${known.join(", ")}`;
  const rule = `there is no such run in ${results} and no such baseline in ${baselines}.`;
  return fileInputError(name, rule, `\`orrery results\` lists runs; ${others}.`);
}
