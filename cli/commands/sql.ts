import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import { csvRow } from "../../analysis/report/csv.ts";
import { sanitizeForTerminal } from "../../analysis/report/terminal.ts";
import { findRun } from "../../analysis/results/run-folders.ts";
import { sqlTables } from "../../analysis/sql/columns.ts";
import type { SqlResult } from "../../analysis/sql/database.ts";
import { namedQueries, type QueryName } from "../../analysis/sql/queries.ts";
import { findStudy, readStudy, studyTableFile } from "../../analysis/study/folders.ts";
import { fileInputError } from "../../schema/errors.ts";
import { withPagePaths, wrapHelp } from "../terminal/help.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

interface SqlOptions extends ResultsOptions {
  readonly query?: QueryName;
  readonly csv?: boolean;
}

/** Returns the help text. The tables depend on the registered checkers, so it is not built when the module loads. */
const helpText = (): string => `
Predefined queries:${Object.entries(namedQueries)
  .map(([name, { description }]) => `\n  ${name}\n${wrapHelp(description, 6)}`)
  .join("")}

Tables:${Object.entries(sqlTables())
  .map(([name, { columns }]) => `\n  ${name}\n${wrapHelp(columns.map((column) => column.name).join(", "), 6)}`)
  .join("")}

What each column means: ${withPagePaths("docs/reference/results-reference.md")}`;

/** `orrery sql <run...> "<query>"`: queries raw results with SQL. */
export const command = new Command()
  .argument(
    "<run...>",
    "runs (experiment/run-id, or an experiment name for its latest run) or studies, followed by the query",
  )
  .option("-o, --results <folder>", "results folder", "results")
  .addOption(
    new Option("-q, --query <name>", "run a predefined query instead of SQL text").choices(Object.keys(namedQueries)),
  )
  .addOption(new Option("--csv", "print the rows as CSV (RFC 4180)").conflicts("json"))
  .option("--json", "print the rows as JSON")
  .addHelpText("after", helpText)
  .action(async (args: string[], options: SqlOptions) => {
    const session = openSession(options);
    const { runs, sql } = parseArguments(args, options.query);
    const results = resolve(options.results);
    const named = await Promise.all(runs.map((run) => foldersOf(results, run)));
    const folders = named.flatMap(({ runs: found }) => found);
    const studies = named.flatMap(({ study }) => study ?? []);
    if (options.query === "report-card" && !named.some(({ isReportCard }) => isReportCard)) {
      const fix = "Run `orrery check`, and name its card as <experiment>/check.";
      throw fileInputError(runs.join(" "), "this query needs a report card.", fix);
    }
    // Imported lazily, because the DuckDB library is large.
    const { ResultsDatabase } = await import("../../analysis/sql/database.ts");
    const database = await ResultsDatabase.open([...new Set(folders)], studies);
    try {
      const result = await database.query(sql);
      session.console.result(
        options.csv === true ? [result.columns, ...result.rows].map(csvRow).join("\r\n") : plainTable(result),
        rowsToObjects(result),
      );
    } finally {
      database.close();
    }
  });

/** Resolves an argument to a run folder or, for a study, to the folders of its valid runs and its table file. */
async function foldersOf(
  results: string,
  argument: string,
): Promise<{ readonly runs: readonly string[]; readonly study?: string; readonly isReportCard?: boolean }> {
  const folder = await findStudy(results, argument);
  if (folder === undefined) return { runs: [await findRun(results, argument)] };
  const { experiment, runs, scenarios } = await readStudy(folder);
  const valid = runs.filter(({ verdict }) => verdict !== "invalid");
  const present = valid.map(({ run }) => join(results, experiment, run)).filter((run) => existsSync(run));
  return { runs: present, study: join(folder, studyTableFile), isReportCard: scenarios !== undefined };
}

function parseArguments(
  args: readonly string[],
  name: QueryName | undefined,
): { runs: readonly string[]; sql: string } {
  if (name !== undefined) {
    return { runs: args, sql: namedQueries[name].sql };
  }
  const sql = args.at(-1) ?? "";
  if (args.length < 2) {
    throw fileInputError(
      sql,
      "the query is missing.",
      "Pass the query in quotes as the last argument, or use --query <name>.",
    );
  }
  return { runs: args.slice(0, -1), sql };
}

function rowsToObjects({ columns, rows }: SqlResult): Record<string, unknown>[] {
  return rows.map((row) => Object.fromEntries(columns.map((column, index) => [column, row[index] ?? null])));
}

const textOf = (value: unknown): string =>
  value === null || value === undefined
    ? ""
    : sanitizeForTerminal(typeof value === "object" ? JSON.stringify(value) : String(value));

function plainTable({ columns, rows }: SqlResult): string {
  const isNumber = (value: unknown): boolean => typeof value === "number";
  const cells = rows.map((row) => row.map((value) => (isNumber(value) ? rounded(value as number) : textOf(value))));
  const widths = columns.map((name, at) =>
    cells.reduce((most, row) => Math.max(most, (row[at] ?? "").length), name.length),
  );
  const line = (row: readonly string[], values: readonly unknown[]): string =>
    row
      .map((text, at) => (isNumber(values[at]) ? text.padStart(widths[at] ?? 0) : text.padEnd(widths[at] ?? 0)))
      .join("  ")
      .trimEnd();
  return [line(columns, rows[0] ?? []), ...cells.map((row, at) => line(row, rows[at] ?? []))].join("\n");
}

/** Rounds to at most four decimals for the text table. CSV and JSON output keep full precision. */
const rounded = (value: number): string => String(Math.round(value * 1e4) / 1e4);
