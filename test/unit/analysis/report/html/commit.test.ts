import { expect, test } from "vitest";
import { renderIndex } from "../../../../../analysis/report/html/index-page.ts";
import { renderMarkdown } from "../../../../../analysis/report/markdown.ts";
import { analyseSimulatedRun } from "../../../../support/results/analysed-run.ts";

test("the report, and the table and trend of the index, name the commit of each run that has one", async () => {
  const { summary } = await analyseSimulatedRun({});
  const commit = { id: "0123456789abcdef", hasChanges: true };
  const recorded = { ...summary, environment: summary.environment && { ...summary.environment, commit } };
  expect(renderMarkdown(recorded)).toContain("commit 01234567");
  const page = renderIndex(
    "kv",
    [summary, recorded].map((one) => ({ folder: one.run, summary: one })),
  );
  expect(page).toContain(">01234567-dirty</td>");
  expect(page).toMatch(/>run 1<\/text>.*>01234567-dirty<\/text>/s);
});
