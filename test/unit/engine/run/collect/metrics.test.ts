import { expect, test } from "vitest";
import { collectMetrics } from "../../../../../engine/run/collect/metrics.ts";
import {
  describeSelectorInput,
  type PrometheusQuery,
  queryRange,
} from "../../../../../engine/run/collect/prometheus.ts";
import { analyzePromql } from "../../../../../schema/observe/promql.ts";
import { loadExample } from "../../../../support/experiments.ts";

const experiment = await loadExample("kv", "kv.yaml");
const grid = { fromMs: 1_000_000, toMs: 1_010_000, stepMs: 5_000 };

/** Returns a Prometheus stub that answers queries with `resultOf` and lists `names` as its metric names. */
const stub =
  (resultOf: (expression: string, parameters: URLSearchParams) => unknown[], names: string[] = []): PrometheusQuery =>
  async (path) => {
    const { pathname, searchParams } = new URL(path, "http://prometheus");
    if (pathname.endsWith("/values")) return { data: names };
    return { data: { result: resultOf(searchParams.get("query") ?? "", searchParams) } };
  };

const series = (metric: Record<string, string>, ...values: (number | string)[]) => ({
  metric,
  values: values.map((value, index) => [1_000 + 5 * index, String(value)]),
});

test("reads a 48-hour run in chunks, without gaps or duplicate points", async () => {
  const query = stub((_, parameters) => {
    const [start = 0, end = 0, step = 1] = ["start", "end", "step"].map((name) => Number(parameters.get(name)));
    if ((end - start) / step > 11_000) throw new Error("exceeded maximum resolution of 11,000 points per timeseries");
    const values = Array.from({ length: (end - start) / step + 1 }, (_, index) => [start + index * step, "1"]);
    return [{ metric: { pod: "kv-0" }, values }];
  });
  const [only, ...others] = await queryRange(query, "a", { fromMs: 0, toMs: 48 * 3_600_000, stepMs: 5_000 });
  expect(others).toEqual([]);
  expect(only?.points).toHaveLength(34_561);
  expect(only?.points.every(([atMs], index) => atMs === index * 5_000)).toBe(true);
});

test("a native histogram is recorded as NaN", async () => {
  const query = stub(() => [{ metric: {}, histograms: [[1_000, { count: "1" }]] }]);
  expect(await queryRange(query, "a", grid)).toEqual([{ labels: {}, points: [[1_000_000, "NaN"]] }]);
});

test("uses each member's actual scrape times as the timestamps of a built-in system's metrics", async () => {
  const query = stub((expression) => {
    if (expression === "orrery_kv_log_bytes") return [series({ pod: "kv-0" }, 1, 2, 3, 3)];
    if (!expression.includes("timestamp(orrery_kv_log_bytes)")) return [];
    return [series({ pod: "kv-0" }, 996, 1_001, 1_006, 1_006), series({ pod: "kv-1" }, 999, 1_004, 1_009)];
  });
  const file = await collectMetrics(query, experiment, { run: "r", window: grid }, expect.unreachable, 0);
  expect(file.series.map(({ points }) => points.join(" "))).toEqual(["1001000,2 1006000,3"]);
});

test("waits until Prometheus has scraped past the end of the run before evaluating objectives, and records a failed query", async () => {
  let polls = 0;
  const query = stub((expression, parameters) => {
    if (!parameters.has("step")) return ++polls < 3 ? [] : [{}];
    if (expression === "a") throw new Error(`failed after ${polls} polls, until ${parameters.get("end")}`);
    return [];
  });
  const objectives = [{ metric: "a", promql: "a", kind: "value" as const, max: 1, during: "measure" }];
  const file = await collectMetrics(query, { ...experiment, objectives }, { run: "r", window: grid }, () => {}, 0);
  expect(file.evaluations).toMatchObject([{ stepMs: 1_000, problem: "failed after 3 polls, until 1016" }]);
});

const inputFor = (expression: string, query: PrometheusQuery) =>
  Promise.all(
    analyzePromql(expression).selectors.map((selector) => describeSelectorInput(query, selector, "kv", grid)),
  );

test("lists every member that a selector can match, including members whose scrapes failed", async () => {
  const query = stub((expression) => {
    if (expression.includes("timestamp(a")) return [series({ job: "kv", pod: "kv-0" }, 999, 999)];
    expect(expression).toContain('up{job=~"kv(-[0-9]+)?",pod!="kv-2"}');
    if (expression.endsWith("== 1)")) return [series({ job: "kv", pod: "kv-0" }, 999, 1_004)];
    return [series({ job: "kv", pod: "kv-1" }, 998)];
  });
  expect((await inputFor('max(a{pod!="kv-2",code="500"})', query))[0]?.members).toEqual([
    { pod: "kv-0", scrapes: [999_000, 1_004_000], failures: [], samples: [999_000] },
    { pod: "kv-1", scrapes: [], failures: [998_000], samples: [] },
  ]);
});

test("reports failed scrapes of one container even if another container of the pod was scraped", async () => {
  const target = (job: string, pod: string) => series({ job, pod }, job === "kv" ? 998 : 999);
  const query = stub((expression) => {
    if (expression.includes("timestamp(a")) return [target("kv-1", "a")];
    if (expression.endsWith("== 1)")) return [target("kv", "a"), target("kv", "b"), target("kv-1", "a")];
    return [target("kv-1", "b")];
  });
  expect((await inputFor("max(a)", query))[0]?.members).toEqual([
    { pod: "a", scrapes: [999_000], failures: [], samples: [999_000] },
    { pod: "b", scrapes: [], failures: [999_000], samples: [] },
  ]);
});

test("lists the samples of a kubelet metric separately from the samples scraped from members", async () => {
  const query = stub(() => [series({ job: "containers", pod: "kv-0" }, 999)]);
  expect(await inputFor("a", query)).toEqual([
    { selector: "a", members: [], others: [{ pod: "kv-0", samples: [999_000] }] },
  ]);
});

test.each([
  ["faield_total", ["failed_total"]],
  ["dropped_total", ["app_dropped_total"]],
  ["errors_total", []],
  ['failed_total{code="500"}', undefined],
])("for the missing metric %s, suggests the similar names %j", async (expression, similar) => {
  const query = stub(() => [], ["app_dropped_total", "failed_total", "good_total", "up"]);
  expect((await inputFor(expression, query))[0]?.similarNames).toEqual(similar);
});
