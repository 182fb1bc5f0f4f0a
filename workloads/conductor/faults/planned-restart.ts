/** The steps that stops, evictions and rolling restarts have in common. Kubernetes does the work, and the conductor watches. */
import { messageOf } from "../../../schema/errors.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { isReadyPod, ordinalInSet, type PodRecord, statefulSetOf } from "../../../schema/network/member-pods.ts";
import { mapLimited } from "../../core/map-limited.ts";
import { pause } from "../pause.ts";
import type { Pod } from "../pod.ts";
import {
  addObservation,
  createLeaderTracker,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
} from "./context.ts";
import { listProcessesCommand, parseMainProcesses } from "./main-processes.ts";
import type { RoleWatch } from "./role-watch.ts";

type Member = MutableEvidence["members"][number];
export type PlannedContext = FaultContext & Required<Pick<FaultContext, "planned">>;

const pollMs = 50;
const retryMs = 1_000;
const concurrentExecs = 8;
const listingLimitMs = 5_000;
/** A member that is this many blocks behind is still syncing. */
const maxLagBlocks = 2;

export function plannedContext(context: FaultContext): PlannedContext {
  const { planned } = context;
  if (planned === undefined) throw new Error("the pods of this run are not watched");
  return { ...context, planned };
}

/**
 * Creates the handler of a planned restart, which is verified when each member's pod has terminated and been replaced.
 *
 * @param request Asks Kubernetes for whatever it has not started yet, and returns true if nothing is left to ask for. It is
 * called every second until then, and again after a restart of the conductor.
 */
export function plannedRestart(
  request: (context: PlannedContext, evidence: MutableEvidence) => Promise<boolean>,
): FaultHandler {
  const follow: FaultHandler["follow"] = async (basic, evidence, watch) => {
    const context = plannedContext(basic);
    const isOver = () => context.over.aborted || hasEnded(evidence);
    const keepRequesting = async (): Promise<void> => {
      for (; !isOver(); await pause(retryMs, context.over)) {
        try {
          if (await request(context, evidence)) return;
        } catch (error) {
          addObservation(evidence, context, `the request is repeated, because ${messageOf(error)}`);
        }
      }
    };
    await Promise.all([keepRequesting(), followMembers(context, evidence, watch, isOver)]);
  };
  return {
    inspect: listPrograms,
    act: (context, evidence, _pods, watch) => follow(context, evidence, watch),
    follow,
    hit: ({ goneAtMs, replacementUid }) => goneAtMs !== null && replacementUid !== null,
    unverifiedReason: "not every pod was seen to terminate and be replaced",
  };
}

const hasEnded = ({ members, blocked, chart }: MutableEvidence): boolean =>
  (members.every(({ readyAtMs }) => readyAtMs !== null) && chart?.doneSteps === chart?.steps) ||
  (blocked !== undefined && blocked.unreadyPod === undefined);

/** Returns true if the members that belong to a StatefulSet have been replaced and are ready. */
export const hasRolledOut = ({ members }: MutableEvidence, set: string): boolean =>
  members.every(({ pod, readyAtMs }) => statefulSetOf(pod) !== set || readyAtMs !== null);

/** Waits until the controller has seen the change of a StatefulSet, so that its new pods count as part of the fault. */
export async function recordRevision({ planned, spec, over }: PlannedContext, evidence: MutableEvidence, set: string) {
  for (; !over.aborted; await pause(pollMs, over)) {
    const { metadata, status } = await planned.kubernetes.statefulSet(spec.pods.namespace, set);
    if (status.observedGeneration < metadata.generation) continue;
    evidence.revisions = [...new Set([...(evidence.revisions ?? []), status.updateRevision ?? ""])];
    return;
  }
}

/** Returns the pods that Kubernetes replaces when the pod template of a StatefulSet changes. */
export async function rolledPodsOf(basic: FaultContext, name: string, targets: readonly string[]): Promise<string[]> {
  const { planned, spec } = plannedContext(basic);
  const existing = planned.pods.filter(({ goneAtMs }) => goneAtMs === null).map(({ pod }) => pod);
  const { updateStrategy } = (await planned.kubernetes.statefulSet(spec.pods.namespace, name)).spec;
  if (updateStrategy?.type === "OnDelete")
    throw new Error(`StatefulSet ${name} has the strategy OnDelete, so Kubernetes replaces no pod; use evict instead`);
  const firstOrdinal = updateStrategy?.rollingUpdate?.partition ?? 0;
  const rolled = [...existing, ...targets].filter(
    (pod) => statefulSetOf(pod) === name && ordinalInSet(pod) >= firstOrdinal,
  );
  if (rolled.length === 0) throw new Error(`the partition of StatefulSet ${name} excludes all its pods`);
  return rolled;
}

