/** Chooses the next run of a study with scenarios, and derives a scenario's result from its run. */
import type { FaultTraits } from "../../schema/faults/definition.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import type { Summary } from "../../schema/results/summary.ts";
import type { RunFindings } from "../../schema/study/fault-search.ts";
import { matchesSettings, type StudyRun } from "../../schema/study/record.ts";
import type { ScenarioTiming } from "../../schema/study/scenario-settings.ts";
import { type Scenario, timingIn } from "../../schema/study/scenarios.ts";
import { baselineScenario } from "../../schema/study/standard-scenarios.ts";
import { mainReason } from "../report/advice.ts";
import { conclusion } from "../report/conclusion.ts";
import { otherDamageText } from "../report/damage-text.ts";
import { runsLeft } from "./next-run.ts";

/** The parts of a study that decide its next run. */
export interface ScenarioPlan {
  readonly scenarios: readonly Scenario[];
  readonly repeat: number;
  /** The lowest scale of the standard scenarios. */
  readonly scale: number;
  /** The metric of the longest time between final blocks, if the network has blocks. */
  readonly blockGapMetric: string | undefined;
}

export const runsOfScenario = (name: string, runs: readonly StudyRun[]): StudyRun[] =>
  runs.filter(matchesSettings({ scenario: name }));

/** Returns true if the network does not work even without a fault, so that no other standard scenario has a meaning. */
export function hasBrokenBaseline(runs: readonly StudyRun[], repeat: number): boolean {
  const own = runsOfScenario(baselineScenario, runs);
  const isAbandoned = runsLeft({}, own, repeat) === 0 && own.every(({ verdict }) => verdict === "invalid");
  return isAbandoned || own.some(({ verdict }) => verdict === "fail");
}

/** Lists the scenarios that still need a run, in order. It depends only on the runs so far, so a study can be resumed. */
export function remainingScenarios({ scenarios, repeat }: ScenarioPlan, runs: readonly StudyRun[]): Scenario[] {
  const isBroken = hasBrokenBaseline(runs, repeat);
  return scenarios.filter(
    ({ name, skipped, standard }) =>
      skipped === undefined && !(standard && isBroken) && runsLeft({ scenario: name }, runs, repeat) > 0,
  );
}

/** Each started period of this length between two final blocks adds 1 to the scale. */
const gapPerScaleMs = 5_000;
const maxMeasuredScale = 12;
/** The load that follows the recovery of the members, at scale 1. */
const recoveredLoadMs = 15_000;
const restartAllowance = { leastMs: 10_000, leastTurnMs: 5_000, factor: 1.5 };

/**
 * Returns the times of a scenario's next run. They follow the network: a fault must span several final blocks,
 * and if it restarts members, the load must outlast the slowest restart so far. Each invalid run of the scenario adds more
 * load after the fault, unless it has already lengthened the load by showing a slow restart.
 */
export function nextTimingOf(scenario: Scenario, plan: ScenarioPlan, runs: readonly StudyRun[]): ScenarioTiming {
  const { blockGapMetric: metric = "" } = plan;
  const passed = runsOfScenario(baselineScenario, runs).filter(({ verdict }) => verdict === "pass");
  // A lack of CPU lengthens the pauses, which would make the other scenarios more lenient.
  const gapOf = ({ record }: StudyRun): number => record.values[plan.blockGapMetric ?? "halt"] ?? 0;
  const baseline = passed.find(({ lackedCpu }) => !lackedCpu) ?? passed.toSorted((a, b) => gapOf(a) - gapOf(b))[0];
  const measured = Math.ceil((baseline?.record.values[metric] ?? 0) / gapPerScaleMs);
  const scale = Math.max(plan.scale, Math.min(measured, maxMeasuredScale));
  const allowanceMs = allowanceMsOf(scenario, runs);
  const invalid = runsOfScenario(scenario.name, runs).filter(({ verdict }) => verdict === "invalid");
  const attempts = 1 + invalid.filter((run) => !hasSlowRestart(run)).length;
  const usualGapMs = baseline && Math.max(1, Math.ceil(gapOf(baseline)));
  return { scale, afterMs: Math.round(attempts * (allowanceMs + recoveredLoadMs * scale)), usualGapMs };
}

/**
 * Returns the time that a network may need to serve again after a scenario's fault. The plan does not rely on the
 * recovery phase for this time, because linearizability and the objectives cover only the measured load.
 */
