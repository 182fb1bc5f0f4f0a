/** Finds the smallest slowdown that a run could have detected, and the load that a smaller one needs. */
import type { ShownSlowdown } from "../../schema/results/summary-pace.ts";
import type { PaceEvidence } from "../checkers/judgement.ts";
import type { CompleteRun } from "../measured-run.ts";

type Run = Pick<CompleteRun, "checked">;

/** Chance shrinks with the root of the load. If this much more does not help, a fixed threshold of the rule is the limit. */
const mostLoadFactor = 16;
const longestSlowdownMs = 600_000;

const evidenceOf = ({ checked }: Run): PaceEvidence[] => checked.flatMap(({ judgement }) => judgement.paces ?? []);

/** Returns the smallest number in a range that is enough, among those with at most two significant digits. */
function smallestEnough(from: number, to: number, isEnough: (value: number) => boolean): number | undefined {
  for (let value = from; value <= to; value += 10 ** Math.max(0, String(value).length - 2))
    if (isEnough(value)) return value;
  return undefined;
}

/** Returns the subjects of which some slowdown could have been detected, each with the smallest one. */
const limitsOf = (run: Run) =>
  evidenceOf(run).flatMap((pace) => {
    const limitMs = smallestEnough(1, longestSlowdownMs, (addedMs) => pace.detects(addedMs));
    return limitMs === undefined ? [] : { pace, limitMs };
  });

/** Returns the load that is needed on each side of the onset to detect a slowdown, or undefined if no load would do. */
function neededLoadMs(pace: PaceEvidence, addedMs: number): number | undefined {
  const mostSeconds = (mostLoadFactor * Math.max(pace.beforeMs, pace.lastingMs)) / 1000;
  const seconds = smallestEnough(1, mostSeconds, (seconds) => pace.detects(addedMs, 1000 * seconds));
  return seconds && 1000 * seconds;
}

/** Returns the summary's statement of the limit. It is that of the subject with the least evidence. */
export function shownSlowdownOf(run: Run): ShownSlowdown {
  const limits = limitsOf(run).sort((one, other) => other.limitMs - one.limitMs);
  const namesOf = (paces: readonly PaceEvidence[]) => [...new Set(paces.map(({ name }) => name))].sort();
  const [worst] = limits;
  if (worst === undefined) return { subjects: namesOf(evidenceOf(run)) };
  const { pace, limitMs } = worst;
  const loadsMs = limits.map((one) => neededLoadMs(one.pace, limitMs / 2) ?? Number.POSITIVE_INFINITY);
  const halvingMs = 2 * Math.max(...loadsMs);
  return {
    subjects: namesOf(limits.map((one) => one.pace)),
    limit: {
      added_ms: limitMs,
      ...(pace.isSerial && { usual_ms: Math.round(pace.usualMs) }),
      onset: pace.onset,
      lasting_ms: Math.round(pace.lastingMs),
      ...(Number.isFinite(halvingMs) && { halving_load_ms: halvingMs }),
    },
  };
}

/** Returns `pace_ratio`. Without a change, it has a value only if a slowdown could have been detected. */
export function paceRatioOf(run: Run): number | undefined {
  const ratio = Math.min(1, ...run.checked.flatMap(({ judgement }) => judgement.paceRatio ?? []));
  return ratio < 1 || limitsOf(run).length > 0 ? ratio : undefined;
}

/** The evidence that a run lacks for a lower bound on `pace_ratio`. */
export interface PaceShortfall {
  /** The subject whose limit is too large, and that limit. It is absent if no slowdown could have been detected. */
  readonly coarsest?: { readonly pace: PaceEvidence; readonly limitMs: number; readonly loadMs: number };
}

/**
 * Returns what a run lacks to show that it kept a share of its pace. A limit that more load could not halve is accepted,
 * because the rule ignores such small changes on purpose.
 */
export function paceShortfallOf(run: Run, keptShare: number): PaceShortfall | undefined {
  const limits = limitsOf(run);
  if (limits.length === 0) return {};
  const [coarsest] = limits
    .flatMap(({ pace, limitMs }) => {
      const allowedMs = pace.usualMs * (1 / keptShare - 1);
      const halvingMs = limitMs > allowedMs ? neededLoadMs(pace, limitMs / 2) : undefined;
      return halvingMs === undefined ? [] : { pace, limitMs, loadMs: 2 * (neededLoadMs(pace, allowedMs) ?? halvingMs) };
    })
    .sort((one, other) => other.loadMs - one.loadMs);
  return coarsest && { coarsest };
}
