import type { SearchPlan } from "../../analysis/fault-search/plan.ts";
import { writtenFault } from "../../analysis/fault-search/schedule.ts";
import type { Experiment } from "../../schema/experiment.ts";
import { type FaultChoice, isValidWithFaults } from "../../schema/study/fault-choices.ts";

/** Returns a search plan that allows a fault schedule only if the experiment is still valid with those faults. */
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
