import type { CheckerResult, Summary, TextTable } from "../../schema/results/summary.ts";
import { type Excerpt, type ExcerptLimits, excerptRows } from "../timeline/excerpt.ts";
import { formatRow } from "../timeline/timeline.ts";
import { failureAdvice, orderedReasons } from "./advice.ts";
import { blindSpotsText, conclusion } from "./conclusion.ts";
import { damageSentences, damageTitle, numbered } from "./damage-text.ts";
import { describeFaults } from "./fault-narrative.ts";
import { plural, upperFirst } from "./format.ts";
import { formatKeyFigure, keyFigures, runOriginText, substitutesText, verdictLabels } from "./headline.ts";
import { captureLink, logsCommand } from "./next-steps.ts";
import { firstViolation } from "./requirements.ts";
import { slowdownText } from "./slowdown-text.ts";
import {
  checkerText,
  faultsTable,
  operationsTable,
  orderedCheckers,
  otherProofs,
  requirementsTable,
  type SummaryTable,
} from "./tables.ts";

const verdictEmojis: Readonly<Record<Summary["verdict"], string>> = { pass: "✅", fail: "❌", invalid: "⚠️" };

/**
 * Renders a summary as GitHub-flavored Markdown for a pull request: the conclusion, the requirements, the first
 * evidence, then the details. External text is escaped, so that it cannot inject a tag, a link, a mention or a table
 * cell.
 */
