/**
 * Reads a user's regular expression and translates it for the two engines that can run it. The syntax is RE2, as in Go and Loki,
 * plus the constructs that only JavaScript has.
 */
import { RE2JS } from "re2js";

/** One element of a pattern, such as a character, an escape sequence or a repetition. */
export interface Token {
  readonly text: string;
  /** The token is between the brackets of a character class. */
  readonly inClass: boolean;
}

/** A pattern is invalid, or does not mean what its author intended. */
export class PatternError extends Error {
  /** The corrected pattern, if known. */
  readonly spelling: string | undefined;
  constructor(message: string, spelling?: string) {
    super(message);
    this.spelling = spelling;
  }
}

const escapeSequence = String.raw`\\(?:[pPxu]\{[^}]*\}|[pP][A-Z]|x[\da-fA-F]{2}|u[\da-fA-F]{4}|c[A-Za-z]|[^])`;
/** `[]a]` and `[^]a]` contain a bracket, as in RE2 and POSIX. Before a repetition, `[^]` is JavaScript's "any character". */
const classStart = String.raw`\[\^\](?=[*+?{]|[^\]]*$)|\[\^?\]?`;
const outsideClass = new RegExp(
  String.raw`\\Q[^]*?(?:\\E|$)|\\k<[^>]+>|\\(?:0[0-7]{0,2}|[1-7][0-7]{2}|\d{1,2})|${escapeSequence}|\[\[:[<>]:\]\]|\[:[a-z]+:\]|` +
    String.raw`${classStart}|\(\?(?:<?[=!]|P?<[^>]+>|[a-zA-Z-]*[:)])|\{\d*,\d+\}|\{\d+,?\}|[^]`,
  "uy",
);
const insideClass = new RegExp(String.raw`\[:\^?[a-z]+:\]|\[([=.]).\1\]|\\[0-7]{1,3}|${escapeSequence}|[^]`, "uy");
const posixName = /^\[:\^?(alnum|alpha|ascii|blank|cntrl|digit|graph|lower|print|punct|space|upper|word|xdigit):\]$/;

export function tokenize(pattern: string): Token[] {
  const tokens: Token[] = [];
  for (let position = 0, inClass = false; position < pattern.length;) {
    const scanner: RegExp = inClass ? insideClass : outsideClass;
    scanner.lastIndex = position;
    const found: string = scanner.exec(pattern)?.[0] ?? "";
    const text: string = !inClass && found.startsWith("[:") && !posixName.test(found) ? "[" : found;
    tokens.push({ text, inClass });
    position += text.length;
    const isAnyCharacter = text === "[^]" && /^([*+?{]|[^\]]*$)/.test(pattern.slice(position));
    inClass = inClass ? text !== "]" : /^\[\^?\]?$/.test(text) && !isAnyCharacter;
  }
  return tokens;
}

/** Returns a pattern that matches exactly this text. */
export const escapePattern = (text: string): string => text.replaceAll(/[\\^$.*+?()[\]{}|]/g, "\\$&");

const namedCodes: Readonly<Record<string, number>> = { a: 7, t: 9, n: 10, v: 11, f: 12, r: 13 };

/** Returns the code point of a token that is a literal character or a character escape. */
export function tokenCodePoint({ text, inClass }: Token): number | undefined {
  if (!text.startsWith("\\")) return [...text].length === 1 ? text.codePointAt(0) : undefined;
  const name = text.slice(1);
  if (/^[xu](\{[\da-fA-F]+\}|[\da-fA-F]+)$/.test(name)) return Number.parseInt(name.replaceAll(/[xu{}]/g, ""), 16);
  if (/^(0|[0-7]{2,3})$/.test(name) || (inClass && /^[1-7]$/.test(name))) return Number.parseInt(name, 8);
  if (/^c[A-Za-z]$/.test(name)) return name.charCodeAt(1) % 32;
  return inClass && name === "b" ? 8 : namedCodes[name];
}

/** Escapes of Perl, PostgreSQL and Vim that JavaScript would read as plain letters. */
const foreignEscapes: Readonly<Record<string, string>> = {
  e: "\\x1b",
  h: "[[:blank:]]",
  H: "[^[:blank:]]",
  N: ".",
  C: ".",
  X: ".",
  R: "\\s",
  Z: "$",
  G: "^",
  K: "",
  E: "",
  y: "\\b",
  m: "\\b",
  M: "\\b",
  Y: "\\B",
};

