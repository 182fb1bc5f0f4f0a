import { describe, expect, test } from "vitest";
import { collectTelemetryFiles, type TelemetryClient } from "../../../../../engine/run/collect/telemetry.ts";
import type { Experiment } from "../../../../../schema/experiment.ts";
import { metricsFileSchema, tracesFileSchema } from "../../../../../schema/results/telemetry-files.ts";
import { loadExample } from "../../../../support/experiments.ts";

const { network } = await loadExample("kv", "kv.yaml");
const objectives: Experiment["objectives"] = [];
const faults: Experiment["faults"] = [];
const observe = {
  prometheus: true,
  traces: { sample: 1 },
  goose: false,
  grafana: false,
  retention: 3_600_000,
  storage: 2 ** 30,
};
const run = { run: "r1", window: { fromMs: 1_000_000, toMs: 1_060_000 } };

/** Returns a span in the format of Jaeger's query API. */
const span = (spanID: string, processID: string, startTime: number, parent?: string, tags: object[] = []) => ({
  traceID: "t1",
  spanID,
  operationName: "put",
  processID,
  startTime,
  duration: 100,
  references: parent === undefined ? [] : [{ refType: "CHILD_OF", traceID: "t1", spanID: parent }],
  tags,
});
const processes = { p1: { serviceName: "orrery-driver" }, p2: { serviceName: "orrery-kv" } };
const traceResponse = {
  data: [
    { traceID: "t2", spans: [span("s3", "p1", 9_000)], processes },
    {
      traceID: "t1",
      spans: [
        span("s2", "p2", 5_050, "s1", [{ key: "error", type: "bool", value: true }]),
        span("s1", "p1", 5_000, "gone", [{ key: "orrery.attempts", type: "int64", value: 2 }]),
      ],
      processes,
    },
  ],
};
const noSeries = { data: { result: [] } };

describe("traces.json", () => {
  const collectTraces = async (client: TelemetryClient) => {
    const files = await collectTelemetryFiles(
      client,
      { network, objectives, faults, observe: { ...observe, prometheus: false } },
      run,
      expect.unreachable,
      1,
    );
    expect(Object.keys(files)).toEqual(["traces.json"]);
    return tracesFileSchema.parse(JSON.parse(files["traces.json"] ?? "")).traces;
  };

  test("sorts traces and spans by start time, and drops references to missing parents", async () => {
    const [first, second] = await collectTraces(async () => traceResponse);
    expect(second?.id).toBe("t2");
    expect(first?.spans.map(({ id, parent, service, failed }) => ({ id, parent, service, failed }))).toEqual([
      { id: "s1", parent: null, service: "orrery-driver", failed: false },
      { id: "s2", parent: "s1", service: "orrery-kv", failed: true },
    ]);
    expect(first?.spans[0]?.attributes).toEqual({ "orrery.attempts": 2 });
  });

  test("polls Jaeger until no new traces arrive", async () => {
    const growing = [
      { data: [] },
      { data: traceResponse.data.slice(0, 1) },
      traceResponse,
      traceResponse,
      { data: [] },
    ];
    let requestCount = 0;
    const traces = await collectTraces(async () => growing[requestCount++]);
    expect([traces.length, requestCount]).toEqual([2, 4]);
  });

  test("queries the driver's traces for the time range of the run", async () => {
    const paths: string[] = [];
    await collectTraces(async (_part, path) => {
      paths.push(path);
      return traceResponse;
    });
    expect(paths[0]).toMatch(/^api\/traces\?service=orrery-driver&limit=200&start=1000000000&end=1120000000$/);
  });
});

