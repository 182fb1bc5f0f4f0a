import { stripVTControlCharacters, styleText } from "node:util";
import type { CheckerResult, Reason, Summary, TextTable, Verdict } from "../../schema/results/summary.ts";
import { failureAdvice, orderedReasons } from "./advice.ts";
import { blindSpotsText, conclusion, withVerdict } from "./conclusion.ts";
import { damageSentences, damageTitle, numbered } from "./damage-text.ts";
import { failureRows } from "./failures.ts";
import { describeFaults } from "./fault-narrative.ts";
import { disruptionTerm, finalityLegend } from "./fault-text.ts";
import { plural, upperFirst } from "./format.ts";
import { substitutesText } from "./headline.ts";
import { statusSymbols } from "./html/markup.ts";
import { firstViolation, type Requirement, requirementsOf } from "./requirements.ts";
import { slowdownText } from "./slowdown-text.ts";
import {
  checkerText,
  faultsTable,
  operationsTable,
  orderedCheckers,
  otherProofs,
  type SummaryTable,
} from "./tables.ts";

/** The options for terminal output. */
export interface TerminalRenderOptions {
  /** Enables ANSI colors. Disable it for CI logs and files. */
  readonly color: boolean;
  /** The column at which sentences wrap. Tables keep their natural width. */
  readonly width: number;
  /** The path of the full report, which is printed at the end. */
  readonly report?: string;
  /** Commands and paths that precede the path of the report. They are not wrapped, so that they can be copied. */
  readonly nextSteps?: readonly string[];
}

type Style = Parameters<typeof styleText>[0];
type Paint = (style: Style, text: string) => string;
type Wrap = (text: string, indent: number) => string;

/** The maximum number of proof rows, and of failure messages per operation. The HTML report shows more. */
const maxExamples = 3;
/** The maximum number of rows in the proof that follows the verdict. */
const maxEvidenceRows = 8;

const faultLegend = ({ faults }: Summary): string =>
  `${upperFirst(disruptionTerm(faults))} and times with + count from the start of the fault, recovery from its end. Late writes were much slower than before the fault.`;

const verdictStyle: Readonly<Record<Verdict, Style>> = { pass: "green", fail: "red", invalid: "yellow" };

/**
 * Renders a summary for a terminal, with a final newline. The details come first, so that the conclusion, the requirements and the
 * first evidence are on the screen when the command ends.
 */
export function renderSummary(summary: Summary, options: TerminalRenderOptions): string {
  const paint = painter(options);
  const wrap = (text: string, indent: number): string => wrapText(sanitizeForTerminal(text), options.width, indent);
  const [mainReason, ...otherReasons] = orderedReasons(summary);
  const { first, others } = orderedCheckers(summary);
  const checkerSections = (checker: CheckerResult) => [
    wrap(checkerText(checker, summary), 0),
    ...otherProofs(checker, summary).map((proof) => proofTable(proof, maxExamples, paint)),
    ...checker.tables.map((one) => fittedTable(one, paint, options.width)),
  ];
  const details = [
    heading(summary, paint),
    ...first.flatMap(checkerSections),
    fittedTable(operationsTable(summary), paint, options.width),
    failuresSection(summary, paint, wrap),
    faultsSection(summary, paint, wrap),
    ...others.flatMap(checkerSections),
    reasonList("Warnings", summary.warnings, paint, wrap),
    reasonList("Other reasons why the run is invalid", otherReasons, paint, wrap),
  ];
  const proof = firstViolation(summary)?.violation.proof;
  const verdict = [
    verdictSentence(summary, options.width, paint),
    damageSection(summary, paint, wrap),
    requirementRows(requirementsOf(summary), options),
    proof === undefined ? "" : proofTable(proof, maxEvidenceRows, paint),
    reasonList("Why the run is invalid", mainReason === undefined ? [] : [mainReason], paint, wrap),
    wrap(slowdownText(summary), 0),
    wrap(blindSpotsText(summary), 0),
    wrap(substitutesText(summary), 0),
    lines(
      wrap(failureAdvice(summary), 0),
      ...(options.nextSteps ?? []).map(sanitizeForTerminal),
      options.report === undefined ? "" : `Report: ${options.report}`,
    ),
  ];
  return `${[...details, ...verdict].filter((section) => section !== "").join("\n\n")}\n`;
}

/** The caller decides whether to use color, so that the environment cannot change the output of golden tests. */
const painter =
  ({ color }: TerminalRenderOptions): Paint =>
  (style, text) =>
    color ? styleText(style, text, { validateStream: false }) : text;

const lines = (...parts: readonly string[]): string => parts.filter((part) => part !== "").join("\n");

const resultStyles = { good: "green", bad: "red", doubt: "yellow", open: "dim" } as const;

function summaryTable({ heads, rows }: SummaryTable, paint: Paint): string {
  const cells = rows.map((row) =>
    row.map((cell) =>
      typeof cell === "string" ? sanitizeForTerminal(cell) : paint(resultStyles[cell.state], cell.text),
    ),
  );
  return rows.length === 0 ? "" : terminalTable(heads, cells, paint);
}

export const renderTable = (table: SummaryTable, options: TerminalRenderOptions): string =>
  summaryTable(table, painter(options));

function proofTable(proof: TextTable, maxRows: number, paint: Paint): string {
  if (proof.rows.length === 0) return "";
  const omitted = proof.rows.length - maxRows;
  return lines(
    paint("bold", sanitizeForTerminal(proof.caption)),
    summaryTable({ ...proof, rows: proof.rows.slice(0, maxRows) }, paint),
    omitted > 0 ? paint("dim", `The report has ${plural(omitted, "more row")}.`) : "",
  );
}

