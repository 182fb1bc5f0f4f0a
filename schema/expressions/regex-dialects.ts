/**
 * Recognizes log patterns that were written for another tool. `a\|b` is an alternation in grep and a literal bar in
 * RE2. Either may be intended, so such a pattern keeps its RE2 meaning, and the analysis checks that the other
 * interpretation would not change the verdict.
 */

import { patternError } from "./regex.ts";
import { escapePattern, PatternError, type Token, tokenCodePoint, tokenize } from "./regex-syntax.ts";

/** The meaning of a pattern in another tool. */
export interface PatternInterpretation {
  /** The name of the other syntax, worded to complete "read as ...". */
  readonly dialect: string;
  /** The equivalent pattern in Orrery's syntax. */
  readonly spelling: string;
  /** True if the author probably intended this interpretation, which justifies a warning before the run. */
  readonly isLikely: boolean;
}

export function otherInterpretations(pattern: string): PatternInterpretation[] {
  const tokens = tokenize(pattern);
  const [, body] = /^\/(.+)\/[gmsu]*i[gmsu]*$/.exec(pattern) ?? [];
  const logQl = fromLogQl(pattern);
  const readings = [
    fromGrep(tokens),
    logQl === undefined ? undefined : { dialect: "LogQL", spelling: logQl, isLikely: true },
    pattern.includes("<_>") ? { dialect: "LogQL", spelling: fromWildcards(pattern), isLikely: true } : undefined,
    body === undefined ? undefined : { dialect: "a JavaScript literal", spelling: `(?i)${body}`, isLikely: true },
    { dialect: "plain text", spelling: escapePattern(pattern), isLikely: false },
  ];
  return readings.flatMap((one) => (one && one.spelling !== pattern && !patternError(one.spelling) ? one : []));
}

/** Returns an equivalent pattern that no other tool would interpret differently. */
export const disambiguatePattern = (pattern: string): string =>
  tokenize(pattern)
    .map(({ text, inClass }, index) => {
      const isAmbiguous = /^(\\[|(){}+?<>`']|<)$/.test(text) || (index === 0 && /^[/!{]$/.test(text));
      return isAmbiguous && !inClass ? `[${text.at(-1)}]` : text;
    })
    .join("");

/** Interprets `\<` and `\>` as GNU grep does, and `\|`, `\(`, `\{`, `\+` and `\?` as grep's basic syntax does. */
function fromGrep(tokens: readonly Token[]): PatternInterpretation | undefined {
  // Mask the contents of character classes, so that the tests below see only operators.
  const shape = tokens.map(({ text, inClass }) => (inClass ? "]" : text === "\\\\" ? "_" : text)).join("");
  const hasBoundary = /\\<[\w([\\]|[\w)\]*+]\\>|^\\`|\\'$/.test(shape) && !/\\'.*\\'|\\`.*\\`/.test(shape);
  const isExtended = /(?<!\\)\||\(\?|\\d/.test(shape);
  const isBasicLikely = !isExtended && /[^ ]\\\|.|.\\\|[^ ]|\\\{\d*,?\d+,?\\\}|(\]|\\[wsS)])\\[+?]/.test(shape);
  const isBasic = isBasicLikely || (!isExtended && /\\\(.+\\\)|\w\\[+?]./.test(shape));
  if (!hasBoundary && !isBasic) return undefined;
  const anchors: Readonly<Record<string, string>> = { "\\<": "\\b", "\\>": "\\b", "\\`": "^", "\\'": "$" };
  const translated = tokens.map(({ text, inClass }) => {
    if (inClass) return text;
    if (hasBoundary && text in anchors) return anchors[text];
    if (!isBasic) return text;
    return /^\\[|(){}+?]$/.test(text) ? text.slice(1) : /^[(){}+?]/.test(text) ? escapePattern(text) : text;
  });
  const spelling = translated.join("").replaceAll("{,", "{0,");
  // An empty alternative, as in the literal `a\|\|b`, would match every line.
  return hasEmptyAlternative(spelling)
    ? undefined
    : { dialect: "grep", spelling, isLikely: hasBoundary || isBasicLikely };
}

const selector = String.raw`^\s*(?:\{[^{}]*\})?\s*`;
const quoted = String.raw`"(?:[^"\\]|\\.)*"|\x60[^\x60]*\x60`;
const lineFilter = String.raw`([|!])([=~>])\s*((?:${quoted})(?:\s+or\s+(?:${quoted}))*)\s*`;

const fromWildcards = (text: string): string => escapePattern(text).replaceAll("<_>", ".*");

/** Translates a query that consists of Loki's line filters, such as `|= "error" != "timeout"`. */
function fromLogQl(query: string): string | undefined {
  if (!new RegExp(`${selector}(?:${lineFilter})+$`).test(query)) return undefined;
  const filters = [...query.replace(new RegExp(selector), "").matchAll(new RegExp(lineFilter, "g"))].map(
    ([, sign, kind, operands = ""]) => {
      const texts = [...operands.matchAll(new RegExp(quoted, "g"))].map(([text]) =>
        text.startsWith("`") ? text.slice(1, -1) : text.slice(1, -1).replaceAll(/\\([\\"])/g, "$1"),
      );
      const sources = texts.map((text) =>
        kind === "~" ? text : kind === "=" ? escapePattern(text) : fromWildcards(text),
      );
      return { isWanted: sign === "|", source: sources.join("|") };
    },
  );
  if (filters.length === 1 && filters[0]?.isWanted) return filters[0].source;
  const group = (source: string) => (source.startsWith("(?i)") ? `(?i:${source.slice(4)})` : `(?:${source})`);
  return `^${filters.map(({ isWanted, source }) => `(?${isWanted ? "=" : "!"}.*${group(source)})`).join("")}`;
}

/** Returns the tokens that are outside all groups and classes. */
function topLevelTokens(pattern: string): Token[] {
  let depth = 0;
  return tokenize(pattern).filter(({ text, inClass }) => {
    if (!inClass) depth += Number(text.startsWith("(")) - Number(/^(\(.*)?\)$/.test(text));
    return depth === 0 && !inClass;
  });
}

/** Returns true for a pattern such as `a|` or `a || b`, which matches every line. */
export const hasEmptyAlternative = (pattern: string): boolean =>
  /^\||\|\||\|$/.test(topLevelTokens(pattern).reduce((shape, { text }) => shape + (text === "|" ? "|" : "x"), ""));

/** Returns the reason why a pattern is invalid for log lines, or undefined if it is valid. */
export function logPatternError(pattern: string): PatternError | undefined {
  if (
    new RegExp(`${selector}\\|[=~>]\\s*("|\`|ip\\()`).test(pattern) ||
    /^\{\w+[=!]~?".*\}\s*(\| \w|![=~>])/.test(pattern)
  ) {
    return new PatternError("it is a LogQL query", fromLogQl(pattern));
  }
  const tokens = topLevelTokens(pattern);
  if (
    tokens.some((token, index) => tokenCodePoint(token) === 10 && !/^([*?]|\{0)/.test(tokens[index + 1]?.text ?? ""))
  ) {
    const [firstLine] = pattern.split(/\n|\\n/);
    return new PatternError("it requires a line break, but lines are matched one at a time", firstLine);
  }
  return patternError(pattern);
}
