import { existsSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { InputError, messageOf } from "../../schema/errors.ts";
import { type StudyRecord, studyJson, studyRecordSchema } from "../../schema/study/record.ts";
import { experimentNames, foldersIn, studiesFolder } from "../results/run-folders.ts";
import { writeAtomically } from "../write-atomically.ts";

const recordFile = "study.json";
/** The file with the table of a study's runs, in the same folder as study.json. */
export const studyTableFile = "runs.parquet";

/** Returns the folder of a study: `results/<experiment>/studies/<study>/<id>`. */
export const studyFolder = (
  results: string,
  { experiment, study, id }: Pick<StudyRecord, "experiment" | "study" | "id">,
): string => join(results, experiment, studiesFolder, study, id);

/** The relative path from a study folder to the experiment's run folders. */
export const pathToRuns = "../../../";

/** A search saves its record thousands of times, so each run is validated only once. */
const validatedRuns = new WeakSet<object>();

/** Writes `study.json` atomically, so that an interrupted study can always be resumed. */
export async function writeStudy(folder: string, record: StudyRecord): Promise<void> {
  await mkdir(folder, { recursive: true });
  studyRecordSchema.parse({ ...record, runs: record.runs.filter((run) => !validatedRuns.has(run)) });
  for (const run of record.runs) validatedRuns.add(run);
  const json = studyJson(record);
  await writeAtomically(join(folder, recordFile), `${JSON.stringify(json, null, 1)}\n`);
}

/** @throws InputError if the file is damaged or has another format version */
export async function readStudy(folder: string): Promise<StudyRecord> {
  const file = join(folder, recordFile);
  try {
    return studyRecordSchema.parse(JSON.parse(await readFile(file, "utf8")));
  } catch (error) {
    const rule = `this study cannot be read: ${messageOf(error)}.`;
    throw new InputError([
      { at: file, path: "", rule, fix: "Remove its folder to start it from scratch; its runs are kept." },
    ]);
  }
}

/** Returns the scenario of each run of an experiment's studies, by run ID. It skips a study that cannot be read, with a warning. */
export async function scenariosOfRuns(
  results: string,
  experiment: string,
  warn: (text: string) => void,
): Promise<Map<string, string>> {
  const scenarios = new Map<string, string>();
  const root = join(results, experiment, studiesFolder);
  for (const study of await foldersIn(root)) {
    for (const id of await foldersIn(join(root, study))) {
      const folder = join(root, study, id);
      if (!existsSync(join(folder, recordFile))) continue;
      const record = await readStudy(folder).catch(() => void warn(`${join(folder, recordFile)} cannot be read`));
      for (const { run, settings } of record?.runs ?? []) if (settings.scenario) scenarios.set(run, settings.scenario);
    }
  }
  return scenarios;
}

/**
 * Returns the folder of a study, by default the newest one.
 *
 * @param name A study such as `kv-members`, or `kv-members/20260115-120000` for an earlier execution. Add a prefix such
 * as `kv/` if two experiments have a study with that name.
 */
export async function findStudy(results: string, name: string): Promise<string | undefined> {
  const parts = name.replace(/\/$/, "").split("/");
  for (const experiment of await experimentNames(results)) {
    const [study = "", id] = parts[0] === experiment && parts.length > 1 ? parts.slice(1) : parts;
    const folder = join(results, experiment, studiesFolder, study);
    // A command that is killed before its first write leaves a folder without a record.
    const recorded = (await foldersIn(folder)).filter((one) => existsSync(join(folder, one, recordFile)));
    const found = recorded.findLast((one) => id === undefined || one === id);
    if (study !== "" && found !== undefined) return join(folder, found);
  }
  return undefined;
}
