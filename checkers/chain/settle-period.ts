import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import type { ChainObservations } from "./read-observations.ts";
import type { ChainRun } from "./run.ts";

export const never = Number.POSITIVE_INFINITY;

/**
 * Returns the times at which the faults stopped affecting a member, or any member if `ordinal` is omitted. The time is
 * infinity for a fault that targeted the member but was never injected.
 */
export function faultReleaseTimes(faults: readonly FaultEvidence[], ordinal?: number): number[] {
  return faults.flatMap(({ actedAtMs, forMs = 0, healedAtMs, members, target, ...fault }) => {
    if (actedAtMs === null)
      return target && "ordinals" in target && target.ordinals.includes(ordinal ?? -1) ? never : [];
    if (hasAffectedLinks(fault)) return healedAtMs ?? never;
    const hit = members.filter((member) => member.ordinal === (ordinal ?? member.ordinal));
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
export function whyWaitIsInconclusive({ all, settings, faults }: ChainRun, ordinal?: number): string | undefined {
  if (all.isInterrupted) return "the run was stopped early";
  const isHeldBack = faultReleaseTimes(faults, ordinal).some((atMs) => atMs > all.waitFromMs + settings.settleMs / 2);
  return isHeldBack ? "a fault had not ended" : undefined;
}

/**
 * Returns true if a worker waited for the entire `settle` time. A worker stops early if nothing is outstanding or the
 * chain has forked.
 */
export const hasWaitedInFull = ({ settings }: ChainRun, { waitFromMs, endMs }: ChainObservations): boolean =>
  endMs - waitFromMs >= settings.settleMs - 1;

export const settleMidpointMs = ({ waitFromMs, endMs }: ChainObservations): number => (waitFromMs + endMs) / 2;
