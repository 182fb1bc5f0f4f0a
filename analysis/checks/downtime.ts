/** Recognizes a run whose measurements mostly show the downtime that its faults caused. */
import { startAtMember } from "../../schema/faults/evidence.ts";
import { faultTraits } from "../../schema/faults/faults.ts";
import { withoutGroupPods } from "../../schema/network/groups.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import type { CompleteRun } from "../measured-run.ts";
import { formatTenths } from "../report/format.ts";
import { CheckFindings, type ValidityCheck } from "./check.ts";

export const downtimeFix = "Measure longer, or use fewer or shorter faults.";

/** Returns a clause if faults kept all of the pods down for more than half of the measure phase. */
export function describeLongDowntime(
  faults: readonly FaultEvidence[],
  pods: readonly string[],
  measureFromMs: number,
  measureMs: number,
): string | undefined {
  const clamp = (atMs: number): number => Math.min(measureMs, Math.max(0, atMs - measureFromMs));
  const outages = faults.flatMap((fault) => {
    if (!faultTraits[fault.kind].isAway) return [];
    return fault.members
      .filter(({ goneAtMs }) => fault.applied || goneAtMs !== null)
      .map((member) => ({
        pod: member.pod,
        fromMs: clamp(startAtMember(fault, member) ?? Infinity),
        toMs: clamp(member.readyAtMs ?? Infinity),
      }));
  });
  const byPod = Map.groupBy(outages, ({ pod }) => pod);
  const areAllDown = (atMs: number): boolean =>
    pods.length > 0 && pods.every((pod) => byPod.get(pod)?.some(({ fromMs, toMs }) => fromMs <= atMs && atMs < toMs));
  const times = [...new Set(outages.flatMap(({ fromMs, toMs }) => [fromMs, toMs]))].sort((one, other) => one - other);
  const downMs = times.reduce(
    (sum, atMs, index) => sum + (areAllDown(atMs) ? (times[index + 1] ?? atMs) - atMs : 0),
    0,
  );
  if (2 * downMs <= measureMs) return undefined;
  return `faults kept every member down for ${formatTenths(downMs)} of the ${formatTenths(measureMs)} that were measured`;
}

/**
 * Makes a check blame a long downtime instead of the machine. Refused requests fail faster than any driver can send
 * them, and restarting members use all the CPU. The run stays invalid, because a busy machine also prolongs a restart.
 */
export const blamingDowntime =
  (check: ValidityCheck<CompleteRun>): ValidityCheck<CompleteRun> =>
  (run, found) => {
    const { spec, conductor, measureFromMs } = run;
    const pods = withoutGroupPods(spec.endpoints).map(({ pod }) => pod);
    const downtime = describeLongDowntime(conductor.faults, pods, measureFromMs, spec.phases.measureMs);
    if (downtime === undefined) return check(run, found);
    const own = new CheckFindings();
    const text = check(run, own);
    const others = own.all.filter(({ machine, severity }) => !machine || severity !== "failure");
    if (others.length < own.all.length) found.failure(`${downtime}.`, downtimeFix);
    found.all.push(...others);
    return text;
  };
