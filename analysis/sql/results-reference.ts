import { metricTexts } from "../../schema/objectives/metrics.ts";
import { eventColumns } from "../../schema/results/run-files.ts";
import { observationStorages } from "../checkers/stored-observations.ts";
import { markdownTable } from "../report/markdown.ts";
import { type DescribedColumn, sqlTables } from "./columns.ts";
import { namedQueries } from "./queries.ts";

const parquetTypes: Readonly<Record<string, string>> = { STRING: "BYTE_ARRAY (UTF8)" };

const columnTable = (columns: readonly DescribedColumn[], typeHead = "type"): string =>
  namedTable(
    ["column", typeHead, "meaning"],
    columns.map(({ name, type, description }) => [name, parquetTypes[type] ?? type, description]),
  );

/** Renders a Markdown table whose first column is formatted as code. */
const namedTable = (heads: readonly string[], rows: readonly (readonly string[])[]): string =>
  markdownTable(
    heads,
    rows.map(([name = "", ...rest]) => [`\`${name}\``, ...rest].map((cell) => cell.replaceAll("|", "\\|"))),
  );

/** Returns the content of docs/reference/results-reference.md. */
export function resultsReference(): string {
  const blocks = [
    "<!-- generated from schema/, checkers/ and analysis/sql/ by npm run generate -->\n# Results reference",
    "This page lists every metric, table and column. [Results](results.md) explains the verdict and how it is measured.",
    "Columns whose names end in `_us` are timestamps in microseconds since the Unix epoch, on the conductor's clock. The exceptions are `latency_us` and `service_us`, which are durations.",
    "## Metrics",
    namedTable(["metric", "description"], Object.entries(metricTexts())),
    "## Parquet files",
    "The files are complete when the run ends, and any Parquet reader opens them. A value is null only where its description says so.",
    "`workers/<i>/events.parquet`, one row per operation, warm-up included:",
    columnTable(eventColumns, "parquet type"),
    ...observationStorages()
      .flatMap(({ tables = {}, read }) => (read === undefined ? [] : Object.entries(tables)))
      .flatMap(([name, { description, columns }]) => [
        `\`workers/<i>/${name}.parquet\`, ${description.replace(/^One/, "one")}`,
        columnTable(columns, "parquet type"),
      ]),
    "## Tables of `orrery sql`",
    ...Object.entries(sqlTables()).map(
      ([name, { description, columns }]) => `### ${name}\n\n${description}\n\n${columnTable(columns)}`,
    ),
    "## Named queries",
    namedTable(
      ["name", "description"],
      Object.entries(namedQueries).map(([name, { description }]) => [name, description]),
    ),
  ];
  return `${blocks.join("\n\n")}\n`;
}
