import { isOnLinks } from "../../schema/links/link-set.ts";
import type { FaultEvidence } from "../../schema/run/spec.ts";
import type { Observed } from "./read.ts";
import type { ChainRun } from "./run.ts";

export const never = Number.POSITIVE_INFINITY;

/** Returns when each fault stopped holding a member back. A fault that should have acted on the member but did not never ends. */
export function releasesOf(faults: readonly FaultEvidence[], ordinal?: number): number[] {
  return faults.flatMap(({ actedAtMs, forMs = 0, healedAtMs, members, target, ...fault }) => {
    if (actedAtMs === null)
      return target && "ordinals" in target && target.ordinals.includes(ordinal ?? -1) ? never : [];
    if (isOnLinks(fault)) return healedAtMs ?? never;
    const hit = members.filter((member) => member.ordinal === (ordinal ?? member.ordinal));
    return hit.map(({ goneAtMs }) => Math.max(actedAtMs, goneAtMs ?? 0) + forMs);
  });
}

/** Returns why the wait after the load proves nothing, if the run was stopped or a fault lasted far into the wait. */
export function whyNotWaited({ all, settings, faults }: ChainRun, ordinal?: number): string | undefined {
  if (all.isInterrupted) return "the run was stopped early";
  const isHeldBack = releasesOf(faults, ordinal).some((atMs) => atMs > all.waitFromMs + settings.settleMs / 2);
  return isHeldBack ? "a fault had not ended" : undefined;
}

/** Returns true if a worker waited for the entire `settle` time. It ends the wait earlier if nothing is outstanding, or at a fork. */
export const hasWaitedInFull = ({ settings }: ChainRun, { waitFromMs, endMs }: Observed): boolean =>
  endMs - waitFromMs >= settings.settleMs - 1;

export const middleOfWait = ({ waitFromMs, endMs }: Observed): number => (waitFromMs + endMs) / 2;
