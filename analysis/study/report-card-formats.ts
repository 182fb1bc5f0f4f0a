/** Renders a report card for the terminal, and as HTML, Markdown and JUnit. */
import type { StudyRecord } from "../../schema/study/record.ts";
import type { Section } from "../report/html/document.ts";
import { html, htmlTable } from "../report/html/markup.ts";
import type { JunitSuite } from "../report/junit.ts";
import { escapeMarkdown, summaryTable } from "../report/markdown.ts";
import { requirementRows, type TerminalRenderOptions, wrapText } from "../report/terminal.ts";
import {
  reportCardHeadline,
  reportCardNotes,
  reportCardOutcome,
  reportCardRows,
  scenarioBadge,
} from "./report-card.ts";

export function reportCardText(record: StudyRecord, options: TerminalRenderOptions): string {
  const rows = reportCardRows(record).map(({ name, state, description, result, run }) => ({
    name,
    result: scenarioBadge(state),
    evidence: `${description}. ${result}${run && state !== "pass" ? ` See run ${record.experiment}/${run.run}.` : ""}`,
  }));
  const headline = `${reportCardOutcome(record).toUpperCase()}: ${reportCardHeadline(record)}`;
  const paragraphs = [headline, ...reportCardNotes(record)].map((text) => wrapText(text, options.width, 0));
  return [requirementRows(rows, options), ...paragraphs].join("\n\n");
}

const caption = "One verdict for each scenario";
const heads = ["scenario", "verdict", "what happens", "result"];

export function reportCardSection(record: StudyRecord, reportUrlOf: (run: string) => string): Section {
  const rows = reportCardRows(record).map(({ name, state, description, result, run }) => [
    run === undefined ? name : html`<a href="${reportUrlOf(run.run)}">${name}</a>`,
    scenarioBadge(state),
    description,
    result,
  ]);
  const notes = reportCardNotes(record).map((note) => html`<p class="note">${note}</p>\n`);
  return { id: "scenarios", title: "Scenarios", content: html`${htmlTable(caption, heads, rows)}${notes}` };
}

export function reportCardMarkdown(record: StudyRecord): string {
  const rows = reportCardRows(record).map(({ name, state, description, result }) => [
    name,
    scenarioBadge(state),
    description,
    result,
  ]);
  return [summaryTable({ caption, heads, rows }), ...reportCardNotes(record).map(escapeMarkdown)].join("\n\n");
}

/** Returns one test case for each scenario. A scenario without a verdict fails, unless it is skipped. */
export function reportCardSuite(record: StudyRecord): JunitSuite {
  const { experiment, study, id, runs } = record;
  return {
    name: `${experiment} ${study}`,
    cases: reportCardRows(record).map(({ name, state, description, result }) => ({
      name,
      outcome: state === "pass" ? "passed" : state === "skipped" ? "skipped" : "failed",
      message: `${state}: ${result}`,
      text: `${description}. ${result}`,
    })),
    seconds: Math.round(runs.reduce((sum, { tookMs }) => sum + (tookMs ?? 0), 0) / 1000),
    started: null,
    properties: { conclusion: reportCardHeadline(record), verdict: reportCardOutcome(record), study: id },
  };
}
