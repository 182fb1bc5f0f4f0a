import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  disturbanceThreshold,
  type Failover,
  failoverOf,
  indexPendingWrites,
  measureFailovers,
  type TimedWrite,
} from "../../../../analysis/metrics/failover.ts";
import { haltsOfWrites, longestHalt } from "../../../../analysis/metrics/longest-halt.ts";
import { failoverOperations, failoverRequirements } from "../../../../schema/objectives/sample-requirements.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import { simulate, startAtMs } from "../../../support/results/operation-results.ts";
import type { RunOptions } from "../../../support/results/results.ts";

const noLimit = Number.POSITIVE_INFINITY;

/** Returns one write every `gapMs` for `forMs`, each with a latency of about 4 ms and transformed by `change`. */
function steadyWrites(
  gapMs: number,
  forMs: number,
  change: (write: TimedWrite) => TimedWrite = (write) => write,
): TimedWrite[] {
  const random = uniformRandom(3);
  return Array.from({ length: Math.floor(forMs / gapMs) }, (_, index) => {
    const intendedMs = index * gapMs;
    return change({ intendedMs, completedMs: intendedMs + logNormal(random, 4, 0.4), ok: true });
  });
}

const refusedBetween =
  (fromMs: number, toMs: number) =>
  (write: TimedWrite): TimedWrite =>
    write.completedMs > fromMs && write.intendedMs < toMs ? { ...write, ok: false } : write;
const heldBetween =
  (fromMs: number, toMs: number) =>
  (write: TimedWrite): TimedWrite =>
    write.completedMs > fromMs && write.intendedMs < toMs
      ? { ...write, completedMs: toMs + write.completedMs - write.intendedMs }
      : write;

