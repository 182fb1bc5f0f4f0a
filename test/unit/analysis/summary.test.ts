import { readdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { mergeTimeline } from "../../../analysis/metrics/merge-workers.ts";
import { analyse } from "../../../analysis/summary.ts";
import { summarySchema } from "../../../schema/results/summary.ts";
import { analyseSimulatedRun, shortRun, temporaryFolder } from "../../support/results/analysed-run.ts";
import type { SimulatedOperation } from "../../support/results/operation-results.ts";
import { makeRunFolder, truncateFile } from "../../support/results/results.ts";

const measured = (operations: readonly SimulatedOperation[], name: string): SimulatedOperation[] =>
  operations.filter((operation) => operation.operation === name && operation.phase === "measure");

function exactQuantile(values: readonly number[], share: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.ceil(sorted.length * share) - 1] ?? Number.NaN;
}

describe("summary.json", () => {
  test("matches its schema, replaces an existing file and leaves no temporary file", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, shortRun);
    await writeFile(join(folder, "summary.json"), "an older one");
    const { summary } = await analyse(folder);
    const written: unknown = JSON.parse(await readFile(join(folder, "summary.json"), "utf8"));
    expect(summarySchema.parse(written)).toEqual(summary);
    expect((await readdir(folder)).filter((name) => name.startsWith("."))).toEqual([]);
  });

  test("is identical when the same folder is analysed twice", async () => {
    const folder = await temporaryFolder();
    await makeRunFolder(folder, shortRun);
    await analyse(folder);
    const first = await readFile(join(folder, "summary.json"), "utf8");
    await analyse(folder);
    expect(await readFile(join(folder, "summary.json"), "utf8")).toBe(first);
  });

  test("matches its schema even if no input file can be read", async () => {
    const { summary } = await analyseSimulatedRun({}, async (folder) => {
      for (const file of ["spec.json", "conductor.json", "experiment.yaml", "environment.json"]) {
        await truncateFile(folder, file, 0.3);
      }
    });
    expect(summarySchema.safeParse(summary).success).toBe(true);
    expect(summary).toMatchObject({ run: "run-1", experiment: "kv", verdict: "invalid", phases: null, workers: null });
  });
});

