import { existsSync } from "node:fs";
import { join, resolve } from "node:path";
import { Command, Option } from "commander";
import { csvRow } from "../../analysis/report/csv.ts";
import { clean } from "../../analysis/report/terminal.ts";
import { findRun } from "../../analysis/results/run-folders.ts";
import { sqlTables } from "../../analysis/sql/columns.ts";
import type { SqlResult } from "../../analysis/sql/database.ts";
import { namedQueries, type QueryName } from "../../analysis/sql/queries.ts";
import { findStudy, readStudy, studyTableFile } from "../../analysis/study/folders.ts";
import { refusal } from "../../schema/errors.ts";
import { openSession, type ResultsOptions } from "../terminal/session.ts";

interface SqlOptions extends ResultsOptions {
  readonly query?: QueryName;
  readonly csv?: boolean;
}

const help = `
Tables: ${Object.entries(sqlTables)
  .map(([name, { columns }]) => `\n  ${name}(${columns.map((column) => column.name).join(", ")})`)
  .join("")}

Predefined queries: ${Object.entries(namedQueries)
  .map(([name, { description }]) => `\n  ${name}  ${description}`)
  .join("")}

Example: orrery sql kv "SELECT operation, quantile_disc(latency_us, 0.99) FROM events GROUP BY ALL"
What each column means: docs/results-reference.md`;

/** `orrery sql <run...> "<query>"`: questions to the raw results, in SQL. */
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
  .addHelpText("after", help)
  .action(async (words: string[], options: SqlOptions) => {
    const session = openSession(options);
    const { runs, sql } = understand(words, options.query);
    const results = resolve(options.results);
    const named = await Promise.all(runs.map((run) => foldersOf(results, run)));
    const folders = named.flatMap(({ runs: found }) => found);
    const studies = named.flatMap(({ study }) => study ?? []);
    const { ResultsDatabase } = await import("../../analysis/sql/database.ts"); // DuckDB's library is large
    const database = await ResultsDatabase.open([...new Set(folders)], studies);
    try {
      const result = await database.query(sql);
      session.console.result(
        options.csv === true ? [result.columns, ...result.rows].map(csvRow).join("\r\n") : plainTable(result),
        objects(result),
      );
    } finally {
      database.close();
    }
  });

/** The folder of a run, or those of a study's valid runs and its table. */
async function foldersOf(
  results: string,
  argument: string,
): Promise<{ readonly runs: readonly string[]; readonly study?: string }> {
  const folder = await findStudy(results, argument);
  if (folder === undefined) return { runs: [await findRun(results, argument)] };
  const { experiment, runs } = await readStudy(folder);
  const valid = runs.filter(({ verdict }) => verdict !== "invalid");
  const present = valid.map(({ run }) => join(results, experiment, run)).filter((run) => existsSync(run));
  return { runs: present, study: join(folder, studyTableFile) };
}

function understand(words: readonly string[], name: QueryName | undefined): { runs: readonly string[]; sql: string } {
  if (name !== undefined) {
    return { runs: words, sql: namedQueries[name].sql };
  }
  const sql = words.at(-1) ?? "";
  if (words.length < 2) {
    throw refusal(
      sql,
      "the query is missing.",
      "Pass the query in quotes as the last argument, or use --query <name>.",
    );
  }
  return { runs: words.slice(0, -1), sql };
}

function objects({ columns, rows }: SqlResult): Record<string, unknown>[] {
  return rows.map((row) => Object.fromEntries(columns.map((column, index) => [column, row[index] ?? null])));
}

const textOf = (value: unknown): string =>
  value === null || value === undefined ? "" : clean(typeof value === "object" ? JSON.stringify(value) : String(value));

function plainTable({ columns, rows }: SqlResult): string {
  const figures = (value: unknown): boolean => typeof value === "number";
  const cells = rows.map((row) => row.map((value) => (figures(value) ? rounded(value as number) : textOf(value))));
  const widths = columns.map((name, at) => Math.max(name.length, ...cells.map((row) => (row[at] ?? "").length)));
  const line = (row: readonly string[], values: readonly unknown[]): string =>
    row
      .map((text, at) => (figures(values[at]) ? text.padStart(widths[at] ?? 0) : text.padEnd(widths[at] ?? 0)))
      .join("  ")
      .trimEnd();
  return [line(columns, rows[0] ?? []), ...cells.map((row, at) => line(row, rows[at] ?? []))].join("\n");
}

/** At most four decimals: the table is for reading, CSV and JSON have every digit. */
const rounded = (value: number): string => String(Math.round(value * 1e4) / 1e4);
