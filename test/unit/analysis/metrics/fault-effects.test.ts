import { describe, expect, test } from "vitest";
import { collectWrites, type TimedWrite } from "../../../../analysis/metrics/failover.ts";
import type { Summary } from "../../../../schema/results/summary.ts";
import { analyseSimulatedRun, fastClock, shortRun } from "../../../support/results/analysed-run.ts";
import { simulate } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

const partition = { at: "3s", for: "4s", kind: "partition", links: { isolate: { role: "leader" } } };
const partitioned: RunOptions = { killAtMs: null, links: { faults: [partition] } };

async function effectOf(options: RunOptions): Promise<NonNullable<Summary["faults"][number]["meanwhile"]>> {
  const { summary } = await analyseSimulatedRun(options);
  const effect = summary.faults[0]?.meanwhile;
  if (effect == null) throw new Error("the fault did not end");
  return effect;
}

describe("the measured impact of a fault", () => {
  test("counts the operations scheduled during the fault and how many of them failed", async () => {
    const outage: RunOptions = { ...partitioned, outage: { fromMs: 3_100, forMs: 1_000, manner: "refused" } };
    const failed = simulate({ ...shortRun, ...outage }).filter(({ outcome }) => outcome !== "ok").length;
    expect(failed).toBeGreaterThan(10);
    const effect = await effectOf(outage);
    expect(effect).toMatchObject({ failed, recovery: { state: "none" } });
    expect(effect.operations).toBeCloseTo(400, -1);
    expect(effect.lasted_ms).toBeCloseTo(4_003, 0);
  });

  test.each([1_000, 60_000])(
    "reports the longest period without a success as the gap (outage of %d ms)",
    async (forMs) => {
      const outage: RunOptions = {
        ...partitioned,
        operations: { put: 1 },
        outage: { fromMs: 3_100, forMs, manner: "refused" },
      };
      const operations = simulate({ ...shortRun, ...outage });
      const succeeded = operations.filter(({ outcome }) => outcome === "ok").map(({ completedMs }) => completedMs);
      const times = [...succeeded, Math.max(...operations.map(({ completedMs }) => completedMs))].sort((a, b) => a - b);
      const longest = Math.max(...times.slice(1).map((atMs, index) => atMs - (times[index] ?? atMs)));
      const { summary } = await analyseSimulatedRun(outage);
      expect(summary.faults[0]?.meanwhile?.gap_ms).toBeCloseTo(longest, 0);
      expect(summary.metrics.gap).toBeCloseTo(longest, 0);
    },
  );

  test("counts a write outage as a gap even if reads succeed", async () => {
    const { data, completeRun } = await analyseSimulatedRun({
      ...partitioned,
      outage: { fromMs: 3_100, forMs: 3_000, manner: "refused" },
    });
    const reads = collectWrites(data.workers, ["get"]);
    const during = ({ intendedMs }: TimedWrite) =>
      Math.abs(intendedMs - (completeRun?.measureFromMs ?? 0) - 4_600) < 1_400;
    expect([...reads].filter(during).every(({ ok }) => ok)).toBe(true);
    expect(completeRun?.metrics.gap).toBeGreaterThan(2_900);
    expect(completeRun?.metrics.gap).toBeLessThan(3_300);
  });

  test("does not depend on other faults, whether or not they overlap", async () => {
    const outage = { fromMs: 3_100, forMs: 1_000, manner: "refused" } as const;
    const killAtMs = [1_000, 3_000, 3_500, 6_700];
    const { summary } = await analyseSimulatedRun({ outage, killAtMs });
    for (const [position, atMs] of killAtMs.entries()) {
      const { operations, failed, gap_ms } = await effectOf({ outage, killAtMs: atMs });
      expect(summary.faults[position]?.meanwhile).toMatchObject({ operations, failed, gap_ms });
    }
    expect(new Set(summary.faults.map(({ meanwhile }) => meanwhile?.failed)).size).toBe(3);
  });

  test("measures the recovery time from the end of the fault until writes succeed again", async () => {
    const { recovery } = await effectOf({ ...partitioned, outage: { fromMs: 3_100, forMs: 4_900, manner: "refused" } });
    expect(recovery.state).toBe("recovered");
    // The fault ends 7,007 ms into the measure phase and service resumes at 8,000 ms. Writes are about 40 ms apart.
    expect(recovery.ms).toBeGreaterThanOrEqual(990);
    expect(recovery.ms).toBeLessThan(1_400);
  });

  test("includes the replication times of only those writes that were acknowledged during the fault", async () => {
    const slowFrom = 5_004; // This time is counted from the start of the warm-up.
    const delayMs = (_write: number, member: number, { completedMs }: { readonly completedMs: number }): number =>
      member === 2 && completedMs > slowFrom && completedMs < slowFrom + 4_003 ? 700 : 20;
    const { replication_ms } = await effectOf({
      ...partitioned,
      replication: { deadlineMs: 5_000, delayMs },
      editWorker: fastClock,
    });
    expect(replication_ms).toMatchObject({ p50: 700, max: 700 });
  });

  test("lasts until the killed pod is ready again, and is null if the pod never becomes ready", async () => {
    expect(await effectOf({})).toMatchObject({ lasted_ms: 3_200 });
    const { summary } = await analyseSimulatedRun({
      editConductor: (conductor) => ({
        ...conductor,
        faults: conductor.faults.map((fault) => ({
          ...fault,
          members: fault.members.map((member) => ({ ...member, readyAtMs: null })),
        })),
      }),
    });
    expect(summary.faults[0]?.meanwhile).toBeNull();
  });
});
