import { faultTraits } from "../../schema/faults.ts";
import type { FaultChoice } from "../../schema/study/fault-choices.ts";
import type { Experience } from "./experience.ts";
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
export const firstMs = 4_000;
/** Faults of one run begin until then; sooner in the first one, since most bugs need no more than a fault or two. */
const lastMs = { first: 18_000, usual: 60_000 };
const lengthsMs = [5_000, 3_000, 10_000];
/** After so many faults, one close to the other, the network has time to recover. */
const mostInARow = 3;

/** A fault, and when it comes by the one before it. */
interface Step {
  readonly choice: FaultChoice;
  readonly gap: Gap;
}

/** Adds up what speaks against a step; the lowest is taken. */
const costs = { tried: 1.5, known: 1.5, another: 1, gap: { back: 0, during: 0.5, later: 2 }, chance: 1 } as const;

/** A member that starts late is down from the beginning, so its start is the first fault of a run. */
const startsLate = ({ fault }: FaultChoice): boolean => faultTraits[fault.kind].startsLate === true;

/** Twins that are already separated cannot be separated again in the same way. */
const canFollow = ({ choice, gap }: Step, before: FaultChoice): boolean =>
  !startsLate(choice) && !(gap === "during" && choice === before && choice.lengthsMs !== undefined);

const stepName = (before: FaultChoice | undefined, { choice, gap }: Step): string =>
  `${before?.name ?? ""}, ${gap}: ${choice.name}`;

/**
 * Draws the faults of a run. Most bugs need a fault while the network still deals with another one, so each is placed by the one
 * before it: pairs that were not tried yet come first, and of these the ones that hit a leader again as soon as the former one
 * is back.
 */
export function drawSchedule(plan: SearchPlan, experience: Experience, random: () => number): Schedule {
  const tried = triedSteps(experience);
  const refused = new Set<string>();
  const faults: TimedFault[] = [];
  for (;;) {
    const before = faults.at(-1);
    const row = faults.slice(faults.findLastIndex(({ gap }) => gap === "later"));
    const steps = plan.choices
      .flatMap((choice) => gaps.map((gap): Step => ({ choice, gap })))
      .filter((step) => !refused.has(`${faults.length} ${stepName(before?.choice, step)}`))
      .filter((step) => isFair(step, row) && (before === undefined || canFollow(step, before.choice)))
      .map((step) => ({ step, cost: costOf(step, before?.choice, tried) + costs.chance * random() }));
    const next = steps.reduce<(typeof steps)[number] | undefined>(
      (best, one) => (one.cost < (best?.cost ?? Number.POSITIVE_INFINITY) ? one : best),
      undefined,
    )?.step;
    if (next === undefined) break;
    const fault = placed(next, faults, { plan, experience, random });
    if (fault.atMs > (experience.runs.length === 0 ? lastMs.first : lastMs.usual)) break;
    const name = stepName(before?.choice, next);
    const lasting = faults.filter((one) => experience.endOf(one) > fault.atMs).length;
    if (lasting >= plan.atOnce || !plan.allows([...faults, fault])) {
      refused.add(`${faults.length} ${name}`);
      continue;
    }
    faults.push(fault);
    for (const one of [name, next.choice.name]) tried.set(one, (tried.get(one) ?? 0) + 1);
  }
  return { faults, measureMs: lengthFor(faults, experience, plan.recoverMs), load: 1 };
}

/** Counts the tries of each fault, and of each pair of faults in a row, in runs that tell something. */
function triedSteps({ runs }: Pick<Experience, "runs">): Map<string, number> {
  const tried = new Map<string, number>();
  for (const { schedule, seen } of runs) {
    if (!seen.tells) continue;
    schedule.faults.forEach((fault, index) => {
      const names = [stepName(schedule.faults[index - 1]?.choice, fault), fault.choice.name];
      for (const name of names) tried.set(name, (tried.get(name) ?? 0) + 1);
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

function costOf(step: Step, before: FaultChoice | undefined, tried: ReadonlyMap<string, number>): number {
  const { choice, gap } = step;
  const isAnother = before !== undefined && choice !== before;
  return (
    costs.tried * (tried.get(stepName(before, step)) ?? 0) +
    (isAnother ? costs.another : 0) +
    (tried.has(choice.name) ? costs.known : 0) +
    costs.gap[gap] +
    choice.rank
  );
}

interface Means {
  readonly plan: Pick<SearchPlan, "recoverMs">;
  readonly experience: Experience;
  readonly random: () => number;
}

function placed({ choice, gap }: Step, faults: readonly TimedFault[], { plan, experience, random }: Means): TimedFault {
  const before = faults.at(-1);
  const overMs = Math.max(0, ...faults.map((fault) => experience.endOf(fault)));
  const soonMs = 200 + 1_800 * random();
  const atMs =
    before === undefined
      ? firstMs
      : gap === "back"
        ? overMs + soonMs
        : gap === "during"
          ? before.atMs + experience.leaderMs(before.choice.fault) + soonMs
          : overMs + plan.recoverMs / 2;
  const lengths = choice.lengthsMs ?? lengthsMs;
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
