import { describe, expect, test } from "vitest";
import { compareRuns } from "../../../../analysis/compare/compare.ts";
import { displayOnlyReason } from "../../../../analysis/compare/metric-thresholds.ts";
import { parseMetric } from "../../../../schema/objectives/metrics.ts";
import type { RunRecord } from "../../../../schema/results/comparison.ts";
import { systems } from "../../../../schema/systems/index.ts";
import { analyseSimulatedRun, shortRun } from "../../../support/results/analysed-run.ts";
import { type SimulatedOperation, simulate } from "../../../support/results/operation-results.ts";
import { runRecord } from "../../../support/results/run-records.ts";

const replication = { deadlineMs: 1_000, delayMs: () => 5 };
const withoutFaults = { ...shortRun, killAtMs: null, replication };

/** Returns the nearest-rank quantile by sorting. It serves as the reference implementation. */
function exactQuantile(values: readonly number[], quantile: number): number {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[Math.max(1, Math.ceil(values.length * quantile)) - 1] ?? Number.NaN;
}

const isWrite = ({ operation, phase }: SimulatedOperation): boolean => operation === "put" && phase === "measure";

/** Makes every third write to member 1 fail with HTTP 500 and take 40 ms longer. */
function withFailingMember(operations: SimulatedOperation[]): SimulatedOperation[] {
  let writes = 0;
  return operations.map((operation) => {
    writes += operation.operation === "put" && operation.endpoint === 1 ? 1 : 0;
    return operation.operation === "put" && operation.endpoint === 1 && writes % 3 === 0
      ? { ...operation, outcome: "http_500", completedMs: operation.completedMs + 40 }
      : operation;
  });
}

