import { crashPointChoices, surveyChoices } from "./crash-point-choices.ts";
import type { SearchHistory } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import { type FaultSchedule, firstFaultAtMs, type TimedFault } from "./schedule.ts";
import { ScheduleBuilder } from "./schedule-builder.ts";
import { generateUpgradeSchedule } from "./upgrade-schedule.ts";
import { drawVariant } from "./variants.ts";

/** Half of the runs crash members at disk operations. They do not alternate, because the runs with actions do. */
const isCrashPointRun = (index: number): boolean => [1, 3, 4].includes(index % 6);

/** Generates the next run of a search: a variant of the experiment, its faults and its load. */
export function generateSchedule(plan: SearchPlan, history: SearchHistory, random: () => number): FaultSchedule {
  const draw = drawVariant(plan, history, random);
  const { variant, choices, load } = draw;
  if (variant.hasActions && plan.upgrade !== undefined)
    return generateUpgradeSchedule(plan, draw, { upgrade: plan.upgrade, history, choices, random });
  const crashPoints =
    plan.hasCrashPoints && isCrashPointRun(history.schedules.length) ? crashPointChoices(choices, history) : [];
  const isSurveyed = plan.hasCrashPoints && (history.schedules.length === 0 || crashPoints.length > 0);
  const faultsOfRun = crashPoints.length > 0 ? { choices: crashPoints, atOnce: 1 } : { choices };
  const builder = new ScheduleBuilder({ ...plan, ...faultsOfRun }, variant, history, random);
  if (isSurveyed) builder.addSurvey(surveyChoices(choices));
  const faults = withinBudget(builder.build(), plan, history);
  const measureMs = measureDurationMs(faults, history, plan.recoverMs, variant.hasActions && plan.actionsEndMs);
  return { ...variant, faults, measureMs, load };
}

/** Removes the last faults of a run that would not fit in the remaining time. The first run is always complete. */
function withinBudget(faults: TimedFault[], { forMs, recoverMs }: SearchPlan, history: SearchHistory): TimedFault[] {
  const leftMs = forMs - history.spentMs - history.overheadMs;
  const late = faults.findIndex((fault) => measureDurationMs([fault], history, recoverMs) > leftMs);
  return late === -1 || history.schedules.length === 0 ? faults : faults.slice(0, late);
}

/** Returns a duration for the measure phase that is long enough to observe the recovery from all faults and actions. */
export function measureDurationMs(
  faults: readonly TimedFault[],
  history: SearchHistory,
  recoverMs: number,
  actionsEndMs = 0,
): number {
  const endMs = Math.max(firstFaultAtMs, actionsEndMs, ...faults.map((fault) => history.endOf(fault)));
  return Math.ceil((endMs + recoverMs + 3_000) / 1_000) * 1_000;
}
