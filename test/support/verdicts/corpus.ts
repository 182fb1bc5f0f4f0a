/** The corpus of real runs in test/corpus. Each run is an archive of the files that the judge reads. */
import { readFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { extract } from "tar";
import { parse } from "yaml";
import { z } from "zod";
import { analyseRun } from "../../../analysis/summary.ts";
import { statesOf } from "./cases.ts";

export const corpusFolder = "test/corpus";
export const tableFile = join(corpusFolder, "verdicts.yaml");
export const archiveOf = (name: string): string => join(corpusFolder, `${name}.tar.gz`);

const verdictSchema = z.enum(["pass", "fail", "invalid"]);

const rowSchema = z.strictObject({
  right: verdictSchema,
  reason: z.string().min(1),
  /** The verdict of the current rules, if it is not the right one. Such a run is an expected failure. */
  knownWrong: verdictSchema.optional(),
  /** The names of the properties in each state. */
  properties: z.record(z.string(), z.array(z.string())),
});

export const readCorpusTable = () =>
  z.record(z.string(), rowSchema).parse(parse(readFileSync(tableFile, "utf8")) ?? {});

/** Returns the verdict of the current rules for a run folder, and its properties by state. */
export async function judgeAgain(folder: string) {
  const { recomputed } = await analyseRun(folder);
  const states = statesOf(recomputed);
  return {
    verdict: recomputed.verdict,
    properties: { ...Object.groupBy(Object.keys(states).sort(), (name) => states[name] ?? "") },
  };
}

export const judgeArchive = (file: string) => readArchive(file, judgeAgain);

export const analyseCorpusRun = (name: string) => readArchive(archiveOf(name), analyseRun);

export async function readArchive<Result>(file: string, read: (folder: string) => Promise<Result>): Promise<Result> {
  const folder = await mkdtemp(join(tmpdir(), "orrery-corpus-"));
  try {
    await extract({ file, cwd: folder, strict: true });
    return await read(folder);
  } finally {
    await rm(folder, { recursive: true });
  }
}
