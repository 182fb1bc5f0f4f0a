import { hasAffectedLinks } from "../../../schema/links/link-set.ts";
import { isGroupPod } from "../../../schema/network/groups.ts";
import type { Endpoint, FaultEvidence } from "../../../schema/run/spec.ts";
import { never } from "../../shared/liveness/limits.ts";
import type { ChainObservations } from "../read-observations.ts";
import type { ChainRun } from "./run.ts";

/**
 * Returns the times at which the faults stopped affecting a pod, or any pod if `endpoint` is omitted. The time is
 * infinity for a fault that targeted the pod but was never injected. A pod of a group gets its blocks through other
 * pods, so a fault on any pod affects it.
 */
export function faultReleaseTimes(faults: readonly FaultEvidence[], endpoint?: Endpoint): number[] {
  const isAffectedByAll = endpoint === undefined || isGroupPod(endpoint);
  return faults.flatMap(({ actedAtMs, forMs = 0, healedAtMs, members, target, ...fault }) => {
    if (actedAtMs === null)
      return target && "ordinals" in target && target.ordinals.includes(endpoint?.ordinal ?? -1) ? never : [];
    if (hasAffectedLinks(fault)) return healedAtMs ?? never;
    const hit = members.filter((member) => isAffectedByAll || member.ordinal === endpoint.ordinal);
    return hit.map(({ goneAtMs, restartedAtMs }) =>
      // The kubelet's back-off can keep a single container down for longer than the fault requested.
      restartedAtMs === undefined ? Math.max(actedAtMs, goneAtMs ?? 0) + forMs : (restartedAtMs ?? never),
    );
  });
}

/**
 * Returns why the settle period (the wait that follows the load) is inconclusive: the run was stopped, or a fault
 * lasted far into it.
 */
export function whyWaitIsInconclusive({ all, settings, lastChecks }: ChainRun): string | undefined {
  if (all.isInterrupted) return "the run was stopped early";
  const isHeldBack =
    lastChecks[0].timeline.faultsToMs > Math.max(all.endMs, all.waitFromMs + settings.settleMs) - settings.settleMs / 2;
  return isHeldBack ? "a fault had not ended" : undefined;
}

/**
 * Returns true if a worker waited for the entire `settle` time. A worker stops early if nothing is outstanding or the
 * chain has forked.
 */
export const hasWaitedInFull = ({ settings }: ChainRun, { waitFromMs, endMs }: ChainObservations): boolean =>
  endMs - waitFromMs >= settings.settleMs - 1;

export const settleMidpointMs = ({ waitFromMs, endMs }: ChainObservations): number => (waitFromMs + endMs) / 2;
