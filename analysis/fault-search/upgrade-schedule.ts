/** Generates the runs of a search that include an upgrade. */
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import { isUpgrade, type UpgradeVariationName } from "../../schema/study/fault-search.ts";
import type { SearchedUpgrade } from "../../schema/study/searched-upgrade.ts";
import { crashPointChoices } from "./crash-point-choices.ts";
import type { SearchHistory } from "./history.ts";
import type { SearchPlan } from "./plan.ts";
import { type FaultSchedule, firstFaultAtMs, type TimedFault, type Variant } from "./schedule.ts";
import { ScheduleBuilder } from "./schedule-builder.ts";
import type { MigrationCrash, UpgradeVariation } from "./upgrade-variation.ts";
import { type Draw, pick } from "./variants.ts";

/** The time in which faults start, from shortly before the upgrade. */
const faultWindowMs = { coordinated: 12_000, rolling: 30_000 };
/** The delays of up to three sets of late members. The last set usually finds the chain running again. */
const delaysMs = [18_000, 9_000, 4_000];
const maxCrashedMembers = 4;
/** The assumed time for one restart of a member. The wait for a crash point is twice as long. */
const restartMs = 10_000;
/** A new network does not reach a height at exactly the same time of each run. */
const slackMs = 8_000;

interface Drawing {
  readonly upgrade: SearchedUpgrade;
  readonly history: SearchHistory;
  readonly choices: readonly FaultChoice[];
  readonly random: () => number;
}

/**
 * The first run has the upgrade as it is written, and no fault. Each variation is then tried alone, and later together with
 * others.
 */
export function generateUpgradeSchedule(plan: SearchPlan, { variant, load }: Draw, drawing: Drawing): FaultSchedule {
  const { upgrade, history, choices, random } = drawing;
  const count = variationsIn(history).length;
  const names = upgrade.variations.filter(
    (_, position, { length }) => position === (count - 1) % length || (count > length && random() < 0.25),
  );
  const drawn: Variant = { ...variant, upgrade: count === 0 ? {} : drawVariation(names, drawing) };
  const varied = plan.allows([], drawn) ? drawn : { ...variant, upgrade: {} };
  // A member that waits for its crash point can have no other member fault.
  const usable = choices.filter(({ fault }) => varied.upgrade?.crash === undefined || (count > 1 && "links" in fault));
  const lastAtMs = firstFaultAtMs + faultWindowMs[upgrade.isCoordinated ? "coordinated" : "rolling"];
  const builder = new ScheduleBuilder({ ...plan, choices: usable }, varied, history, random);
  const faults = count === 0 ? [] : builder.buildUntil(lastAtMs);
  return { ...varied, faults, load, measureMs: upgradeMeasureMs(faults, varied.upgrade ?? {}, plan, history) };
}

const variationsIn = ({ schedules }: SearchHistory): UpgradeVariation[] =>
  schedules.flatMap(({ upgrade }) => upgrade ?? []);

function drawVariation(names: readonly UpgradeVariationName[], drawing: Drawing): UpgradeVariation {
  const { upgrade, history, random } = drawing;
  const { subsets } = upgrade;
  const weightRuns = variationsIn(history).filter(({ weight }) => weight !== undefined).length;
  const weight = names.includes("weight") ? subsets[weightRuns % subsets.length] : undefined;
  const order = (weight ?? upgrade.ordinals)
    .map((ordinal) => ({ ordinal, key: random() }))
    .sort((one, other) => one.key - other.key)
    .map(({ ordinal }) => ordinal);
  const factor = variationsIn(history).some(({ late }) => late) ? pick([0.25, 0.5, 1, 2], random) : 1;
  const late = delaysMs
    .map((ms, set) => ({
      ordinals: order.slice(1).filter((_, at) => at % delaysMs.length === set),
      delayMs: ms * factor,
    }))
    .filter(({ ordinals }) => ordinals.length > 0);
  const crash = names.includes("crash") ? drawCrashes(order, drawing) : [];
  const timing = { shiftMs: 100 * Math.round(50 * random()), intervalMs: pick([2_000, 5_000, 10_000], random) };
  return {
    ...(crash.length > 0 && { crash }),
    ...(names.includes("late") && late.length > 0 && { late }),
    ...(weight && { weight }),
    ...(names.includes("rollback") && { rollback: { afterMs: (order.length + 1) * restartMs } }),
    ...(names.includes("order") && { order }),
    ...(names.includes("timing") && { timing }),
  };
}

