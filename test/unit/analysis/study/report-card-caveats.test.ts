import { expect, test } from "vitest";
import { reportCardHeadline, reportCardNotes, reportCardRows } from "../../../../analysis/study/report-card.ts";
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

test("the card says how to repeat alone the rows whose caveats another network may have caused", () => {
  const runOf = (scenario: string, conclusion: string, networksBeside?: number) => ({
    settings: { scenario },
    verdict: "pass",
    against: [],
    conclusion,
    networksBeside,
  });
  const slower = "the run passed, but get takes 98 ms since fault 1 (15 ms before); 7 properties held.";
  const runs = [runOf("shared", slower, 2), runOf("alone", slower), runOf("clean", "8 properties held.", 2)];
  const scenarios = runs.map(({ settings }) => ({ name: settings.scenario, description: "" }));
  const notes = reportCardNotes({ scenarios, repeat: 1, runs } as unknown as StudyRecord);
  expect(notes.at(-1)).toMatch(/add --parallel 1 --restart --only shared\.$/);
});
