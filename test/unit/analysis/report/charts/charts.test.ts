import { describe, expect, test } from "vitest";
import { chartFigure, timeAxis } from "../../../../../analysis/report/charts/line-chart.ts";
import { type RunEvents, timeAnnotations } from "../../../../../analysis/report/charts/run-charts.ts";
import { traceFigures } from "../../../../../analysis/report/charts/trace-waterfall.ts";
import { renderIndex } from "../../../../../analysis/report/html/index-page.ts";
import type { Summary } from "../../../../../schema/results/summary.ts";
import { analyseSimulatedRun } from "../../../../support/results/analysed-run.ts";
import { tracesOf } from "../../../../support/results/traces.ts";

describe("the chart markers for pods that recovered from a fault", () => {
  const markersFor = (seconds: readonly (number | null)[]) => {
    const members = seconds.map((second) => ({ readyAtMs: second === null ? null : second * 1_000 }));
    const events = { faults: [{ actedAtMs: 0, failover_ms: null, leaderAfterAtMs: null, members }] };
    const timeline = { measureFromMs: 0, spec: { phases: { warmupMs: 0, measureMs: 60_000, cooldownMs: 0 } } };
    const { marks = [], keys = [] } = timeAnnotations(events as unknown as RunEvents, timeline, 60_000);
    return { at: marks.filter(({ dash }) => dash === "dotted").map(({ at }) => at), key: keys.at(-1)?.name };
  };
  const many = Array.from({ length: 30 }, (_, index) => 40 - index);

  test("show every pod if there are only a few", () =>
    expect(markersFor([3, 1, null, 2])).toEqual({ at: [3, 1, 2], key: "pod back" }));

  test("show only the first and the last recovery if there are many pods, and only the first if a pod is still down", () => {
    expect(markersFor(many)).toEqual({ at: [11, 40], key: "first and last pod back" });
    expect(markersFor([...many, null]).at).toEqual([11]);
    expect(markersFor(many.map(() => null)).at).toEqual([]);
  });
});

describe("the waterfall of sampled operations", () => {
  test("shows the median and the slowest trace of each operation, with the member's span nested under the driver's span", () => {
    const text = traceFigures(tracesOf({ put: [4, 9, 30], get: [1, 2, 3, 8, 2] }), 0).text;
    expect(text).toContain("4 of 8 sampled operations");
    const titles = [...text.matchAll(/<h3>(.*?)<\/h3>/g)].map(([, title]) => title);
    expect(titles).toEqual([
      "get, the median: 2 ms",
      "get, the slowest: 8 ms",
      "put, the median: 9 ms",
      "put, the slowest: 30 ms",
    ]);
    expect(text.match(/">orrery-driver (get|put)<.*?">· orrery-kv (get|put)</gs)).toHaveLength(4);
  });

  test("omits warm-up traces and highlights failed spans", () => {
    const traces = tracesOf({ get: [1, 2] });
    const warm = {
      ...traces,
      traces: traces.traces.map((trace) => ({
        ...trace,
        spans: trace.spans.map((span) => ({ ...span, attributes: { "orrery.phase": "warmup" } })),
      })),
    };
    expect(traceFigures(warm, 0).text).toContain("0 of 2 sampled operations");
    const failed = {
      ...traces,
      traces: traces.traces.map((trace) => ({
        ...trace,
        spans: trace.spans.map((span) => ({ ...span, failed: true })),
      })),
    };
    expect(traceFigures(failed, 0).text).toContain('stroke="var(--bad)"');
    expect(traceFigures(traces, 0).text).not.toContain('stroke="var(--bad)"');
  });

  test("handles cyclic parent references and escapes span names", () => {
    const traces = tracesOf({ "<b>": [1] });
    const [trace] = traces.traces;
    const spans = (trace?.spans ?? []).map((span, index, all) => ({
      ...span,
      parent: all[(index + 1) % all.length]?.id ?? null,
    }));
    const text = traceFigures({ ...traces, traces: [{ id: "t", spans }] }, 0).text;
    expect(text).toContain("&lt;b&gt;");
    expect(text).not.toContain("<b>");
  });
});

describe("the index page of runs", () => {
  const storedRun = (summary: Summary | undefined, folder: string) => ({ folder, summary });

  test("lists all runs, newest first, and plots the metrics of the valid runs", async () => {
    const { summary } = await analyseSimulatedRun();
    const faster: Summary = { ...summary, metrics: { ...summary.metrics, "get.latency.p99": 1 } };
    const invalid = (await analyseSimulatedRun({ latenessMs: (random) => random() * 40 })).summary;
    const page = renderIndex("kv", [
      storedRun(summary, "run-1"),
      storedRun(undefined, "run-2"),
      storedRun(invalid, "run-3"),
      storedRun(faster, "run-4"),
    ]);
    expect(page).toContain("4 runs, 2 of them valid");
    expect([...page.matchAll(/href="(run-\d)\/report.html"/g)].map(([, run]) => run)).toEqual([
      "run-4",
      "run-3",
      "run-2",
      "run-1",
    ]);
    expect(page).toMatch(/<desc[^>]*>2 runs: between 1 ms and [\d.]+ ms, at last 1 ms\.<\/desc>/);
    expect(page).not.toMatch(/<script|\ssrc=|https?:/);
  });

  test("draws no trend for fewer than two valid runs, and URL-encodes folder names in links", async () => {
    const { summary } = await analyseSimulatedRun();
    const page = renderIndex("kv", [storedRun(summary, `"><a href="//x`)]);
    expect(page).toContain("A trend needs two valid runs.");
    expect(page).not.toContain("<svg");
    expect(page).toContain('href="%22%3E%3Ca%20href%3D%22%2F%2Fx/report.html"');
  });
});

test.each([
  [
    [10, 40],
    ["fault 1", "fault 2"],
    ["fault 1", "fault 2"],
  ],
  [
    [10, 10, 40],
    ["faults 1, 2", "fault 3"],
    ["faults 1, 2", "fault 3"],
  ],
  [[16, 10], ["fault 1", "fault 2"], ["faults 1, 2"]],
  [[10, 10, 10, 11], ["4 faults"], ["4 faults"]],
])("faults at %j s share a label if separate labels would overlap", (seconds, wide, narrow) => {
  const { text } = chartFigure({
    id: "chart",
    title: "Chart",
    description: "",
    x: timeAxis(0, 60_000),
    y: { format: String },
    series: [
      {
        name: "line",
        color: "black",
        points: [
          [0, 1],
          [60, 2],
        ],
      },
    ],
    marks: seconds.map((at, index) => ({ at, label: "fault", number: index + 1, color: "red" })),
  });
  const labels = text
    .split("<svg")
    .slice(1)
    .map((svg) => [...svg.matchAll(/>([^<]*fault[^<]*)<\/text>/g)].map(([, label]) => label));
  expect(labels).toEqual([wide, narrow]);
});
