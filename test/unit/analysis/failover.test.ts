import fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  disturbanceThreshold,
  type Failover,
  failoverOf,
  indexPendingWrites,
  measureFailovers,
  type TimedWrite,
} from "../../../analysis/metrics/failover.ts";
import { longestHalt } from "../../../analysis/metrics/longest-halt.ts";
import { failoverOperations, failoverRequirements } from "../../../schema/objectives/sample-requirements.ts";
import type { FaultEvidence } from "../../../schema/run/spec.ts";
import { logNormal, uniformRandom } from "../../support/random.ts";
import { simulate, startAtMs } from "../../support/results/operation-results.ts";
import type { RunOptions } from "../../support/results/results.ts";
import { analysed } from "./run.ts";

const none = Number.POSITIVE_INFINITY;

/** A write every `gapMs` for `forMs`, each answered after 4 ms or so, changed by `change`. */
function steady(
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
  const of = (writes: TimedWrite[], actedAtMs: number, nextMs = none): Failover =>
    failoverOf(writes, actedAtMs, nextMs, disturbanceThreshold(writes, 0, actedAtMs) ?? Number.NaN);

  test.each([
    ["refused", refusedBetween],
    ["held", heldBetween],
  ])("is the length of a known outage within one gap between writes (%s)", (_, outage) => {
    fc.assert(
      fc.property(fc.integer({ min: 2, max: 60 }), fc.integer({ min: 250, max: 6_000 }), (gapMs, outageMs) => {
        const found = of(steady(gapMs, 20_000, outage(8_000, 8_000 + outageMs)), 8_000);
        expect(found.state).toBe("recovered");
        expect(found.failoverMs).toBeGreaterThanOrEqual(outageMs);
        // The first write after it begins within a gap, and takes its usual time.
        expect(found.failoverMs).toBeLessThanOrEqual(outageMs + gapMs + 25);
      }),
    );
  });

  test("does not wait for writes that hang in their client long after new ones are served", () => {
    const hung = (write: TimedWrite): TimedWrite =>
      write.completedMs > 8_000 && write.intendedMs < 8_900
        ? { ...write, completedMs: write.intendedMs + 5_000, ok: false }
        : write;
    const found = of(steady(30, 20_000, hung), 8_000);
    expect(found.failoverMs).toBeGreaterThanOrEqual(900);
    expect(found.failoverMs).toBeLessThanOrEqual(955);
    expect(found.failed).toBe(30); // every 30 ms from 8,010 to 8,880
  });

  test("does not end with a write that was due at the same moment as the last disturbed one", () => {
    const at = (intendedMs: number, ok: boolean): TimedWrite => ({ intendedMs, completedMs: intendedMs + 4, ok });
    expect(failoverOf([at(8_000, false), at(8_000, true), at(8_050, true)], 7_990, none, 100).failoverMs).toBe(64);
  });

  test("counts from the act even when the outage sets in later", () => {
    const found = of(steady(20, 20_000, refusedBetween(10_000, 10_500)), 8_000);
    expect(found.failoverMs).toBeGreaterThanOrEqual(2_500);
    expect(found.failoverMs).toBeLessThanOrEqual(2_545);
  });

  test("is none for one late write while others are served", () => {
    const late = (write: TimedWrite): TimedWrite =>
      write.intendedMs === 12_600 ? { ...write, completedMs: 12_992 } : write;
    expect(of(steady(100, 20_000, late), 8_000)).toMatchObject({ state: "none", failoverMs: null, delayed: 1 });
  });

  test("is the length of a brief pause that follows seconds of normal service, not the time since the fault", () => {
    const found = of(steady(20, 20_000, heldBetween(12_600, 12_990)), 8_000);
    expect(found).toMatchObject({ state: "recovered", failed: 0 });
    expect(found.failoverMs).toBeCloseTo(400, -2);
    expect(of(steady(20, 20_000, heldBetween(10_000, 12_000)), 8_000).failoverMs).toBeCloseTo(4_000, -2);
  });

  test("is the longest stretch when a hiccup comes before it or after it", () => {
    const hiccup = (atMs: number) => (write: TimedWrite) =>
      Math.abs(write.intendedMs - atMs) < 15 ? { ...write, completedMs: write.intendedMs + 200 } : write;
    const outage = refusedBetween(9_900, 10_900);
    const writes = steady(20, 20_000, (write) => hiccup(12_700)(outage(hiccup(7_990)(write))));
    const found = of(writes, 8_000);
    expect(found.failoverMs).toBeGreaterThanOrEqual(2_900);
    expect(found.failoverMs).toBeLessThanOrEqual(2_945);
  });

  test("is the stretch with the failed writes when a longer one follows in which they are only late", () => {
    const outage = refusedBetween(8_000, 8_050);
    const found = of(
      steady(10, 20_000, (write) => heldBetween(10_900, 11_900)(outage(write))),
      8_000,
    );
    expect(found).toMatchObject({ state: "recovered", failed: 5, delayed: 0 });
    expect(found.failoverMs).toBeLessThanOrEqual(50 + 10 + 25);
  });

  test("is not recovered when writes failed for a moment, and later hang to the end", () => {
    const outage = refusedBetween(8_000, 8_050);
    const writes = steady(10, 20_000, (write) => heldBetween(10_900, 60_000)(outage(write)));
    expect(of(writes, 8_000)).toMatchObject({ state: "not-recovered" });
  });

  test("is none when no write was disturbed, and when the trouble came before or long after", () => {
    for (const writes of [
      steady(20, 20_000),
      steady(20, 20_000, refusedBetween(5_000, 5_500)),
      steady(20, 20_000, refusedBetween(8_000 + failoverRequirements.onsetMs + 100, 15_000)),
    ]) {
      expect(of(writes, 8_000)).toMatchObject({ state: "none", failoverMs: null, failed: 0, delayed: 0 });
    }
  });

  test("is not recovered when writes stay disturbed to the end", () => {
    expect(of(steady(20, 20_000, refusedBetween(8_000, none)), 8_000)).toMatchObject({
      state: "not-recovered",
      failoverMs: null,
    });
  });

  test("counts a write that was due long before the act and hung, and reads no further than it has to", () => {
    const hung = (write: TimedWrite): TimedWrite =>
      write.intendedMs === 1_000 ? { ...write, completedMs: 8_500 } : write;
    const writes = [...indexPendingWrites(steady(20, 60_000, hung))(8_000)];
    const unread = writes.values();
    expect(failoverOf(unread, 8_000, none, 100)).toMatchObject({ state: "recovered", delayed: 1 });
    expect(writes[0]?.intendedMs).toBe(500);
    expect(unread.next().value?.intendedMs).toBe(8_000 + failoverRequirements.onsetMs + 20);
  });

  test("leaves to the next fault what sets in after it", () => {
    const writes = steady(20, 20_000, refusedBetween(9_000, 9_700));
    expect(of(writes, 8_000, 8_990).state).toBe("none");
    expect(of(writes, 8_990).failoverMs).toBeGreaterThanOrEqual(710);
  });
});

