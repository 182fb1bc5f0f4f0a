import { faultTraits, memberFaultKinds } from "../../schema/faults/faults.ts";
import { hasAffectedLinks } from "../../schema/links/link-set.ts";
import type { PodRecord } from "../../schema/network/member-pods.ts";
import { endOfFault, type FaultEvidence, startOfFault } from "../../schema/run/spec.ts";

/** The period during which a fault or an action affected the network, in Unix milliseconds. */
export interface FaultPeriod {
  readonly fromMs: number;
  /** Infinity if the end was not observed. */
  readonly toMs: number;
}

const never = Number.POSITIVE_INFINITY;

/**
 * Returns the periods of the faults and actions that started.
 *
 * @param pods The records of the pods. Only those of unready pods are needed.
 */
export function faultPeriods(faults: readonly FaultEvidence[], pods: readonly PodRecord[]): FaultPeriod[] {
  const createdAtMs = new Map(pods.map(({ uid, seenAtMs }) => [uid, seenAtMs]));
  return faults.flatMap((fault) => {
    const fromMs = startOfFault(fault);
    if (fromMs === null) return [];
    const isAction = !hasAffectedLinks(fault) && memberFaultKinds.every((kind) => kind !== fault.kind);
    const toMs = endOfFault(fault) ?? (isAction ? lastStepAtMs(fault, fromMs) : releasedAtMs(fault, createdAtMs));
    return { fromMs, toMs };
  });
}

/** Returns the time at which the last fault or action ended, or minus infinity if there was none. */
export const endOfFaults = (periods: readonly FaultPeriod[]): number => Math.max(...periods.map(({ toMs }) => toMs));

/** An action that never ends, such as an upgrade whose new version hangs, does nothing after its last step. */
const lastStepAtMs = ({ members }: FaultEvidence, fromMs: number): number =>
  Math.max(fromMs, ...members.flatMap(({ goneAtMs, readyAtMs }) => readyAtMs ?? goneAtMs ?? []));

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
