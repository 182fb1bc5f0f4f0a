/**
 * Reproduces the table in docs/findings/known-bugs.md. It runs the faulty and the fixed variant of each example, and then a
 * fault search on the faulty variant. It exits with 1 unless every bug is reproduced. Studies in the results folder are
 * reused, so remove that folder to start from scratch.
 *
 * Usage: npm run known-bugs -- [--runs 5] [--parallel 1] [--search 15m | --search none] [--results results/known-bugs] [example...]
 */

import { spawnSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { findStudy, readStudy } from "../analysis/study/folders.ts";
import { registerBuiltInCheckers } from "../checkers/index.ts";
import { registerBuiltInPresets } from "../presets/index.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { loadExperiment } from "../schema/load.ts";
import { faultChoices } from "../schema/study/fault-choices.ts";
import type { StudyRecord } from "../schema/study/record.ts";
import { studySchemaVersion } from "../schema/study/study.ts";
import { type KnownBug, knownBugs } from "./known-bugs/examples.ts";
import { isReproduced, type KnownBugRow, markdownTable, type Outcome, validRuns } from "./known-bugs/table.ts";

registerBuiltInCheckers();
registerBuiltInPresets();

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "5" },
    parallel: { type: "string", default: "1" },
    search: { type: "string", default: "15m" },
    results: { type: "string", default: "results/known-bugs" },
  },
});
const runs = Number(values.runs);
const bugs = knownBugs().filter(({ name }) => names.length === 0 || names.includes(name));
if (!/^\d+$/.test(values.runs)) throw new Error(`--runs needs a number of runs, not "${values.runs}".`);
const unknown = names.find((name) => !bugs.some((bug) => bug.name === name));
if (unknown !== undefined) throw new Error(`examples/known-bugs has no ${unknown}.yaml.`);

/**
 * Runs or resumes a study of an example, unless its results are complete.
 *
 * @param kind The folder of the study's results
 */
async function runStudy(
  { name, file }: KnownBug,
  kind: string,
  { fields, flags }: { readonly fields: object; readonly flags: readonly string[] },
  isComplete: (record: StudyRecord | undefined) => boolean,
): Promise<StudyRecord | undefined> {
  const results = join(values.results, kind);
  const read = async () => {
    const folder = await findStudy(results, `${name}/${kind}`);
    return folder === undefined ? undefined : await readStudy(folder);
  };
  const earlier = await read();
  if (isComplete(earlier)) return earlier;
  const path = join(results, name, `${kind}.yaml`);
  await mkdir(dirname(path), { recursive: true });
  await writeFile(path, JSON.stringify({ schema: studySchemaVersion, experiment: resolve(file), ...fields }));
  console.error(`\n${name}: ${kind}`);
  const args = ["cli/orrery.js", "study", path, ...flags, "--destroy", "--results", results];
  const { status, error } = spawnSync(process.execPath, args, { stdio: ["ignore", 2, 2] });
  const hasResult = [exitCodes.pass, exitCodes.fail, exitCodes.invalid, exitCodes.inconclusive].some(
    (code) => code === status,
  );
  if (!hasResult) throw new Error(`node ${args.join(" ")} ended with ${error?.message ?? `exit code ${status}`}.`);
  return await read();
}

async function runVariant(bug: KnownBug, kind: string, ...flags: string[]): Promise<Outcome[]> {
  const isComplete = (record?: StudyRecord) => validRuns(record?.runs ?? []).length >= runs;
  const study = { fields: { repeat: runs }, flags: [...flags, "--parallel", values.parallel] };
  return (await runStudy(bug, kind, study, isComplete))?.runs ?? [];
}

/**
 * Runs a fault search with the example's network and workload, but without its faults. All searches use the same
 * settings. They try only faults that leave synced data intact, because only then is a lost write a bug in the system
 * under test.
 */
async function runSearch(bug: KnownBug): Promise<KnownBugRow["search"]> {
  const choices = faultChoices((await loadExperiment(bug.file)).experiment, "all");
  const kinds = [...new Set(choices.flatMap(({ fault, forgets }) => (forgets ? [] : fault.kind)))];
  // The table adds up the durations of the runs, and its times must not depend on the number of cores.
  const flags = ["--parallel", "1", "--control", bug.fixed, "--found", join(values.results, "found", bug.name)];
  const isComplete = (record?: StudyRecord) => values.search === "none" || record?.current === null;
  return await runStudy(
    bug,
    "search",
    { fields: { break: { with: kinds, for: values.search, recover: "30s" } }, flags },
    isComplete,
  );
}

const rows: KnownBugRow[] = [];
for (const bug of bugs) {
  const faulty = await runVariant(bug, "faulty");
  const fixed = await runVariant(bug, "fixed", "--set", bug.fixed);
  rows.push({ bug, faulty, fixed, search: await runSearch(bug) });
}
console.log(markdownTable(rows));
process.exitCode = rows.every((row) => isReproduced(row, runs)) ? 0 : 1;
