import { faultTraits, replacesPods } from "../faults/faults.ts";
import { isReadyPod, type PodRecord } from "../network/member-pods.ts";
import type { FaultEvidence, RunSpec } from "../run/spec.ts";
import { type ProbeRestart, probeRestartOf, probeRestartText } from "./probe-restarts.ts";
import type { ConductorResult } from "./run-files.ts";
import type { PodChange } from "./summary.ts";
import { secondStartsOf } from "./upgrades.ts";

/** The conductor's record of a run, which may still be in progress. */
interface ConductorRecord {
  readonly spec: RunSpec;
  readonly conductor: Pick<ConductorResult, "members" | "faults" | "startAtMs" | "upgradesBeforeLoad">;
}

/** The Kubernetes termination reasons for containers that were lost with their node or container runtime. */
const lostContainerReasons = ["Unknown", "ContainerStatusUnknown"];
/**
 * The time after a fault in which a container exit is still attributed to the fault. If Kubernetes gives up on a paused
 * container, the container exits only after it resumes.
 */
const faultExitGraceMs = 5_000;
/**
 * The minimum time that a new pod needs to become ready. The conductor's first poll can be late on a busy machine, so a
 * pod that is already ready within this time of the start must have existed before.
 */
const minPodStartupMs = 1_000;
/** An exit within this time of a pod's creation may be a consequence of the hook that its predecessor ran. */
const hookEffectMs = 60_000;
/**
 * Returns true if a pod was evicted for exceeding its limits: `Usage of EmptyDir volume "data" exceeds the limit
 * "1Gi".`
 */
const isEvictedOverLimit = (why: string | null): boolean => why !== null && /\bexceed(s|ed)\b/.test(why);

/**
 * Returns the changes to the network's pods during the run, sorted by time: pods that were deleted, replaced or not
 * ready when the load started, and containers that exited.
 */
export function podChanges({ spec, conductor }: ConductorRecord): PodChange[] {
  const { members, faults, startAtMs, upgradesBeforeLoad = [] } = conductor;
  if (members === undefined || startAtMs === null) return [];
  const secondStarts = secondStartsOf([...upgradesBeforeLoad, ...faults]);
  const pods = members.pods.map((record) => withoutSecondStart(record, secondStarts));
  const late = [...faults.filter(({ kind }) => faultTraits[kind].startsLate), ...upgradesBeforeLoad].flatMap(
    (fault) => fault.members,
  );
  const isHeld = ({ uid }: PodRecord): boolean => late.some(({ replacementUid }) => replacementUid === uid);
  // If a pod was deleted just before the start, the deletion explains why its replacement was not ready.
  const deletedBeforeStart = new Set(
    pods
      .flatMap((record) => podDeletionChanges(record, pods, faults))
      .filter(({ by, atMs }) => by === "others" && atMs <= startAtMs)
      .map(({ pod }) => pod),
  );
  const changes = pods.flatMap((record) => [
    ...containerExitChanges(record, faults),
    ...podDeletionChanges(record, pods, faults),
    ...unscheduledChanges(record),
    ...(isHeld(record) || deletedBeforeStart.has(record.pod) ? [] : unreadyAtStart(record, startAtMs)),
  ]);
  const missing = missingAtStart({ spec, conductor }, pods).map((pod): PodChange => {
    return { pod, atMs: startAtMs, by: "others", what: "absent when the load began" };
  });
  return [...missing, ...changes].sort((one, other) => one.atMs - other.atMs);
}

/** An exit of a container that no fault, action or outside change asked for. */
export interface CrashExit extends Readonly<PodRecord["ends"][number]> {
  readonly pod: string;
  /** The end of the container's previous program, or minus infinity. */
  readonly previousExitAtMs: number;
  /** False if `restarts` tolerates the exit, because it came during the restart after a fault. */
  readonly isCounted: boolean;
  /**
   * True if the exit is a crash only with a panic. A new pod may exit until its name resolves, and Kubernetes may stop a
   * paused container.
   */
  readonly needsPanic: boolean;
  /** True if the pod was ready when it was last seen, or was replaced. */
  readonly hasRecovered: boolean;
  /** The probe for which the kubelet stopped the container. */
  readonly probe?: ProbeRestart | undefined;
  /** The fault or upgrade from which the pod was still starting. */
  readonly restart?: { readonly fault: FaultEvidence; readonly stoppedAtMs: number };
  /** The planned restart in which the member had run a `preStop` hook shortly before. */
  readonly hookFault?: FaultEvidence;
}

