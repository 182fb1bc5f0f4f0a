/** Measures halts that the faults do not excuse, because they left enough members to finalize blocks. */
import { linksOf } from "../../schema/links/link-set.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";
import type { ChainRun } from "./run.ts";
import { never } from "./settle-period.ts";

/**
 * Returns the longest time in the measure phase without a new final block while the same members formed a quorum, or
 * undefined if there never was a quorum.
 *
 * @param weights The voting weight of each member, by ordinal
 */
export function longestQuorumGapMs(run: ChainRun, weights: readonly number[]): number | undefined {
  const { faults, finals, measureFromMs: fromMs } = run;
  const toMs = fromMs + run.spec.phases.measureMs;
  const changes = faults.flatMap((fault) => [startOfFault(fault) ?? never, endOfFault(fault) ?? never]);
  const times = [fromMs, ...changes.filter((atMs) => atMs > fromMs && atMs < toMs).sort((one, other) => one - other)];
  const periods = times
    .map((atMs) => ({ atMs, quorum: quorumAt(run, weights, atMs) }))
    .filter(({ quorum }, index, all) => index === 0 || quorum !== all[index - 1]?.quorum);
  const gaps = periods.flatMap(({ atMs: startMs, quorum }, index) => {
    if (quorum === undefined) return [];
    const endMs = periods[index + 1]?.atMs ?? toMs;
    const blocks = finals.steps.map(({ atMs }) => atMs).filter((atMs) => atMs > startMs && atMs < endMs);
    return [...blocks, endMs].map((atMs, place) => atMs - (blocks[place - 1] ?? startMs));
  });
  return gaps.length === 0 ? undefined : gaps.reduce((most, ms) => Math.max(most, ms));
}

const isActiveAt = (fault: FaultEvidence, atMs: number): boolean =>
  (startOfFault(fault) ?? never) <= atMs && atMs < (endOfFault(fault) ?? never);

/** Returns a key for the members that have no fault, reach each other and have enough weight, if there are such. */
function quorumAt({ spec, faults, settings }: ChainRun, weights: readonly number[], atMs: number): string | undefined {
  const active = faults.filter((fault) => isActiveAt(fault, atMs));
  const affected = new Set(active.flatMap(({ members }) => members.map(({ pod }) => pod)));
  const linkSets = active.flatMap((fault) => linksOf(fault) ?? []);
  const healthy = withoutGroupPods(spec.endpoints).filter(({ pod }) => !affected.has(pod));
  const sides = Map.groupBy(healthy, ({ pod }) => linkSets.map((links) => links.sideOf(pod)).join("|"));
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const quorum = [...sides.values()].find((side) => {
    const weight = side.reduce((sum, { ordinal }) => sum + (weights[ordinal] ?? 0), 0);
    const isEnough = settings.isLog ? 2 * weight > total : 3 * weight > 2 * total;
    return isEnough && linkSets.every((links) => side.every(({ pod }) => !links.has(side[0]?.pod ?? pod, pod)));
  });
  return quorum?.map(({ pod }) => pod).join();
}
