/**
 * Repeats the table in docs/known-bugs.md: runs both sides of each example on new networks, and then a fault search on the faulty
 * side. Exits with 1 unless every bug is reproduced. An interrupted command continues with the runs that are in the results folder.
 *
 * Usage: npm run known-bugs -- [--runs 5] [--search 15m | --search none] [--results results/known-bugs] [example...]
 */
import { spawnSync } from "node:child_process";
import { mkdir, writeFile } from "node:fs/promises";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { runFolders } from "../analysis/results/run-folders.ts";
import { findStudy, readStudy } from "../analysis/study/folders.ts";
import { analyse } from "../analysis/summary.ts";
import { studySchemaVersion } from "../schema/study/study.ts";
import { type KnownBug, knownBugs } from "./known-bugs/examples.ts";
import { isReproduced, markdownTable, type Outcome, type Row, validRuns } from "./known-bugs/table.ts";

const { values, positionals: names } = parseArgs({
  allowPositionals: true,
  options: {
    runs: { type: "string", default: "5" },
    search: { type: "string", default: "15m" },
    results: { type: "string", default: "results/known-bugs" },
  },
});
const runs = Number(values.runs);
const bugs = knownBugs().filter(({ name }) => names.length === 0 || names.includes(name));
if (!/^\d+$/.test(values.runs)) throw new Error(`--runs needs a number of runs, not "${values.runs}".`);
const unknown = names.find((name) => !bugs.some((bug) => bug.name === name));
if (unknown !== undefined) throw new Error(`examples/known-bugs has no ${unknown}.yaml.`);
const mostInvalid = 3;

function orrery(...args: string[]): void {
  const { status, error } = spawnSync(process.execPath, ["cli/orrery.js", ...args], { stdio: ["ignore", 2, 2] });
  const hasResult = [0, 1, 2, 5].includes(status ?? -1);
  if (!hasResult) throw new Error(`orrery ${args.join(" ")} ended with ${error?.message ?? `exit code ${status}`}.`);
}

async function runSide({ name, file, fixed }: KnownBug, side: "faulty" | "fixed"): Promise<Outcome[]> {
  const results = join(values.results, side);
  const made: Outcome[] = [];
  for (;;) {
    for (const folder of (await runFolders(results, name)).slice(made.length))
      made.push((await analyse(folder)).summary);
    const valid = validRuns(made).length;
    if (valid >= runs || made.length - valid >= mostInvalid) return made;
    console.error(`\n${name}, ${side} side: run ${valid + 1} of ${runs}`);
    orrery("run", file, ...(side === "fixed" ? ["--set", fixed] : []), "--destroy", "--results", results);
  }
}

/** Every search has the same settings. It gets the network and the load of the example, but not its faults. */
async function search({ name, file }: KnownBug): Promise<Row["search"]> {
  const results = join(values.results, "search");
  const read = async () => {
    const folder = await findStudy(results, `${name}/break`);
    return folder === undefined ? undefined : await readStudy(folder);
  };
  const earlier = await read();
  if (values.search === "none" || earlier?.current === null) return earlier;
  const study = { schema: studySchemaVersion, experiment: resolve(file), break: { with: "all", for: "15m" } };
  const [path, found] = [join(results, name, "break.yaml"), join(results, name, "studies", "found")];
  await mkdir(join(results, name), { recursive: true });
  await writeFile(path, JSON.stringify(study));
  orrery("study", path, "--budget", values.search, "--results", results, "--found", found);
  return await read();
}

const rows: Row[] = [];
for (const bug of bugs) {
  const [faulty, fixed] = [await runSide(bug, "faulty"), await runSide(bug, "fixed")];
  rows.push({ bug, faulty, fixed, search: await search(bug) });
}
console.log(markdownTable(rows));
process.exitCode = rows.every((row) => isReproduced(row, runs)) ? 0 : 1;
