/** Finds the periods without a new final block, and relates them to the faults. */
import { median } from "../../../analysis/metrics/numbers.ts";
import { formatTenths } from "../../../analysis/report/format.ts";
import type { HaltPeriod } from "../../../schema/results/summary-damage.ts";
import type { FaultFinality } from "../../../schema/results/summary-faults.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../../schema/run/spec.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import type { ChainRun } from "./run.ts";

/** A gap is reported as a halt above this multiple of the usual interval. With finality by depth, long gaps occur by chance. */
const unusualGapFactors = { usual: 3, byDepth: 5 };
const shortestHaltMs = 5_000;

export interface FinalityGap {
  readonly fromMs: number;
  /** Infinity for a permanent halt. */
  readonly toMs: number;
  readonly isHalt: boolean;
  /** A longer gap is a halt. */
  readonly limitMs: number;
  /** True if no final block ended the gap. */
  readonly isOpen: boolean;
}

/** Returns the median without the longest interval, which may be a halt, or infinity if no other interval exists. */
export function usualInterval(intervalsMs: readonly number[]): number {
  const others = intervalsMs.toSorted((one, other) => one - other).slice(0, -1);
  return others.length === 0 ? never : median(others);
}

/**
 * Divides the measure phase at each new final block. A gap that extends past the phase is counted in full.
 *
 * @param haltedUntilMs The end of the last gap, if the chain should have finalized another block but did not
 */
export function finalityGapsOf(run: ChainRun, haltedUntilMs: number | undefined): FinalityGap[] {
  const { finals, measureFromMs } = run;
  const endMs = Math.min(measureFromMs + run.spec.phases.measureMs, run.all.endMs); // A violation can end the run early.
  const times = finals.steps.map(({ atMs }) => atMs).filter((atMs) => atMs > measureFromMs);
  const gaps = [measureFromMs, ...times.filter((atMs) => atMs < endMs)].map((fromMs, index) => ({
    fromMs,
    toMs: times[index] ?? Math.max(endMs, haltedUntilMs ?? 0),
    isOpen: index === times.length,
  }));
  // If blocks become final in epochs, a halt can fill the measure phase, so the intervals around the phase count too.
  const usualMs = Math.min(usualInterval(gaps.map(lengthOf)), usualInterval(finals.intervalsMs));
  const factor = run.settings.depth > 0 ? unusualGapFactors.byDepth : unusualGapFactors.usual;
  const limitMs = Math.max(shortestHaltMs, factor * usualMs);
  return gaps.map((gap) => ({ ...gap, limitMs, isHalt: gap.toMs === never || lengthOf(gap) > limitMs }));
}

/** Describes the halts for the timeline. */
export const haltPeriodsOf = ({ finals, terms, measureFromMs }: ChainRun, gaps: readonly FinalityGap[]): HaltPeriod[] =>
  gaps
    .filter(({ isHalt }) => isHalt)
    .map(({ fromMs, toMs, isOpen }) => ({
      from_ms: Math.round(fromMs - measureFromMs),
      to_ms: isOpen ? null : Math.round(toMs - measureFromMs),
      text: `the ${terms.chain} stayed at ${terms.finalHeight} ${finals.at(fromMs)}`,
    }));

export const lengthOf = ({ fromMs, toMs }: Pick<FinalityGap, "fromMs" | "toMs">): number => toMs - fromMs;

export const longestOf = (gaps: readonly FinalityGap[]): FinalityGap | undefined =>
  gaps.reduce((longest, gap) => (longest && lengthOf(longest) >= lengthOf(gap) ? longest : gap), gaps[0]);

/** Returns the start of the first fault after the end of the given one, or infinity. */
const nextStartMs = ({ faults }: ChainRun, fault: FaultEvidence): number =>
  Math.min(
    ...faults.flatMap((other) => startOfFault(other) ?? []).filter((atMs) => atMs > (endOfFault(fault) ?? never)),
  );

/**
 * A gap can reach from one fault into a later one, because it starts at the last block. It belongs to the fault with the
 * longest part of it, and to each fault whose part is a halt by itself.
 */
function isCausedBy(run: ChainRun, gap: FinalityGap, fault: FaultEvidence): boolean {
  const partOf = (one: FaultEvidence): number =>
    Math.min(gap.toMs, nextStartMs(run, one)) - Math.max(gap.fromMs, startOfFault(one) ?? never);
  const precedes = (one: FaultEvidence, other: FaultEvidence) =>
    (endOfFault(one) ?? never) < (startOfFault(other) ?? 0);
  const rivals = run.faults.filter(
    (other) => precedes(fault, other) || (precedes(other, fault) && gap.fromMs <= (endOfFault(other) ?? 0)),
  );
  return partOf(fault) > gap.limitMs || rivals.every((other) => partOf(other) <= partOf(fault));
}

/**
 * Measures the gaps that overlap a fault. A gap that starts just after the fault also counts, because a block may have been
 * under way, unless the gap reaches into a later fault.
 */
export function finalityDuring(
  run: ChainRun,
  gaps: readonly FinalityGap[],
  fault: FaultEvidence,
): FaultFinality | undefined {
  const startMs = startOfFault(fault) ?? never;
  const endMs = endOfFault(fault) ?? never;
  const nextMs = nextStartMs(run, fault);
  const isAftermath = ({ fromMs, toMs }: FinalityGap) => fromMs < endMs + limits.minInterruptionMs && toMs <= nextMs;
  const own = gaps.filter(
    (gap) =>
      gap.toMs > startMs && (gap.fromMs <= endMs || isAftermath(gap)) && (!gap.isHalt || isCausedBy(run, gap, fault)),
  );
  const longest = longestOf(own);
  if (longest === undefined) return undefined;
  const gapMs = (longest.toMs === never ? run.all.endMs : longest.toMs) - longest.fromMs;
  const lastHalt = own.findLast(({ isHalt }) => isHalt);
  if (lastHalt === undefined) return { gap_ms: gapMs };
  const text = `${run.terms.noProgress} for ${longest.isOpen ? "the remaining " : ""}${formatTenths(gapMs)}`;
  return { gap_ms: gapMs, halt: { text, recovery_ms: lastHalt.isOpen ? null : Math.max(0, lastHalt.toMs - endMs) } };
}
