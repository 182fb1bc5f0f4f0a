import { isUpgrade, type RunFindings, survived, tookEffect } from "../../schema/study/fault-search.ts";
import { type StudyRecord, searchRunsOf } from "../../schema/study/record.ts";
import { formatRatio } from "../report/format.ts";

/** A kind of fault with its target, and the results of its runs. */
export interface FaultCoverage {
  readonly name: string;
  /** The number of times that the fault took effect in runs that are conclusive or have a finding. */
  readonly acted: number;
  /** The number of runs with the fault that the network survived. */
  readonly survived: number;
  /** The number of runs with the fault that had a finding. */
  readonly broke: number;
}

const nameOf = ({ kind, whom }: RunFindings["faults"][number]): string => `${kind} ${whom}`.trim();

/** Lists all faults of a search, the most frequent first. */
export function faultCoverageOf(record: Pick<StudyRecord, "runs">): FaultCoverage[] {
  const results = searchRunsOf(record).flatMap(({ seen }) => seen ?? []);
  const names = new Set(results.flatMap(({ faults }) => faults.map(nameOf)));
  const tried = [...names].map((name) => {
    const own = results.filter(({ faults }) => faults.some((fault) => nameOf(fault) === name && tookEffect(fault)));
    return {
      name,
      acted: own.flatMap(effectiveFaults).filter((fault) => nameOf(fault) === name).length,
      survived: own.filter(survived).length,
      broke: own.filter(({ broken }) => broken.length > 0).length,
    };
  });
  return tried.sort((a, b) => b.acted - a.acted);
}

/** Lists each variation of the upgrade with the number of runs that proved it and that the network survived. */
export const variationCoverageOf = (record: Pick<StudyRecord, "runs" | "upgradeVariations">) =>
  (record.upgradeVariations ?? []).map((name) => {
    const runs = searchRunsOf(record).filter(
      ({ upgradeVariations, seen }) =>
        upgradeVariations?.includes(name) && survived(seen) && seen?.faults.filter(isUpgrade).every(tookEffect),
    );
    return [name, runs.length] as const;
  });

/** Lists each value of `vary` and each variation of the upgrade, with the number of runs that the network survived. */
export const settingCoverageOf = (record: Pick<StudyRecord, "runs" | "vary" | "upgradeVariations">) => [
  ...valueCoverageOf(record),
  ...variationCoverageOf(record).map(([name, runs]) => [`upgrade varied by ${name}`, runs] as const),
];

const valueCoverageOf = (record: Pick<StudyRecord, "runs" | "vary">) =>
  Object.entries(record.vary).flatMap(([path, values]) =>
    values.map((value) => {
      const runs = searchRunsOf(record).filter(({ settings, seen }) => settings[path] === value && survived(seen));
      return [`${path} ${value}`, runs.length] as const;
    }),
  );

/** Counts pairs of consecutive faults. The key names both kinds, such as `kill, pause`. */
export function countFaultPairs(record: Pick<StudyRecord, "runs">): ReadonlyMap<string, number> {
  const pairs = new Map<string, number>();
  for (const { seen } of searchRunsOf(record)) {
    const acted = effectiveFaults(seen).toSorted((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
    acted.slice(1).forEach(({ kind }, index) => {
      const pair = `${acted[index]?.kind}, ${kind}`;
      pairs.set(pair, (pairs.get(pair) ?? 0) + 1);
    });
  }
  return pairs;
}

const effectiveFaults = (seen: RunFindings | undefined) =>
  seen !== undefined && (seen.conclusive || seen.broken.length > 0) ? seen.faults.filter(tookEffect) : [];

/**
 * Returns the upper 95 % confidence bound of the failure rate, given that none of `runs` failed. Each run is one trial,
 * because its faults share the state of the network and the checks after the load.
 */
export const failureRateUpperBound = (runs: number): number => 1 - 0.05 ** (1 / runs);

/** Returns a text such as `failure in over 3 % of runs`. The bound is valid only for a fault without a failed run. */
export const ruledOutText = (fault: FaultCoverage): string =>
  fault.survived === 0 || fault.broke > 0
    ? "nothing"
    : `failure in over ${formatRatio(failureRateUpperBound(fault.survived), 0)} of runs`;
