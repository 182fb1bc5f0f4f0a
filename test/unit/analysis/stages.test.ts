import { expect, test } from "vitest";
import { aggregateByStage } from "../../../analysis/metrics/merge-workers.ts";
import { renderReport } from "../../../analysis/report/html/run-page.ts";
import type { RunOptions } from "../../support/results/results.ts";
import { analysed, failedChecks, shortRun } from "./run.ts";

test("the report has the figures of each stage", async () => {
  const levels = [2_000, 4_000, 6_000].map((ms) => ({ from: 100, to: 100, ms }));
  const analysis = await analysed({
    ...shortRun,
    editSpec: (spec) => ({ ...spec, arrival: { ...spec.arrival, levels } }),
  });
  const stages =
    analysis.completeRun === null ? [] : aggregateByStage(analysis.completeRun.spec, analysis.completeRun.workers);
  expect(stages.map(([, point]) => [point.startMs, point.widthMs, Math.round(point.offeredRate)])).toEqual([
    [0, 4_000, 100],
    [4_000, 6_000, 100],
  ]);
  expect(renderReport(analysis)).toContain("Stages of the load");
});

/** Analyses a run of 10 s at 100/s whose operations take 1 ms, in two stages: the second begins at 4 s. */
const judged = (objective: Readonly<Record<string, string | number>>, options: RunOptions = {}) =>
  analysed({
    ...shortRun,
    killAtMs: null,
    objectives: [objective],
    editSpec: (spec) => {
      const levels = [
        { from: 100, to: 100, ms: 6_000 },
        { from: 100, to: 100, ms: 6_000, name: "rush" },
      ];
      return { ...spec, arrival: { ...spec.arrival, levels } };
    },
    editExperiment: (written) => {
      const stages = [
        { rate: "100/s", for: "4s" },
        { rate: "100/s", for: "6s", name: "rush" },
      ];
      return { ...written, workload: { ...written.workload, arrival: { stages } } };
    },
    ...options,
  });

/** Has every operation due so long after the start of the measure phase take 2 s, or fail. */
const slowFrom =
  (fromMs: number, outcome = "ok"): NonNullable<RunOptions["editEvents"]> =>
  (operations) =>
    operations.map((one) =>
      one.intendedMs < 2_000 + fromMs ? one : { ...one, outcome, completedMs: one.intendedMs + 2_000 },
    );

test("an objective may judge one stage", async () => {
  const before = { metric: "get.latency.p50", max: "1s" };
  const rush = { ...before, during: "rush" };
  const name = "get.latency.p50 during rush";
  expect((await judged(rush)).summary).toMatchObject({ verdict: "pass", objectives: [{ metric: name, met: true }] });
  const slow = await judged(rush, { editEvents: slowFrom(7_000) });
  expect(slow.summary.objectives[0]).toMatchObject({ metric: name, met: true });
  expect((await judged(rush, { editEvents: slowFrom(4_500) })).summary.objectives[0]).toMatchObject({
    value: 2_000,
    met: false,
  });
  expect((await judged(rush, { editEvents: slowFrom(4_500, "timeout") })).summary.objectives[0]).toMatchObject({
    value: null,
    met: false,
    reason: "too many operations failed during rush",
  });
});

test("rates and success ratios of a stage are of its time alone", async () => {
  const rate = { metric: "get.rate", min: "1/s", during: "rush" };
  expect((await judged(rate)).summary.objectives[0]?.value).toBeCloseTo(75, -1);
  const success = { metric: "success_ratio", min: 0.9, during: "rush" };
  const failing = await judged(success, { editEvents: slowFrom(7_000, "timeout") });
  expect(failing.summary.objectives[0]?.value).toBeCloseTo(0.5, 1);
});

test("a stage without any operation judges nothing", async () => {
  const withoutRush: NonNullable<RunOptions["editEvents"]> = (operations) =>
    operations.filter(({ intendedMs }) => intendedMs < 6_000);
  const analysis = await judged({ metric: "get.rate", min: "1/s", during: "rush" }, { editEvents: withoutRush });
  expect(failedChecks(analysis)).toContain("nothing-judged");
});
