import type { Experiment } from "../experiment.ts";
import type { AnySystem } from "../systems/index.ts";
import { lengthOf, levelsOf, type Stretch, scheduleOf } from "./schedule.ts";

/** The number of operations that a load sends in some time, as far as its file says. */
export interface ExpectedOperations {
  /** Mean; or, where users wait for answers, the most that they come to. */
  readonly count: number;
  /** Standard deviation by chance: of arrivals, and of the operations that are drawn. */
  readonly deviation: number;
  /** The time, or the rate, has to be so many times what it is for there to be enough, chance allowed for. */
  readonly factorFor: (needed: number) => number;
}

/** Standard deviations that chance hardly ever makes up (one in a million), and those to be safe with. */
const surely = 5;
const safely = 3;

/** More operations than this do not come, whatever chance does. */
export const mostOf = ({ count, deviation }: ExpectedOperations): number => count + surely * deviation + 1;
/** Chance seldom leaves fewer. */
export const leastOf = ({ count, deviation }: ExpectedOperations): number => count - safely * deviation;

/**
 * The operations of these names in some time; undefined where nobody can tell, as with users that send the next as soon
 * as the last is answered.
 */
export function expectedOperations(
  { workload, network }: Experiment,
  system: AnySystem,
  names: readonly string[],
  time: readonly Stretch[],
): ExpectedOperations | undefined {
  const { arrival, phases } = workload;
  const followUps = system.followUps?.(network) ?? {};
  const weights = Object.entries(workload.operations).filter(([name]) => followUps[name] === undefined);
  const sum = (of: typeof weights): number => of.reduce((total, [, weight = 0]) => total + weight, 0);
  const share = sum(weights.filter(([name]) => names.includes(name))) / sum(weights);
  const perTurn = share + names.reduce((total, name) => total + (followUps[name] ?? 0), 0);
  const { dueBetween } = scheduleOf(levelsOf(arrival, phases));
  const turns =
    "rate" in arrival
      ? time.reduce((sum, { fromMs, toMs }) => sum + dueBetween(fromMs, toMs), 0)
      : turnsOf(arrival, lengthOf(time));
  if (turns === undefined) return undefined;
  const isPoisson = "rate" in arrival && arrival.process === "poisson";
  const variance = isPoisson ? perTurn : perTurn * Math.max(0, 1 - perTurn);
  const count = turns * perTurn;
  return {
    count,
    deviation: Math.sqrt(turns * variance),
    factorFor: (needed) => {
      if (!("rate" in arrival)) return (2 * needed) / count; // for answers take time, too
      const spread = safely * Math.sqrt(variance / perTurn);
      return ((spread + Math.sqrt(spread ** 2 + 4 * needed)) / 2) ** 2 / count;
    },
  };
}

/** Most turns of users that pause between two operations; undefined without a pause. */
const turnsOf = ({ users, thinkTime }: { readonly users: number; readonly thinkTime: number }, ms: number) =>
  thinkTime === 0 ? undefined : users * (ms / thinkTime + 1);
