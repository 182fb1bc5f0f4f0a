import { expect, test } from "vitest";
import { SearchHistory } from "../../../../analysis/fault-search/history.ts";
import { ScheduleMinimizer } from "../../../../analysis/fault-search/minimize.ts";
import type { FaultSchedule } from "../../../../analysis/fault-search/schedule.ts";
import { loadExperiment } from "../../../../schema/load.ts";
import { faultChoices } from "../../../../schema/study/fault-choices.ts";
import { SimulatedFaults, type Weakness } from "../../../support/results/simulated-faults.ts";
import { planFor } from "../../../support/search-plan.ts";

const { experiment } = await loadExperiment("examples/kv.yaml");
const choices = faultChoices(experiment, ["kill"]).slice(0, 1);
const faultCount = 5;

/** A bug that needs as many faults as the failing schedule has. */
const needsAllFaults: Weakness = (faults) => faults[faultCount - 1]?.atMs;

/** Minimizes a failing schedule, and returns the number of faults in each further run. */
function faultCountsOfRuns(minutes: number): number[] {
  const faults = choices.flatMap((choice) =>
    Array.from({ length: faultCount }, (_, index) => ({ choice, gap: "later" as const, atMs: 3_000 + 12_000 * index })),
  );
  const schedule: FaultSchedule = { faults, measureMs: 70_000, load: 1 };
  const network = new SimulatedFaults({ "lost-writes": needsAllFaults }, 1);
  const history = new SearchHistory();
  const failingRun = history.add(schedule, network.execute(schedule));
  const plan = planFor(experiment, choices, minutes);
  const minimizer = new ScheduleMinimizer("lost-writes", failingRun, plan, history, 1);
  for (let [next] = minimizer.requests; next !== undefined; [next] = minimizer.requests)
    minimizer.advance(history.add(next.schedule, network.execute(next.schedule)), 1);
  return history.runs.slice(1).map((run) => run.schedule.faults.length);
}

test("repeats the failing schedule as soon as each smaller schedule has passed once", () => {
  expect(faultCountsOfRuns(60).slice(0, 5)).toEqual([2, 3, faultCount, 2, 3]);
});

test.each([4, 5, 6])("repeats the failing schedule before a search of %i minutes ends", (minutes) => {
  expect(faultCountsOfRuns(minutes)).toContain(faultCount);
});
