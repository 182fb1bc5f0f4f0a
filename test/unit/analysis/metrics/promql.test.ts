import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { expect, test } from "vitest";
import { comparisonRulesOf } from "../../../../analysis/compare/metric-thresholds.ts";
import { toLoadedRun } from "../../../../analysis/compare/runs.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { ResultsDatabase } from "../../../../analysis/sql/database.ts";
import { type MetricsFile, metricsVersion } from "../../../../schema/results/telemetry-files.ts";
import { analyseSimulatedRun, failedChecks, shortRun, warningChecks } from "../../../support/results/analysed-run.ts";
import { startAtMs } from "../../../support/results/operation-results.ts";

const elections = "max(rate(raft_elections_total[30s]))";
const members = ["kv-0", "kv-1", "kv-2"];
type Value = MetricsFile["series"][number]["points"][number][1];

/** Analyses a run in which Prometheus recorded these values every 5 s from the start of the measure phase. */
async function analyseWithSeries(bounds: object, values: readonly (readonly Value[])[], scrapedPods = members) {
  return await analyseSimulatedRun({ ...shortRun, objectives: [{ promql: elections, ...bounds }] }, async (folder) => {
    const fromMs = startAtMs + 2_000;
    const points = (series: readonly Value[]) =>
      series.map((value, index): [number, Value] => [fromMs + 5_000 * index, value]);
    const series = [
      ...values.map((seriesValues, index) => ({
        name: elections,
        labels: { shard: String(index) },
        points: points(seriesValues),
      })),
      ...members.map((pod) => ({
        name: "members_read",
        labels: { pod },
        points: points([scrapedPods.includes(pod) ? 1 : 0]),
      })),
    ];
    const file = { schema: metricsVersion, run: "run-1", stepMs: 5_000, series };
    await writeFile(join(folder, "metrics.json"), JSON.stringify(file));
  });
}

test("a PromQL objective is evaluated on the worst value of any series in the measure phase", async () => {
  // The last value of the first series is after the measure phase.
  const analysis = await analyseWithSeries({ max: 0.1 }, [[0, 0.05, 0, 7], [0.02]]);
  expect(analysis.summary).toMatchObject({
    verdict: "pass",
    metrics: { [elections]: 0.05 },
    objectives: [{ metric: elections, kind: "value", value: 0.05, met: true }],
  });
  expect((await analyseWithSeries({ max: 0.1 }, [[0], [0, 0.2, 0]])).summary).toMatchObject({ verdict: "fail" });
  expect((await analyseWithSeries({ min: 1 }, [[3], [2, 0.5, 2]])).summary.objectives[0]).toMatchObject({
    value: 0.5,
    met: false,
  });
  expect((await analyseWithSeries({ max: 9, during: "run" }, [[0, 0, 0, 10]])).summary).toMatchObject({
    verdict: "fail",
  });
});

test("the report has a chart for each PromQL objective", async () => {
  const report = renderReport(await analyseWithSeries({ max: 1 }, [[0, 0.5, 0]]));
  expect(report).toContain("Application metrics and logs");
  expect(report).toContain(`<h3>${elections}</h3>`);
});

test("a PromQL metric with an upper bound is compared as lower-is-better, and can be queried with SQL", async () => {
  const analysis = await analyseWithSeries({ max: 1 }, [[0, "+Inf", 0.5]]);
  expect(
    comparisonRulesOf([toLoadedRun(analysis).record], []).find(({ metric }) => metric === elections),
  ).toMatchObject({
    kind: "value",
    better: "lower",
  });
  const database = await ResultsDatabase.open([analysis.data.folder]);
  const { rows } = await database.query("SELECT pod, max(value) FROM series GROUP BY name, pod ORDER BY 2 DESC, 1");
  database.close();
  expect(rows[0]).toEqual([null, Number.POSITIVE_INFINITY]);
  expect(rows).toHaveLength(4);
});

test("an infinite value exceeds any upper bound", async () => {
  const { summary } = await analyseWithSeries({ max: 1e300 }, [[0, "+Inf", 0]]);
  expect(summary).toMatchObject({ verdict: "fail", objectives: [{ value: null, met: false }] });
});

test("a run is invalid if the PromQL expression has no values or a member was not scraped", async () => {
  expect(failedChecks(await analyseWithSeries({ max: 1 }, []))).toEqual(["expressions"]);
  expect(failedChecks(await analyseWithSeries({ max: 1 }, [[0, 0, 0]], ["kv-0", "kv-2"]))).toEqual(["expressions"]);
  expect(warningChecks(await analyseWithSeries({ max: 1 }, [[0, 0, 0]]))).not.toContain("expressions");
  const withoutMetricsFile = await analyseSimulatedRun({ ...shortRun, objectives: [{ promql: elections, max: 1 }] });
  expect(failedChecks(withoutMetricsFile)).toEqual(["expressions"]);
});
