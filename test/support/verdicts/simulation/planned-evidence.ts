/** The evidence on a stop, an eviction or a rolling restart. Like the real conductor, it follows the pods' records. */
import { isReadyPod, type PodRecord } from "../../../../schema/network/member-pods.ts";
import type { FaultEvidence } from "../../../../schema/run/spec.ts";
import { isGradual, type Member, type Outage } from "../timeline.ts";
import { availableAtMs } from "./cluster-outage.ts";
import type { RejoinChecks } from "./rejoin-checks.ts";
import type { World } from "./world.ts";

type MemberEvidence = FaultEvidence["members"][number];

/** The time after which the conductor gives up an eviction that is refused although every pod is ready. */
const finalRefusalMs = 20_000;

export interface Observations {
  readonly world: World;
  readonly pods: readonly PodRecord[];
  readonly rejoinChecks: RejoinChecks;
  /** True once the run is over. */
  readonly isFinal: boolean;
}

/** Returns the revision that the rolling restart with this first step creates. */
export const revisionOf = ({ fromMs }: Outage): string => `restarted-at-${fromMs}`;

/** @param initial The evidence before the operation starts */
export function plannedEvidence(initial: FaultEvidence, steps: readonly Outage[], seen: Observations): FaultEvidence {
  const { nowMs, timeline } = seen.world;
  const first = steps[0] as Outage;
  const isForbidden = timeline.plannedRestarts.defect?.kind === "forbidden eviction";
  if (nowMs < first.fromMs) return { ...initial, reason: "it was not carried out" };
  if (first.members.length === 0 && !isForbidden) return { ...initial, reason: "its pods could not be read" };
  const actedAtMs = first.fromMs;
  const targets = first.operation?.members ?? [];
  const members = targets.map((member) => memberEvidence(member, steps, seen));
  const hasEnded = members.every(({ readyAtMs }) => readyAtMs !== null);
  const isHit = ({ replacementUid, down }: MemberEvidence) => replacementUid !== null && down?.untilMs !== null;
  const applied = (hasEnded || seen.isFinal) && members.every(isHit);
  const refused = nowMs >= actedAtMs + finalRefusalMs && { sinceMs: actedAtMs };
  const blocked = isGradual(first) && !hasEnded && (isForbidden ? refused : waitOf(members, actedAtMs, seen.pods));
  return {
    ...initial,
    ...(first.kind === "rolling-restart" && {
      target: { ordinals: targets.map(({ ordinal }) => ordinal).sort() },
      revisions: [revisionOf(first)],
    }),
    actedAtMs,
    applied,
    ...(!applied && { reason: "not every pod was seen to terminate and be replaced" }),
    ...(!applied && seen.isFinal && !isForbidden && { cutShort: true }),
    ...(blocked && { blocked }),
    members: members.sort((one, other) => one.ordinal - other.ordinal),
  };
}

function memberEvidence(member: Member, steps: readonly Outage[], seen: Observations): MemberEvidence {
  const { nowMs, clusterOutage } = seen.world;
  const { kind, fromMs: actedAtMs, forMs, members: firstMembers } = steps[0] as Outage;
  const step = steps.find(({ members }) => members.includes(member));
  const records = seen.pods.filter(({ pod }) => pod === member.pod);
  const position = records.findLastIndex(({ seenAtMs }) => seenAtMs <= actedAtMs);
  const { uid, goneAtMs, shutdown } = records[position] as PodRecord;
  const replacement = records[position + 1];
  const fromMs = shutdown?.endedAtMs ?? null;
  const releasedAtMs = availableAtMs(clusterOutage, "api-server", (fromMs ?? Infinity) + forMs);
  const notRejoined = step && seen.rejoinChecks.get(step);
  return {
    pod: member.pod,
    ordinal: member.ordinal,
    role: "member",
    uid,
    goneAtMs,
    replacementUid: replacement?.uid ?? null,
    readyAtMs: replacement?.readyAtMs ?? null,
    programs: [
      { container: "node", name: "node", handlesSigterm: step?.exitCode !== 143 },
      { container: "helper", name: "helper", handlesSigterm: true },
    ],
    ...(forMs > 0 && { down: { fromMs, untilMs: releasedAtMs <= nowMs ? releasedAtMs : null } }),
    ...(kind === "evict" &&
      !firstMembers.includes(member) && { refusal: "The disruption budget needs more healthy pods" }),
    ...(notRejoined && { notRejoined }),
  };
}

/** An operation waits for the network if none of its pods is terminating, and a pod of the network is not ready. */
function waitOf(members: readonly MemberEvidence[], actedAtMs: number, pods: readonly PodRecord[]) {
  const isTerminating = members.some(({ goneAtMs, replacementUid }) => goneAtMs !== null && replacementUid === null);
  const unready = pods
    .toSorted((one, other) => one.seenAtMs - other.seenAtMs)
    .findLast((record) => record.goneAtMs === null && !isReadyPod(record));
  if (isTerminating || unready === undefined) return undefined;
  const stepsMs = members.flatMap(({ goneAtMs, readyAtMs }) => readyAtMs ?? goneAtMs ?? []);
  return { sinceMs: Math.max(actedAtMs, unready.seenAtMs, ...stepsMs), unreadyPod: unready.pod };
}
