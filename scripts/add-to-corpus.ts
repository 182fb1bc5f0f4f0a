/** Adds a real run to test/corpus, without the files and log lines that the judge does not read. */
import { existsSync } from "node:fs";
import { appendFile, cp, mkdir, mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { isDeepStrictEqual } from "node:util";
import { Argument, Command } from "commander";
import { create } from "tar";
import { Document, visit } from "yaml";
import { readLogLines } from "../analysis/results/log-lines.ts";
import { readRun } from "../analysis/results/read-run.ts";
import { messageOf } from "../schema/errors.ts";
import { exitCodes } from "../schema/exit-codes.ts";
import { lineMatcher } from "../schema/logs/line-matcher.ts";
import { logFile } from "../schema/logs/log-format.ts";
import { crashReport } from "../schema/logs/restart-loops.ts";
import "../test/support/register-checkers.ts";
import { archiveOf, judgeAgain, readCorpusTable, tableFile } from "../test/support/verdicts/corpus.ts";

const judgedFiles = [
  "experiment.yaml",
  "spec.json",
  "conductor.json",
  "environment.json",
  "metrics.json",
  logFile,
  "workers",
];

/** Copies what the judge reads, and returns the names of the copies. */
async function copyJudgedFiles(folder: string, copy: string): Promise<string[]> {
  const { experiment, conductor, damage } = await readRun(folder);
  if (experiment === null || damage.length > 0) throw new Error(`${folder} is not a complete run: ${damage[0]?.text}`);
  const names = judgedFiles.filter((name) => existsSync(join(folder, name)));
  for (const name of names) await cp(join(folder, name), join(copy, name), { recursive: true });
  if (names.includes(logFile)) {
    const matchers = [crashReport, ...experiment.objectives.flatMap(({ log }) => log ?? [])].map((log) =>
      lineMatcher(log),
    );
    // The judge looks for the cause of each exit in the log of its pod.
    const exited = new Set(conductor?.members?.pods.flatMap(({ pod, ends }) => (ends.length > 0 ? pod : [])));
    const lines: string[] = [];
    for await (const line of readLogLines(folder))
      if (exited.has(line.pod) || matchers.some((matches) => matches(line.text)))
        lines.push(`${JSON.stringify(line)}\n`);
    await writeFile(join(copy, logFile), lines.join(""));
  }
  return names;
}

async function appendRow(name: string, row: object): Promise<void> {
  const document = new Document({ [name]: row });
  visit(document, {
    Seq: (_, list) => {
      list.flow = true;
    },
  });
  await appendFile(tableFile, document.toString({ lineWidth: 0, flowCollectionPadding: false }));
}

async function addRun(folder: string, name: string, right: string, reason: string): Promise<void> {
  if (!/^[a-z0-9-]+\/[a-z0-9-]+$/.test(name))
    throw new Error(`"${name}" is not a valid name. Write one like liveness/stutter.`);
  if (name in readCorpusTable()) throw new Error(`${tableFile} already has ${name}. Choose another name.`);
  if (reason.trim() === "") throw new Error("the reason is empty. Say why the verdict is the right one.");
  const copy = await mkdtemp(join(tmpdir(), "orrery-corpus-"));
  try {
    const names = await copyJudgedFiles(folder, copy);
    const judgement = await judgeAgain(copy);
    if (!isDeepStrictEqual(judgement, await judgeAgain(folder)))
      throw new Error(`${folder} is judged differently without the omitted data. Extend copyJudgedFiles to keep it.`);
    await mkdir(dirname(archiveOf(name)), { recursive: true });
    await create({ file: archiveOf(name), cwd: copy, gzip: { level: 9 }, portable: true, noMtime: true }, names);
    const { verdict, properties } = judgement;
    await appendRow(name, { right, reason, ...(verdict !== right && { knownWrong: verdict }), properties });
    console.log(`Added ${archiveOf(name)}. The right verdict is ${right}, and the current rules give ${verdict}.`);
  } finally {
    await rm(copy, { recursive: true });
  }
}

const command = new Command("node scripts/add-to-corpus.ts")
  .description(`Adds a real run to the corpus, and its row to ${tableFile}.`)
  .argument("<folder>", "run folder")
  .argument("<name>", "name in the corpus, such as liveness/stutter")
  .addArgument(new Argument("<verdict>", "the right verdict").choices(["pass", "fail", "invalid"]))
  .argument("<reason>", "why that verdict is right")
  .action(addRun);
await command
  .parseAsync()
  .catch((error: unknown) => command.error(`error: ${messageOf(error)}`, { exitCode: exitCodes.badInput }));
