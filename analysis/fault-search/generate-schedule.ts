import { faultTraits } from "../../schema/faults/faults.ts";
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { SearchHistory } from "./history.ts";
import { type FaultSchedule, type FaultTiming, faultTimings, type TimedFault } from "./schedule.ts";

/** The parameters of a fault search: which faults it may inject, and its time budget. */
export interface SearchPlan {
  readonly seed: number;
  readonly forMs: number;
  readonly choices: readonly FaultChoice[];
  /** The maximum number of concurrent faults. */
  readonly atOnce: number;
  /** How long the load continues after the last fault, to show that the network has recovered. */
  readonly recoverMs: number;
  /** The member count of a smaller network that the search may use. Absent if the network cannot be reduced. */
  readonly fewerMembers?: number | undefined;
  /**
   * Returns true if the faults can be combined in one run. If `members` is given, the check uses the smaller network.
   */
  readonly allows: (faults: readonly TimedFault[], members?: number) => boolean;
}

/** The start time of the first fault, which leaves time to write data that could be lost. */
export const firstFaultAtMs = 3_000;
/** The latest start time of a fault. The first run is short, because most bugs need only one or two faults. */
const lastFaultAtMs = { first: 30_000, usual: 75_000 };
/**
 * Returns the fault durations to choose from, the shortest first. Each side of a partition of twins needs time to
 * finalize a block.
 */
export const faultDurationsMs = ({ separatesTwins }: FaultChoice): number[] =>
  separatesTwins ? [10_000, 15_000, 30_000] : [3_000, 3_000, 5_000, 5_000, 10_000];
/** After this many faults in close succession, the network gets time to recover. */
const maxConsecutiveFaults = 8;

/** A fault, and its timing relative to the previous fault. */
interface ScheduleStep {
  readonly choice: FaultChoice;
  readonly gap: FaultTiming;
}

/**
 * The relative chances of exposing a bug, tuned with scripts/benchmark-search.ts. A pair of rank 0 faults has the
 * weight 1.
 */
const weights = {
  /** The weight of a single rank 0 fault. */
  single: 3,
  /** The factor that is applied once per rank of each fault in a pair. */
  pairRank: 0.35,
  /** The factor for repeating a fault, which interrupts the recovery from its first occurrence. */
  same: 2,
  /** The factor for each earlier attempt. */
  retry: 0.3,
  /** The factor for a fault that waits until the network has recovered, which takes time. */
  later: 0.5,
  /** The largest random factor, so that different seeds produce different schedules. */
  jitter: 1.5,
} as const;

/** Returns true for a late start. The member is down from the start of the run, so this must be the first fault. */
const startsLate = ({ fault }: FaultChoice): boolean => faultTraits[fault.kind].startsLate === true;

/**
 * Returns true if a step may follow another fault. Twins that are already separated cannot be separated again in the
 * same way.
 */
const canFollow = ({ choice, gap }: ScheduleStep, before: FaultChoice): boolean =>
  !startsLate(choice) && !(gap === "during" && choice === before && choice.separatesTwins);

const stepName = (before: FaultChoice | undefined, { choice, gap }: ScheduleStep): string =>
  `${before?.name ?? ""}, ${gap}: ${choice.name}`;

/**
 * Generates the fault schedule of a run. Each step picks the fault with the best estimated chance of exposing a bug,
 * either alone or together with the previous fault. Earlier attempts lower that chance, which spreads the search over
 * members and pairs of faults.
 */
export function generateSchedule(plan: SearchPlan, history: SearchHistory, random: () => number): FaultSchedule {
  const tried = countAttempts(history);
  const faults: TimedFault[] = [];
  const steps = plan.choices.flatMap((choice) => faultTimings.map((gap): ScheduleStep => ({ choice, gap })));
  const firstThatFits = (candidates: readonly { readonly step: ScheduleStep }[]): TimedFault | undefined => {
    for (const { step } of candidates) {
      const fault = scheduleFault(step, faults, { plan, experience: history, random });
      const lasting = faults.filter((one) => history.endOf(one) > fault.atMs).length;
      if (lasting < plan.atOnce && plan.allows([...faults, fault])) return fault;
    }
    return undefined;
  };
  for (;;) {
    const before = faults.at(-1)?.choice;
    const row = faults.slice(faults.findLastIndex(({ gap }) => gap === "later"));
    const candidates = steps
      .filter((step) => isSurvivable(step, row) && (before === undefined || canFollow(step, before)))
      .map((step) => ({ step, chance: chanceOf(step, before, tried) * weights.jitter ** random() }))
      .sort((one, other) => other.chance - one.chance);
    const fault = firstThatFits(candidates);
    if (fault === undefined || fault.atMs > (history.runs.length === 0 ? lastFaultAtMs.first : lastFaultAtMs.usual))
      break;
    faults.push(fault);
    countAttempt(tried, before, fault);
  }
  return { faults, measureMs: measureDurationMs(faults, history, plan.recoverMs), load: 1 };
}

