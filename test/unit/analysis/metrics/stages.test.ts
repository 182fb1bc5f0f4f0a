import { expect, test } from "vitest";
import { aggregateByStage } from "../../../../analysis/metrics/merge-workers.ts";
import { renderReport } from "../../../../analysis/report/html/run-page.ts";
import { analyseSimulatedRun, failedChecks, shortRun } from "../../../support/results/analysed-run.ts";
import type { RunOptions } from "../../../support/results/results.ts";

test("the report shows the metrics of each load stage", async () => {
  const levels = [2_000, 4_000, 6_000].map((ms) => ({ from: 100, to: 100, ms }));
  const analysis = await analyseSimulatedRun({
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

/** Analyses a run of 10 s at 100 operations per second in two stages. The second stage, `rush`, starts at 4 s. */
const analyseWithObjective = (objective: Readonly<Record<string, string | number>>, options: RunOptions = {}) =>
  analyseSimulatedRun({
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
    editExperiment: (experiment) => {
      const stages = [
        { rate: "100/s", for: "4s" },
        { rate: "100/s", for: "6s", name: "rush" },
      ];
      return { ...experiment, workload: { ...experiment.workload, arrival: { stages } } };
    },
    ...options,
  });

/** Gives every operation scheduled from `fromMs` into the measure phase a latency of 2 s and this outcome. */
const slowFrom =
  (fromMs: number, outcome = "ok"): NonNullable<RunOptions["editEvents"]> =>
  (operations) =>
    operations.map((operation) =>
      operation.intendedMs < 2_000 + fromMs
        ? operation
        : { ...operation, outcome, completedMs: operation.intendedMs + 2_000 },
    );

test("an objective can apply to a single stage", async () => {
  const objective = { metric: "get.latency.p50", max: "1s" };
  const rush = { ...objective, during: "rush" };
  const name = "get.latency.p50 during rush";
  expect((await analyseWithObjective(rush)).summary).toMatchObject({
    verdict: "pass",
    objectives: [{ metric: name, met: true }],
  });
  const slow = await analyseWithObjective(rush, { editEvents: slowFrom(7_000) });
  expect(slow.summary.objectives[0]).toMatchObject({ metric: name, met: true });
  expect((await analyseWithObjective(rush, { editEvents: slowFrom(4_500) })).summary.objectives[0]).toMatchObject({
    value: 2_000,
    met: false,
  });
  expect(
    (await analyseWithObjective(rush, { editEvents: slowFrom(4_500, "timeout") })).summary.objectives[0],
  ).toMatchObject({
    value: null,
    met: false,
    reason: "too many operations failed during rush",
  });
});

test("the rate and success ratio of a stage cover only that stage", async () => {
  const rate = { metric: "get.rate", min: "1/s", during: "rush" };
  expect((await analyseWithObjective(rate)).summary.objectives[0]?.value).toBeCloseTo(75, -1);
  const success = { metric: "success_ratio", min: 0.9, during: "rush" };
  const failing = await analyseWithObjective(success, { editEvents: slowFrom(7_000, "timeout") });
  expect(failing.summary.objectives[0]?.value).toBeCloseTo(0.5, 1);
});

test("an objective on a stage without operations makes the run invalid", async () => {
  const withoutRush: NonNullable<RunOptions["editEvents"]> = (operations) =>
    operations.filter(({ intendedMs }) => intendedMs < 6_000);
  const analysis = await analyseWithObjective(
    { metric: "get.rate", min: "1/s", during: "rush" },
    { editEvents: withoutRush },
  );
  expect(failedChecks(analysis)).toContain("nothing-judged");
});
