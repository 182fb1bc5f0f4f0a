import type { Experiment } from "../experiment.ts";
import { kindNeeds } from "../faults/faults.ts";

/** Returns true if an experiment may have been written with actions. A loaded one has the upgrades of charts among its faults. */
export const mayHaveActions = ({ actions, faults }: Experiment): boolean =>
  actions.length > 0 || faults.some(({ kind }) => kindNeeds(kind, "chart"));