describe("the disturbance threshold", () => {
  const constant = (ms: number, count = 100): TimedWrite[] =>
    Array.from({ length: count }, (_, index) => ({ intendedMs: index * 10, completedMs: index * 10 + ms, ok: true }));

  test("has a floor, follows the p99 of quiet runs, and is held down by the slowest write of noisy ones", () => {
    expect(disturbanceThreshold(constant(3), 0, none)).toBe(failoverRequirements.shortestMs);
    expect(disturbanceThreshold(constant(80), 0, none)).toBe(160);
    const spiky = [...constant(12), { intendedMs: 2_000, completedMs: 2_900, ok: true }];
    expect(disturbanceThreshold(spiky, 0, none)).toBe(120);
  });

  test("is unknown with too few writes before the fault", () => {
    expect(disturbanceThreshold(constant(3, failoverRequirements.writesBefore - 1), 0, none)).toBeUndefined();
    expect(disturbanceThreshold(constant(3), 0, 50)).toBeUndefined();
  });
});

test("a machine that is slow at first does not hide an outage", () => {
  const writes = steady(30, 20_000, (write) => {
    const slow = write.intendedMs < 3_500 ? { ...write, completedMs: write.completedMs + 900 } : write;
    return heldBetween(15_000, 16_600)(slow);
  });
  const fault = { actedAtMs: 15_000 } as FaultEvidence;
  const sent = writes.map((write) => ({ ...write, endpoint: 0, attempts: 1 }));
  expect(measureFailovers(sent, [fault], 0, [])).toMatchObject([{ state: "recovered", thresholdMs: 100 }]);
});

