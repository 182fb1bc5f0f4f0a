// biome-ignore-all lint/suspicious/noControlCharactersInRegex: this file removes control characters

import { compilePattern } from "../expressions/regex.ts";
import { tokenCodePoint, tokenize } from "../expressions/regex-syntax.ts";

/**
 * The escape sequences of ECMA-48: control sequences (colors, cursor movement), control strings (titles, hyperlinks) and all others. An
 * unterminated string loses only its introducer, so it cannot hide the rest of the line.
 */
const escapeSequences =
  /(?:\x1b\[|\x9b)[0-?]*[ -/]*[@-~]|(?:\x1b[\]PX^_]|[\x90\x9d-\x9f])[^\x07\x1b\x90\x9c-\x9f]*(?:\x07|\x1b\\|\x9c)|\x1b[ -/]*[0-~]/g;
const controls = /[\x00-\x1f\x7f-\x9f]/g;

/**
 * Returns a log line as `orrery logs` prints it and as patterns see it: without escape sequences and trailing carriage
 * returns, and with a space for every other control character.
 *
 * @param kept The control characters to preserve
 */
export function visibleText(line: string, kept = ""): string {
  if (line.search(controls) < 0) return line;
  const plain = line.replaceAll(escapeSequences, "");
  const trimmed = kept.includes("\r") ? plain : plain.replace(/(?<!\r)\r+$/, "");
  return trimmed.replaceAll(controls, (control) => (kept.includes(control) ? control : " "));
}

/** The rest of a color code, in a pattern that omits the escape character: `\[31m`, `\[1;3[0-9]m`, `\[\d+m`, `;31m`. */
const colorCode =
  /(?:\\\[(?:[\d;]|\\d|\[[\d;\\d-]+\])(?:[\d;*+?]|\\d|\[[\d;\\d-]+\])*|;[39]\d)m(?!s\b|\\?\])|\b[39][0-7]m[A-Z]/;

/**
 * Compiles a pattern into a test for raw log lines. The pattern is matched against the visible text of a line. Tabs and
 * carriage returns are preserved if the pattern contains them. If it contains a color code or another control
 * character, it is matched against the raw line.
 *
 * @param source A user's pattern, or one of Orrery's own, which runs on the faster native engine
 * @returns A predicate, to be called within `withTimeLimit`
 */
export function lineMatcher(source: string | RegExp): (line: string) => boolean {
  if (source instanceof RegExp) return (line) => source.test(visibleText(line));
  const { test } = compilePattern(source, true); // Patterns of new experiments have already been validated.
  const tokens = tokenize(source);
  const named = tokens.map((token) => String.fromCharCode(Math.min(tokenCodePoint(token) ?? 32, 0xff))).join("");
  const kept = named.match(controls)?.join("") ?? "";
  const isRaw = /[^\t\n\r]/.test(kept) || colorCode.test(source) || tokens.some(({ text }) => text === "[:cntrl:]");
  return isRaw ? test : (line) => test(visibleText(line, kept));
}
