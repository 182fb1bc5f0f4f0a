import { expect, test } from "vitest";
import type { CompleteRun } from "../../../../analysis/measured-run.ts";
import { memberGrid } from "../../../../analysis/metrics/members.ts";
import { analyseRun } from "../../../../analysis/summary.ts";
import { shortRun, temporaryFolder } from "../../../support/results/analysed-run.ts";
import type { SimulatedOperation } from "../../../support/results/operation-results.ts";
import { makeRunFolder, type RunOptions } from "../../../support/results/results.ts";

async function createRun(options: RunOptions = {}): Promise<{ run: CompleteRun; operations: SimulatedOperation[] }> {
  const folder = await temporaryFolder();
  const operations = await makeRunFolder(folder, { ...shortRun, ...options });
  const { completeRun } = await analyseRun(folder);
  if (completeRun === null) {
    throw new Error("the generated run is incomplete");
  }
  return { run: completeRun, operations };
}

/** Returns the nearest-rank quantile by sorting. */
function exactQuantile(values: readonly number[], share: number): number | null {
  return [...values].sort((a, b) => a - b)[Math.ceil(values.length * share) - 1] ?? null;
}

const latencies = (operations: readonly SimulatedOperation[]): number[] =>
  operations.map(
    (operation) => (Math.round(operation.completedMs * 1000) - Math.round(operation.intendedMs * 1000)) / 1000,
  );

test("the grid of members and seconds counts every operation in exactly one cell, and has exact latency percentiles", async () => {
  const { run, operations } = await createRun({ outage: { fromMs: 4_000, forMs: 900, manner: "refused" } });
  const grid = memberGrid(run);
  expect(grid).toMatchObject({ fromMs: -2_000, widthMs: 1_000 });
  expect(grid.rows.map(({ pod }) => pod)).toEqual(["kv-0", "kv-1", "kv-2"]);
  for (const row of grid.rows) {
    const memberOperations = operations.filter(({ endpoint }) => endpoint === row.ordinal);
    expect(row.count).toBe(memberOperations.length);
    expect(row.failed).toBe(memberOperations.filter(({ outcome }) => outcome !== "ok").length);
    expect(row.p99Ms).toBeCloseTo(exactQuantile(latencies(memberOperations), 0.99) ?? -1, 3);
    expect(row.p50Ms).toBeCloseTo(exactQuantile(latencies(memberOperations), 0.5) ?? -1, 3);
    for (const [second, cell] of row.cells.entries()) {
      const within = memberOperations.filter(
        ({ completedMs }) => Math.floor(Math.round(completedMs * 1000) / 1e6) === second,
      );
      expect(cell.count).toBe(within.length);
      expect(cell.failed).toBe(within.filter(({ outcome }) => outcome !== "ok").length);
      if (cell.p99Ms !== null) {
        expect(cell.p99Ms).toBeCloseTo(exactQuantile(latencies(within), 0.99) ?? -1, 3);
      }
    }
  }
  expect(grid.rows.some(({ failed }) => failed > 0)).toBe(true);
});

test("the member grid uses wider time buckets for a long run and still counts every operation", async () => {
  const { run, operations } = await createRun({ measureMs: 200_000, ratePerSecond: 20, killAtMs: null });
  const grid = memberGrid(run, 50);
  expect(grid.columns).toBeLessThanOrEqual(50);
  expect(grid.widthMs).toBe(5_000);
  const counted = grid.rows.flatMap(({ cells }) => cells).reduce((sum, { count }) => sum + count, 0);
  expect(counted).toBe(operations.length);
});

test("the member grid has a separate row for operations that no member answered", async () => {
  const { run } = await createRun({
    editOperations: (all) =>
      all.map((operation, index) => (index === 500 ? { ...operation, endpoint: -1, outcome: "timeout" } : operation)),
  });
  expect(memberGrid(run).rows[0]).toMatchObject({ pod: "no member", count: 1, failed: 1 });
});

test("a container that is not ready when the run ends, but only for some seconds, makes the run invalid", async () => {
  const folder = await temporaryFolder();
  const editConductor: RunOptions["editConductor"] = (conductor) => {
    const [container] = conductor.members?.pods.find(({ pod }) => pod === "kv-2")?.containers ?? [];
    Object.assign(container ?? {}, { unreadySinceMs: (conductor.startAtMs ?? 0) + 3_000 });
    return conductor;
  };
  await makeRunFolder(folder, { ...shortRun, editConductor });
  const { summary } = await analyseRun(folder);
  expect(summary.reasons).toMatchObject([
    { text: expect.stringMatching(/^Container kv of kv-2 was not ready for 6.3 s/) },
  ]);
});