/** Gives each of a few members another crash point, starting with those that were tried least. */
function drawCrashes(ordinals: readonly number[], { choices, history }: Drawing): MigrationCrash[] {
  const keyOf = ({ kind, call, file, when, nth }: MigrationCrash): string =>
    JSON.stringify([kind, call, file, when, nth]);
  const tried = Map.groupBy(
    variationsIn(history).flatMap(({ crash = [] }) => crash),
    keyOf,
  );
  const attemptsOf = (point: MigrationCrash): number => tried.get(keyOf(point))?.length ?? 0;
  const points = crashPointChoices(choices, history)
    .sort((one, other) => one.rank - other.rank)
    .flatMap(({ fault: { kind, crashAgain } }) => (crashAgain ? ({ kind, ...crashAgain } as MigrationCrash) : []));
  return [...new Map(points.map((point) => [keyOf(point), point])).values()]
    .sort((one, other) => attemptsOf(one) - attemptsOf(other))
    .slice(0, Math.min(maxCrashedMembers, ordinals.length))
    .map((point, position) => ({ ...point, ordinal: ordinals[position] ?? 0, within: `${(2 * restartMs) / 1000}s` }));
}

/** Returns a duration for the measure phase that leaves time to recover from a varied upgrade and its faults. */
export function upgradeMeasureMs(
  faults: readonly TimedFault[],
  variation: UpgradeVariation,
  { upgrade, actionsEndMs = 0, recoverMs }: SearchPlan,
  history: SearchHistory,
): number {
  // The first schedule is repeated if the machine was busy.
  const [written] = history.runs;
  const first = written && (history.runsOf(written.schedule).find(({ wasBusy }) => !wasBusy) ?? written);
  if (first === undefined || upgrade === undefined) return actionsEndMs;
  const ends = first.seen.faults.filter(isUpgrade).map(({ atMs, backMs }) => (atMs === null ? null : backMs));
  // The first run shows when the upgrade ends, but not when its rules begin.
  const writtenEndMs =
    upgrade.boundary === upgrade.start
      ? Math.max(0, ...ends.map((ms) => ms ?? actionsEndMs))
      : actionsEndMs - recoverMs;
  const faultsMs = Math.max(0, ...faults.map((fault) => history.endOf(fault) - firstFaultAtMs));
  const addedMs = addedDurationMs(variation, upgrade);
  // A rolling upgrade waits for members that a fault has taken down.
  const endMs = writtenEndMs + (upgrade.isCoordinated ? Math.max(faultsMs, addedMs) : faultsMs + addedMs);
  return Math.max(actionsEndMs, Math.ceil((endMs + slackMs + recoverMs) / 1_000) * 1_000);
}

/** Estimates the time that a variation adds to an upgrade. */
export function addedDurationMs(
  { crash = [], late = [], rollback, timing }: UpgradeVariation,
  { ordinals, isCoordinated }: SearchedUpgrade,
): number {
  return (
    (isCoordinated ? Math.min(1, crash.length) : crash.length) * 2 * restartMs +
    Math.max(0, ...late.map(({ delayMs }) => delayMs)) +
    (timing === undefined ? 0 : timing.shiftMs + timing.intervalMs * ordinals.length) +
    (rollback === undefined ? 0 : rollback.afterMs + restartMs)
  );
}
