import type { ScheduledRun } from "./history.ts";
import type { TimedFault } from "./schedule.ts";

/** A fault on a member that the finding names is ranked as if it were this much closer in time to the failure. */
const namedMemberBonusMs = 5_000;

/**
 * Lists the sequences of consecutive faults that may have caused a finding, the most likely first: the fault closest to
 * the failure with its predecessor, then a wider window around it, and then both halves of the run. The halves overlap,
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
  const closest = distances.lastIndexOf(least);
  const { length } = schedule.faults;
  const middle = Math.floor(length / 2);
  const around = [
    [Math.max(0, closest - 1), Math.max(2, closest + 1)],
    [Math.max(0, closest - 2), closest + 2],
  ];
  const halves = [
    [0, middle + 1],
    [middle, length],
  ];
  return [...(Number.isFinite(least) ? around : []), ...halves]
    .map(([from, to]) => schedule.faults.slice(from, to))
    .filter((faults) => faults.length >= 2 && faults.length < length);
}
