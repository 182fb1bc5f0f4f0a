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

/** The generators for the generated parts of docs/results.md, by marker name. */
const generatedParts: Readonly<Record<string, () => string>> = {
  metrics: () => namedTable(["metric", "description"], Object.entries(metricTexts())),
  tables: () =>
    [
      "# Files in parquet",
      "Valid as soon as the run ends; no value is null unless it says so. Any reader of parquet opens them.",
      "`workers/<i>/events.parquet`, one row per operation, warm-up included:",
      columnTable(eventColumns, "parquet type"),
      ...observationStorages()
        .flatMap(({ tables = {}, read }) => (read === undefined ? [] : Object.entries(tables)))
        .flatMap(([name, { description, columns }]) => [
          `\`workers/<i>/${name}.parquet\`, ${description.replace(/^One/, "one")}`,
          columnTable(columns, "parquet type"),
        ]),
      "# Tables of `orrery sql`",
      ...Object.entries(sqlTables()).map(
        ([name, { description, columns }]) => `## ${name}\n\n${description}\n\n${columnTable(columns)}`,
      ),
      "# Named queries",
      namedTable(
        ["name", "description"],
        Object.entries(namedQueries).map(([name, { description }]) => [name, description]),
      ),
    ].join("\n\n"),
};

/** Regenerates the tables in the text of docs/results.md. All other text is kept. */
export const regenerateResultsDoc = (page: string): string =>
  Object.entries(generatedParts).reduce(
    (text, [name, make]) =>
      text.replace(new RegExp(`(<!-- ${name}: .* -->\\n)[^]*(<!-- end of ${name} -->)`), (_, begin, end) =>
        [begin, make(), "\n", end].join(""),
      ),
    page,
  );