/** Returns the exits that count as `restarts`, and the tolerated exits of a replaced or paused pod. */
export function crashExits({ conductor }: ConductorRecord): CrashExit[] {
  const { members, faults, upgradesBeforeLoad = [] } = conductor;
  const all = [...upgradesBeforeLoad, ...faults];
  const secondStarts = secondStartsOf(all);
  const exited = (members?.pods ?? []).filter(({ ends }) => ends.length > 0);
  return exited.flatMap((original) => {
    const record = withoutSecondStart(original, secondStarts);
    const { pod, uid, readyAtMs, ends } = record;
    const [restart] = all.flatMap((fault) =>
      fault.members
        .filter((member) => member.replacementUid === uid && !wasTarget(member, uid))
        .map(({ goneAtMs }) => ({ fault, stoppedAtMs: goneAtMs ?? record.seenAtMs })),
    );
    const replacedUid = restart?.fault.members.find(({ replacementUid }) => replacementUid === uid)?.uid;
    const { shutdown } = members?.pods.find((other) => other.uid === replacedUid) ?? {};
    const hookFault = shutdown?.hasHook && restart && faultTraits[restart.fault.kind].isGraceful && restart.fault;
    return ends.flatMap((end, index) => {
      const causes = faults.filter((fault) => exitsCausedBy(fault, record).includes(end));
      const others = causes.filter((fault) => fault !== restart?.fault);
      if (!others.every(suspendsProgram) || lostContainerReasons.includes(end.reason)) return [];
      const previous = ends.slice(0, index).findLast(({ container }) => container === end.container);
      const isStarting = causes.length > others.length || end.atMs <= (readyAtMs ?? Infinity) + faultExitGraceMs;
      return {
        ...end,
        pod,
        probe: probeRestartOf(record, end),
        previousExitAtMs: previous?.atMs ?? shutdown?.endedAtMs ?? restart?.stoppedAtMs ?? -Infinity,
        isCounted: causes.length === 0,
        needsPanic: others.length > 0 || (causes.length > 0 && end.atMs < (readyAtMs ?? 0)),
        hasRecovered: isReadyPod(record) || record.goneAtMs !== null,
        ...(restart !== undefined && isStarting && { restart }),
        ...(hookFault && end.atMs <= record.seenAtMs + hookEffectMs && { hookFault }),
      };
    });
  });
}

/** Returns true if a fault stops a program without ending it. */
function suspendsProgram({ kind }: FaultEvidence): boolean {
  const { isAway = false, isReplaced, erases } = faultTraits[kind];
  return isAway && !isReplaced && erases === undefined;
}

/** Omits the deletion and the exits that belong to a second start, because the property `upgrade` judges them. */
function withoutSecondStart(record: PodRecord, secondStarts: ReturnType<typeof secondStartsOf>): PodRecord {
  const restart = secondStarts.find(({ pod }) => pod === record.pod);
  if (restart === undefined) return record;
  if (record.uid === restart.uid) return { ...record, goneAtMs: null };
  return { ...record, ends: record.ends.filter(({ atMs }) => !isBetween(atMs, restart.fromMs, restart.toMs)) };
}

/** Returns the members that had no pod when the load started, except those that the experiment adds or starts later. */
function missingAtStart(
  { spec, conductor: { startAtMs, faults } }: ConductorRecord,
  pods: readonly PodRecord[],
): string[] {
  const first = spec.endpoints.filter(({ ordinal }) => ordinal < (spec.members ?? Number.POSITIVE_INFINITY));
  const added = faults.flatMap(({ kind, members }) =>
    faultTraits[kind].changes === "membership" || faultTraits[kind].startsLate ? members.map(({ pod }) => pod) : [],
  );
  const isKnown = ({ seenAtMs, readyAtMs }: PodRecord): boolean =>
    seenAtMs <= (startAtMs ?? 0) || (readyAtMs === seenAtMs && seenAtMs < (startAtMs ?? 0) + minPodStartupMs);
  const known = new Set(pods.filter(isKnown).map(({ pod }) => pod));
  return [...new Set([...first, ...pods].map(({ pod }) => pod))].filter(
    (pod) => !known.has(pod) && !added.includes(pod),
  );
}

/** Returns true if a fault was injected into the pod with this UID. */
const wasTarget = (member: FaultEvidence["members"][number], uid: string): boolean =>
  member.uid === uid || member.secondCrash?.uid === uid;

/** Returns the exits that an upgrade asks for: the old version's planned stop, and an injected crash of the new one. */
function plannedExits(members: FaultEvidence["members"], { pod, uid, revision, ends }: PodRecord) {
  const { plannedStop: stop, secondCrash: crash } = members.find((member) => member.pod === pod) ?? {};
  return ends.filter(
    ({ container, atMs }) =>
      (stop?.revision === revision && stop.container === container && atMs >= stop.fromMs) ||
      (crash?.uid === uid && atMs >= crash.atMs),
  );
}

