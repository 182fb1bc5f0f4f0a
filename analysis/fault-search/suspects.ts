import type { ScheduledRun } from "./history.ts";
import { openSpanOf, type TimedFault } from "./schedule.ts";

/** A fault on a member that the finding names is ranked as if it were this much closer in time to the failure. */
const namedMemberBonusMs = 5_000;

/**
 * Lists the sequences of faults that may have caused a finding, the most likely first: the fault closest to
 * the failure with its predecessor, then with its spanning fault or in a wider window, and then both halves of the run. The halves overlap,
 * so that every pair of consecutive faults is in one of them. Each sequence has at least two faults, and fewer than the
 * run.
 */
export function suspectSequences({ schedule, seen }: ScheduledRun, what: string): (readonly TimedFault[])[] {
  const { atMs: damageMs = null, text = "" } = seen.broken.find((broken) => broken.what === what) ?? {};
  const isNamed = (pod: string): boolean => text.split(/[^\w-]+/).includes(pod);
  const times = schedule.repeat?.times ?? 1;
  const distances = schedule.faults.map((_, index) =>
    Math.min(
      ...seen.faults.slice(index * times, (index + 1) * times).map(({ atMs, backMs, pods = [] }) => {
        if (atMs === null || damageMs === null) return Number.POSITIVE_INFINITY;
        const apartMs = Math.max(0, atMs - damageMs, damageMs - (backMs ?? atMs));
        return apartMs - (pods.some(isNamed) ? namedMemberBonusMs : 0);
      }),
    ),
  );
  const least = Math.min(...distances);
  const { faults } = schedule;
  const near = Number.isFinite(least) ? around(faults, distances.lastIndexOf(least)) : [];
  return [...near, ...halvesOf(faults)].filter(({ length }) => length >= 2 && length < faults.length);
}

/** Returns the spanning fault that is active when another fault starts, as a list that is empty if there is none. */
const spanOver = (faults: readonly TimedFault[], index: number): TimedFault[] =>
  [openSpanOf(faults.slice(0, index), faults[index]?.atMs ?? 0)].flatMap((span) => span ?? []);

function around(faults: readonly TimedFault[], closest: number): TimedFault[][] {
  const last = faults[closest] as TimedFault;
  const pair = faults.slice(Math.max(0, closest - 1), Math.max(2, closest + 1));
  const [span] = spanOver(faults, closest);
  if (span === undefined) {
    const first = Math.max(0, closest - 2);
    const afterSpan = spanOver(faults, Math.max(0, closest - 1)).map((ended) => [ended, last]);
    return [...afterSpan, pair, [...spanOver(faults, first), ...faults.slice(first, closest + 2)]];
  }
  const between = faults.slice(faults.indexOf(span) + 1, closest);
  return [[span, last], pair, ...between.toReversed().map((inner) => [span, inner, last]), [span, ...between, last]];
}

function halvesOf(faults: readonly TimedFault[]): TimedFault[][] {
  const middle = Math.floor(faults.length / 2);
  const first = faults.slice(0, middle + 1);
  const second = faults.slice(middle);
  const span = spanOver(faults, middle);
  if (span.length + second.length < faults.length) return [first, [...span, ...second]];
  return [first, second, [...span, ...second.slice(1)]];
}