describe("the metrics in the summary", () => {
  test("match the raw operations", async () => {
    const folder = await temporaryFolder();
    const operations = await makeRunFolder(folder, {
      ...shortRun,
      workers: 3,
      outage: { fromMs: 4_002, forMs: 1_200, manner: "refused" },
    });
    const { summary } = await analyse(folder);
    for (const name of ["put", "get"]) {
      const phaseOperations = measured(operations, name);
      const succeeded = phaseOperations.filter((operation) => operation.outcome === "ok");
      const latencies = phaseOperations.map((operation) => operation.completedMs - operation.intendedMs);
      const services = phaseOperations.map((operation) => operation.completedMs - operation.sentMs);
      const answeredInPhase = operations.filter(
        (operation) =>
          operation.operation === name &&
          operation.outcome === "ok" &&
          operation.completedMs >= 2_000 &&
          operation.completedMs < 12_000,
      );
      const actual = summary.operations[name];
      expect(actual).toMatchObject({
        count: phaseOperations.length,
        offered: phaseOperations.length,
        errors: phaseOperations.length - succeeded.length,
      });
      expect(actual?.offered_rate).toBeCloseTo(phaseOperations.length / 10);
      expect(actual?.achieved_rate).toBeCloseTo(answeredInPhase.length / 10);
      expect(summary.metrics[`${name}.success_ratio`]).toBeCloseTo(succeeded.length / phaseOperations.length);
      for (const [percentile, share] of [
        ["p50", 0.5],
        ["p90", 0.9],
        ["p95", 0.95],
        ["p99", 0.99],
        ["max", 1],
      ] as const) {
        // The tolerance covers the histogram's resolution and a microsecond of rounding on either side.
        expect(Math.abs((actual?.latency_ms?.[percentile] ?? 0) / exactQuantile(latencies, share) - 1)).toBeLessThan(
          0.0015,
        );
        expect(Math.abs((actual?.service_ms?.[percentile] ?? 0) / exactQuantile(services, share) - 1)).toBeLessThan(
          0.0015,
        );
      }
    }
    expect(summary.operations.put?.errors_by_code).toEqual({
      no_leader: measured(operations, "put").filter((operation) => operation.outcome === "no_leader").length,
    });
  });

  test("do not depend on how many workers shared the load", async () => {
    const oneWorker = await analyseSimulatedRun({ workers: 1 });
    const fourWorkers = await analyseSimulatedRun({ workers: 4 });
    expect(fourWorkers.summary.metrics).toEqual(oneWorker.summary.metrics);
    expect(fourWorkers.summary.operations).toEqual(oneWorker.summary.operations);
  });

  test("count an operation that was never sent as unsuccessful", async () => {
    const { summary } = await analyseSimulatedRun({
      editWorker: (worker) => {
        const get = worker.operations.get;
        return worker.worker > 0 || get === undefined
          ? worker
          : {
              ...worker,
              operations: { ...worker.operations, get: { ...get, offered: get.offered + 50, dropped: 50 } },
            };
      },
    });
    const get = summary.operations.get;
    expect(get?.errors).toBe(0);
    expect(summary.metrics["get.success_ratio"]).toBeCloseTo((get?.count ?? 0) / (get?.offered ?? 0));
    expect(summary.metrics["get.success_ratio"]).toBeLessThan(0.95);
  });

  test("show a backlog as an achieved rate below the offered rate", async () => {
    // Operations are served sequentially at 80 per second, while 100 per second arrive.
    let freeMs = 0;
    const { summary } = await analyseSimulatedRun({
      latenessMs: () => 0,
      serviceMs: (_, __, intendedMs) => {
        freeMs = Math.max(freeMs, intendedMs) + 12.5;
        return freeMs - intendedMs;
      },
    });
    const rates = Object.values(summary.operations);
    expect(rates.reduce((sum, operation) => sum + operation.offered_rate, 0)).toBeCloseTo(100, 0);
    expect(rates.reduce((sum, operation) => sum + operation.achieved_rate, 0)).toBeCloseTo(80, 0);
    expect(summary.metrics.achieved_ratio).toBeCloseTo(0.8, 1);
  });

  test("include lost writes, which fail the run even without an objective", async () => {
    const { summary } = await analyseSimulatedRun({
      objectives: [],
      editWorker: (worker) => ({
        ...worker,
        durability: { acknowledged: 9, keysChecked: 9, keysUnread: 0, lost: 1, examples: [] },
      }),
    });
    expect(summary.verdict).toBe("fail");
    expect(summary.objectives).toMatchObject([{ metric: "lost_writes", max: 0, value: 2, implied: true }]);
    expect(summary.durability).toEqual({ acknowledged: 18, keys_checked: 18, keys_unread: 0, lost: 2 });
  });
});

describe("the time series", () => {
  test("counts every operation exactly once at any bucket width", async () => {
    const { completeRun } = await analyseSimulatedRun({ outage: { fromMs: 4_002, forMs: 1_200, manner: "refused" } });
    for (const maxPoints of [600, 5, 1]) {
      const points = mergeTimeline(completeRun?.workers ?? [], 2_000, maxPoints);
      const total = (rate: (point: (typeof points)[number]) => number): number =>
        Math.round(points.reduce((sum, point) => sum + (rate(point) * point.widthMs) / 1000, 0));
      expect(points.length).toBeLessThanOrEqual(maxPoints);
      expect(total((point) => point.offeredRate)).toBe(1_200);
      expect(total((point) => point.achievedRate + point.failedRate)).toBe(1_200);
      expect(total((point) => point.failedRate)).toBeGreaterThan(20);
    }
  });
});
