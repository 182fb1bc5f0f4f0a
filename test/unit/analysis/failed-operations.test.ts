import fc from "fast-check";
import { describe, expect, test } from "vitest";
import { renderSummary } from "../../../analysis/report/terminal.ts";
import { analyseSimulatedRun, shortRun } from "../../support/results/analysed-run.ts";
import type { SimulatedOperation } from "../../support/results/operation-results.ts";

type Edit = (operations: SimulatedOperation[]) => SimulatedOperation[];

/** Makes `percent` of every 100 operations with this name fail `afterMs` after they were sent. */
const failing =
  (name: string, percent: number, outcome = "http_400", afterMs = 1): Edit =>
  (operations) => {
    let count = 0;
    return operations.map((operation) => {
      if (operation.operation !== name) return operation;
      count += 1;
      return count % 100 < percent ? { ...operation, outcome, completedMs: operation.sentMs + afterMs } : operation;
    });
  };

const withoutFaults = { ...shortRun, killAtMs: null };

describe("a latency objective in a run with failed operations", () => {
  test.each([
    ["the network has no leader", "no_leader"],
    ["pools are full", "pool_full"],
    ["requests are rejected", "http_400"],
  ])("is missed when %s, even though the errors return quickly", async (_, outcome) => {
    const { summary } = await analyseSimulatedRun({
      ...withoutFaults,
      replication: { deadlineMs: 1_000, delayMs: () => 5 },
      objectives: [
        { metric: "put.latency.p50", max: "2s" },
        { metric: "writes.latency.p50", max: "2s" },
        { metric: "get.latency.p50", max: "2s" },
      ],
      editOperations: failing("put", 100, outcome),
    });
    expect(summary.verdict).toBe("fail");
    expect(summary.objectives.slice(0, 3).map(({ met, value }) => [met, value === null])).toEqual([
      [false, true],
      [false, true],
      [true, false],
    ]);
    expect(summary.objectives[0]?.reason).toBe("100 % of put failed, and p50 allows 50 %");
    expect(summary.objectives[1]?.reason).toBe("100 % of writes failed, and p50 allows 50 %");
  });

  test("is missed if more operations fail than the percentile leaves out: 8 % failures meet p90 but miss p95", async () => {
    const objectives = ["p50", "p90", "p95", "max"].map((name) => ({ metric: `put.latency.${name}`, max: "1s" }));
    const { summary } = await analyseSimulatedRun({ ...withoutFaults, objectives, editOperations: failing("put", 8) });
    expect(summary.objectives.map(({ met }) => met)).toEqual([true, true, false, false]);
    expect(summary.objectives[2]?.reason).toMatch(/^8\.?\d* % of put failed, and p95 allows 5 %$/);
    expect(summary.objectives[3]?.reason).toMatch(/^8\.?\d* % of put failed, and max allows none$/);
  });

  test("ranks failed operations as the slowest, even if they failed quickly", async () => {
    const healthy = await analyseSimulatedRun(withoutFaults);
    const degraded = await analyseSimulatedRun({ ...withoutFaults, editOperations: failing("get", 40) });
    const p50 = (run: typeof healthy) => run.summary.metrics["get.latency.p50"] ?? Number.NaN;
    // With 40 % of the reads failed, the median of all reads is the 83rd percentile of the successful reads.
    expect(p50(degraded)).toBeGreaterThan(1.3 * p50(healthy));
  });
});

/** Objectives that a network can meet while most operations fail. */
const lenientObjectives = [
  { metric: "lost_writes", max: 0 },
  { metric: "halt", max: "60s" },
  { metric: "put.rate", max: "1000/s" },
  { metric: "achieved_ratio", min: 0 },
  { metric: "put.latency.p50", max: "60s" },
  { metric: "get.latency.max", min: "0ms" },
] as const;
const successObjectives = fc.record({
  metric: fc.constantFrom("success_ratio", "put.success_ratio", "get.success_ratio"),
  bound: fc.constantFrom("min", "max"),
  value: fc.double({ min: 0, max: 1, noNaN: true }),
});

describe("a run in which most operations fail", () => {
  test("passes only if an objective on a success ratio explicitly allows the failures", async () => {
    const passed = { failing: 0, healthy: 0 };
    await fc.assert(
      fc.asyncProperty(
        fc.constantFrom(0, 20, 45, 55, 80, 100),
        fc.constantFrom(0, 20, 45, 55, 80, 100),
        fc.subarray([...lenientObjectives], { maxLength: 3 }),
        fc.array(successObjectives, { maxLength: 1 }),
        async (putFailurePercent, getFailurePercent, others, onSuccess) => {
          const ratioObjectives = onSuccess.map(({ metric, bound, value }) => ({ metric, [bound]: value }));
          const { summary } = await analyseSimulatedRun({
            ...withoutFaults,
            warmupMs: 500,
            measureMs: 2_000,
            objectives: [...others, ...ratioObjectives],
            editOperations: (operations) =>
              failing("put", putFailurePercent)(failing("get", getFailurePercent)(operations)),
          });
          const counts = Object.values(summary.operations);
          const succeeded = counts.reduce((sum, { count, errors }) => sum + count - errors, 0);
          const mostFailed = succeeded < counts.reduce((sum, { offered }) => sum + offered, 0) / 2;
          const allowsFailures = onSuccess.some(({ bound, value }) => bound === "max" || value < 0.5);
          passed[mostFailed ? "failing" : "healthy"] += summary.verdict === "pass" ? 1 : 0;
          expect(summary.verdict === "pass" && mostFailed && !allowsFailures).toBe(false);
        },
      ),
      { numRuns: 40, seed: 11 },
    );
    expect(passed.healthy).toBeGreaterThan(0);
    expect(passed.failing).toBeGreaterThan(0); // An objective allowed the failures in these runs.
  });

  test("fails the default minimum success ratio of 50 % if the experiment has no objectives", async () => {
    const { summary } = await analyseSimulatedRun({
      ...withoutFaults,
      objectives: [],
      editOperations: failing("put", 100),
    });
    expect(summary.verdict).toBe("fail");
    expect(summary.objectives).toEqual([
      expect.objectContaining({ metric: "put.success_ratio", min: 0.5, met: false, implied: true }),
    ]);
    expect(renderSummary(summary, { color: false, width: 200 })).toMatch(
      /only 0 % of put succeeded; to allow that, add an objective on put\.success_ratio/,
    );
  });
});
