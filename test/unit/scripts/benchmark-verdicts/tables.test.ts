import { expect, test } from "vitest";
import { confidenceBounds, renderTables } from "../../../../scripts/benchmark-verdicts/tables.ts";
import { drawCases, type JudgedCase } from "../../../support/verdicts/cases.ts";

test.each([
  { count: 0, total: 2_000, low: 0, high: 1 - 0.025 ** (1 / 2_000) },
  { count: 5, total: 10, low: 0.18709, high: 0.81291 },
  { count: 10, total: 10, low: 0.025 ** (1 / 10), high: 1 },
])("$count of $total has the exact confidence interval", ({ count, total, low, high }) => {
  expect(confidenceBounds(count, total)).toEqual({ low: expect.closeTo(low, 4), high: expect.closeTo(high, 4) });
});

test("the tables count the verdicts by truth, the wrong verdicts and the matters of opinion", () => {
  const judged = drawCases(1, 10).cases.map(
    (one): JudgedCase => ({
      ...one,
      verdict: "fail",
      states: {},
      reasons: [],
      waitedMs: one.truth === "sound" ? 3_000 : 60_000,
    }),
  );
  const text = renderTables(judged, ["sound", "late", "late"]);
  expect(text).toContain("| sound | 10 | 0: 0.0 % (0.0–30.8) | 10: 100.0 % (69.2–100.0) | 0: 0.0 % (0.0–30.8) | 3 s |");
  expect(text).toContain(" | sound | fail | ");
  expect(text).toContain("| late | 2 |");
});
