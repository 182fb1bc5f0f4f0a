import { expect, test } from "vitest";
import { reportCardHeadline, reportCardRows } from "../../../../analysis/study/report-card.ts";
import type { StudyRecord } from "../../../../schema/study/record.ts";

test("a row shows the run with caveats and states each once, and the headline names the row", () => {
  const lost = "the chain lost 5 transactions";
  const runOf = (conclusion: string, notes: string[]) => ({
    settings: { scenario: "restart-one" },
    verdict: "pass",
    against: [],
    conclusion,
    details: { notes },
  });
  const runs = [runOf(`the run passed, but ${lost}; 7 properties held.`, [lost]), runOf("8 properties held.", [])];
  const record = { scenarios: [{ name: "restart-one", description: "" }], repeat: 2, runs } as unknown as StudyRecord;
  expect(reportCardRows(record)[0]?.result).toBe(`The run passed, but ${lost}; 7 properties held. All 2 runs passed.`);
  expect(reportCardHeadline(record)).toContain(", but restart-one has caveats.");
});