describe("write metrics", () => {
  test("include the rate, success ratio and latency for the network and for each member", async () => {
    const { summary } = await analyseSimulatedRun({ ...withoutFaults, editOperations: withFailingMember });
    const allWrites = withFailingMember(simulate(withoutFaults)).filter(isWrite);
    const expectMetricsOf = (ordinal: number | undefined): void => {
      const memberWrites = ordinal === undefined ? allWrites : allWrites.filter(({ endpoint }) => endpoint === ordinal);
      const succeeded = memberWrites.filter(({ outcome }) => outcome === "ok").length;
      const prefix = ordinal === undefined ? "writes" : `writes.${ordinal}`;
      expect(memberWrites.length).toBeGreaterThan(20);
      expect(summary.metrics[`${prefix}.rate`]).toBeCloseTo(succeeded / 10, 9);
      expect(summary.metrics[`${prefix}.success_ratio`]).toBeCloseTo(succeeded / memberWrites.length, 9);
      for (const [name, quantile] of Object.entries({ p50: 0.5, p90: 0.9, p95: 0.95, p99: 0.99, p999: 0.999 })) {
        const trueMs = exactQuantile(
          memberWrites.map(({ outcome, completedMs, intendedMs }) =>
            outcome === "ok" ? completedMs - intendedMs : Number.POSITIVE_INFINITY,
          ),
          quantile,
        );
        const actualMs = summary.metrics[`${prefix}.latency.${name}`] ?? Number.POSITIVE_INFINITY;
        expect(actualMs === trueMs || Math.abs(actualMs - trueMs) <= 0.002).toBe(true);
      }
    };
    [undefined, 0, 1, 2].forEach(expectMetricsOf);
    expect(summary.metrics["writes.1.success_ratio"]).toBeLessThan(0.7);
    expect(summary.metrics["writes.0.success_ratio"]).toBe(1);
    const rates = [0, 1, 2].map((ordinal) => summary.metrics[`writes.${ordinal}.rate`] ?? Number.NaN);
    expect(summary.metrics["writes.balance"]).toBeCloseTo(Math.min(...rates) / Math.max(...rates), 9);
    expect(summary.nodes?.map(({ writes }) => writes?.rate)).toEqual(rates);
  });

  test("count a write toward the rate if it completes in the measure phase, like any other operation", async () => {
    const { metrics } = (await analyseSimulatedRun({ ...withoutFaults, serviceMs: () => 3_000 })).summary;
    expect(metrics["put.rate"]).toBeGreaterThan(0);
    expect(metrics["writes.rate"]).toBe(metrics["put.rate"]);
    const served = simulate({ ...withoutFaults, serviceMs: () => 3_000 }).filter(
      ({ operation, endpoint, completedMs }) =>
        operation === "put" && endpoint === 0 && completedMs >= 2_000 && completedMs < 12_000,
    );
    expect(metrics["writes.0.rate"]).toBeCloseTo(served.length / 10, 9);
  });

  test("count a write as persisted only if it succeeded and is visible on the member that acknowledged it", async () => {
    const lost = (write: number, member: number): number =>
      member === 2 && write % 4 === 0 ? Number.POSITIVE_INFINITY : 5;
    const { summary } = await analyseSimulatedRun({
      ...withoutFaults,
      editOperations: withFailingMember,
      replication: { deadlineMs: 1_000, delayMs: lost },
      objectives: [{ metric: "writes.persisted_ratio", min: 0.999 }],
    });
    const sent = withFailingMember(simulate(withoutFaults)).filter(isWrite);
    const refused = sent.filter(({ outcome }) => outcome !== "ok").length;
    const { persisted_ratio: ofAcknowledged = Number.NaN, ...metrics } = summary.metrics;
    const persisted = ofAcknowledged * (sent.length - refused);
    expect(persisted).toBeLessThan(sent.length - refused);
    expect(metrics["writes.persisted_ratio"]).toBeCloseTo(persisted / sent.length, 9);
    expect(metrics["writes.0.persisted_ratio"]).toBe(1);
    expect(metrics["writes.1.persisted_ratio"]).toBe(metrics["writes.1.success_ratio"]);
    expect(metrics["writes.2.persisted_ratio"]).toBeLessThan(metrics["writes.2.success_ratio"] ?? 0);
    expect(summary.objectives.map(({ met }) => met)).toEqual([false]);
  });

  test("report a balance of 0, a rate of 0 and no latency if a member serves no writes", async () => {
    const bypassMember2 = (operations: SimulatedOperation[]): SimulatedOperation[] =>
      operations.map((operation) => ({ ...operation, endpoint: operation.endpoint === 2 ? 0 : operation.endpoint }));
    const { summary } = await analyseSimulatedRun({ ...withoutFaults, editOperations: bypassMember2 });
    expect(summary.metrics["writes.balance"]).toBe(0);
    expect(summary.metrics["writes.2.rate"]).toBe(0);
    expect(summary.metrics).not.toHaveProperty("writes.2.latency.p50");
    expect(summary.nodes?.[2]?.writes).toEqual({ count: 0, rate: 0, success_ratio: null, latency_ms: null });
  });

  test("are reported only if replication is observed", async () => {
    const { summary } = await analyseSimulatedRun({ killAtMs: null });
    expect(Object.keys(summary.metrics).filter((name) => name.startsWith("writes."))).toEqual([]);
  });

  test("can be used in objectives", async () => {
    const objectives = [
      { metric: "writes.balance", min: 0.5 },
      { metric: "writes.1.success_ratio", min: 0.99 },
      { metric: "writes.latency.p50", max: "1s" },
    ];
    const { summary } = await analyseSimulatedRun({ ...withoutFaults, objectives, editOperations: withFailingMember });
    expect(summary.objectives.map(({ met }) => met)).toEqual([true, false, true]);
    expect(summary.reasons).toEqual([]);
  });

  test.each([
    ["writes.rate", "rate"],
    ["writes.0.latency.p999", "duration"],
    ["writes.12.success_ratio", "ratio"],
    ["writes.balance", "ratio"],
    ["writes.0.balance", undefined],
    ["writes.latency", undefined],
    ["writes.x.rate", undefined],
  ])("parse %s as a metric of kind %s", (metric, kind) => {
    expect(parseMetric(metric, systems.kv)?.kind).toBe(kind);
  });
});

describe("write metrics in a comparison", () => {
  const closed: Partial<RunRecord> = { conditions: {}, operations: { put: 1_000, writes: 1_000 } };
  const runs = (prefix: string, balance: number): RunRecord[] =>
    Array.from({ length: 8 }, (_, index) =>
      runRecord(`${prefix}${index}`, { "writes.balance": balance + index / 1000, "writes.0.rate": 10 }, closed),
    );

  test("a lower write balance is a regression, and per-member metrics are displayed but not judged", () => {
    const worse = compareRuns({ runs: runs("a", 0.97) }, { runs: runs("b", 0.8) }, { resamples: 500 });
    expect(worse.outcome).toBe("regression");
    expect(worse.metrics.find(({ metric }) => metric === "writes.0.rate")?.finding).toBe("shown");
    const same = compareRuns({ runs: runs("a", 0.97) }, { runs: runs("b", 0.97) }, { resamples: 500 });
    expect(same.outcome).toBe("pass");
    expect(displayOnlyReason("writes.3.latency.p50", [])).toMatch(/covers one member/);
  });
});
