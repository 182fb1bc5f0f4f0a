/** Runs the schedule of a finding on each version alone, and against the study's control. */
import type { ReproductionCount, SearchHistory } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import { type Candidate, candidatesOf, maxInconclusiveRuns, type RunRequest } from "./reproduction.ts";
import type { FaultSchedule } from "./schedule.ts";

/** The number of conclusive runs that a control must pass. */
const controlRuns = 3;

export interface ControlCounts {
  /** The runs of the schedule against the control. Any kind of failure counts. */
  readonly control?: ReproductionCount;
  /** The same for each version alone, if the schedule has an upgrade. */
  readonly alone?: Readonly<Record<"old" | "new", ReproductionCount>>;
}

/** Extends the run, because a minimized one can be too short to show that the control recovers. */
const onControl = (schedule: FaultSchedule, { recoverMs }: SearchPlan): FaultSchedule => ({
  ...schedule,
  measureMs: schedule.measureMs + recoverMs,
  isControl: true,
});

const aloneOn = (schedule: FaultSchedule, alone: "old" | "new"): FaultSchedule => ({
  ...schedule,
  isControl: true,
  alone,
});

export const controlCounts = (schedule: FaultSchedule, plan: SearchPlan, history: SearchHistory): ControlCounts => ({
  ...(plan.hasControl && { control: history.count(onControl(schedule, plan)) }),
  ...(schedule.upgrade && {
    alone: { old: history.count(aloneOn(schedule, "old")), new: history.count(aloneOn(schedule, "new")) },
  }),
});

/** Returns the runs that the controls of a minimized schedule still need. Findings with the same faults share them. */
export function controlRequests(
  schedule: FaultSchedule,
  counted: ReproductionCount,
  plan: SearchPlan,
  history: SearchHistory,
): RunRequest[] {
  const versions = schedule.upgrade === undefined ? [] : [aloneOn(schedule, "old"), aloneOn(schedule, "new")];
  const controls: Candidate[] = [
    // One pass is enough against a failure that occurred in every run.
    ...candidatesOf(versions, counted.broke === counted.of ? 1 : controlRuns),
    ...candidatesOf(plan.hasControl ? [onControl(schedule, plan)] : [], controlRuns),
  ];
  return controls.flatMap(({ schedule: control, total }) => {
    const { broke, of, inconclusive } = history.count(control);
    const isOpen = broke === 0 && of < total && inconclusive < maxInconclusiveRuns;
    return isOpen && plan.allows(control.faults, control) ? { schedule: control, runs: total - of } : [];
  });
}
