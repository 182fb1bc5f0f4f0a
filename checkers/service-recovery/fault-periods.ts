import type { RunExecution } from "../../analysis/measured-run.ts";
import { faultTraits, memberFaultKinds } from "../../schema/faults/faults.ts";
import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";

/** The period during which a fault or an action affected the network, in Unix milliseconds. */
export interface FaultPeriod {
  readonly isAction: boolean;
  readonly fromMs: number;
  /** Infinity if the end was not observed. */
  readonly toMs: number;
}

const never = Number.POSITIVE_INFINITY;

/** Returns the periods of the faults and actions that started. */
export function faultPeriods({ faults, members }: RunExecution["conductor"]): FaultPeriod[] {
  const createdAtMs = new Map(members?.pods.map(({ uid, seenAtMs }) => [uid, seenAtMs]));
  return faults.flatMap((fault) => {
    const fromMs = startOfFault(fault);
    if (fromMs === null) return [];
    const isAction = !hasAffectedLinks(fault) && memberFaultKinds.every((kind) => kind !== fault.kind);
    return { isAction, fromMs, toMs: endOfFault(fault) ?? (isAction ? never : releasedAtMs(fault, createdAtMs)) };
  });
}

/** Returns the time at which a fault stopped affecting its members, even if some of them never became ready again. */
function releasedAtMs(fault: FaultEvidence, createdAtMs: ReadonlyMap<string, number>): number {
  const { kind, applied, actedAtMs, forMs = 0, members } = fault;
  const ends = members.map(({ readyAtMs, goneAtMs, replacementUid, restartedAtMs, down, paused }) => {
    if (readyAtMs !== null) return readyAtMs;
    if (restartedAtMs !== undefined) return restartedAtMs ?? never;
    if (down !== undefined && down.untilMs === null) return never;
    if (faultTraits[kind].isReplaced || down !== undefined)
      return Math.max(createdAtMs.get(replacementUid ?? "") ?? never, down?.untilMs ?? 0);
    if (applied) return (goneAtMs ?? never) + forMs;
    // A pause ends by itself, and a fault that never took effect has nothing to undo.
    return paused !== undefined || (goneAtMs === null && forMs > 0) ? (actedAtMs ?? never) + forMs : never;
  });
  return ends.length === 0 ? never : Math.max(...ends);
}
