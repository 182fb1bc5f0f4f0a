import { expect, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { renderComparison, renderComparisonMarkdown } from "../../../../analysis/compare/render-comparison.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import { runRecord } from "../../../support/results/run-records.ts";

const values = { "put.latency.max": 90, "put.latency.p999": 80, "put.latency.p99": 50, "put.latency.p50": 10 };
const terminal = { color: false, width: 200 };

function compare(operations: number, changes: RunRecord["values"] = {}) {
  const side = (name: string, own: RunRecord["values"]) => ({
    runs: [0, 1, 2, 3].map((index) => runRecord(`${name}${index}`, own, { operations: { put: operations } })),
  });
  return compareRuns(side("a", { ...values, ...changes }), side("b", values));
}

const listed = (text: string) => text.match(/put\.latency\.\w+/g);

test("the table leads with the judged metrics, and lists those that are never judged only on request", () => {
  const text = renderComparison(compare(400), terminal);
  expect(listed(text)).toEqual(["put.latency.p50", "put.latency.p999", "put.latency.p99"]);
  expect(text).toContain("1 other metric is not judged. --all lists");
  expect(renderComparison(compare(400), { ...terminal, all: true })).toMatch(
    /put\.latency\.max .* depends on a single operation/,
  );
});

test("a percentile is judged if the runs have enough operations, and otherwise the notes state what it needs", () => {
  for (const text of [renderComparison(compare(400), terminal), renderComparisonMarkdown(compare(400))]) {
    expect(text).toContain(
      "p99 is not judged for 1 metric: it needs 1,000 operations per run, and the smallest sample has 400. Measure 3 times as long.",
    );
    expect(text).toMatch(/p99\.9 is not judged .* 10,000 .* Measure 25 times as long/);
  }
  const text = renderComparison(compare(1_000), terminal);
  expect(text).toMatch(/no worse +put\.latency\.p99 /);
  expect(text).not.toContain("p99 is not judged");
});

test("a change from zero is shown in the metric's unit, not as a percentage", () => {
  expect(renderComparison(compare(400, { "put.latency.p50": 0 }), terminal)).toMatch(
    /put\.latency\.p50 +0 \S+ +10 ms +\+10 ms +- /,
  );
});