test("metrics.json omits NaN points and gives each series a name", async () => {
  const client: TelemetryClient = async (_part, path) =>
    path.includes("container_cpu_usage") && !path.includes("timestamp")
      ? {
          data: {
            result: [
              {
                metric: { pod: "kv-0" },
                values: [
                  [1000, "0.5"],
                  [1005, "NaN"],
                  [1010, "0.25"],
                ],
              },
            ],
          },
        }
      : noSeries;
  const files = await collectTelemetryFiles(
    client,
    { network, objectives, faults, observe: { ...observe, traces: undefined } },
    run,
    expect.unreachable,
  );
  expect(metricsFileSchema.parse(JSON.parse(files["metrics.json"] ?? "")).series).toEqual([
    {
      name: "pod_cpu_cores",
      labels: { pod: "kv-0" },
      points: [
        [1_000_000, 0.5],
        [1_010_000, 0.25],
      ],
    },
  ]);
});

test("warns about a file that cannot be collected and saves the other files", async () => {
  const warnings: string[] = [];
  const client: TelemetryClient = async (part) => {
    if (part === "jaeger") throw new Error("the pod was deleted");
    return noSeries;
  };
  const files = await collectTelemetryFiles(
    client,
    { network, objectives, faults, observe },
    run,
    (text) => warnings.push(text),
    1,
  );
  expect(Object.keys(files)).toEqual(["metrics.json"]);
  expect(warnings).toEqual(["traces.json was not saved: the pod was deleted"]);
});

test("omits a series whose query fails, and omits metrics.json only if all queries fail", async () => {
  const warnings: string[] = [];
  const warn = (text: string) => warnings.push(text);
  const experiment = { network, objectives, faults, observe: { ...observe, traces: undefined } };
  const failAll: TelemetryClient = async () => {
    throw new Error("found duplicate series");
  };
  const failCpu: TelemetryClient = async (part, path) =>
    path.includes("container_cpu_usage") ? failAll(part, path) : noSeries;
  expect(Object.keys(await collectTelemetryFiles(failCpu, experiment, run, warn))).toEqual(["metrics.json"]);
  expect(await collectTelemetryFiles(failAll, experiment, run, warn)).toEqual({});
  expect(warnings).toEqual([
    "metrics.json lacks pod_cpu_cores: found duplicate series",
    "metrics.json was not saved: found duplicate series",
  ]);
});

test("queries the expressions of objectives and charts, and keeps infinite values", async () => {
  const objectiveQuery = "max(a_over_b)";
  const chartQuery = "sum(b)";
  const client: TelemetryClient = async (_, path) => {
    const query = new URL(path, "http://prometheus").searchParams.get("query") ?? "";
    if (path.includes("/label/")) return { data: [] };
    const values = [
      [1000, "NaN"],
      [1005, "+Inf"],
      [1010, "1"],
    ];
    return [objectiveQuery, chartQuery, 'max by (pod) (up{job=~"kv(-[0-9]+)?"})'].includes(query)
      ? { data: { result: [{ metric: {}, values }] } }
      : noSeries;
  };
  const experiment = {
    network,
    objectives: [
      { metric: objectiveQuery, promql: objectiveQuery, kind: "value" as const, max: 1, during: "measure" as const },
    ],
    faults,
    observe: { ...observe, traces: undefined, charts: { B: chartQuery, "B again": chartQuery } },
  };
  const files = await collectTelemetryFiles(client, experiment, run, expect.unreachable, 1);
  const { series } = metricsFileSchema.parse(JSON.parse(files["metrics.json"] ?? ""));
  const last = [1_010_000, 1];
  expect(series).toEqual([
    { name: "members_read", labels: {}, points: [last] },
    { name: objectiveQuery, labels: {}, points: [[1_005_000, "+Inf"], last] },
    { name: chartQuery, labels: {}, points: [[1_005_000, "+Inf"], last] },
  ]);
});

test("sends no queries if Prometheus and tracing are disabled", async () => {
  const off = { network, objectives, faults, observe: { ...observe, prometheus: false, traces: undefined } };
  expect(await collectTelemetryFiles(expect.unreachable, off, run, expect.unreachable)).toEqual({});
});
