import { expect, test } from "vitest";
import { formatCount, formatMs } from "../../../../../analysis/report/format.ts";
import { renderAnalysis } from "../../../../../analysis/report/html/analysis-page.ts";
import { analyseSimulatedRun } from "../../../../support/results/analysed-run.ts";
import { truncateFile } from "../../../../support/results/results.ts";

test("the analysis page shows request counts and latency percentiles", async () => {
  const { completeRun } = await analyseSimulatedRun({ outage: { fromMs: 4_002, forMs: 900, manner: "refused" } });
  if (completeRun === null) {
    throw new Error("the run is incomplete");
  }
  const page = renderAnalysis("kv/run-1", completeRun);
  expect([...completeRun.totals.keys()].sort()).toEqual(["get", "put"]);
  expect(completeRun.totals.get("put")?.failed).toBeGreaterThan(10);
  for (const [operation, { succeeded, failed, latency, serviceTime }] of completeRun.totals) {
    const counts = [succeeded + failed, succeeded, failed].map((count) => `>${formatCount(count)}<.*`);
    expect(page).toMatch(new RegExp(`${operation}</th>.*${counts.join("")}`));
    const [latencyText, serviceText] = [latency, serviceTime].map((times) =>
      formatMs(times.getValueAtPercentile(75) / 1000),
    );
    const shown = page.replaceAll("\u00a0", " ");
    expect(shown).toMatch(new RegExp(`p75</th>[^\n]*>${latencyText}</td>[^\n]*>${serviceText}<`));
  }
  expect(page).not.toMatch(/<script|https?:/);
});

test("the analysis page of a damaged run shows no metrics", async () => {
  const { completeRun } = await analyseSimulatedRun({}, (folder) => truncateFile(folder, "workers/0/worker.json"));
  expect(completeRun).toBeNull();
  const page = renderAnalysis("kv/run-1", completeRun);
  expect(page).toContain("nothing is computed");
  expect(page).not.toContain("<table");
});
