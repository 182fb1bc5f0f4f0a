import type { StudyRecord, StudyRun } from "../../schema/study/record.ts";
import { formatRatio } from "../report/format.ts";

/** A kind of fault with those whom it hit, and what its runs rule out. */
export interface TriedFault {
  readonly name: string;
  /** Times that it was proved to have acted. */
  readonly acted: number;
  /** Times that it did so in runs in which nothing broke. */
  readonly held: number;
}

/** All faults, the most frequent first; one that was never proved to act, or only in runs that tell nothing, has no counts. */
export function triedFaults({ runs }: Pick<StudyRecord, "runs">): TriedFault[] {
  const tried = new Map<string, TriedFault>();
  for (const { seen } of runs) {
    for (const fault of seen?.faults ?? []) {
      const name = `${fault.kind} ${fault.whom}`;
      const { acted, held } = tried.get(name) ?? { acted: 0, held: 0 };
      const counts = actedIn(seen).includes(fault) ? 1 : 0;
      tried.set(name, { name, acted: acted + counts, held: held + (seen?.broken.length === 0 ? counts : 0) });
    }
  }
  return [...tried.values()].sort((a, b) => b.acted - a.acted);
}

/** Counts pairs of faults in a row by their kinds: `kill, pause`. */
export function triedPairs({ runs }: Pick<StudyRecord, "runs">): ReadonlyMap<string, number> {
  const pairs = new Map<string, number>();
  for (const { seen } of runs) {
    const acted = actedIn(seen).toSorted((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0));
    acted.slice(1).forEach(({ kind }, index) => {
      const pair = `${acted[index]?.kind}, ${kind}`;
      pairs.set(pair, (pairs.get(pair) ?? 0) + 1);
    });
  }
  return pairs;
}

const actedIn = (seen: StudyRun["seen"]) =>
  seen?.tells === true ? seen.faults.filter(({ atMs }) => atMs !== null) : [];

/** The highest share of cases in which a fault can break the network though it never did, with 95 % confidence. */
export const ruledOut = (held: number): number => 1 - 0.05 ** (1 / held);

/** `failure in over 3 % of cases`: what can no longer be. */
export const ruledOutText = ({ held }: Pick<TriedFault, "held">): string =>
  held === 0 ? "nothing" : `failure in over ${formatRatio(ruledOut(held), 0)} of cases`;
