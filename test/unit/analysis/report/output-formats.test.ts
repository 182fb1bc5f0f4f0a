import { describe, expect, test } from "vitest";
import { csvRow } from "../../../../analysis/report/csv.ts";
import { renderJunit } from "../../../../analysis/report/junit.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

const missed = [
  { metric: "success_ratio", min: 0.9 },
  { metric: "get.latency.p50", max: "2ms" },
];
const lateDriver = { latenessMs: (random: () => number) => random() * 40 };

/** Returns the summary with its strings replaced by a malicious string. */
function withMaliciousStrings(summary: Summary, malicious: string): Summary {
  return {
    ...summary,
    run: malicious,
    experiment: malicious,
    target: malicious,
    verdict: "fail",
    reasons: [{ check: malicious, text: malicious, fix: malicious }],
    warnings: [{ check: malicious, text: malicious, fix: malicious }],
    properties: [{ name: malicious, checker: malicious, title: malicious, state: "violated", text: malicious }],
    checkers: [
      {
        name: malicious,
        title: malicious,
        text: malicious,
        tables: [],
        violations: [
          {
            kind: malicious,
            property: malicious,
            description: malicious,
            text: malicious,
            at_ms: null,
            allowed: false,
            proof: { caption: malicious, heads: [malicious], rows: [[malicious]] },
          },
        ],
      },
    ],
    checks: [{ check: malicious, title: malicious, outcome: "failed", text: malicious }],
    objectives: [{ metric: malicious, kind: "ratio", value: null, met: false, reason: malicious }],
    operations: Object.fromEntries(Object.values(summary.operations).map((operation) => [malicious, operation])),
    faults: summary.faults.map((fault) => ({
      ...fault,
      members: fault.members.map((member) => ({ ...member, pod: malicious })),
    })),
  };
}

describe("the Markdown report for pull requests", () => {
  test("matches the golden file for a failed run", async () => {
    const { summary } = await analyseSimulatedRun({ objectives: missed });
    await expect(renderMarkdown(summary)).toMatchFileSnapshot("report-fail.golden.md");
  });

  test("explains an invalid run before the details, and does not mark its objectives as passed", async () => {
    const { summary } = await analyseSimulatedRun(lateDriver);
    const text = renderMarkdown(summary);
    expect(text).toMatch(
      /^## ⚠️ Invalid: kv\n\nThis run says nothing about the network[^\n]*\n\n(\|.*\n)+\n- `driver-saturated` Worker 0 sent/,
    );
    expect(text).toContain("| – met |");
    expect(text).not.toContain("✅ met");
  });

  test("escapes HTML, links, mentions and table syntax in untrusted strings", async () => {
    const { summary } = await analyseSimulatedRun();
    const text = renderMarkdown(withMaliciousStrings(summary, "<img src=x>|`x`\n# [a](http://b) @someone **b**"));
    const outsideCode = text.replaceAll(/(?<!\\)`[^`]*`/g, "");
    expect(outsideCode).toContain("someone");
    expect(outsideCode).not.toMatch(/<img|@someone|http:\/\/b|(?<!\\)[[\]]/);
    expect(text).not.toMatch(/^# /m);
    for (const row of text.split("\n").filter((line) => line.startsWith("| ") && line.includes("img"))) {
      expect(row.replaceAll("\\|", "").split("|").length).toBeLessThanOrEqual(13);
    }
  });
});

/** Returns the counts that each test suite declares in its attributes, and the counts of its actual elements. */
function counts(xml: string): { declared: number[]; actual: number[] }[] {
  return [...xml.matchAll(/<testsuite ([^>]*)>([\s\S]*?)<\/testsuite>/g)].map(([, head = "", body = ""]) => ({
    declared: ["tests", "failures", "skipped"].map((name) => Number(new RegExp(` ?${name}="(\\d+)"`).exec(head)?.[1])),
    actual: ["testcase", "failure", "skipped"].map((tag) => body.split(`<${tag} `).length - 1),
  }));
}

describe("the JUnit XML", () => {
  test("matches the golden file for a failed run, and its counts are consistent", async () => {
    const { summary } = await analyseSimulatedRun({ objectives: missed });
    const xml = renderJunit(summary);
    await expect(xml).toMatchFileSnapshot("junit-fail.golden.xml");
    expect(counts(xml)).toHaveLength(3);
    expect(counts(xml).every(({ declared, actual }) => declared.join() === actual.join())).toBe(true);
    expect(counts(xml).map(({ declared }) => declared[1])).toEqual([0, 1, 0]);
  });

  test("reports failed checks and skipped objectives for an invalid run", async () => {
    const { summary } = await analyseSimulatedRun(lateDriver);
    const [validity, objectives] = counts(renderJunit(summary));
    expect(validity?.declared[1]).toBeGreaterThan(0);
    expect(objectives?.declared).toEqual([2, 0, 2]);
  });

  test("reports a failure for damaged results, so they are not mistaken for a pass", async () => {
    const { summary } = await analyseSimulatedRun({ editWorker: () => ({}) });
    expect(counts(renderJunit(summary))[0]?.declared[1]).toBeGreaterThan(0);
  });

  test("escapes all untrusted strings", async () => {
    const { summary } = await analyseSimulatedRun();
    const xml = renderJunit(withMaliciousStrings(summary, `<a b="c">&'\u0000\u001b\ud800\n]]>`));
    expect(xml).not.toContain("<a b");
    expect(xml).not.toContain("]]>");
    expect(xml).not.toMatch(/&(?!amp;|lt;|gt;|quot;|#39;|#10;)/);
    // biome-ignore lint/suspicious/noControlCharactersInRegex: The test checks that control characters are absent.
    expect(xml).not.toMatch(/[\u0000-\u0008\u000b-\u001f\ud800-\udfff]/);
  });
});

test("csvRow neutralizes spreadsheet formulas and leaves numbers and quantities unchanged", () => {
  const texts = ['=HYPERLINK("http://b")', "@SUM(1)", "+A1", "-2+3", "\t=1", "a,b"];
  expect(csvRow(texts)).toBe(`"'=HYPERLINK(""http://b"")",'@SUM(1),'+A1,'-2+3,'\t=1,"a,b"`);
  expect(csvRow([-2.5, "-5%", "+20ms", "-", null, true, { a: 1 }])).toBe('-2.5,-5%,+20ms,-,,true,"{""a"":1}"');
});
