import type { Summary, TextTable } from "../../schema/results/summary.ts";
import { failureAdvice, orderedReasons } from "./advice.ts";
import { conclusion } from "./conclusion.ts";
import { faultStories } from "./fault-narrative.ts";
import { plural, sentence } from "./format.ts";
import { figureText, headline, keyFigures, originOf } from "./headline.ts";
import { firstViolation } from "./requirements.ts";
import {
  checkerText,
  faultsTable,
  operationsTable,
  otherProofs,
  requirementsTable,
  type SummaryTable,
} from "./tables.ts";

const signs: Readonly<Record<Summary["verdict"], string>> = { pass: "✅", fail: "❌", invalid: "⚠️" };

/**
 * Renders a summary as GitHub-flavored Markdown for a pull request: the conclusion, the requirements, the first
 * evidence, then the details. External text is escaped, so that it cannot inject a tag, a link, a mention or a table
 * cell.
 */
export function renderMarkdown(summary: Summary): string {
  const sections = [
    `## ${signs[summary.verdict]} ${headline[summary.verdict].word}: ${inline(summary.experiment)}`,
    inline(sentence(conclusion(summary))),
    summaryTable(requirementsTable(summary)),
    proofTable(firstViolation(summary)?.violation.proof),
    list(orderedReasons(summary)),
    withCode(failureAdvice(summary)),
    keyFigures(summary)
      .map((one) => `**${inline(figureText(one))}** ${inline(one.name)}`)
      .join(" · "),
    summaryTable(operationsTable(summary)),
    faultStories(summary)
      .map((story) => `- ${inline(story)}`)
      .join("\n"),
    summaryTable(faultsTable(summary)),
    ...(summary.checkers ?? []).flatMap((checker) => [
      inline(checkerText(checker, summary)),
      ...otherProofs(checker, summary).map(proofTable),
      ...checker.tables.map(summaryTable),
    ]),
    checks(summary),
    `<sub>${inline(originOf(summary))}</sub>`,
  ];
  return `${sections.filter((section) => section !== "").join("\n\n")}\n`;
}

/** Escapes Markdown and HTML syntax in a text, and replaces control characters. */
export function inline(text: string): string {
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

export function code(text: string): string {
  // biome-ignore lint/suspicious/noControlCharactersInRegex: control characters are what is removed
  return `\`${text.replace(/[\u0000-\u001f\u007f-\u009f`|]+/g, " ")}\``;
}

/** Escapes a text, and keeps the parts in backticks as code. */
const withCode = (text: string): string =>
  text
    .split("`")
    .map((part, position) => (position % 2 === 0 ? inline(part) : code(part)))
    .join("");

const list = (reasons: Summary["reasons"]): string =>
  reasons.map(({ check, text, fix }) => `- ${code(check)} ${inline(text)} *${inline(fix)}*`).join("\n");

/** Renders a Markdown table. A header that ends with `:` marks a numeric column. Cells must already be escaped. */
export function table(heads: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(" | ")} |`;
  return [
    line(heads.map((head) => head.replace(/:$/, ""))),
    line(heads.map((head) => (head.endsWith(":") ? "---:" : "---"))),
    ...rows.map(line),
  ].join("\n");
}

const results = { good: "✅", bad: "❌", doubt: "⚠️", open: "–" } as const;

const summaryTable = ({ heads, rows }: SummaryTable): string =>
  rows.length === 0
    ? ""
    : table(
        heads.map(inline),
        rows.map((row) =>
          row.map((cell) => (typeof cell === "string" ? inline(cell) : `${results[cell.state]} ${cell.text}`)),
        ),
      );

const proofTable = (proof: TextTable | undefined): string =>
  proof === undefined || proof.rows.length === 0 ? "" : `**${inline(proof.caption)}**\n\n${summaryTable(proof)}`;

function checks({ checks: made, warnings }: Summary): string {
  const asked = made.filter(({ outcome }) => outcome !== "skipped");
  const passed = asked.filter(({ outcome }) => outcome === "passed").length;
  const head = `${passed} of ${plural(asked.length, "applicable validity check")} passed`;
  return [
    `<details><summary>${head}${warnings.length === 0 ? "" : `, ${plural(warnings.length, "warning")}`}</summary>`,
    table(
      ["check", "outcome", "measured"],
      made.map(({ check, outcome, text }) => [code(check), outcome, inline(text)]),
    ),
    list(warnings),
    "</details>",
  ]
    .filter((part) => part !== "")
    .join("\n\n");
}