/** Returns an error and a replacement for a token that an engine would accept with an unintended meaning. */
function findTokenMistake(
  { text, inClass }: Token,
  groups: number,
): readonly [why: string, instead: string] | undefined {
  if (/^\[\[:[<>]:\]\]$/.test(text)) return ["is a word boundary only in BSD grep", "\\b"];
  if (!inClass && posixName.test(text)) return ["is a character class only inside brackets", `[${text}]`];
  if (/^\[[=.].+\]$/.test(text))
    return ["is a POSIX collating element, which is not supported", escapePattern(text.slice(2, -2))];
  if (text.startsWith("{,")) return ["is a repetition only in GNU grep", `{0${text.slice(1)}`];
  if (!inClass && /^\\[1-9]$/.test(text) && Number(text[1]) > groups) {
    return ["refers to a group that does not exist", `\\x0${text[1]}`];
  }
  if (!/^\\[A-Za-z]$/.test(text) || (inClass ? /[abdDfnrsStvwW]/ : /[aAbBdDfnrsStvwWz]/).test(text)) return undefined;
  const instead = foreignEscapes[text.slice(1)] ?? text.slice(1);
  return ["is not an escape sequence of RE2", inClass ? instead.replace(/^\[(\^?)\[:(.*)\]$/, "[:$1$2") : instead];
}

/**
 * `\s` and `\S` include Unicode spaces, as in JavaScript. The classes at both ends keep an adjacent `-` from forming a
 * range.
 */
const spaces = String.raw`\s\v\p{Z}\x{feff}\s`;
const nonSpaces = String.raw`\d\x00-\x08\x0e-\x1f!-\x9f\xa1-\x{167f}\x{1681}-\x{1fff}\x{200b}-\x{2027}\x{202a}-\x{202e}\x{2030}-\x{205e}\x{2060}-\x{2fff}\x{3001}-\x{fefe}\x{ff00}-\x{10ffff}\d`;

function toRe2Syntax(token: Token): string {
  const { text, inClass } = token;
  if (text === "\\s" || text === "\\S") {
    const members = text === "\\s" ? spaces : nonSpaces;
    return inClass ? members : `[${members}]`;
  }
  // RE2 treats {01} as literal text.
  if (/^\{\d/.test(text)) return text.replaceAll(/\d+/g, (digits) => `${Number(digits)}`);
  const code = text.startsWith("\\") ? tokenCodePoint(token) : undefined;
  return code === undefined ? text : `\\x{${code.toString(16)}}`;
}

const unitEscape = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, "0")}`;

function toJavaScriptSyntax(token: Token): string {
  const { text } = token;
  if (/^\\[pP]/.test(text) || /^\[:\^/.test(text)) {
    throw new PatternError(`${text} is unknown, or is combined with a look-around or a back-reference`);
  }
  if (text.startsWith("[:")) {
    const members = RE2JS.compile(`[${text}]`);
    const ascii = Array.from({ length: 128 }, (_, code) => String.fromCharCode(code));
    return ascii.flatMap((character) => (members.test(character) ? unitEscape(character) : [])).join("");
  }
  if (text.startsWith("\\Q")) return escapePattern(text.slice(2).replace(/\\E$/, ""));
  if (/^\\([xu]\{|a$)/.test(text))
    return String.fromCodePoint(tokenCodePoint(token) ?? Number.NaN).replaceAll(/./gs, unitEscape);
  return { "\\A": "^", "\\z": "$" }[text] ?? text.replace(/^\(\?P</, "(?<");
}

function javaScriptExpression(tokens: readonly Token[]): RegExp {
  const flags = /^\(\?([ims]+)\)$/.exec(tokens[0]?.text ?? "")?.[1];
  const source = tokens.slice(flags === undefined ? 0 : 1).map((token, index, all) => {
    const opensWithBracket = /^\[\^?\]$/.test(token.text) && all[index + 1]?.inClass === true;
    return opensWithBracket ? token.text.replace("]", "\\]") : toJavaScriptSyntax(token);
  });
  // A leading .* does not change whether a text matches, but makes the search quadratic.
  return new RegExp(source.join("").replace(/^\.\*\??(?![*+?{])/, ""), flags);
}

/**
 * Compiles a pattern for RE2 if possible, and otherwise for JavaScript's backtracking engine.
 *
 * @throws PatternError
 */
export function compileTokens(tokens: readonly Token[]): RE2JS | RegExp {
  const groups = tokens.filter(({ text, inClass }) => !inClass && /^\((\?P?<[^=!].*)?$/.test(text)).length;
  const mistakes = tokens.map((token) => findTokenMistake(token, groups));
  const first = mistakes.findIndex((mistake) => mistake !== undefined);
  if (first >= 0) {
    const spelling = tokens.map(({ text }, index) => mistakes[index]?.[1] ?? text).join("");
    throw new PatternError(`${tokens[first]?.text} ${mistakes[first]?.[0]}`, spelling);
  }
  const needsJavaScript = tokens.some(
    ({ text, inClass }, index) =>
      /^\\u[dD][89a-fA-F]/.test(text) || // This is half of a surrogate pair.
      (text === "[^]" && tokens[index + 1]?.inClass !== true) ||
      (!inClass && (/^(\(\?<?[=!]|\\k<)/.test(text) || (/^\\[1-9]/.test(text) && Number(text.slice(1)) <= groups))),
  );
  let re2Error: unknown;
  try {
    if (!needsJavaScript) return RE2JS.compile(tokens.map(toRe2Syntax).join(""));
  } catch (error) {
    re2Error = error; // JavaScript accepts more patterns, such as a{2000}.
  }
  try {
    return javaScriptExpression(tokens);
  } catch (error) {
    const { message } = (re2Error ?? error) as Error;
    const reason = message.replace(/^error parsing regexp: |^Invalid regular expression: .*: /s, "");
    throw new PatternError(reason, suggestValidPattern(tokens));
  }
}

/**
 * Suggests a valid pattern by removing Perl's possessive quantifiers, atomic groups and comments. If there are none,
 * escapes the pattern as plain text.
 */
function suggestValidPattern(tokens: readonly Token[]): string {
  const pattern = tokens.map(({ text }) => text).join("");
  const plain = pattern
    .replaceAll(/(?<![\\+])([*+?}])\+(?=.)/g, "$1")
    .replaceAll("(?>", "(?:")
    .replaceAll(/\(\?#[^)]*\)/g, "")
    .replaceAll(/\(\?P=(\w+)\)/g, "\\k<$1>")
    .replace(/^\*([^*]+)\*$/, "$1"); // These are shell wildcards.
  return plain === pattern ? escapePattern(pattern) : plain;
}
