import { stripVTControlCharacters } from "node:util";
import { describe, expect, test } from "vitest";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

const plain = { color: false, width: 80 };

describe("the terminal summary", () => {
  test("matches the golden file for a passing run", async () => {
    const { summary } = await analyseSimulatedRun({ outage: { fromMs: 4_002, forMs: 900, manner: "refused" } });
    await expect(renderSummary(summary, plain)).toMatchFileSnapshot("terminal-pass.golden.txt");
  });

  test("matches the golden file for a failed run", async () => {
    const { summary } = await analyseSimulatedRun({
      outage: { fromMs: 4_002, forMs: 20_000, manner: "refused" },
      objectives: [
        { metric: "success_ratio", min: 0.999 },
        { metric: "failover", max: "5s" },
        { metric: "get.latency.p90", max: "50ms" },
      ],
    });
    await expect(renderSummary(summary, plain)).toMatchFileSnapshot("terminal-fail.golden.txt");
  });

  test("matches the golden file for an invalid run", async () => {
    const { summary } = await analyseSimulatedRun(
      { editConductor: (conductor) => ({ ...conductor, faults: [] }), latenessMs: (random) => random() * 60 },
      async () => {},
    );
    await expect(renderSummary(summary, plain)).toMatchFileSnapshot("terminal-invalid.golden.txt");
  });

  test("has the same text with and without colour", async () => {
    const { summary } = await analyseSimulatedRun({ objectives: [{ metric: "get.latency.p50", max: "2ms" }] });
    const colored = renderSummary(summary, { color: true, width: 80 });
    expect(colored).toContain("\u001b[");
    expect(stripVTControlCharacters(colored)).toBe(renderSummary(summary, plain));
  });

  test("removes control characters from untrusted strings", async () => {
    const { summary } = await analyseSimulatedRun();
    const malicious = "x\u001b[2J\u001b]0;title\u0007\r\nPASS";
    const text = renderSummary(
      {
        ...summary,
        run: malicious,
        experiment: malicious,
        target: malicious,
        properties: [{ name: malicious, checker: malicious, title: malicious, state: "held", text: malicious }],
        reasons: [{ check: malicious, text: malicious, fix: malicious }],
        operations: Object.fromEntries(Object.values(summary.operations).map((operation) => [malicious, operation])),
        faults: summary.faults.map((fault) => ({
          ...fault,
          members: fault.members.map((member) => ({ ...member, pod: malicious })),
        })),
      },
      plain,
    );
    // biome-ignore lint/suspicious/noControlCharactersInRegex: The test checks that control characters are absent.
    expect(text).not.toMatch(/[\u0000-\u0009\u000b-\u001f\u007f-\u009f]/);
    expect(text).not.toMatch(/^PASS$/m);
  });

  test("omits a percentile column if the table would be wider than the terminal", async () => {
    const { summary } = await analyseSimulatedRun({ outage: { fromMs: 4_002, forMs: 20_000, manner: "refused" } });
    const tableAt = (width: number): string[] =>
      renderSummary(summary, { color: false, width })
        .split("\n")
        .filter((line) => /^(operation|put) /.test(line));
    expect(tableAt(100)[0]).toContain("p99.9");
    expect(tableAt(80)[0]).not.toContain("p99.9");
    expect(Math.max(...tableAt(80).map((line) => line.length))).toBeLessThanOrEqual(80);
  });

  test("wraps sentences at the terminal width", async () => {
    const { summary } = await analyseSimulatedRun({ latenessMs: (random) => random() * 60 });
    const sentences = renderSummary(summary, { color: false, width: 60 })
      .split("\n\n")
      .filter((section) => section.startsWith("Why"));
    expect(sentences).toHaveLength(1);
    expect(Math.max(...(sentences[0] ?? "").split("\n").map((line) => line.length))).toBeLessThanOrEqual(60);
  });
});