/** Returns the container exits in a pod that are attributed to a fault. */
function exitsCausedBy({ kind, container, actedAtMs, members }: FaultEvidence, record: PodRecord) {
  const { uid, ends } = record;
  const { changes, erases, isGradual } = faultTraits[kind];
  if (changes === "version") return plannedExits(members, record);
  // A program may exit while it restarts, for example until its name resolves. But if it exits repeatedly and never
  // becomes ready, it has not survived the fault.
  const isRepeated = new Set(ends.map((end) => end.container)).size < ends.length;
  const hit = members.filter(
    (member) => wasTarget(member, uid) || (member.replacementUid === uid && (member.readyAtMs !== null || !isRepeated)),
  );
  // A member that is still waiting for its turn in a rollout has no reason to exit.
  const during = ends.filter(({ atMs }) =>
    hit.some(({ goneAtMs, readyAtMs }) =>
      isBetween(atMs, isGradual ? goneAtMs : actedAtMs, readyAtMs === null ? null : readyAtMs + faultExitGraceMs),
    ),
  );
  if (container === undefined) return during;
  const own = during.filter((end) => end.container === container);
  // A fault that kills one container causes one exit. A further exit is a crash of the restarted program.
  return erases === undefined ? own : own.slice(0, 1);
}

function containerExitChanges(record: PodRecord, faults: readonly FaultEvidence[]): PodChange[] {
  const { pod, ends } = record;
  const caused = new Set(faults.flatMap((fault) => exitsCausedBy(fault, record)));
  return ends.map((end) => {
    const { container, atMs, exitCode, reason } = end;
    const isHit = caused.has(end);
    const by = isHit ? "fault" : lostContainerReasons.includes(reason) ? "others" : "itself";
    const probe = probeRestartOf(record, end);
    const what = probe === undefined ? `ended: ${reason}, exit code ${exitCode}` : probeRestartText(probe);
    return { pod, atMs, by, what: `container ${container} ${what}` };
  });
}

function podDeletionChanges(
  record: PodRecord,
  pods: readonly PodRecord[],
  faults: readonly FaultEvidence[],
): PodChange[] {
  const { pod, uid, revision, seenAtMs, goneAtMs: atMs, goneBecause: why } = record;
  if (atMs === null) return [];
  const next = pods.find((other) => other.pod === pod && other.seenAtMs >= atMs && other.uid !== uid);
  // A rolling restart changes the revision, but no setting.
  const sameRevisions = [revision, ...faults.flatMap(({ revisions = [] }) => revisions)];
  const hasNewRevision = next !== undefined && !sameRevisions.includes(next.revision);
  const isIntended = faults.some((fault) => {
    const { kind, actedAtMs, replicas = 0, members } = fault;
    const { changes } = faultTraits[kind];
    const isHit = (member: FaultEvidence["members"][number]): boolean =>
      replacesPods(fault)
        ? wasTarget(member, uid)
        : changes === "membership" && member.pod === pod && member.ordinal >= replicas && seenAtMs <= (actedAtMs ?? 0);
    return isBetween(atMs, actedAtMs, null) && members.some(isHit);
  });
  const upgrades = faults.filter(({ kind }) => faultTraits[kind].changes === "version");
  const isUpgraded = upgrades.some(({ members }) => members.some((one) => one.uid === uid));
  const by = isUpgraded || (isIntended && !hasNewRevision) ? "fault" : isEvictedOverLimit(why) ? "itself" : "others";
  const what = hasNewRevision ? `replaced by one with other settings${imageChange(record, next)}` : "deleted";
  return [{ pod, atMs, by, what: why === null ? what : `${what} (${why})` }];
}

function imageChange({ containers }: PodRecord, next: PodRecord): string {
  const changed = containers.flatMap(({ name, image }) => {
    const other = next.containers.find((one) => one.name === name)?.image ?? image;
    return other === image ? [] : `${image} became ${other}`;
  });
  return changed.length === 0 ? "" : `: ${changed.join(", ")}`;
}

/** Reports a pod that was never scheduled. The cluster, not the experiment, keeps such a member down. */
const unscheduledChanges = ({ pod, seenAtMs, unschedulable }: PodRecord): PodChange[] =>
  unschedulable?.untilMs === null
    ? [{ pod, atMs: seenAtMs, by: "others", what: `could not be scheduled (${unschedulable.reason})` }]
    : [];

/** Reports a pod that was not ready when the load started, unless it had crashed, which is reported separately. */
function unreadyAtStart({ pod, seenAtMs, readyAtMs, goneAtMs, ends }: PodRecord, startAtMs: number): PodChange[] {
  const wasThere = seenAtMs <= startAtMs && (goneAtMs ?? startAtMs) >= startAtMs;
  const isReady = readyAtMs !== null && readyAtMs <= startAtMs;
  return !wasThere || isReady || ends.some(({ atMs }) => atMs <= startAtMs)
    ? []
    : [{ pod, atMs: startAtMs, by: "others", what: "not ready when the load began" }];
}

/** Returns true if a time is in a range. A null start matches nothing, and a null end means that the range is open. */
const isBetween = (atMs: number, fromMs: number | null, toMs: number | null): boolean =>
  fromMs !== null && atMs >= fromMs && atMs <= (toMs ?? Number.POSITIVE_INFINITY);
