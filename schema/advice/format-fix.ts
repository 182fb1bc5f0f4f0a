import { stringify } from "yaml";
import type { Edit, Problem } from "../errors.ts";
import { SuggestedValue, type ValidationFinding } from "./fixes.ts";

/** Formats a value as one line of YAML. */
export const yamlText = (value: unknown): string =>
  stringify(value, { collectionStyle: "flow", flowCollectionPadding: false, lineWidth: 0 }).trim();

/** Formats a list as YAML with one line for each item. */
export const yamlList = (items: readonly object[]): string =>
  items.length === 0 ? "[]" : items.map((item) => `- ${yamlText(item)}\n`).join("");

/** Converts a finding to a problem by formatting its fix as a sentence: `Write 5s or more, or leave it out.` */
export function toProblem({ fix, ...finding }: ValidationFinding): Problem {
  if (typeof fix !== "object") return { ...finding, ...(fix === undefined ? {} : { fix }) };
  const remedies = [fix].flat();
  if (remedies.length === 0) return finding;
  const edits = remedies.filter((remedy) => typeof remedy !== "string");
  const text = remedies
    .map((remedy) => (typeof remedy === "string" ? remedy : formatEdit(remedy, finding.path)))
    .join(", or ");
  return {
    ...finding,
    fix: `${text.charAt(0).toUpperCase()}${text.slice(1)}.`,
    edits: edits.map(unwrapSuggestedValues),
  };
}

/** Formats an edit as a clause. The problem's own path, `problemPath`, is not repeated in the text. */
function formatEdit(edit: Edit, problemPath: string): string {
  const removed = Object.keys(edit).find((path) => edit[path] === null);
  if (removed !== undefined) return `leave ${removed === problemPath ? "it" : removed} out`;
  const settings = Object.entries(edit).map(([path, value]) => {
    const text = value instanceof SuggestedValue ? value.text : yamlText(value);
    return path === problemPath ? text : `${path}: ${text}`;
  });
  return `write ${settings.join(" and ")}`;
}

const unwrapSuggestedValues = (edit: Edit): Edit =>
  Object.fromEntries(
    Object.entries(edit).map(([path, value]) => [path, value instanceof SuggestedValue ? value.value : value]),
  );
