import { describe, expect, test } from "vitest";
import type { CompleteRun } from "../../../../analysis/measured-run.ts";
import { noiseFloorOf, noiseFloors, noiseRules } from "../../../../analysis/metrics/noise.ts";
import { detectSteadyState, mserCut } from "../../../../analysis/metrics/steady-state.ts";
import { logNormal, uniformRandom } from "../../../support/random.ts";
import { analyseSimulatedRun } from "../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";
import { caseCount } from "../../../support/slice.ts";

async function completeRunOf(options: RunOptions): Promise<CompleteRun> {
  const { completeRun } = await analyseSimulatedRun({ measureMs: 20_000, killAtMs: null, ...options });
  if (completeRun === null) {
    throw new Error("the run is incomplete");
  }
  return completeRun;
}

/** Returns options in which latency is ten times higher at the start of the measure phase and settles in `forMs`. */
const settlingAfter = (forMs: number): RunOptions => ({
  serviceMs: (random, _, intendedMs) => {
    const intoMs = intendedMs - 2_000;
    return logNormal(random, 3, 0.4) * (intoMs < forMs ? 10 - (9 * Math.max(0, intoMs)) / forMs : 1);
  },
});

describe("a period of high latency at the start of the measure phase", () => {
  test("is cut off at the point that minimizes the standard error of the remaining values (the MSER rule)", () => {
    expect(mserCut([9, 8, 7, 1, 1, 1, 1, 1, 1, 1])).toBe(3);
    expect(mserCut([1, 1, 1, 1, 1, 1])).toBe(0);
    expect(mserCut([10, 9, 8, 7, 6, 5, 4, 3])).toBe(4); // This series never settles, and MSER cuts at most half.
  });

  test.each([3_000, 6_000])("is detected with approximately the right length if it lasts %i ms", async (forMs) => {
    const steadyState = await detectSteadyState(await completeRunOf(settlingAfter(forMs)));
    expect(steadyState?.settledMs).toBeGreaterThan(forMs * 0.5);
    expect(steadyState?.settledMs).toBeLessThan(forMs * 1.5);
    expect(steadyState?.beforeMs).toBeGreaterThan(2 * (steadyState?.afterMs ?? 0));
  });

  test("is not detected in steady runs", async () => {
    let alarms = 0;
    for (let seed = 1; seed <= caseCount({ full: 40, slice: 8 }); seed += 1) {
      const run = await completeRunOf({ seed, measureMs: 10_000, serviceMs: (random) => logNormal(random, 3, 0.6) });
      alarms += (detectSteadyState(run)?.settledMs ?? 0) > 0 ? 1 : 0;
    }
    expect(alarms).toBe(0);
  }, 60_000);

  test("is not evaluated if a fault occurs at the start of the measure phase", async () => {
    expect(detectSteadyState(await completeRunOf({ ...settlingAfter(3_000), killAtMs: 500 }))).toBeNull();
  });

  test("is not confused with the outage caused by a fault", async () => {
    const outage = { fromMs: 8_000, forMs: 2_000, manner: "held" } as const;
    const steadyState = detectSteadyState(await completeRunOf({ killAtMs: 7_990, outage, operations: { put: 1 } }));
    expect(steadyState).toMatchObject({ settledMs: 0 });
    expect(steadyState?.lookedMs).toBeLessThan(8_001);
  });
});

describe("the noise floor (the margin of error of a metric within one run)", () => {
  test("is at least the distance between the measured and the true mean in about 95 % of random runs, with or without drift", () => {
    for (const drift of [0, 0.05]) {
      const random = uniformRandom(5);
      let covered = 0;
      const runs = 2_000;
      for (let run = 0; run < runs; run += 1) {
        const windows = Array.from({ length: 20 }, (_, index) => {
          const normal = Math.sqrt(-2 * Math.log(1 - random())) * Math.cos(2 * Math.PI * random());
          return 50 + normal + drift * (index - 9.5);
        });
        const mean = windows.reduce((sum, value) => sum + value, 0) / windows.length;
        covered += Math.abs(mean - 50) <= (noiseFloorOf(windows) ?? 0) ? 1 : 0;
      }
      expect(covered / runs).toBeGreaterThan(0.93);
      expect(covered / runs).toBeLessThan(0.985);
    }
  });

  test("decreases with the square root of the number of operations, and increases with their variance", async () => {
    const floor = async (ratePerSecond: number, sigma: number): Promise<number> => {
      const run = await completeRunOf({ ratePerSecond, serviceMs: (random) => logNormal(random, 5, sigma) });
      return noiseFloors(run)["get.latency.p50"] ?? Number.NaN;
    };
    const few = await floor(60, 0.5);
    const many = await floor(600, 0.5);
    const spread = await floor(60, 1.5);
    expect(few / many).toBeGreaterThan(1.8);
    expect(few / many).toBeLessThan(6);
    expect(spread).toBeGreaterThan(1.5 * few);
  });

  test("is null with too few windows, and ignores the windows that a fault disturbed", async () => {
    expect(noiseFloorOf([1, 2, 1, 2, 1])).toBeNull();
    expect(noiseFloorOf([1, 2, null, 2, null, 1, null, 2, null, 1])).toBeNull();
    const undisturbed = Array.from({ length: 12 }, (_, index) => (index % 2 === 0 ? 1 : 1.2));
    const withGap = undisturbed.map((value, index) => (index === 5 ? null : value));
    expect(noiseFloorOf(withGap)).toBeLessThan((noiseFloorOf(undisturbed) ?? 0) * 1.3);
    expect(noiseRules.leastWindows).toBe(6);
    const outage = { fromMs: 8_000, forMs: 2_000, manner: "held" } as const;
    const [withoutFault, withFault] = [{}, { killAtMs: 7_990, outage }].map((options) =>
      completeRunOf({ killAtMs: null, operations: { put: 1 }, ratePerSecond: 100, ...options }),
    );
    const floors = [await withoutFault, await withFault].map((run) => run && noiseFloors(run)["put.latency.p90"]);
    expect(floors[1]).toBeLessThan((floors[0] ?? 0) * 3);
  });
});
