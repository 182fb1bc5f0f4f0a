import { withTimeLimit } from "../../schema/expressions/regex.ts";
import { lineMatcher } from "../../schema/logs/line-matcher.ts";
import type { LogLine } from "../../schema/logs/log-format.ts";
import type { Redactor } from "./redactor.ts";

const matchLimitMs = 60_000;

interface RedactedLine {
  readonly index: number;
  readonly line: LogLine;
  readonly original: string;
}

/**
 * Redacts the members' logs. A line records its original result for each log objective that would judge its redacted
 * text differently. Returns the same buffer if it has no secret.
 */
export function redactLogs(content: Buffer, redactor: Redactor, patterns: readonly string[]): Buffer {
  const records = content.toString().split("\n");
  const changed = records.flatMap((record, index): RedactedLine[] => {
    if (record === "") return [];
    const line: LogLine = JSON.parse(record);
    const text = redactor.text(line.text);
    return text === line.text ? [] : [{ index, line: { ...line, text }, original: line.text }];
  });
  if (changed.length === 0) return content;
  for (const pattern of patterns) recordMatches(changed, pattern);
  for (const { index, line } of changed) records[index] = JSON.stringify(line);
  return Buffer.from(records.join("\n"));
}

function recordMatches(lines: readonly RedactedLine[], pattern: string): void {
  const matches = lineMatcher(pattern);
  try {
    withTimeLimit(matchLimitMs, () => {
      for (const { line, original } of lines) {
        const isMatch = matches(original);
        if (isMatch !== matches(line.text)) line.originalMatches = { ...line.originalMatches, [pattern]: isMatch };
      }
    });
  } catch {
    // The analysis of the original lines reports the pattern that is too slow, and its verdict is the one that counts.
  }
}