describe("failover of one fault", () => {
  const failoverAt = (writes: TimedWrite[], actedAtMs: number, nextMs = noLimit): Failover =>
    failoverOf(writes, actedAtMs, nextMs, disturbanceThreshold(writes, 0, actedAtMs) ?? Number.NaN);

  test.each([
    ["refused", refusedBetween],
    ["held", heldBetween],
  ])("equals the length of a known outage, to within one write interval (%s writes)", (_, outage) => {
    fc.assert(
      fc.property(fc.integer({ min: 2, max: 60 }), fc.integer({ min: 250, max: 6_000 }), (gapMs, outageMs) => {
        const failover = failoverAt(steadyWrites(gapMs, 20_000, outage(8_000, 8_000 + outageMs)), 8_000);
        expect(failover.state).toBe("recovered");
        expect(failover.failoverMs).toBeGreaterThanOrEqual(outageMs);
        // The first write after the outage starts within one interval and has the usual latency.
        expect(failover.failoverMs).toBeLessThanOrEqual(outageMs + gapMs + 25);
      }),
    );
  });

  test("ends when new writes succeed, even if earlier writes still hang in the client", () => {
    const hung = (write: TimedWrite): TimedWrite =>
      write.completedMs > 8_000 && write.intendedMs < 8_900
        ? { ...write, completedMs: write.intendedMs + 5_000, ok: false }
        : write;
    const failover = failoverAt(steadyWrites(30, 20_000, hung), 8_000);
    expect(failover.failoverMs).toBeGreaterThanOrEqual(900);
    expect(failover.failoverMs).toBeLessThanOrEqual(955);
    expect(failover.failed).toBe(30); // One write fails every 30 ms from 8,010 to 8,880 ms.
  });

  test("is not ended by a successful write that was scheduled at the same instant as the last failed write", () => {
    const writeAt = (intendedMs: number, ok: boolean): TimedWrite => ({ intendedMs, completedMs: intendedMs + 4, ok });
    expect(
      failoverOf([writeAt(8_000, false), writeAt(8_000, true), writeAt(8_050, true)], 7_990, noLimit, 100).failoverMs,
    ).toBe(64);
  });

  test("is measured from the fault injection even if the outage starts later", () => {
    const failover = failoverAt(steadyWrites(20, 20_000, refusedBetween(10_000, 10_500)), 8_000);
    expect(failover.failoverMs).toBeGreaterThanOrEqual(2_500);
    expect(failover.failoverMs).toBeLessThanOrEqual(2_545);
  });

  test("is not reported for a single late write while other writes succeed", () => {
    const late = (write: TimedWrite): TimedWrite =>
      write.intendedMs === 12_600 ? { ...write, completedMs: 12_992 } : write;
    expect(failoverAt(steadyWrites(100, 20_000, late), 8_000)).toMatchObject({
      state: "none",
      failoverMs: null,
      delayed: 1,
    });
  });

  test("is only the length of a brief stall, not the time since the fault, if writes were normal for seconds in between", () => {
    const failover = failoverAt(steadyWrites(20, 20_000, heldBetween(12_600, 12_990)), 8_000);
    expect(failover).toMatchObject({ state: "recovered", failed: 0 });
    expect(failover.failoverMs).toBeCloseTo(400, -2);
    expect(failoverAt(steadyWrites(20, 20_000, heldBetween(10_000, 12_000)), 8_000).failoverMs).toBeCloseTo(4_000, -2);
  });

  test("is taken from the longest disturbance if short latency spikes precede and follow it", () => {
    const latencySpike = (atMs: number) => (write: TimedWrite) =>
      Math.abs(write.intendedMs - atMs) < 15 ? { ...write, completedMs: write.intendedMs + 200 } : write;
    const outage = refusedBetween(9_900, 10_900);
    const writes = steadyWrites(20, 20_000, (write) => latencySpike(12_700)(outage(latencySpike(7_990)(write))));
    const failover = failoverAt(writes, 8_000);
    expect(failover.failoverMs).toBeGreaterThanOrEqual(2_900);
    expect(failover.failoverMs).toBeLessThanOrEqual(2_945);
  });

  test("is measured on the period with failed writes, even if a longer period with only slow writes follows", () => {
    const outage = refusedBetween(8_000, 8_050);
    const failover = failoverAt(
      steadyWrites(10, 20_000, (write) => heldBetween(10_900, 11_900)(outage(write))),
      8_000,
    );
    expect(failover).toMatchObject({ state: "recovered", failed: 5, delayed: 0 });
    expect(failover.failoverMs).toBeLessThanOrEqual(50 + 10 + 25);
  });

  test("has the state not-recovered if writes fail briefly and later hang until the end of the run", () => {
    const outage = refusedBetween(8_000, 8_050);
    const writes = steadyWrites(10, 20_000, (write) => heldBetween(10_900, 60_000)(outage(write)));
    expect(failoverAt(writes, 8_000)).toMatchObject({ state: "not-recovered" });
  });

  test("is not reported if no write was disturbed, or only before the fault or long after it", () => {
    for (const writes of [
      steadyWrites(20, 20_000),
      steadyWrites(20, 20_000, refusedBetween(5_000, 5_500)),
      steadyWrites(20, 20_000, refusedBetween(8_000 + failoverRequirements.onsetMs + 100, 15_000)),
    ]) {
      expect(failoverAt(writes, 8_000)).toMatchObject({ state: "none", failoverMs: null, failed: 0, delayed: 0 });
    }
  });

  test("has the state not-recovered if writes keep failing until the end of the run", () => {
    expect(failoverAt(steadyWrites(20, 20_000, refusedBetween(8_000, noLimit)), 8_000)).toMatchObject({
      state: "not-recovered",
      failoverMs: null,
    });
  });

  test("counts a write that has hung since long before the fault, and is computed without scanning all writes of the run", () => {
    const hung = (write: TimedWrite): TimedWrite =>
      write.intendedMs === 1_000 ? { ...write, completedMs: 8_500 } : write;
    const writes = [...indexPendingWrites(steadyWrites(20, 60_000, hung))(8_000)];
    const unread = writes.values();
    expect(failoverOf(unread, 8_000, noLimit, 100)).toMatchObject({ state: "recovered", delayed: 1 });
    expect(writes[0]?.intendedMs).toBe(500);
    expect(unread.next().value?.intendedMs).toBe(8_000 + failoverRequirements.onsetMs + 20);
  });

  test("excludes an outage that starts after the next fault", () => {
    const writes = steadyWrites(20, 20_000, refusedBetween(9_000, 9_700));
    expect(failoverAt(writes, 8_000, 8_990).state).toBe("none");
    expect(failoverAt(writes, 8_990).failoverMs).toBeGreaterThanOrEqual(710);
  });
});

