import { stripVTControlCharacters, styleText } from "node:util";
import type { ObjectiveResult, Reason, Summary, Verdict } from "../../schema/summary.ts";
import { conclusion } from "./conclusion.ts";
import { failureRows } from "./failures.ts";
import { plural, sentence } from "./format.ts";
import { checkerTables, faultsTable, objectivesTable, operationsTable, type SummaryTable } from "./tables.ts";

/** Size and colour of the text. */
export interface RenderOptions {
  /** ANSI colours; off for CI and files. */
  readonly color: boolean;
  /** Columns to wrap sentences at; tables keep their natural width. */
  readonly width: number;
  /** Path of the page with the whole report, named at the end. */
  readonly report?: string;
}

type Style = Parameters<typeof styleText>[0];
type Paint = (style: Style, text: string) => string;

/** Rows of a proof, and failure messages of each operation, that are shown; the report has more. */
const mostExamples = 3;

const faultLegend =
  "Failover and times with + count from the start of the fault, recovery from its end. Late writes were much slower than before the fault.";

const verdictStyle: Readonly<Record<Verdict, Style>> = { pass: "green", fail: "red", invalid: "yellow" };

/** A summary as text for a terminal; plain without `color`, the same characters otherwise. Ends with a newline. */
export function renderSummary(summary: Summary, options: RenderOptions): string {
  // The caller has decided about colour; what the environment says must not change a golden text.
  const paint: Paint = (style, text) => (options.color ? styleText(style, text, { validateStream: false }) : text);
  const wrap = (text: string, indent: number): string => wrapText(clean(text), options.width, indent);
  const sections = [
    heading(summary, paint),
    remarks("Why the run is invalid", summary.reasons, paint, wrap),
    lines(summaryTable(objectivesTable(summary), paint), ...objectiveNotes(summary.objectives, wrap)),
    operations(summary, paint, options.width),
    failures(summary, paint, wrap),
    summary.faults.length === 0
      ? ""
      : lines(summaryTable(faultsTable(summary), paint), paint("dim", wrap(faultLegend, 0))),
    ...(summary.checkers ?? []).map((checker) =>
      lines(
        checker.text === undefined ? "" : `${sentence(clean(checker.text))}.`,
        checkerTables(checker, mostExamples)
          .map((one) => summaryTable(one, paint))
          .filter((text) => text !== "")
          .join("\n\n"),
      ),
    ),
    remarks("Warnings", summary.warnings, paint, wrap),
    ending(summary, options, paint),
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== "").join("\n");

const resultStyles = { good: "green", bad: "red", doubt: "yellow", open: "dim" } as const;

function summaryTable({ heads, rows }: SummaryTable, paint: Paint): string {
  const cells = rows.map((row) =>
    row.map((cell) => (typeof cell === "string" ? clean(cell) : paint(resultStyles[cell.state], cell.text))),
  );
  return rows.length === 0 ? "" : table(heads, cells, paint);
}

/** The result in words; it comes last, since people read the end of a terminal first. */
function ending(summary: Summary, { report, width }: RenderOptions, paint: Paint): string {
  const word = summary.verdict.toUpperCase();
  const text = wrapText(`${word}: ${clean(conclusion(summary))}`, width, 0);
  const painted = paint("bold", paint(verdictStyle[summary.verdict], word)) + text.slice(word.length);
  return report === undefined ? painted : `${painted}\nReport: ${report}`;
}

/** Text from outside, without what would steer a terminal. */
export function clean(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is removed
  return stripVTControlCharacters(text).replace(/[\u0000-\u001f\u007f-\u009f]/g, " ");
}

function heading({ verdict, objectives, experiment, run, target }: Summary, paint: Paint): string {
  const missed = objectives.filter(({ met }) => !met).length;
  const why = verdict === "invalid" ? "" : `${missed} of ${plural(objectives.length, "objective")} missed  `;
  const name = paint("dim", `${clean(experiment)} ${clean(run)} on ${clean(target)}`);
  return `${paint("bold", paint(verdictStyle[verdict], verdict.toUpperCase()))}  ${why}${name}`;
}

function remarks(
  title: string,
  reasons: readonly Reason[],
  paint: Paint,
  wrap: (text: string, indent: number) => string,
): string {
  if (reasons.length === 0) {
    return "";
  }
  const lines = reasons.flatMap(({ check, text, fix }) => [
    wrap(`- ${check}: ${text}`, 4),
    paint("dim", wrap(`    ${fix}`, 4)),
  ]);
  return [paint("bold", title), ...lines].join("\n");
}

/** Why objectives have no value, and why some are judged that nobody wrote. */
function objectiveNotes(results: readonly ObjectiveResult[], wrap: (text: string, indent: number) => string): string[] {
  const without = results.filter(({ value }) => value === null);
  const whys = [...Map.groupBy(without, ({ reason }) => reason ?? "no measurement")].map(
    ([why, own]) => `${own.map(({ metric }) => metric).join(", ")} not measured: ${why}`,
  );
  const implied = results.flatMap((result) => (result.implied ? (result.reason ?? []) : []));
  return [...whys, ...implied].map((text) => wrap(`  ${text}.`, 4));
}

/** One percentile is left out where the table would be wider than the terminal. */
function operations(summary: Summary, paint: Paint, width: number): string {
  const whole = operationsTable(summary);
  const text = summaryTable(whole, paint);
  if (text.split("\n").every((line) => visibleLength(line) <= width)) return text;
  const spare = whole.heads.indexOf("p99.9:");
  const rows = whole.rows.map((row) => row.toSpliced(spare, 1));
  return summaryTable({ ...whole, heads: whole.heads.toSpliced(spare, 1), rows }, paint);
}

function failures(summary: Summary, paint: Paint, wrap: (text: string, indent: number) => string): string {
  const rows = failureRows(summary, mostExamples).flatMap(({ operation, count, reason, example }) => [
    wrap(`- ${operation}, ${count} × ${reason}`, 4),
    example === undefined ? "" : paint("dim", wrap(`    example answer: ${example}`, 4)),
  ]);
  return rows.length === 0 ? "" : lines(paint("bold", "Most common failures"), ...rows);
}

const visibleLength = (text: string): number => stripVTControlCharacters(text).length;

/** Columns two spaces apart; those whose head ends with a colon, which is not shown, hold figures. */
export function table(heads: readonly string[], rows: readonly (readonly string[])[], paint: Paint): string {
  const titles = heads.map((head) => head.replace(/:$/, ""));
  const widths = titles.map((_, column) =>
    Math.max(...[titles, ...rows].map((row) => visibleLength(row[column] ?? ""))),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, column) => {
        const space = " ".repeat((widths[column] ?? 0) - visibleLength(cell));
        return heads[column]?.endsWith(":") ? space + cell : cell + space;
      })
      .join("  ")
      .trimEnd();
  return [paint("dim", line(titles)), ...rows.map(line)].join("\n");
}

/** A space, but not one between a number and its unit. */
const breakable = / (?!(?:µs|ms|s|min|%)(?:\W|$))/;

/** Breaks a sentence at spaces; lines after the first are indented. */
export function wrapText(text: string, width: number, indent: number): string {
  const lines: string[] = [];
  let line = text.slice(0, text.length - text.trimStart().length);
  for (const word of text.trimStart().split(breakable)) {
    const candidate = line.trim() === "" ? line + word : `${line} ${word}`;
    if (candidate.length > width && line.trim() !== "") {
      lines.push(line);
      line = " ".repeat(indent) + word;
    } else {
      line = candidate;
    }
  }
  return [...lines, line].join("\n");
}