function allowanceMsOf({ standard }: Scenario, runs: readonly StudyRun[]): number {
  const kind = standard?.fault?.kind;
  const { erases, startsLate, isGraceful }: Partial<FaultTraits> = kind === undefined ? {} : faultTraits[kind];
  if (isGraceful) return plannedAllowanceMs(runs, standard?.turns ?? 1);
  if (erases !== undefined || startsLate) return restartAllowanceMs(runs);
  return standard?.leavesQuorum ? 0 : restartAllowance.leastMs;
}

function restartAllowanceMs(runs: readonly StudyRun[]): number {
  const restartsMs = runs.flatMap(({ seen }) => seen?.faults.map(restartMsOf) ?? []);
  return Math.max(restartAllowance.leastMs, ...restartsMs.map((ms) => restartAllowance.factor * ms));
}

/** A planned restart also needs the time for each shutdown, which only earlier planned restarts show. */
function plannedAllowanceMs(runs: readonly StudyRun[], turns: number): number {
  const faults = runs.flatMap(({ seen }) => seen?.faults ?? []);
  const turnsMs = faults.map((fault) => {
    const { isGradual } = traitsOf(fault.kind);
    return timeUntilBackMs(fault) / (isGradual ? (fault.pods?.length ?? 1) : 1);
  });
  const turnMs = Math.max(restartAllowance.leastTurnMs, ...turnsMs.map((ms) => restartAllowance.factor * ms));
  return Math.max(restartAllowance.leastMs, turns * turnMs);
}

/** Returns true if the allowance for a restart in the run exceeds all the load that followed its fault. */
const hasSlowRestart = (run: StudyRun): boolean => restartAllowanceMs([run]) > timingIn(run.settings).afterMs;

type SeenFault = RunFindings["faults"][number];

const traitsOf = (kind: string): Partial<FaultTraits> =>
  Object.entries(faultTraits).find(([name]) => name === kind)?.[1] ?? {};

/** Returns how long members took to return with their data. A member with an empty disk may need much longer. */
const timeUntilBackMs = ({ kind, atMs, backMs, downMs = 0 }: SeenFault): number =>
  traitsOf(kind).erases !== "memory" || atMs === null || backMs === null ? 0 : backMs - atMs - downMs;

/** Returns how long members took to restart after a crash. */
export const restartMsOf = (fault: SeenFault): number => (traitsOf(fault.kind).isGraceful ? 0 : timeUntilBackMs(fault));

/** A run's conclusion omits a long reason for an invalid verdict. A card has no other place for it, so a row quotes it. */
function rowConclusion(summary: Summary): string {
  const reason = summary.verdict === "invalid" ? mainReason(summary) : undefined;
  return `${reason?.text ?? conclusion(summary)} ${otherDamageText(summary)}`.trimEnd();
}

/** A shorter load after the fault cannot show that the network works again. */
const leastLoadAfterFaultMs = 5_000;
const shortLoadCheck = "load-after-fault";

/** Returns true if a run passed, even if its load ended too soon after the members were back for the card to accept it. */
export const leavesHealthyNetwork = ({ verdict, against, seen }: StudyRun): boolean =>
  verdict === "pass" ||
  (against.includes(shortLoadCheck) && seen?.conclusive === true && seen.faults.every(({ backMs }) => backMs !== null));

/**
 * Returns the fields of a scenario's run in the record. Orrery chooses the times of a standard scenario, so a pass for
 * which they were too short counts as invalid, and is repeated with more load.
 */
export function scenarioResultOf(
  summary: Summary,
  seen: RunFindings,
  isStandard: boolean,
  recoveryLoadMs = 0,
): Pick<StudyRun, "conclusion" | "blindSpots"> & Partial<Pick<StudyRun, "seen" | "verdict" | "against">> {
  const result = {
    conclusion: rowConclusion(summary),
    ...(summary.blind_spots && { blindSpots: summary.blind_spots }),
  };
  if (!isStandard) return result;
  const latestMs = (summary.phases?.measure_ms ?? 0) + recoveryLoadMs - leastLoadAfterFaultMs;
  const isConclusive = seen.conclusive && seen.faults.every(({ backMs }) => backMs !== null && backMs <= latestMs);
  if (summary.verdict !== "pass" || isConclusive) return { ...result, seen };
  return {
    seen,
    verdict: "invalid",
    against: [shortLoadCheck],
    conclusion: "the run passed, but the scenario needs more load after the fault to show that the network recovers.",
  };
}