export function renderMarkdown(summary: Summary, excerpt: Excerpt | null = null): string {
  const { first, others } = orderedCheckers(summary);
  const checkerSections = (checker: CheckerResult) => [
    escapeMarkdown(checkerText(checker, summary)),
    ...otherProofs(checker, summary).map(proofTable),
    ...checker.tables.map(summaryTable),
  ];
  const sections = [
    `## ${verdictEmojis[summary.verdict]} ${verdictLabels[summary.verdict].word}: ${escapeMarkdown(summary.experiment)}`,
    escapeMarkdown(upperFirst(conclusion(summary))),
    damageSection(summary),
    summaryTable(requirementsTable(summary)),
    proofTable(firstViolation(summary)?.violation.proof),
    reasonList(orderedReasons(summary)),
    escapeMarkdown(slowdownText(summary)),
    withCode(failureAdvice(summary) || blindSpotsText(summary)),
    escapeMarkdown(substitutesText(summary)),
    ...(excerpt === null ? [] : [timelineSection(summary, excerpt), capturesSection(excerpt)]),
    keyFigures(summary)
      .map((one) => `**${escapeMarkdown(formatKeyFigure(one))}** ${escapeMarkdown(one.name)}`)
      .join(" · "),
    ...first.flatMap(checkerSections),
    summaryTable(operationsTable(summary)),
    describeFaults(summary)
      .map((story) => `- ${escapeMarkdown(story)}`)
      .join("\n"),
    summaryTable(faultsTable(summary)),
    ...others.flatMap(checkerSections),
    checksSection(summary),
    `<sub>${escapeMarkdown(runOriginText(summary))}</sub>`,
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

function damageSection(summary: Summary): string {
  const items = numbered(damageSentences(summary).map(escapeMarkdown));
  return items.length === 0 ? "" : `**${damageTitle}**\n\n${items.join("\n")}`;
}

const excerptLimits: ExcerptLimits = { containers: 3, linesOfSuspect: 6, linesOfOther: 0, events: 4, lineLength: 200 };
const maxCaptures = 12;

function timelineSection({ experiment, run }: Summary, excerpt: Excerpt): string {
  const { anchor, lines, problems } = excerpt;
  const rows = excerptRows(excerpt, excerptLimits).map(formatRow);
  const command = markdownCode(logsCommand(`${experiment}/${run}`, anchor));
  return [
    `**Timeline around ${escapeMarkdown(anchor.title)}**`,
    // Every row is one line that starts with its time, so a member's text cannot close the fence.
    ...(rows.length === 0 ? [] : [["```text", ...rows, "```"].join("\n")]),
    lines === null ? "The run has no member logs." : `${command} prints more.`,
    ...problems.map(escapeMarkdown),
  ].join("\n\n");
}

function capturesSection({ captures }: Excerpt): string {
  const items = captures.slice(0, maxCaptures).map((capture) => {
    const { pod, item, occasion, problem } = capture;
    const name = escapeMarkdown(`${item} of ${pod} (${occasion})`);
    const link = captureLink(capture);
    return `- ${link === undefined ? name : `[${name}](${link})`}${problem === undefined ? "" : `: ${escapeMarkdown(problem)}`}`;
  });
  if (captures.length > maxCaptures) items.push(`- report.html lists all ${captures.length} captures.`);
  return items.length === 0 ? "" : `**Captures**\n\n${items.join("\n")}`;
}

/** Escapes Markdown and HTML syntax in a text, and replaces control characters. */
export function escapeMarkdown(text: string): string {
  return (
    text
      // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is removed
      .replace(/[\u0000-\u001f\u007f-\u009f]+/g, " ")
      .replace(/[&<>]/g, (character) => ({ "&": "&amp;", "<": "&lt;", ">": "&gt;" })[character] ?? "")
      .replace(/[\\`*_~[\]|!#]/g, "\\$&")
      // An empty HTML comment prevents names and addresses from becoming mentions and links.
      .replace(/@(?=\w)|:(?=\/\/)|\bwww(?=\.)/g, "$&<!-- -->")
  );
}

export function markdownCode(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is removed
  return `\`${text.replace(/[\u0000-\u001f\u007f-\u009f`|]+/g, " ")}\``;
}

/** Escapes a text, and keeps the parts in backticks as code. */
const withCode = (text: string): string =>
  text
    .split("`")
    .map((part, position) => (position % 2 === 0 ? escapeMarkdown(part) : markdownCode(part)))
    .join("");

const reasonList = (reasons: Summary["reasons"]): string =>
  reasons
    .map(({ check, text, fix }) => `- ${markdownCode(check)} ${escapeMarkdown(text)} *${escapeMarkdown(fix)}*`)
    .join("\n");

/** Renders a Markdown table. A header that ends with `:` marks a numeric column. Cells must already be escaped. */
export function markdownTable(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [
    line(heads.map((head) => head.replace(/:$/, ""))),
    line(heads.map((head) => (head.endsWith(":") ? "---:" : "---"))),
    ...rows.map(line),
  ].join("\n");
}

const statusEmojis = { good: "✅", bad: "❌", doubt: "⚠️", open: "–" } as const;

export const summaryTable = ({ heads, rows }: SummaryTable): string =>
  rows.length === 0
    ? ""
    : markdownTable(
        heads.map(escapeMarkdown),
        rows.map((row) =>
          row.map((cell) =>
            typeof cell === "string" ? escapeMarkdown(cell) : `${statusEmojis[cell.state]} ${cell.text}`,
          ),
        ),
      );

const proofTable = (proof: TextTable | undefined): string =>
  proof === undefined || proof.rows.length === 0
    ? ""
    : `**${escapeMarkdown(proof.caption)}**\n\n${summaryTable(proof)}`;

function checksSection({ checks: made, warnings }: Summary): string {
  const applicable = made.filter(({ outcome }) => outcome !== "skipped");
  const passed = applicable.filter(({ outcome }) => outcome === "passed").length;
  const head = `${passed} of ${plural(applicable.length, "applicable validity check")} passed`;
  return [
    `<details><summary>${head}${warnings.length === 0 ? "" : `, ${plural(warnings.length, "warning")}`}</summary>`,
    markdownTable(
      ["check", "outcome", "measured"],
      made.map(({ check, outcome, text }) => [markdownCode(check), outcome, escapeMarkdown(text)]),
    ),
    reasonList(warnings),
    "</details>",
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}
