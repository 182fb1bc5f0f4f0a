import type { Experiment } from "../experiment.ts";
import type { AnySystem } from "../systems/index.ts";
import { levelsOf, scheduleOf, type TimeWindow, totalDurationMs } from "./rate-over-time.ts";

/** The number of operations that a load is expected to send in a period, estimated from the experiment file. */
export interface ExpectedOperations {
  /** The mean for an open load, or the upper bound for a closed load. */
  readonly count: number;
  /** The standard deviation caused by random arrivals and the random choice of operations. */
  readonly deviation: number;
  /**
   * Returns the factor by which the duration or the rate must grow to reach `needed` operations, allowing for random
   * variation.
   */
  readonly factorFor: (needed: number) => number;
}

/** Margins in standard deviations: one that is almost never exceeded (one in a million), and a normal safety margin. */
const upperBoundSigmas = 5;
const lowerBoundSigmas = 3;

/** Returns an upper bound that the number of operations practically never exceeds. */
export const maxExpectedOperations = ({ count, deviation }: ExpectedOperations): number =>
  count + upperBoundSigmas * deviation + 1;
/** Returns a lower bound that the number of operations rarely falls below. */
export const minExpectedOperations = ({ count, deviation }: ExpectedOperations): number =>
  count - lowerBoundSigmas * deviation;

/**
 * Estimates how many operations with the given names are sent in the given time windows. Returns undefined if this is
 * unpredictable, as in a closed load without think time.
 */
export function expectedOperations(
  { workload, network }: Experiment,
  system: AnySystem,
  names: readonly string[],
  time: readonly TimeWindow[],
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
      : maxClosedLoopOperations(arrival, totalDurationMs(time));
  if (turns === undefined) return undefined;
  const isPoisson = "rate" in arrival && arrival.process === "poisson";
  const variance = isPoisson ? perTurn : perTurn * Math.max(0, 1 - perTurn);
  const count = turns * perTurn;
  return {
    count,
    deviation: Math.sqrt(turns * variance),
    factorFor: (needed) => {
      if (!("rate" in arrival)) return (2 * needed) / count; // Doubled because responses also take time.
      const spread = lowerBoundSigmas * Math.sqrt(variance / perTurn);
      return ((spread + Math.sqrt(spread ** 2 + 4 * needed)) / 2) ** 2 / count;
    },
  };
}

/** Returns the maximum number of operations that a closed load can start, or undefined if it has no think time. */
const maxClosedLoopOperations = (
  { users, thinkTime }: { readonly users: number; readonly thinkTime: number },
  ms: number,
) => (thinkTime === 0 ? undefined : users * (ms / thinkTime + 1));
