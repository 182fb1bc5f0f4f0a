import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { stringify } from "yaml";
import { compilePattern, patternError, withTimeLimit } from "../../../../schema/expressions/regex.ts";
import {
  disambiguatePattern,
  logPatternError,
  otherInterpretations,
} from "../../../../schema/expressions/regex-dialects.ts";
import { ExpressionLanguage } from "../../../../schema/expressions/templates.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { lineMatcher, visibleText } from "../../../../schema/logs/line-matcher.ts";
import { experiments, withOverrides } from "../../../support/mistakes.ts";

const { raw } = String;

describe("compilePattern selects the linear or backtracking engine and matches correctly", () => {
  const linear = [
    ["(?i)panic", "PANIC", "pani"],
    ["a(?i:b)c", "aBc", "aBC"],
    [raw`\Apanic\z`, "panic", "Apanicz"],
    [raw`\Qa.b[\E+`, "a.b[[", "axb["],
    [raw`(?P<n>\d)x`, "1x", "x"],
    [raw`^\pL\p{Greek}\PL$`, "éλ1", "pLp{Greek}PL"],
    [raw`\x{1F600}\u{41}\u0042\103`, "😀ABC", "ABC"],
    ["^[[:digit:][:upper:]]+$", "1A", "d]"],
    ["^[[:^alpha:]]$", "1", "a"],
    [raw`^\[[^]]*\]$`, "[a]", "[a]b]"],
    ["^[]a]+$", "]a", "b"],
    ["^.$", "😀", "ab"],
    [raw`a\sb[\s-x]`, "a\u00a0b-", "a\u00a0bc"],
    ["^a{02}$", "aa", "a{02}"],
    [raw`a\|b \(c\) \<d\>`, "a|b (c) <d>", "a"],
    [".*(fatal|corrupt).*", `${"ab".repeat(50_000)} corrupt`, "ab".repeat(50_000)],
    ["^(a+)+$", "aaa", `${"a".repeat(100)}!`],
  ];
  const backtracking = [
    ["error(?!: timeout)", "error: disk", "error: timeout"],
    ["(?<!no )error", "an error", "no error"],
    [raw`(\w+) \1`, "the the", "a b"],
    [raw`(?<w>\w+) \k<w>`, "the the", "a b"],
    ["a[^]*b", "a-b", "b-a"],
    ["^a{1001}$", "a".repeat(1_001), "a"],
    [raw`\uD83D\uDE00`, "😀", "a"],
    [raw`(?i)\Aerr[[:digit:]]\Q.\E\x{41}[]x](?!y)\z`, "ERR1.A]", "ERR1xA]"],
    [".*x(?=y)", "xy", "ab".repeat(50_000)],
  ];
  const cases = [
    ...linear.map((entry) => [entry, true] as const),
    ...backtracking.map((entry) => [entry, false] as const),
  ];
  test.each(cases.map(([[pattern = "", ...texts], isLinear]) => ({ pattern, texts, isLinear })))(
    "for the pattern $pattern",
    (testCase) => {
      expect(logPatternError(testCase.pattern)).toBeUndefined();
      const pattern = compilePattern(testCase.pattern);
      expect(pattern.isLinear).toBe(testCase.isLinear);
      expect(testCase.texts.map(pattern.test)).toEqual([true, false]);
    },
  );
});

