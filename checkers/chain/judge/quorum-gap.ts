/** Measures halts that the faults do not excuse, because they left enough members to finalize blocks. */
import { startAtMember } from "../../../schema/faults/evidence.ts";
import { type LinkSet, linksOf } from "../../../schema/links/link-set.ts";
import { withoutGroupPods } from "../../../schema/network/groups.ts";
import { isQuorum } from "../../../schema/network/quorum-share.ts";
import { type Endpoint, endOfFault, type FaultEvidence, startOfFault } from "../../../schema/run/spec.ts";
import { never } from "../../shared/liveness/limits.ts";
import type { ChainRun } from "./run.ts";

/** A period in which a fault affected one pod or some links. */
interface Disruption {
  readonly fromMs: number;
  readonly toMs: number;
  readonly pod?: string;
  readonly links?: LinkSet;
}

/**
 * Returns the longest time in the measure phase without a new final block during which one quorum had no fault, or
 * undefined if there never was such a quorum.
 *
 * @param weightsAt Returns the voting weight of each member at a time, by ordinal
 * @param rule The share of that weight that is a quorum
 */
export function longestQuorumGapMs(
  run: ChainRun,
  weightsAt: (atMs: number) => readonly number[],
  rule = "over 2/3",
): number | undefined {
  const disruptions = run.faults.flatMap(disruptionsOf);
  const endMs = Math.min(run.measureFromMs + run.spec.phases.measureMs, run.all.endMs);
  const blocks = run.finals.steps.map(({ atMs }) => atMs).filter((atMs) => atMs > run.measureFromMs && atMs < endMs);
  const during = (fromMs: number, toMs: number) => disruptions.filter((one) => one.fromMs < toMs && one.toMs > fromMs);
  let longestMs = 0;
  for (const [index, gapToMs] of [...blocks, endMs].entries()) {
    const gapFromMs = blocks[index - 1] ?? run.measureFromMs;
    const inGap = during(gapFromMs, gapToMs);
    const ends = [...inGap.map(({ fromMs }) => fromMs).sort((one, other) => one - other), gapToMs];
    for (const fromMs of [gapFromMs, ...inGap.map(({ toMs }) => toMs)]) {
      for (const toMs of ends) {
        if (toMs - fromMs <= longestMs) continue;
        if (!leavesQuorum(run, weightsAt(gapFromMs), rule, during(fromMs, toMs))) break;
        longestMs = toMs - fromMs;
      }
    }
  }
  return longestMs === 0 ? undefined : longestMs;
}

function disruptionsOf(fault: FaultEvidence): Disruption[] {
  const fromMs = startOfFault(fault) ?? never;
  const links = linksOf(fault);
  if (links !== undefined) return [{ fromMs, toMs: endOfFault(fault) ?? never, links }];
  return fault.members.map((member) => {
    const { pod, readyAtMs } = member;
    return { fromMs: startAtMember(fault, member) ?? never, toMs: readyAtMs ?? never, pod };
  });
}

/**
 * Returns true if enough members have no fault, and no fault on the links between them. It selects the best-connected
 * members first, which can overlook a quorum in an irregular pattern of links.
 */
function leavesQuorum(
  { spec }: ChainRun,
  weights: readonly number[],
  rule: string,
  disruptions: readonly Disruption[],
) {
  const linkSets = disruptions.flatMap(({ links }) => links ?? []);
  const healthy = withoutGroupPods(spec.endpoints).filter(({ pod }) => disruptions.every((one) => one.pod !== pod));
  const weightOf = (members: readonly Endpoint[]) =>
    members.reduce((sum, { ordinal }) => sum + (weights[ordinal] ?? 0), 0);
  const reaches = ({ pod: one }: Endpoint, { pod: other }: Endpoint) =>
    linkSets.every((links) => !links.has(one, other) && !links.has(other, one));
  const ranked = healthy
    .map((member) => ({ member, reach: weightOf(healthy.filter((other) => reaches(member, other))) }))
    .sort((one, other) => other.reach - one.reach);
  const connected: Endpoint[] = [];
  for (const { member } of ranked) if (connected.every((other) => reaches(member, other))) connected.push(member);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  return isQuorum(rule, weightOf(connected), total);
}