describe("the latency above which a write counts as disturbed by a fault", () => {
  const constant = (ms: number, count = 100): TimedWrite[] =>
    Array.from({ length: count }, (_, index) => ({ intendedMs: index * 10, completedMs: index * 10 + ms, ok: true }));

  test("is twice the p99 latency but at least a fixed minimum, and is not raised by a single very slow write", () => {
    expect(disturbanceThreshold(constant(3), 0, noLimit)).toBe(failoverRequirements.shortestMs);
    expect(disturbanceThreshold(constant(80), 0, noLimit)).toBe(160);
    const spiky = [...constant(12), { intendedMs: 2_000, completedMs: 2_900, ok: true }];
    expect(disturbanceThreshold(spiky, 0, noLimit)).toBe(120);
  });

  test("is unknown with too few writes before the fault", () => {
    expect(disturbanceThreshold(constant(3, failoverRequirements.writesBefore - 1), 0, noLimit)).toBeUndefined();
    expect(disturbanceThreshold(constant(3), 0, 50)).toBeUndefined();
  });
});

test("slow writes at the start of a run do not hide a later outage", () => {
  const writes = steadyWrites(30, 20_000, (write) => {
    const slow = write.intendedMs < 3_500 ? { ...write, completedMs: write.completedMs + 900 } : write;
    return heldBetween(15_000, 16_600)(slow);
  });
  const fault = { actedAtMs: 15_000 } as FaultEvidence;
  const sent = writes.map((write) => ({ ...write, endpoint: 0, attempts: 1 }));
  expect(measureFailovers(sent, [fault], 0, [])).toMatchObject([{ state: "recovered", thresholdMs: 100 }]);
});

test("a halt that starts long after a fault was injected is attributed to the fault if the fault is still active", () => {
  const writes = steadyWrites(30, 40_000, heldBetween(16_000, 25_000)).map((write) => ({
    ...write,
    endpoint: 0,
    attempts: 1,
  }));
  const faultUntil = (healedAtMs: number) => [
    { actedAtMs: 8_000, healedAtMs, links: [], members: [] } as unknown as FaultEvidence,
  ];
  const [during] = measureFailovers(writes, faultUntil(25_000), 0, [], longestHalt(haltsOfWrites(writes)));
  expect(during?.failoverMs).toBeCloseTo(17_000, -3);
  expect(measureFailovers(writes, faultUntil(10_000), 0, [], longestHalt(haltsOfWrites(writes)))).toMatchObject([
    { state: "none" },
  ]);
});

test("failover is measured on writes, or on all operations if the workload has no writes", () => {
  expect(failoverOperations(["get", "put", "delete"], ["put", "delete", "merge"])).toEqual(["put", "delete"]);
  expect(failoverOperations(["get", "get_local"], ["put", "delete"])).toEqual(["get", "get_local"]);
});

describe("failover in a run folder", () => {
  const outages = (["held", "refused", "hung"] as const).flatMap((manner) =>
    [400, 900, 2_500].map((forMs) => ({ manner, forMs })),
  );

  test.each(outages)(
    "equals the length of a $forMs ms outage in which writes are $manner, to within the time between two writes",
    async ({ manner, forMs }) => {
      const options: RunOptions = { outage: { fromMs: 4_002, forMs, manner }, timeoutMs: 1_000 };
      const { summary } = await analyseSimulatedRun(options);
      const writes = simulate({
        ratePerSecond: 100,
        operations: { put: 1, get: 3 },
        warmupMs: 2_000,
        measureMs: 10_000,
      })
        .filter((operation) => operation.operation === "put")
        .map((operation) => operation.intendedMs);
      const endMs = 2_000 + 4_002 + forMs;
      const gapMs = (writes.find((intendedMs) => intendedMs >= endMs) ?? Number.NaN) - endMs;
      const [fault] = summary.faults;
      expect(fault?.failover_ms).toBeGreaterThanOrEqual(forMs);
      expect(fault?.failover_ms).toBeLessThanOrEqual(forMs + gapMs + 25);
      expect(summary.metrics.failover).toBe(fault?.failover_ms);
      expect((fault?.actedAtMs ?? 0) - startAtMs).toBe(6_002);
    },
  );

  test("is reported as a metric of 0 if the fault disturbed no writes", async () => {
    const { summary } = await analyseSimulatedRun();
    expect(summary.faults[0]).toMatchObject({ failover_ms: null, failover: { state: "none" } });
    expect(summary.metrics.failover).toBe(0);
  });

  test("has no value and misses its objective if the service never recovers", async () => {
    const { summary } = await analyseSimulatedRun({
      outage: { fromMs: 4_002, forMs: 20_000, manner: "refused" },
      objectives: [{ metric: "failover", max: "5s" }],
    });
    expect(summary.metrics.failover).toBeUndefined();
    expect(summary.verdict).toBe("fail");
    expect(summary.objectives[0]).toMatchObject({ met: false, value: null });
    expect(summary.objectives[0]?.reason).toContain("still failing or slow");
  });
});