test("patterns in JavaScript syntax, which earlier releases used, match the same lines as they do with RegExp", () => {
  const parts = raw`a b 1 - é . ^ $ | * + ? *? {2} {1,} { } ( ) (?: (?= (?! (?<= [a [^a [ ] \s \S \w \W \d \b \B \. \- \/ \| \( \< \é \t \x61 \u0062 \cI \141 \0 \\`;
  const pattern = fc
    .array(fc.constantFrom(...parts.split(" ")), { minLength: 1, maxLength: 7 })
    .map((all) => all.join(""));
  const text = fc.string({ unit: fc.constantFrom(..."ab1-é .|(<{}[]\\\t\v\u00a0\u2003"), maxLength: 5 });
  fc.assert(
    fc.property(pattern, fc.array(text, { minLength: 20, maxLength: 20 }), (source, texts) => {
      let native: RegExp;
      try {
        native = new RegExp(source);
      } catch {
        return fc.pre(false);
      }
      // Skip character classes that are empty or contain \B, which were of no practical use in earlier releases.
      fc.pre(!/\[\^?\]|\[.*\\B/.test(source));
      expect(texts.map(compilePattern(source).test)).toEqual(texts.map((line) => native.test(line)));
    }),
    { numRuns: 3_000, seed: 1 },
  );
});

test("whitespace classes match the same characters as in JavaScript", () => {
  const space = compilePattern(raw`^\s$`);
  const nonSpace = compilePattern(raw`^\S$`);
  const characters = Array.from({ length: 0x3100 }, (_, code) => String.fromCharCode(code)).concat("\ufeff");
  expect(
    characters.filter(
      (character) =>
        space.test(character) !== /\s/.test(character) || nonSpace.test(character) !== /\S/.test(character),
    ),
  ).toEqual([]);
});

test.each([
  ["[:digit:]+", "[[:digit:]]+"],
  ["[[:<:]]err[[:>:]]", raw`\berr\b`],
  ["[[=e=]]rror", "[e]rror"],
  ["a{,3}b", "a{0,3}b"],
  [raw`\e\[31m`, raw`\x1b\[31m`],
  [raw`a\hb[\h,]\Z`, "a[[:blank:]]b[[:blank:],]$"],
  [raw`\yerr\y`, raw`\berr\b`],
  [raw`\(a\)\1`, raw`\(a\)\x01`],
  ["a++b", "a+b"],
  ["(?>a)b", "(?:a)b"],
  ["(?P<a>x)(?P=a)", raw`(?P<a>x)\k<a>`],
  ["*panic*", "panic"],
  ["panic(", raw`panic\(`],
  ["C++", raw`C\+\+`],
  ["panic\n", "panic"],
  [raw`panic\ngoroutine`, "panic"],
  ['|= "a.b"', raw`a\.b`],
  ['|= "a" or `b`', "a|b"],
  [raw`{app="x"} |~ "(?i)err\\d"`, raw`(?i)err\d`],
  ['|= "error" != "timeout"', "^(?=.*(?:error))(?!.*(?:timeout))"],
  ['|> "<_> failed <_>"', ".* failed .*"],
  ['{app="x"} | json | level="error"', undefined],
  ['|= ip("10.0.0.1")', undefined],
])("rejects %s and suggests %s", (pattern, spelling) => {
  expect(logPatternError(pattern)).toMatchObject({ spelling });
  if (spelling !== undefined) expect(patternError(spelling)).toBeUndefined();
});

const load = (log: string, recorded = false) =>
  parseExperiment(stringify(withOverrides(experiments.kv, { objectives: [{ log, max: 0 }] })), "x.yaml", { recorded });

test("a recorded run still loads with a pattern that is rejected in new experiments", () => {
  expect(() => load("[:digit:]")).toThrow("[[:digit:]]");
  expect(load("[:digit:]", true).experiment.objectives).toHaveLength(1);
  expect(lineMatcher("[:digit:]")("g")).toBe(true);
});

test.each([
  [raw`panic\|fatal`, "panic|fatal"],
  [raw`\(panic\|fatal\) in f()`, raw`(panic|fatal) in f\(\)`],
  [raw`[0-9]\{3\} errors`, "[0-9]{3} errors"],
  [raw`code [0-9]\+`, "code [0-9]+"],
  [raw`\<(err|fatal)\>`, raw`\b(err|fatal)\b`],
  ["/panic/i", "(?i)panic"],
  ['!= "ok"', "^(?!.*(?:ok))"],
  ["level=<_> failed", "level=.* failed"],
])("warns that %s is ambiguous and suggests %s", (pattern, spelling) => {
  expect(load(pattern).warnings).toMatchObject([{ edits: [{ "objectives[0].log": spelling }, {}] }]);
  expect(load(disambiguatePattern(pattern)).warnings).toEqual([]);
  expect(compilePattern(disambiguatePattern(pattern)).test(pattern.replaceAll("\\", ""))).toBe(
    new RegExp(pattern).test(pattern.replaceAll("\\", "")),
  );
});

test.each([
  raw`INFO \| started`,
  raw`exit \(code 1\)`,
  raw`(a|b)\|c`,
  raw`why\?`,
  raw`C\+\+`,
  "/api/",
  raw`a\\|b`,
  "(a|)b",
])("does not warn about %s", (pattern) => expect(load(pattern).warnings).toEqual([]));

test("assumes that a trailing \\? means a literal question mark, not grep's optional operator", () => {
  expect(otherInterpretations(raw`why\?`).map(({ dialect }) => dialect)).toEqual(["plain text"]);
});

test("throws if matching exceeds the time limit", () => {
  const { test: matches } = compilePattern("^(?=a)(a+)+$");
  expect(() => withTimeLimit(20, () => matches(`${"a".repeat(100)}!`))).toThrow("time limit");
  expect(withTimeLimit(60_000, () => matches("aa"))).toBe(true);
});

test.each([
  ["\x1b[1;31mERR\x1b[m \x1b[38:2::1:2:3mroot\x1b[0K", "ERR root"],
  ["\x1b]8;;http://a/b c\x1b\\link\x1b]8;;\x07", "link"],
  ["\x1b(B\x1b7\x1b[?25l\x1bPdata\x1b\\\x9b31mERR", "ERR"],
  ["\x1b]0;unterminated panic", "0;unterminated panic"],
  ["10%\r20%\tdone\0!\x1b[0m\r\r", "10% 20% done !"],
])("the visible text of %j is %j", (line, text) => expect(visibleText(line)).toBe(text));

test.each([
  ["^ERR root mismatch$", true],
  ["^(?!ERR)", false],
  ["31", false],
  [raw`^ERR root\tmismatch$`, true],
  [raw`^ERR root mismatch\r$`, true],
  [raw`\x1b\[31mERR`, true],
  [raw`\033\[32m`, false],
  [raw`\u001b`, true],
  ["\x1b", true],
  [raw`\[31mERR`, true],
  [raw`\[\d+mERR`, true],
  ["31mERR", true],
  ["[[:cntrl:]]", true],
  [raw`ERR root|\[5ms\]`, true],
])("on a line with ANSI colors, matching %j returns %s", (pattern, isMatch) => {
  expect(lineMatcher(pattern)("\x1b[31mERR\x1b[0m root\tmismatch\r")).toBe(isMatch);
});

test("the CEL function matches() uses the same pattern syntax and time limit", () => {
  const language = new ExpressionLanguage({ body: "string", json: "dyn", status: "int" });
  const run = (text: string, body: string) => language.compile(text, "bool")({ body, json: { body }, status: 1n });
  expect(run('body.matches("(?i)^ok [[:digit:]]")', "OK 1")).toBe(true);
  expect(run('json.body.matches("a(?!b)")', "ab")).toBe(false);
  expect(run('["a", "b"].all(one, body.matches(one))', "a")).toBe(false);
  expect(() => run('body.matches("[:digit:]")', "1")).toThrow("write [[:digit:]]");
  expect(() => run('body.matches("^(?=a)(a+)+$")', `${"a".repeat(100)}!`)).toThrow("time limit");
  expect(() => language.compile('status.matches("a")', "bool")).toThrow("needs a string");
});
