import { readFile } from "node:fs/promises";
import { expect, test } from "vitest";
import { parse } from "yaml";
import { hasPages, imagesOf } from "../../../../components/images.ts";
import { parseExperiment } from "../../../../schema/load.ts";
import { analyzePromql } from "../../../../schema/observe/promql.ts";

const kv = parse(await readFile("examples/kv.yaml", "utf8")) as object;
const load = (promql: string, observe = {}) =>
  parseExperiment(JSON.stringify({ ...kv, objectives: [{ promql, max: 1 }], observe }), "kv.yaml");

test("accepts holt_winters, and warns about functions that Prometheus 2.42 does not support", () => {
  const warningsOf = (promql: string) => load(promql).warnings.map(({ rule }) => rule);
  expect(warningsOf("holt_winters(a[1m], 0.5, 0.5)")).toEqual([]);
  expect(warningsOf("mad_over_time(a[1m])")).toEqual([expect.stringContaining("does not support mad_over_time")]);
  expect(warningsOf("limitk(2, a)")).toEqual([expect.stringContaining("does not support limitk")]);
});

test.each([
  ["sum by (pod) (rate(a_total[30s])) or vector(0)", { countsEvents: true, handlesAbsence: true, hasRange: true }],
  ["a_total / b_total", { countsEvents: false, filters: false, hasRange: false }],
  ["-a_total", { countsEvents: false }],
  ["a > 0", { filters: true }],
  ["a > bool 0", { filters: false }],
])(
  "analyzePromql detects whether %s counts events, filters, has a range or handles missing series",
  (expression, traits) => {
    expect(analyzePromql(expression)).toMatchObject(traits);
  },
);

test.each([
  ["max(backlog)", {}, false],
  ["max(backlog)", { prometheus: true, collector: false }, false],
  ["max(backlog)", { prometheus: true }, true],
  ["max(backlog)", { goose: true }, true],
  ["max(backlog)", { traces: {} }, true],
  ["sum(orrery_operation_dropped_total)", {}, true],
  ['{__name__=~"orrery.*"}', {}, true],
  ['up{job="collector"}', {}, true],
])(
  "for the query %s and the `observe` settings %j, deploying the OpenTelemetry Collector is required: %s",
  (promql, observe, isNeeded) => {
    const images = imagesOf(load(promql, observe).experiment, false);
    expect(images).toContain("prometheus");
    expect(images.includes("otel-collector")).toBe(isNeeded);
  },
);

test("an ingress domain needs no ingress controller if the experiment deploys no web UI", () => {
  const observe = { ingress: "kv.example.org" };
  expect(hasPages(parseExperiment(JSON.stringify({ ...kv, objectives: [], observe }), "kv.yaml").experiment)).toBe(
    false,
  );
  expect(hasPages(load("a", observe).experiment)).toBe(true);
});
