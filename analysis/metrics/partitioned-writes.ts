import { linksOf } from "../../schema/links/link-set.ts";
import type { FaultEvidence, RunSpec } from "../../schema/run/spec.ts";
import { Numbers } from "./numbers.ts";
import { picked, type Rows } from "./rows.ts";

/** A write with the members that it was sent to. */
export interface SentWrite {
  readonly intendedMs: number;
  readonly completedMs: number;
  readonly ok: boolean;
  /** Ordinal of the member that was asked last. */
  readonly endpoint: number;
  /** Members that were asked. */
  readonly attempts: number;
}

/** A time in which some members were cut off from the majority. */
export interface Cut {
  readonly fromMs: number;
  readonly toMs: number;
  /** Their ordinals. */
  readonly members: ReadonlySet<number>;
}

/** Faults that left a majority of members connected, and cut others off from it. */
export function cutsOf(
  faults: readonly FaultEvidence[],
  { endpoints, members = endpoints.length }: Pick<RunSpec, "endpoints" | "members">,
): Cut[] {
  const all = endpoints.filter(({ ordinal }) => ordinal < members);
  return faults.flatMap(({ actedAtMs, healedAtMs, shape, ...fault }) => {
    const links = linksOf(fault);
    if (actedAtMs === null || links === undefined || shape?.cut !== true) return [];
    const left = new Set(all);
    const groups = all.map((first) => {
      const group = left.delete(first) ? [first] : [];
      for (const { pod: from } of group) {
        for (const other of left)
          if (!links.has(from, other.pod) && !links.has(other.pod, from) && left.delete(other)) group.push(other);
      }
      return group;
    });
    const majority = groups.find((group) => group.length > all.length / 2);
    const apart = majority === undefined ? [] : all.filter((member) => !majority.includes(member));
    if (apart.length === 0) return [];
    const ordinals = new Set(apart.map(({ ordinal }) => ordinal));
    return [{ fromMs: actedAtMs, toMs: healedAtMs ?? Number.POSITIVE_INFINITY, members: ordinals }];
  });
}

/** A write usually comes within this many times the mean distance, if users do not wait for each other's answers. */
const mostUsualGaps = 10;

/**
 * Writes as users saw them who asked the majority only. Whoever asks a member that is cut off has to wait or fails, however well
 * the others serve.
 *
 * A write that may have been sent to such a member is left out if another one went to the majority alone soon after: that one
 * tells how the network served then. If none did, nobody knows, and the write counts when it was disturbed.
 *
 * @param writes Every write of the run, ordered by intended time.
 */
export function writesOfMajority(writes: Rows<SentWrite>, cuts: readonly Cut[], thresholdMs: number): Rows<SentWrite> {
  const firstCutMs = Math.min(...cuts.map(({ fromMs }) => fromMs));
  const soonMs = Math.max(thresholdMs, mostUsualGaps * usualGapMs(writes, firstCutMs));
  const kept = new Numbers();
  let nextMs = Number.POSITIVE_INFINITY;
  for (let place = writes.length - 1; place >= 0; place -= 1) {
    const { intendedMs, completedMs, endpoint, attempts, ok } = writes.at(place) as SentWrite;
    const isUnclear = cuts.some(
      ({ fromMs, toMs, members }) =>
        completedMs > fromMs && intendedMs < toMs && (attempts !== 1 || members.has(endpoint)),
    );
    const isDisturbed = !ok || completedMs - intendedMs > thresholdMs;
    if (!isUnclear) nextMs = intendedMs;
    if (!isUnclear || (isDisturbed && nextMs - intendedMs > soonMs)) kept.push(place);
  }
  return picked(writes, kept.all.reverse());
}

/** The mean distance of the writes that were answered before an instant. */
function usualGapMs(writes: Iterable<SentWrite>, beforeMs: number): number {
  const due = new Numbers();
  for (const { intendedMs, completedMs } of writes) {
    if (intendedMs >= beforeMs) break;
    if (completedMs < beforeMs) due.push(intendedMs);
  }
  return ((due.all.at(-1) ?? 0) - (due.all[0] ?? 0)) / Math.max(1, due.all.length);
}
