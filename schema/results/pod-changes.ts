import { faultTraits } from "../faults/faults.ts";
import type { PodRecord } from "../network/member-pods.ts";
import type { FaultEvidence, RunSpec } from "../run/spec.ts";
import type { ConductorResult } from "./run-files.ts";
import type { PodChange } from "./summary.ts";

/** A run as the conductor has recorded it, which it may still be doing. */
interface Protocol {
  readonly spec: RunSpec;
  readonly conductor: Pick<ConductorResult, "members" | "faults" | "startAtMs">;
}

/** Reasons of Kubernetes for containers that ended with their node or runtime. */
const lostContainers = ["Unknown", "ContainerStatusUnknown"];
/** A paused program that Kubernetes has given up meanwhile ends when it goes on. */
const afterFaultMs = 5_000;
/**
 * No pod gets ready so soon after it was made. So one that is ready when the conductor first looks, which takes time on a busy machine,
 * was there before.
 */
const shortestStartMs = 1_000;
/** A pod that is evicted because it took more than its own limits: `Usage of EmptyDir volume "data" exceeds the limit "1Gi".` */
const isOverOwnLimit = (why: string | null): boolean => why !== null && /\bexceed(s|ed)\b/.test(why);

/**
 * Changes of the network's pods during the run, by time: those that were deleted, replaced or not ready when the load
 * began, and those whose program ended.
 */
export function podChanges({ spec, conductor }: Protocol): PodChange[] {
  const { members, faults, startAtMs } = conductor;
  if (members === undefined || startAtMs === null) return [];
  const { pods } = members;
  const late = faults.flatMap(({ kind, members: held }) => (faultTraits[kind].startsLate ? held : []));
  const isHeld = ({ uid }: PodRecord): boolean => late.some(({ replacementUid }) => replacementUid === uid);
  const changes = pods.flatMap((record) => [
    ...endsOf(record, faults),
    ...goneOf(record, pods, faults),
    ...unscheduled(record),
    ...(isHeld(record) ? [] : unreadyAtStart(record, startAtMs)),
  ]);
  const missing = missingAtStart({ spec, conductor }, pods).map((pod): PodChange => {
    return { pod, atMs: startAtMs, by: "others", what: "absent when the load began" };
  });
  return [...missing, ...changes].sort((one, other) => one.atMs - other.atMs);
}

/** Members without a pod, and pods that came later though no action of the experiment added them. */
function missingAtStart({ spec, conductor: { startAtMs, faults } }: Protocol, pods: readonly PodRecord[]): string[] {
  const first = spec.endpoints.filter(({ ordinal }) => ordinal < (spec.members ?? Number.POSITIVE_INFINITY));
  const added = faults.flatMap(({ kind, members }) =>
    faultTraits[kind].changes === "membership" || faultTraits[kind].startsLate ? members.map(({ pod }) => pod) : [],
  );
  const isKnown = ({ seenAtMs, readyAtMs }: PodRecord): boolean =>
    seenAtMs <= (startAtMs ?? 0) || (readyAtMs === seenAtMs && seenAtMs < (startAtMs ?? 0) + shortestStartMs);
  const known = new Set(pods.filter(isKnown).map(({ pod }) => pod));
  return [...new Set([...first, ...pods].map(({ pod }) => pod))].filter(
    (pod) => !known.has(pod) && !added.includes(pod),
  );
}

function endsOf({ pod, uid, ends }: PodRecord, faults: readonly FaultEvidence[]): PodChange[] {
  return ends.map(({ container, atMs, exitCode, reason }) => {
    const isHit = faults.some(({ kind, actedAtMs, members }) =>
      members.some(
        (member) =>
          faultTraits[kind].changes !== "version" && // a new version has to start at once
          (member.uid === uid || member.replacementUid === uid) &&
          isBetween(atMs, actedAtMs, member.readyAtMs === null ? null : member.readyAtMs + afterFaultMs),
      ),
    );
    const by = isHit ? "fault" : lostContainers.includes(reason) ? "others" : "itself";
    return { pod, atMs, by, what: `container ${container} ended: ${reason}, exit code ${exitCode}` };
  });
}

function goneOf(record: PodRecord, pods: readonly PodRecord[], faults: readonly FaultEvidence[]): PodChange[] {
  const { pod, uid, revision, seenAtMs, goneAtMs: atMs, goneBecause: why } = record;
  if (atMs === null) return [];
  const next = pods.find((other) => other.pod === pod && other.seenAtMs >= atMs && other.uid !== uid);
  const isOther = next !== undefined && next.revision !== revision;
  const isMeant = faults.some(({ kind, actedAtMs, replicas = 0, members }) => {
    const { isReplaced, changes } = faultTraits[kind];
    const isHit = (member: FaultEvidence["members"][number]): boolean =>
      isReplaced
        ? member.uid === uid
        : changes === "membership" && member.pod === pod && member.ordinal >= replicas && seenAtMs <= (actedAtMs ?? 0);
    return isBetween(atMs, actedAtMs, null) && members.some(isHit);
  });
  const upgrades = faults.filter(({ kind }) => faultTraits[kind].changes === "version");
  const isUpgraded = upgrades.some(({ members }) => members.some((one) => one.uid === uid));
  const by = isUpgraded || (isMeant && !isOther) ? "fault" : isOverOwnLimit(why) ? "itself" : "others";
  const what = isOther ? `replaced by one with other settings${imageChange(record, next)}` : "deleted";
  return [{ pod, atMs, by, what: why === null ? what : `${what} (${why})` }];
}

function imageChange({ containers }: PodRecord, next: PodRecord): string {
  const changed = containers.flatMap(({ name, image }) => {
    const other = next.containers.find((one) => one.name === name)?.image ?? image;
    return other === image ? [] : `${image} became ${other}`;
  });
  return changed.length === 0 ? "" : `: ${changed.join(", ")}`;
}

/** The cluster, and not the experiment, keeps a member down for which the scheduler has no node. */
const unscheduled = ({ pod, seenAtMs, unschedulable }: PodRecord): PodChange[] =>
  unschedulable?.untilMs === null
    ? [{ pod, atMs: seenAtMs, by: "others", what: `could not be scheduled (${unschedulable.reason})` }]
    : [];

/** One that had crashed is told by its end. */
function unreadyAtStart({ pod, seenAtMs, readyAtMs, goneAtMs, ends }: PodRecord, startAtMs: number): PodChange[] {
  const wasThere = seenAtMs <= startAtMs && (goneAtMs ?? startAtMs) >= startAtMs;
  const isReady = readyAtMs !== null && readyAtMs <= startAtMs;
  return !wasThere || isReady || ends.some(({ atMs }) => atMs <= startAtMs)
    ? []
    : [{ pod, atMs: startAtMs, by: "others", what: "not ready when the load began" }];
}

/** From an act on; to its end, where that is known. */
const isBetween = (atMs: number, fromMs: number | null, toMs: number | null): boolean =>
  fromMs !== null && atMs >= fromMs && atMs <= (toMs ?? Number.POSITIVE_INFINITY);
