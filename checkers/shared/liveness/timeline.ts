/** The one definition of the start of a run, of the end of its faults, and of its end. Times are Unix milliseconds. */

import { faultTraits, memberFaultKinds } from "../../../schema/faults/faults.ts";
import { hasAffectedLinks } from "../../../schema/links/link-set.ts";
import { isReadyPod, ordinalInSet, type PodRecord, statefulSetOf } from "../../../schema/network/member-pods.ts";
import { endOfFault, type FaultEvidence, type RunSpec, startOfFault } from "../../../schema/run/spec.ts";
import { limits, never } from "./limits.ts";

export interface LoadTimes {
  readonly loadFromMs: number;
  /** The end of the measure phase. */
  readonly loadToMs: number;
}

export interface Timeline extends LoadTimes {
  /** The start of the first fault or action, or infinity if there is none. */
  readonly faultsFromMs: number;
  /** The end of the last one. It is minus infinity if there is none, and infinity if the end was not observed. */
  readonly faultsToMs: number;
  /** True if a new version is not ready yet. It may be migrating its data. */
  readonly isMigrating: boolean;
  /** The end of the observations. */
  readonly nowMs: number;
  /** False for a run of a version without a recovery phase, which cannot have the evidence that this phase collects. */
  readonly continuesLoad: boolean;
}

export const loadTimesOf = ({ phases }: Pick<RunSpec, "phases">, loadFromMs: number): LoadTimes => ({
  loadFromMs,
  loadToMs: loadFromMs + phases.warmupMs + phases.measureMs,
});

/**
 * Returns the times of the faults as they were known at `nowMs`.
 *
 * @param pods The records of the pods. Only those of unready pods are needed.
 */
export function faultTimesOf(evidence: readonly FaultEvidence[], pods: readonly PodRecord[] = [], nowMs = never) {
  const faults = evidence.map((fault) => ({
    ...fault,
    members: fault.members.map((member) => ((member.readyAtMs ?? 0) > nowMs ? { ...member, readyAtMs: null } : member)),
  }));
  const upgraded = faults.flatMap(({ image, members }) => (image === undefined ? [] : members));
  const endsMs = faults.flatMap((fault) => {
    const fromMs = startOfFault(fault);
    if (fromMs === null) return [];
    if (faultTraits[fault.kind]?.isGradual) return endOfFault(fault) ?? blockedAtMs(fault, pods);
    const isAction = !hasAffectedLinks(fault) && memberFaultKinds.every((kind) => kind !== fault.kind);
    return endOfFault(fault) ?? (isAction ? lastStepAtMs(fault, fromMs) : releasedAtMs(fault, pods));
  });
  return {
    faultsFromMs: Math.min(...faults.flatMap((fault) => startOfFault(fault) ?? [])),
    faultsToMs: Math.max(...endsMs),
    isMigrating: upgraded.some(({ readyAtMs, startFailure }) => readyAtMs === null && startFailure === undefined),
  };
}

export const endOfStart = ({ loadFromMs, loadToMs, faultsFromMs }: Timeline): number =>
  Math.min(loadFromMs + limits.windowMs, (loadFromMs + loadToMs) / 2, Math.max(loadFromMs, faultsFromMs));

/** Returns the time from which a good event shows that a subject works at the end. */
export const startOfEnd = ({ loadFromMs, loadToMs, faultsToMs, continuesLoad }: Timeline): number =>
  continuesLoad
    ? Math.max(faultsToMs + limits.minInterruptionMs, loadToMs - limits.windowMs, (loadFromMs + loadToMs) / 2)
    : faultsToMs;

export const isUndisturbed = ({ faultsFromMs, faultsToMs }: Timeline, fromMs: number, toMs = fromMs): boolean =>
  toMs < faultsFromMs || fromMs > faultsToMs;

/** Returns false for the middle of a long run, whose details would need memory and decide nothing. */
export const isFollowedInDetail = ({ loadFromMs, loadToMs }: LoadTimes, atMs: number): boolean =>
  atMs < loadFromMs + limits.detailMs || atMs > loadToMs - limits.detailMs;

/**
 * Returns the time by which a subject that stopped working must work again. Protocols double their timeouts during an
 * outage, so the deadline grows with the time for which the faults stopped the subject.
 */
export function deadlineOf(
  { faultsFromMs, faultsToMs, isMigrating }: Timeline,
  stoppedMs: number,
  waitMs: number,
): number {
  const outageMs = Math.max(0, faultsToMs - Math.max(stoppedMs, faultsFromMs));
  return Math.max(stoppedMs, faultsToMs) + outageMs + Math.max(waitMs, outageMs) + (isMigrating ? limits.settleMs : 0);
}

/** An operation that waits for a pod, or that a budget forbids, does nothing until the network changes. */
function blockedAtMs({ blocked }: FaultEvidence, pods: readonly PodRecord[]): number {
  if (blocked?.unreadyPod === undefined) return blocked?.sinceMs ?? never;
  const awaited = pods.findLast(({ pod }) => pod === blocked.unreadyPod);
  return awaited?.goneAtMs === null && !isReadyPod(awaited) ? blocked.sinceMs : never;
}

/** Returns the latest time at which a planned restart was seen to advance. Kubernetes ends every shutdown by itself. */
export const lastPlannedStepMs = (faults: readonly FaultEvidence[], nowMs: number): number =>
  Math.max(
    ...faults
      .flatMap(({ kind, members }) => (faultTraits[kind].isGraceful ? members : []))
      .flatMap(({ goneAtMs, replacementUid, readyAtMs }) => {
        if (goneAtMs === null) return [];
        return replacementUid === null ? nowMs : (readyAtMs ?? goneAtMs);
      }),
  );

/** An action that never ends, such as an upgrade whose new version hangs, does nothing after its last step. */
const lastStepAtMs = ({ members }: FaultEvidence, fromMs: number): number =>
  Math.max(fromMs, ...members.flatMap(({ goneAtMs, readyAtMs }) => readyAtMs ?? goneAtMs ?? []));

/** With the policy OrderedReady, Kubernetes creates a pod only when all earlier pods of its StatefulSet are ready. */
export function unreadyPredecessorOf(pod: string, pods: readonly PodRecord[]): PodRecord | undefined {
  const unready = pods.filter((record) => record.isOrdered && record.goneAtMs === null && !isReadyPod(record));
  return unready.find(
    ({ pod: other }) => statefulSetOf(other) === statefulSetOf(pod) && ordinalInSet(other) < ordinalInSet(pod),
  );
}

/** Returns the time at which a fault stopped affecting its members, even if some of them never became ready again. */
function releasedAtMs(fault: FaultEvidence, pods: readonly PodRecord[]): number {
  const createdAtMs = new Map(pods.map(({ uid, seenAtMs }) => [uid, seenAtMs]));
  const { kind, applied, actedAtMs, forMs = 0, members } = fault;
  const ends = members.map(({ pod, readyAtMs, goneAtMs, replacementUid, restartedAtMs, down, paused }) => {
    if (readyAtMs !== null) return readyAtMs;
    if (faultTraits[kind].isReplaced && replacementUid === null && unreadyPredecessorOf(pod, pods))
      return (goneAtMs ?? never) + forMs;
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
