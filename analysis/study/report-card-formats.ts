/** Renders a report card for the terminal, and as HTML, Markdown and JUnit. */
import type { StudyRecord } from "../../schema/study/record.ts";
import type { Section } from "../report/html/document.ts";
import { html, htmlTable } from "../report/html/markup.ts";
import type { JunitSuite } from "../report/junit.ts";
import { escapeMarkdown, summaryTable } from "../report/markdown.ts";
import {
  renderTable,
  requirementRows,
  sanitizeForTerminal,
  type TerminalRenderOptions,
  wrapText,
} from "../report/terminal.ts";
import {
  type ReportCardRow,
  reportCardHeadline,
  reportCardNotes,
  reportCardOutcome,
  reportCardRows,
  scenarioBadge,
} from "./report-card.ts";
import { figureColumns, figuresTable, setupLines } from "./report-card-figures.ts";

export function reportCardText(record: StudyRecord, options: TerminalRenderOptions): string {
  const rows = reportCardRows(record);
  const verdicts = rows.map(({ name, state, description, result, run }) => ({
    name,
    result: scenarioBadge(state),
    evidence: `${description}. ${result}${run && state !== "pass" ? ` See run ${record.experiment}/${run.run}.` : ""}`,
  }));
  const headline = `${reportCardOutcome(record).toUpperCase()}: ${reportCardHeadline(record)}`;
  const paragraphs = [headline, ...reportCardNotes(record)].map((text) => wrapText(text, options.width, 0));
  const setupText = setupLines(rows)
    .map((line) => wrapText(sanitizeForTerminal(line), options.width, 2))
    .join("\n");
  const parts = [
    setupText,
    requirementRows(verdicts, options),
    renderTable(figuresTable(record, rows), options),
    ...paragraphs,
  ];
  return parts.filter((part) => part !== "").join("\n\n");
}

const caption = "One verdict for each scenario";
const heads = ["scenario", "verdict", "what happens", "result"];

export function reportCardSections(record: StudyRecord, reportUrlOf: (run: string) => string): Section[] {
  const rows = reportCardRows(record);
  const cells = rows.map(({ name, state, description, result, run }) => [
    run === undefined ? name : html`<a href="${reportUrlOf(run.run)}">${name}</a>`,
    scenarioBadge(state),
    description,
    result,
  ]);
  const setup = setupLines(rows).map((line) => html`<li>${line}</li>`);
  const figures = figuresTable(record, rows);
  const tables = [
    htmlTable(caption, heads, cells),
    ...(figures.rows.length === 0 ? [] : [htmlTable(figures.caption, figures.heads, figures.rows)]),
  ];
  const notes = reportCardNotes(record).map((note) => html`<p class="note">${note}</p>\n`);
  return [
    ...(setup.length === 0 ? [] : [{ id: "setup", title: "Setup", content: html`<ul>${setup}</ul>` }]),
    { id: "scenarios", title: "Scenarios", content: html`${tables}${notes}` },
  ];
}

export function reportCardMarkdown(record: StudyRecord): string {
  const rows = reportCardRows(record);
  const cells = rows.map(({ name, state, description, result }) => [name, scenarioBadge(state), description, result]);
  const parts = [
    setupLines(rows)
      .map((line) => `- ${escapeMarkdown(line)}`)
      .join("\n"),
    summaryTable({ caption, heads, rows: cells }),
    summaryTable(figuresTable(record, rows)),
    ...reportCardNotes(record).map(escapeMarkdown),
  ];
  return parts.filter((part) => part !== "").join("\n\n");
}

/** Returns one test case for each scenario. A scenario without a verdict fails, unless it is skipped. */
export function reportCardSuite(record: StudyRecord): JunitSuite {
  const { experiment, study, id, runs } = record;
  const rows = reportCardRows(record);
  const columns = figureColumns(record, rows);
  const figureLines = (row: ReportCardRow) =>
    columns.flatMap(({ name, cellOf }) => (cellOf(row) === undefined ? [] : `${name}: ${cellOf(row)}`));
  return {
    name: `${experiment} ${study}`,
    cases: rows.map((row) => ({
      name: row.name,
      outcome: row.state === "pass" ? "passed" : row.state === "skipped" ? "skipped" : "failed",
      message: `${row.state}: ${row.result}`,
      text: [`${row.description}. ${row.result}`, ...figureLines(row), ...setupLines([row])].join("\n"),
    })),
    seconds: Math.round(runs.reduce((sum, { tookMs }) => sum + (tookMs ?? 0), 0) / 1000),
    started: null,
    properties: { conclusion: reportCardHeadline(record), verdict: reportCardOutcome(record), study: id },
  };
}