function verdictSentence(summary: Summary, width: number, paint: Paint): string {
  const word = summary.verdict.toUpperCase();
  const text = wrapText(withVerdict(summary.verdict, sanitizeForTerminal(conclusion(summary))), width, 0);
  return paint("bold", paint(verdictStyle[summary.verdict], word) + text.slice(word.length));
}

function damageSection(summary: Summary, paint: Paint, wrap: Wrap): string {
  const items = numbered(damageSentences(summary)).map((item) => wrap(item, 3));
  return items.length === 0 ? "" : lines(paint("bold", damageTitle), ...items);
}

/** Lays out the result, the name and the evidence in columns. The last two wrap, and the name gets at most half of their space. */
export function requirementRows(requirements: readonly Requirement[], options: TerminalRenderOptions): string {
  const paint = painter(options);
  const labelOf = ({ result }: Requirement): string => `${statusSymbols[result.state]} ${result.text}`;
  const labelWidth = Math.max(...requirements.map((one) => labelOf(one).length));
  const textWidth = options.width - labelWidth - 2 * columnGap.length;
  const nameWidth = Math.min(Math.max(...requirements.map(({ name }) => name.length)), Math.floor(textWidth / 2));
  const rows = requirements.flatMap((one) => {
    const label = paint(resultStyles[one.result.state], labelOf(one).padEnd(labelWidth));
    const name = wrapText(sanitizeForTerminal(one.name), nameWidth, 0).split("\n");
    const evidence = wrapText(sanitizeForTerminal(one.evidence), textWidth - nameWidth, 0).split("\n");
    return Array.from({ length: Math.max(name.length, evidence.length) }, (_, line) =>
      [line === 0 ? label : " ".repeat(labelWidth), (name[line] ?? "").padEnd(nameWidth), evidence[line] ?? ""]
        .join(columnGap)
        .trimEnd(),
    );
  });
  return lines(...rows);
}

/** Removes escape sequences and control characters from untrusted text. */
export function sanitizeForTerminal(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is removed
  return stripVTControlCharacters(text).replace(/[\u0000-\u001f\u007f-\u009f]/g, " ");
}

function heading({ verdict, experiment, run, target }: Summary, paint: Paint): string {
  const name = paint(
    "dim",
    `${sanitizeForTerminal(experiment)} ${sanitizeForTerminal(run)} on ${sanitizeForTerminal(target)}`,
  );
  return `${paint("bold", paint(verdictStyle[verdict], verdict.toUpperCase()))}  ${name}`;
}

function reasonList(title: string, reasons: readonly Reason[], paint: Paint, wrap: Wrap): string {
  if (reasons.length === 0) {
    return "";
  }
  const lines = reasons.flatMap(({ check, text, fix }) => [
    wrap(`- ${check}: ${text}`, 4),
    paint("dim", wrap(`    ${fix}`, 4)),
  ]);
  return [paint("bold", title), ...lines].join("\n");
}

function faultsSection(summary: Summary, paint: Paint, wrap: Wrap): string {
  if (summary.faults.length === 0) return "";
  return lines(
    ...describeFaults(summary).map((story) => wrap(story, 2)),
    summaryTable(faultsTable(summary), paint),
    paint("dim", wrap(faultLegend(summary) + finalityLegend(summary), 0)),
  );
}

/** The columns that are omitted, in this order, from a table that is wider than the terminal. */
const optionalColumns = ["p95:", "p90:", "p99.9:"];

function fittedTable(table: SummaryTable, paint: Paint, width: number): string {
  const text = summaryTable(table, paint);
  const spare = optionalColumns.map((head) => table.heads.indexOf(head)).find((column) => column >= 0);
  if (spare === undefined || text.split("\n").every((line) => visibleLength(line) <= width)) return text;
  const rows = table.rows.map((row) => row.toSpliced(spare, 1));
  return fittedTable({ ...table, heads: table.heads.toSpliced(spare, 1), rows }, paint, width);
}

function failuresSection(summary: Summary, paint: Paint, wrap: Wrap): string {
  const rows = failureRows(summary, maxExamples).flatMap(({ operation, count, reason, example }) => [
    wrap(`- ${operation}, ${count} × ${reason}`, 4),
    example === undefined ? "" : paint("dim", wrap(`    example answer: ${example}`, 4)),
  ]);
  return rows.length === 0 ? "" : lines(paint("bold", "Most common failures"), ...rows);
}

const columnGap = "  ";

const visibleLength = (text: string): number => stripVTControlCharacters(text).length;

/**
 * Renders a table with two spaces between columns. A trailing colon in a header marks a right-aligned numeric column
 * and is not displayed.
 */
export function terminalTable(heads: readonly string[], rows: readonly (readonly string[])[], paint: Paint): string {
  const titles = heads.map((head) => sanitizeForTerminal(head).replace(/:$/, ""));
  const widths = titles.map((_, column) =>
    Math.max(...[titles, ...rows].map((row) => visibleLength(row[column] ?? ""))),
  );
  const line = (cells: readonly string[]): string =>
    cells
      .map((cell, column) => {
        const space = " ".repeat((widths[column] ?? 0) - visibleLength(cell));
        return heads[column]?.endsWith(":") ? space + cell : cell + space;
      })
      .join(columnGap)
      .trimEnd();
  return [paint("dim", line(titles)), ...rows.map(line)].join("\n");
}

/** Matches a space, except between a number and its unit. */
const breakableSpace = / (?!(?:µs|ms|s|min|%)(?:\W|$))/;

/** Wraps a text at spaces, and indents all lines after the first. */
export function wrapText(text: string, width: number, indent: number): string {
  const lines: string[] = [];
  let line = text.slice(0, text.length - text.trimStart().length);
  for (const word of text.trimStart().split(breakableSpace)) {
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
