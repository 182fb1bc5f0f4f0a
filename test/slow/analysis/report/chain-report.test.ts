import { describe, expect, test } from "vitest";
import { mergeTimeline } from "../../../../analysis/metrics/merge-workers.ts";
import { timeFigures } from "../../../../analysis/report/charts/run-charts.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { renderMarkdown } from "../../../../analysis/report/markdown.ts";
import { renderSummary } from "../../../../analysis/report/terminal.ts";
import { analyse } from "../../../../analysis/summary.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { analyseCorpusRun } from "../../../support/verdicts/corpus.ts";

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

test("no backtick is shown as such", () => {
  const reasons = [{ check: "chain", text: "Set `usualGap`.", fix: "Run `orrery conformance`." }];
  const properties = summary.properties?.map((property) => ({ ...property, text: "add `signers`" }));
  const text = renderReport({ ...analysis, summary: { ...summary, reasons, ...(properties && { properties }) } });
  expect(text).toMatch(/<td[^>]*>[^<]*<code>signers<\/code>/);
  expect(text.replace(/<style>.*<\/style>|<pre.*<\/pre>/gs, "")).not.toContain("`");
});

describe("the report of a chain that halts after a restart, and whose load continues", async () => {
  const halted = await analyseCorpusRun("recovery-phase/slow-resume");
  const faults = halted.summary.faults.map((fault) => ({ ...fault, failover_ms: 927 }));
  const metrics = { ...halted.summary.metrics, failover: 927 };
  const report = renderReport({ ...halted, summary: { ...halted.summary, faults, metrics } });
  const figureWith = (title: string) => report.split("<figure").find((figure) => figure.includes(title)) ?? "";

  test("distinguishes the halt from the disruption of acknowledgements", () => {
    expect(report).toMatch(/<dt>longest disruption of acknowledgements<\/dt><dd>927\sms/);
    const heights = figureWith("Block height of each member").split("</figure>")[0];
    expect(heights).toMatch(/>\s*halt</);
    expect(heights).not.toContain("disruption");
  });

  test("does not draw a rate of 0 for the time in which the load continued", () => {
    const { completeRun: run, summary } = halted;
    if (run === null) throw new Error("the run is incomplete");
    const { warmupMs, measureMs } = run.spec.phases;
    const measured = mergeTimeline(run.workers, warmupMs).filter(({ startMs }) => startMs < measureMs);
    const idle = { startMs: measureMs, widthMs: 1_000, failedRate: 0, p50Ms: null, p99Ms: null };
    const chartWith = (rate: number) =>
      timeFigures(run, summary, [...measured, { ...idle, offeredRate: rate, achievedRate: rate }]).text.split(
        "</figure>",
      )[0];
    expect(chartWith(0)).toBe(chartWith(5));
    expect(report).toMatch(/The load continued for 2.47\smin after the measure phase.*omit those operations/);
  });
});