test("a halt that starts late in a fault is the outage of that fault", () => {
  const writes = steady(30, 40_000, heldBetween(16_000, 25_000)).map((write) => ({
    ...write,
    endpoint: 0,
    attempts: 1,
  }));
  const lasting = (healedAtMs: number) => [
    { actedAtMs: 8_000, healedAtMs, links: [], members: [] } as unknown as FaultEvidence,
  ];
  const [during] = measureFailovers(writes, lasting(25_000), 0, [], longestHalt(writes));
  expect(during?.failoverMs).toBeCloseTo(17_000, -3);
  expect(measureFailovers(writes, lasting(10_000), 0, [], longestHalt(writes))).toMatchObject([{ state: "none" }]);
});

test("writes are judged, or everything where a workload writes nothing", () => {
  expect(failoverOperations(["get", "put", "delete"], ["put", "delete", "merge"])).toEqual(["put", "delete"]);
  expect(failoverOperations(["get", "get_local"], ["put", "delete"])).toEqual(["get", "get_local"]);
});

describe("failover in a run folder", () => {
  const outages = (["held", "refused", "hung"] as const).flatMap((manner) =>
    [400, 900, 2_500].map((forMs) => ({ manner, forMs })),
  );

  test.each(outages)("of $forMs ms $manner is found within one gap", async ({ manner, forMs }) => {
    const options: RunOptions = { outage: { fromMs: 4_002, forMs, manner }, timeoutMs: 1_000 };
    const { summary } = await analysed(options);
    const writes = simulate({ ratePerSecond: 100, operations: { put: 1, get: 3 }, warmupMs: 2_000, measureMs: 10_000 })
      .filter((operation) => operation.operation === "put")
      .map((operation) => operation.intendedMs);
    const endMs = 2_000 + 4_002 + forMs;
    const gapMs = (writes.find((intendedMs) => intendedMs >= endMs) ?? Number.NaN) - endMs;
    const [fault] = summary.faults;
    expect(fault?.failover_ms).toBeGreaterThanOrEqual(forMs);
    expect(fault?.failover_ms).toBeLessThanOrEqual(forMs + gapMs + 25);
    expect(summary.metrics.failover).toBe(fault?.failover_ms);
    expect((fault?.actedAtMs ?? 0) - startAtMs).toBe(6_002);
  });

  test("is zero, as a metric, when the fault disturbed nothing", async () => {
    const { summary } = await analysed();
    expect(summary.faults[0]).toMatchObject({ failover_ms: null, failover: { state: "none" } });
    expect(summary.metrics.failover).toBe(0);
  });

  test("has no value, and so misses its objective, when service never came back", async () => {
    const { summary } = await analysed({
      outage: { fromMs: 4_002, forMs: 20_000, manner: "refused" },
      objectives: [{ metric: "failover", max: "5s" }],
    });
    expect(summary.metrics.failover).toBeUndefined();
    expect(summary.verdict).toBe("fail");
    expect(summary.objectives[0]).toMatchObject({ met: false, value: null });
    expect(summary.objectives[0]?.reason).toContain("still failing or slow");
  });
});