/** A member whose processes cannot be listed is still stopped. The verdict then says what it could not check. */
async function listPrograms(context: FaultContext, evidence: MutableEvidence, pods: readonly Pod[]) {
  const { kubernetes, spec } = context;
  const list = async (pod: Pod): Promise<Partial<Member>> => {
    try {
      const end = await kubernetes.exec(spec.pods.namespace, pod.name, listProcessesCommand(pod), {
        limitMs: listingLimitMs,
      });
      const programs = parseMainProcesses(end.output);
      if (programs.length === 0) throw new Error(end.failure ?? "it has none");
      return { programs };
    } catch (error) {
      addObservation(evidence, context, `the processes of ${pod.name} could not be listed: ${messageOf(error)}`);
      return {};
    }
  };
  return await mapLimited(pods, list, concurrentExecs);
}

async function followMembers(
  context: PlannedContext,
  evidence: MutableEvidence,
  watch: RoleWatch,
  isOver: () => boolean,
): Promise<void> {
  const trackLeader = createLeaderTracker(evidence, context, watch);
  const { isGradual } = faultTraits[evidence.kind];
  const stateOf = () => JSON.stringify([evidence.members, evidence.blocked, evidence.revisions, evidence.chart]);
  for (let saved = stateOf(); !isOver(); await pause(pollMs, context.over)) {
    const running = evidence.members.filter(({ goneAtMs }) => goneAtMs === null);
    const records = Map.groupBy(context.planned.pods, ({ pod }) => pod);
    for (const member of evidence.members) updateMember(member, records.get(member.pod) ?? []);
    const next = running.find(({ goneAtMs }) => goneAtMs !== null);
    if (isGradual) updateBlocked(evidence, context.planned.pods);
    if (isGradual && next !== undefined) await checkRejoined(context, evidence, watch, next.pod);
    await trackLeader();
    if (stateOf() !== saved) {
      saved = stateOf();
      await context.save(evidence);
    }
  }
}

/** @param records The records of all pods with the member's name, the oldest first */
function updateMember(member: Member, records: readonly PodRecord[]): void {
  const position = records.findIndex(({ uid }) => uid === member.uid);
  const { goneAtMs = null, shutdown } = records[position] ?? {};
  if (goneAtMs === null) return;
  const replacement = records[position + 1];
  member.goneAtMs = goneAtMs;
  if (member.down !== undefined) member.down.fromMs ??= shutdown?.endedAtMs ?? replacement?.seenAtMs ?? null;
  member.replacementUid = replacement?.uid ?? null;
  member.readyAtMs = replacement?.readyAtMs ?? null;
}

/** An operation waits for the network if none of its pods is terminating, and a pod of the network is not ready. */
function updateBlocked(evidence: MutableEvidence, records: readonly PodRecord[]): void {
  const { members, actedAtMs } = evidence;
  const isTerminating = members.some(({ goneAtMs, replacementUid }) => goneAtMs !== null && replacementUid === null);
  const unready = records.findLast((record) => record.goneAtMs === null && !isReadyPod(record));
  if (isTerminating || unready === undefined || members.every(({ readyAtMs }) => readyAtMs !== null)) {
    delete evidence.blocked;
    return;
  }
  const stepsMs = members.flatMap(({ goneAtMs, readyAtMs }) => readyAtMs ?? goneAtMs ?? []);
  evidence.blocked = { sinceMs: Math.max(actedAtMs ?? 0, unready.seenAtMs, ...stepsMs), unreadyPod: unready.pod };
}

/** Checks whether the member that became ready last had rejoined when Kubernetes began to stop the next one. */
async function checkRejoined(context: PlannedContext, evidence: MutableEvidence, watch: RoleWatch, nextPod: string) {
  const restarted = evidence.members.filter(({ readyAtMs }) => readyAtMs !== null);
  const member = restarted.sort((one, other) => (one.readyAtMs ?? 0) - (other.readyAtMs ?? 0)).at(-1);
  if (member === undefined) return;
  const { pod } = member;
  const [heights, leader] = await Promise.all([context.planned.heights(), watch.leaderNamedBy(pod)]);
  const height = heights.get(pod);
  const highest = Math.max(...heights.values());
  if (height !== undefined && height < highest - maxLagBlocks)
    member.notRejoined = { nextPod, sign: `was still at height ${height} of ${highest}` };
  else if (height === undefined && heights.size > 0) member.notRejoined = { nextPod, sign: "reported no height yet" };
  else if (leader === undefined && watch.members().some((other) => other.pod !== nextPod && other.leader))
    member.notRejoined = { nextPod, sign: "did not know the leader yet" };
}
