import { expect, test } from "vitest";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { analyse } from "../../../../analysis/summary.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";

const analysis = await analyse("test/releases/01a2a09/results/released-quorum/20261230-040632");
const summary = analysis.recomputed;
const page = renderReport({ ...analysis, summary });

test("the chain comes before the operations in every format", () => {
  expect(/<section id="(\w+)"/.exec(page)?.[1]).toBe("chain");
  for (const text of [renderMarkdown(summary), renderSummary(summary, { color: false, width: 200 })])
    expect(text).toMatch(/largest lag.*offered/s);
});

test("the longest time without a final block is stated", () => {
  expect(page).toContain("longest halt or block interval");
  expect(renderSummary(summary, { color: false, width: 200 })).toMatch(/longest interval between final blocks was \d/);
});

test("a network without a leader has no failover", async () => {
  const killed = await analyseSimulatedRun({ outage: { fromMs: 4_002, forMs: 900, manner: "refused" } });
  const faults = killed.summary.faults.map((fault) => {
    const members = fault.members.map((member) => ({ ...member, role: "member" }));
    return { ...fault, members, target: { ordinals: [0] }, observations: [], leaderBefore: null, leaderAfter: null };
  });
  const words = renderReport({ ...killed, summary: { ...killed.summary, faults, objectives: [], checks: [] } }).replace(
    /<style>.*<\/style>|<pre.*<\/pre>|<[^>]*>/gs,
    " ",
  );
  expect(words).toContain("longest disruption");
  expect(words.match(/.{0,40}\b(leader|failover).{0,40}/gi)).toBeNull();
});
