import { join } from "node:path";
import { parquetWriteFile } from "hyparquet-writer";
import type { Summary } from "../../schema/results/summary.ts";
import type { StudyRecord } from "../../schema/study/record.ts";
import { parseAxisValues } from "../../schema/study/search-range.ts";
import { faultCoverageOf, ruledOutText } from "../fault-search/coverage.ts";
import { formatReproductionRate, reportedFindings, reportedTitle } from "../fault-search/text.ts";
import { csvRow } from "../report/csv.ts";
import { renderSuites } from "../report/junit.ts";
import { escapeMarkdown, markdownTable, summaryTable } from "../report/markdown.ts";
import { readSummary } from "../stored-summary.ts";
import { writeAtomically } from "../write-atomically.ts";
import { pathToRuns, studyTableFile } from "./folders.ts";
import { groupTable } from "./groups.ts";
import { formatVerdictCounts, studyHeadline, studyOutcome } from "./outcome.ts";
import { renderStudy } from "./page.ts";
import { reportCardMarkdown, reportCardSuite } from "./report-card-formats.ts";
import { varyingMetrics } from "./shown-metrics.ts";

/** Writes `study.html`, `study.md`, `runs.csv` and `runs.parquet` into a study's folder, and `junit.xml` for a report card. */
export async function writeStudyReports(folder: string, record: StudyRecord): Promise<void> {
  const columns = columnsOf(record);
  await writeAtomically(join(folder, "study.html"), renderStudy(record, await summariesOf(folder, record)));
  await writeAtomically(join(folder, "study.md"), renderStudyMarkdown(record));
  if (record.scenarios !== undefined) {
    const suite = reportCardSuite(record);
    await writeAtomically(join(folder, "junit.xml"), renderSuites(`orrery ${suite.name}`, [suite], suite.seconds));
  }
  await writeAtomically(join(folder, "runs.csv"), csvOf(columns));
  await parquetWriteFile({
    filename: join(folder, studyTableFile),
    columnData: columns.map(({ name, values }) => ({
      name,
      data: [...values],
      type: values.some((value) => typeof value === "string") ? "STRING" : "DOUBLE",
      nullable: true,
    })),
  });
}

/** Reads the summaries of the runs that the findings of a fault search refer to. Deleted runs are skipped. */
async function summariesOf(folder: string, { found = [] }: StudyRecord): Promise<ReadonlyMap<string, Summary>> {
  const summaries = new Map<string, Summary>();
  for (const { run } of found) {
    const summary = await readSummary(join(folder, pathToRuns, run));
    if (summary !== undefined) summaries.set(run, summary);
  }
  return summaries;
}

const signs = { pass: "✅", fail: "❌", invalid: "⚠️", inconclusive: "⚠️" } as const;

/** Renders a study as GitHub-flavored Markdown for a pull request, with one row per combination. */
export function renderStudyMarkdown(record: StudyRecord): string {
  const title = `## ${signs[studyOutcome(record)]} ${escapeMarkdown(record.study)}`;
  const table = record.found ? searchTable : record.scenarios ? reportCardMarkdown : combinationsTable;
  return `${[title, escapeMarkdown(studyHeadline(record)), table(record)].join("\n\n")}\n`;
}

function combinationsTable(record: StudyRecord): string {
  const { caption, heads, rows } = groupTable(record, varyingMetrics(record).key, (runs) =>
    formatVerdictCounts(runs.map(({ verdict }) => verdict)),
  );
  return `${summaryTable({ caption, heads, rows })}\n\n${caption}.`;
}

/** Renders a table of the findings of a fault search. If there are none, lists the faults that were tried. */
const searchTable = (record: StudyRecord): string =>
  record.found?.length
    ? markdownTable(
        ["broke", "how often", "faults", "experiment"],
        reportedFindings(record).map((one) =>
          [reportedTitle(one), formatReproductionRate(one), one.faults, one.file].map(escapeMarkdown),
        ),
      )
    : markdownTable(
        ["fault", "injected", "ruled out"],
        faultCoverageOf(record).map((fault) =>
          [fault.name, String(fault.acted), ruledOutText(fault)].map(escapeMarkdown),
        ),
      );

/** A column of the table of runs. */
interface Column {
  readonly name: string;
  readonly values: readonly (string | number | null)[];
}

/**
 * Returns one column for each varied field and each metric. A field whose values are all durations, rates or sizes is
 * converted to milliseconds, events per second or bytes.
 */
function columnsOf({ study, id, vary, find, runs }: StudyRecord): Column[] {
  const fields = [...Object.keys(vary), ...(find === undefined ? [] : [find.most])];
  const metrics = [...new Set(runs.flatMap(({ record }) => Object.keys(record.values)))];
  return [
    { name: "study", values: runs.map(() => `${study}/${id}`) },
    { name: "run", values: runs.map(({ run }) => run) },
    { name: "verdict", values: runs.map(({ verdict }) => verdict) },
    ...fields.map((name) => {
      const texts = runs.map(({ settings }) => settings[name] ?? "");
      return { name, values: parseAxisValues(texts) ?? texts };
    }),
    ...metrics.map((name) => ({ name, values: runs.map(({ record }) => record.values[name] ?? null) })),
  ];
}

function csvOf(columns: readonly Column[]): string {
  const rows = (columns[0]?.values ?? []).map((_, row) => csvRow(columns.map(({ values }) => values[row])));
  return [csvRow(columns.map(({ name }) => name)), ...rows, ""].join("\r\n");
}