function countAttempt(tried: Map<string, number>, before: FaultChoice | undefined, step: ScheduleStep): void {
  for (const name of [stepName(before, step), step.choice.name]) tried.set(name, (tried.get(name) ?? 0) + 1);
}

/**
 * Counts the attempts of each fault, and of each pair of consecutive faults, in conclusive runs. If a fault was not
 * applied, usually because its members were still down, its first miss counts only for the pair, so the fault is
 * retried in another pair.
 */
function countAttempts({ runs }: Pick<SearchHistory, "runs">): Map<string, number> {
  const tried = new Map<string, number>();
  const missed = new Set<string>();
  for (const { schedule, seen } of runs.filter(({ seen }) => seen.conclusive || seen.broken.length > 0)) {
    schedule.faults.forEach((fault, index) => {
      const { name } = fault.choice;
      const isMissed = seen.faults[index]?.atMs === null;
      if (isMissed && !seen.conclusive) return;
      countAttempt(tried, schedule.faults[index - 1]?.choice, fault);
      if (!isMissed || missed.has(name)) return;
      missed.add(name);
      tried.set(name, (tried.get(name) ?? 1) - 1);
    });
  }
  return tried;
}

/**
 * Returns false for sequences that no network could survive, such as members that lose their data one after another
 * without time to replicate it.
 *
 * @param row The faults since the network last had time to recover
 */
const isSurvivable = ({ choice, gap }: ScheduleStep, row: readonly TimedFault[]): boolean =>
  gap === "later" ||
  (row.length > 0 &&
    row.length < maxConsecutiveFaults &&
    !(choice.forgets && row.some((fault) => fault.choice.forgets)));

function chanceOf(step: ScheduleStep, before: FaultChoice | undefined, tried: ReadonlyMap<string, number>): number {
  const untried = (name: string): number => weights.retry ** (tried.get(name) ?? 0);
  const { choice, gap } = step;
  const single = weights.single * 2 ** -choice.rank * untried(choice.name);
  if (before === undefined || gap === "later") return single * weights.later;
  const pair = weights.pairRank ** (before.rank + choice.rank) * untried(stepName(before, step));
  return single + pair * (choice === before ? weights.same : 1);
}

interface SchedulingContext {
  readonly plan: Pick<SearchPlan, "recoverMs">;
  readonly experience: SearchHistory;
  readonly random: () => number;
}

function scheduleFault(
  { choice, gap }: ScheduleStep,
  faults: readonly TimedFault[],
  { plan, experience: history, random }: SchedulingContext,
): TimedFault {
  const before = faults.at(-1);
  const overMs = Math.max(0, ...faults.map((fault) => history.endOf(fault)));
  const soonMs = 200 + 1_300 * random();
  const atMs =
    before === undefined
      ? firstFaultAtMs
      : gap === "back"
        ? overMs + soonMs
        : gap === "during"
          ? before.atMs + history.leaderMs(before.choice.fault) + soonMs
          : overMs + plan.recoverMs / 2;
  const lengths = faultDurationsMs(choice);
  const forMs = lengths[Math.floor(random() * lengths.length)] ?? 5_000;
  const lasts = choice.lasts || (choice.mayLast === true && random() < 0.5);
  return {
    choice,
    gap,
    atMs: Math.round(atMs / 100) * 100 + (startsLate(choice) ? forMs : 0),
    ...(lasts && { forMs }),
  };
}

/** Returns a duration for the measure phase that is long enough to observe the recovery from all faults. */
export const measureDurationMs = (faults: readonly TimedFault[], history: SearchHistory, recoverMs: number): number =>
  Math.ceil((Math.max(firstFaultAtMs, ...faults.map((fault) => history.endOf(fault))) + recoverMs + 3_000) / 1_000) *
  1_000;
