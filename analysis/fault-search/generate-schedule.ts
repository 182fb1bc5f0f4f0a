import { faultTraits } from "../../schema/faults/faults.ts";
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { Experience } from "./history.ts";
import { type Gap, gaps, type Schedule, type TimedFault } from "./schedule.ts";

/** A search for faults: what it may try, and for how long. */
export interface SearchPlan {
  readonly seed: number;
  readonly forMs: number;
  readonly choices: readonly FaultChoice[];
  /** Most faults that last at the same time. */
  readonly atOnce: number;
  /** How long the load continues after the last fault, so that the network can show that it serves again. */
  readonly recoverMs: number;
  /** Members of a smaller network that would do as well; absent where the experiment has no more. */
  readonly fewerMembers?: number | undefined;
  /** True for faults that one run can have together; with a number of members, in the smaller network. */
  readonly allows: (faults: readonly TimedFault[], members?: number) => boolean;
}

/** Before the first fault, so that there is something to lose. */
export const firstMs = 3_000;
/** The latest start of a fault. The first run is short, because most bugs need no more than a fault or two. */
const lastMs = { first: 30_000, usual: 75_000 };
/** The durations to choose from, the shortest first. Each side of a partition of twins needs time to finalize a block. */
export const lengthsOf = ({ separatesTwins }: FaultChoice): number[] =>
  separatesTwins ? [10_000, 15_000, 30_000] : [3_000, 3_000, 5_000, 5_000, 10_000];
/** After this many faults in close succession, the network gets time to recover. */
const mostInARow = 8;

/** A fault, and its place in time relative to the one before it. */
interface Step {
  readonly choice: FaultChoice;
  readonly gap: Gap;
}

/** Relative chances of exposing a bug, chosen with scripts/benchmark-search.ts. A pair of faults of rank 0 has 1. */
const weights = {
  /** A fault of rank 0 by itself. */
  single: 3,
  /** The factor for each rank of the two faults of a pair. */
  pairRank: 0.35,
  /** The factor for the same fault twice, which interrupts the recovery from itself. */
  same: 2,
  /** The factor for each earlier attempt. */
  retry: 0.3,
  /** The factor for a fault that waits until the network has recovered, which takes time. */
  later: 0.5,
  /** The largest random factor, so that seeds differ. */
  jitter: 1.5,
} as const;

/** A member that starts late is down from the beginning, so its start is the first fault of a run. */
const startsLate = ({ fault }: FaultChoice): boolean => faultTraits[fault.kind].startsLate === true;

/** Twins that are already separated cannot be separated again in the same way. */
const canFollow = ({ choice, gap }: Step, before: FaultChoice): boolean =>
  !startsLate(choice) && !(gap === "during" && choice === before && choice.separatesTwins);

const stepName = (before: FaultChoice | undefined, { choice, gap }: Step): string =>
  `${before?.name ?? ""}, ${gap}: ${choice.name}`;

/**
 * Draws the faults of a run. Each next fault is the one with the best estimated chance of exposing a bug, either by itself or
 * together with the fault before it. Attempts lower that chance, which spreads the search over members and pairs of faults.
 */
export function drawSchedule(plan: SearchPlan, experience: Experience, random: () => number): Schedule {
  const tried = triedSteps(experience);
  const faults: TimedFault[] = [];
  const steps = plan.choices.flatMap((choice) => gaps.map((gap): Step => ({ choice, gap })));
  const firstThatFits = (candidates: readonly { readonly step: Step }[]): TimedFault | undefined => {
    for (const { step } of candidates) {
      const fault = placed(step, faults, { plan, experience, random });
      const lasting = faults.filter((one) => experience.endOf(one) > fault.atMs).length;
      if (lasting < plan.atOnce && plan.allows([...faults, fault])) return fault;
    }
    return undefined;
  };
  for (;;) {
    const before = faults.at(-1)?.choice;
    const row = faults.slice(faults.findLastIndex(({ gap }) => gap === "later"));
    const candidates = steps
      .filter((step) => isFair(step, row) && (before === undefined || canFollow(step, before)))
      .map((step) => ({ step, chance: chanceOf(step, before, tried) * weights.jitter ** random() }))
      .sort((one, other) => other.chance - one.chance);
    const fault = firstThatFits(candidates);
    if (fault === undefined || fault.atMs > (experience.runs.length === 0 ? lastMs.first : lastMs.usual)) break;
    faults.push(fault);
    countAttempt(tried, before, fault);
  }
  return { faults, measureMs: lengthFor(faults, experience, plan.recoverMs), load: 1 };
}

function countAttempt(tried: Map<string, number>, before: FaultChoice | undefined, step: Step): void {
  for (const name of [stepName(before, step), step.choice.name]) tried.set(name, (tried.get(name) ?? 0) + 1);
}

/**
 * Counts the attempts of each fault, and of each pair of consecutive faults, in conclusive runs. A fault that was not applied, usually
 * because its members were still down, gets one more chance before it counts, but not in the same pair.
 */
function triedSteps({ runs }: Pick<Experience, "runs">): Map<string, number> {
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
 * Leaves out what no network could survive: members that lose their data one after the other, without time to copy it.
 *
 * @param row Faults since the network last had time to recover
 */
const isFair = ({ choice, gap }: Step, row: readonly TimedFault[]): boolean =>
  gap === "later" ||
  (row.length > 0 && row.length < mostInARow && !(choice.forgets && row.some((fault) => fault.choice.forgets)));

function chanceOf(step: Step, before: FaultChoice | undefined, tried: ReadonlyMap<string, number>): number {
  const untried = (name: string): number => weights.retry ** (tried.get(name) ?? 0);
  const { choice, gap } = step;
  const single = weights.single * 2 ** -choice.rank * untried(choice.name);
  if (before === undefined || gap === "later") return single * weights.later;
  const pair = weights.pairRank ** (before.rank + choice.rank) * untried(stepName(before, step));
  return single + pair * (choice === before ? weights.same : 1);
}

interface Means {
  readonly plan: Pick<SearchPlan, "recoverMs">;
  readonly experience: Experience;
  readonly random: () => number;
}

function placed({ choice, gap }: Step, faults: readonly TimedFault[], { plan, experience, random }: Means): TimedFault {
  const before = faults.at(-1);
  const overMs = Math.max(0, ...faults.map((fault) => experience.endOf(fault)));
  const soonMs = 200 + 1_300 * random();
  const atMs =
    before === undefined
      ? firstMs
      : gap === "back"
        ? overMs + soonMs
        : gap === "during"
          ? before.atMs + experience.leaderMs(before.choice.fault) + soonMs
          : overMs + plan.recoverMs / 2;
  const lengths = lengthsOf(choice);
  const forMs = lengths[Math.floor(random() * lengths.length)] ?? 5_000;
  const lasts = choice.lasts || (choice.mayLast === true && random() < 0.5);
  return {
    choice,
    gap,
    atMs: Math.round(atMs / 100) * 100 + (startsLate(choice) ? forMs : 0),
    ...(lasts && { forMs }),
  };
}

/** A measure phase that is long enough to see the network serve again. */
export const lengthFor = (faults: readonly TimedFault[], experience: Experience, recoverMs: number): number =>
  Math.ceil((Math.max(firstMs, ...faults.map((fault) => experience.endOf(fault))) + recoverMs + 3_000) / 1_000) * 1_000;
