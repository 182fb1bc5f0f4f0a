import type { SearchPlan } from "../../../../analysis/fault-search/plan.ts";
import { writtenFault } from "../../../../analysis/fault-search/schedule.ts";
import type { Experiment } from "../../../../schema/experiment.ts";
import { type FaultChoice, isValidWithFaults } from "../../../../schema/study/fault-choices.ts";

/** Returns a plan that allows only schedules that are valid in the experiment. */
export const planFor = (experiment: Experiment, choices: readonly FaultChoice[], minutes: number): SearchPlan => ({
  seed: 1,
  choices,
  atOnce: 2,
  recoverMs: 15_000,
  forMs: minutes * 60_000,
  allows: (faults) =>
    isValidWithFaults(
      experiment,
      faults.map((fault) => writtenFault(fault)),
    ),
});
