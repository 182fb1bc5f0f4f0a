import { mkdir, readFile } from "node:fs/promises";
import { join } from "node:path";
import { InputError, messageOf } from "../../schema/errors.ts";
import { type StudyRecord, studyJson, studyRecordSchema } from "../../schema/study/record.ts";
import { experimentNames, foldersIn, studiesFolder } from "../results/run-folders.ts";
import { writeAtomically } from "../write-atomically.ts";

const recordFile = "study.json";
/** Table of a study's runs, beside the record. */
export const studyTableFile = "runs.parquet";

/** `results/<experiment>/studies/<study>/<id>`. */
export const studyFolder = (
  results: string,
  { experiment, study, id }: Pick<StudyRecord, "experiment" | "study" | "id">,
): string => join(results, experiment, studiesFolder, study, id);

/** The way from there to the folders of the experiment's runs. */
export const pathToRuns = "../../../";

/** Writes `study.json` in one step: whatever ends the command, the study goes on from there. */
export async function writeStudy(folder: string, record: StudyRecord): Promise<void> {
  await mkdir(folder, { recursive: true });
  const json = studyJson(studyRecordSchema.parse(record));
  await writeAtomically(join(folder, recordFile), `${JSON.stringify(json, null, 1)}\n`);
}

/** @throws InputError when it is damaged, or of another version */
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

/**
 * The newest folder of a study.
 *
 * @param name `kv-members`, `kv-members/20260115-120000` for an earlier one, with `kv/` before it where two experiments have one
 */
export async function findStudy(results: string, name: string): Promise<string | undefined> {
  const parts = name.replace(/\/$/, "").split("/");
  for (const experiment of await experimentNames(results)) {
    const [study = "", id] = parts[0] === experiment && parts.length > 1 ? parts.slice(1) : parts;
    const folder = join(results, experiment, studiesFolder, study);
    const found = (await foldersIn(folder)).findLast((one) => id === undefined || one === id);
    if (study !== "" && found !== undefined) return join(folder, found);
  }
  return undefined;
}
