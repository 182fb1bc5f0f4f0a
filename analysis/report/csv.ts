/** Matches text that a spreadsheet would interpret as a formula. Values such as `-5%` and `+20ms` do not match. */
const formulaPattern = /^(?:[=@\t\r]|[+-](?!$|\d+(?:\.\d+)?[a-z%/]*$))/i;

/** Formats a CSV row (RFC 4180). Formulas are prefixed with an apostrophe, so that spreadsheets treat them as text. */
export const csvRow = (values: readonly unknown[]): string => values.map(formatCsvField).join(",");

function formatCsvField(value: unknown): string {
  const text =
    value === null || value === undefined ? "" : typeof value === "object" ? JSON.stringify(value) : String(value);
  const safe = typeof value === "string" && formulaPattern.test(text) ? `'${text}` : text;
  return /[",\r\n]/.test(safe) ? `"${safe.replaceAll('"', '""')}"` : safe;
}
