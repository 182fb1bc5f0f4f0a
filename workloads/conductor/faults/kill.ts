import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import { narrowToContainer, type Pod } from "../pod.ts";
import { reportsStop } from "./container-scripts.ts";
import {
  addObservation,
  type FaultContext,
  type FaultHandler,
  latestPod,
  type MutableEvidence,
  recordLeader,
} from "./context.ts";
import { crashReplacement } from "./crash-again.ts";
import type { RoleWatch } from "./role-watch.ts";
import { crashCommandOf, formatExecResult } from "./signal-scripts.ts";

const pollMs = 20;
const podPollMs = 100;
/**
 * Returns the timeout for the crash command. It grows with the number of members, because a node starts many exec
 * sessions slowly.
 */
export const crashTimeoutMs = (members: number): number => 10_000 + 2_000 * Math.max(0, members - 1);

/**
 * Runs the crash script in a pod, and returns its output once the processes are dead.
 *
 * @param members The number of members that crash at the same time
 */
export async function runCrashScript(
  { kubernetes, spec }: Pick<FaultContext, "kubernetes" | "spec">,
  pod: Pod,
  members: number,
  onStopped: () => void,
): Promise<string> {
  const onOutput = (text: string): void => {
    if (reportsStop(text)) onStopped();
  };
  const options = { onOutput, limitMs: crashTimeoutMs(members) };
  return formatExecResult(await kubernetes.exec(spec.pods.namespace, pod.name, crashCommandOf(pod), options));
}

export const killProcesses: CrashMethod = (context, _, pod, onStopped) =>
  runCrashScript(context, pod, context.hit.size, onStopped);

/**
 * Crashes members and deletes their pods. The fault is verified when every target pod has crashed and been replaced. It
 * ends when the replacements are ready and a leader is known.
 */
export const killFault: FaultHandler = {
  act: createKillAction(killProcesses),
  follow: createRecoveryFollower(recordReplacement),
  hit: ({ goneAtMs, replacementUid, crashed, secondCrash }) =>
    goneAtMs !== null &&
    replacementUid !== null &&
    crashed !== false &&
    secondCrash !== null &&
    secondCrash?.crashed !== false,
  unverifiedReason: "the pods were not seen gone and replaced",
};

type Member = MutableEvidence["members"][number];

/**
 * Crashes a member: stops its processes, calls `onStopped`, and kills them once the kubelet starts to terminate the
 * pod.
 *
 * @returns a description of the result
 */
export type CrashMethod = (context: FaultContext, member: Member, pod: Pod, onStopped: () => void) => Promise<string>;

/** Returns an `act` function that crashes members with the given method and deletes their pods. */
export function createKillAction(crashBy: CrashMethod): FaultHandler["act"] {
  return async (context, evidence, pods, watch) => {
    const { crashAgain: point } = evidence;
    const crash = (member: Member, pod: Pod) => crashAndDelete(context, evidence, member, pod, crashBy);
    // The members that have not recovered even if their pod is ready, because they are still to crash again.
    const pending = new Set<Member>();
    const crashAgain = async (member: Member): Promise<void> => {
      if (point === undefined) return;
      member.secondCrash = null;
      pending.add(member);
      await crashReplacement(context, evidence, { member, point }, crash).catch((error: unknown) => {
        evidence.reason = `${member.pod} could not be crashed again: ${messageOf(error)}`;
      });
      pending.delete(member);
    };
    await Promise.all([
      ...pods.flatMap((pod) => {
        const member = evidence.members.find(({ uid }) => uid === pod.uid);
        return member === undefined ? [] : [crash(member, pod), crashAgain(member)];
      }),
      // The other members elect a leader while the kubelet is still terminating the pod.
      followRecovery(context, evidence, watch, (member, pod, nowMs) =>
        recordReplacement(member, pod && { ...pod, ready: pod.ready && !pending.has(member) }, nowMs),
      ),
    ]);
  };
}

async function deletePod(context: FaultContext, evidence: MutableEvidence, pod: Pod): Promise<void> {
  try {
    const deleted = await context.kubernetes.delete(context.spec.pods.namespace, pod);
    addObservation(
      evidence,
      context,
      `pod ${pod.name} ${deleted ? "is being deleted" : "was already replaced or gone"}`,
    );
  } catch (error) {
    evidence.reason = messageOf(error);
    addObservation(evidence, context, `pod ${pod.name} could not be deleted: ${evidence.reason}`);
  }
}

/**
 * Kills a member's processes with SIGKILL and deletes its pod. Neither step is enough alone. The kubelet sends SIGTERM
 * to a deleted pod and waits two seconds even if the grace period is 0, and it restarts killed processes if the pod is
 * not deleted. The processes are therefore stopped first, and killed once the kubelet starts to terminate the pod.
 */
export async function crashAndDelete(
  context: FaultContext,
  evidence: MutableEvidence,
  member: Member,
  pod: Pod,
  crashBy: CrashMethod,
): Promise<void> {
  const { namespace } = context.spec.pods;
  const ended = context.kubernetes.lastState(namespace, pod, context.over).catch((error: unknown) => {
    addObservation(evidence, context, `the end of ${pod.name} could not be watched: ${messageOf(error)}`);
    return undefined;
  });
  let removal: Promise<void> | undefined;
  const startRemoval = () => {
    removal ??= deletePod(context, evidence, pod);
  };
  const dead = Promise.withResolvers<void>();
  await context.lasting?.get(pod.uid)?.(pod, dead.promise);
  const crashOutput = await crashBy(context, member, pod, () => {
    if (member.down !== undefined) member.down.fromMs ??= context.now();
    startRemoval();
  }).finally(dead.resolve);
  if (removal === undefined) evidence.reason = `${pod.name} could not be made to crash: ${crashOutput}`;
  startRemoval();
  await removal;
  addObservation(evidence, context, `processes of ${pod.name}: ${crashOutput}`);
  const last = await ended;
  // If the kubelet has restarted a container before the deletion, it has also run that container's hook.
  const mayHaveRunHook = pod.hasStopHook === true && last !== undefined && last.restarts > pod.restarts;
  if (mayHaveRunHook) evidence.reason = `${pod.name} restarted before its deletion, so its preStop hook may have run`;
  member.crashed = last?.killed === true && !mayHaveRunHook;
  addObservation(
    evidence,
    context,
    `${pod.name} ${member.crashed ? "was" : "was not"} ended by SIGKILL, as the kubelet tells`,
  );
}

/** Updates a member's evidence from the state of its pod. `pod` is undefined if the pod does not exist. */
type UpdateMemberEvidence = (member: Member, pod: Pod | undefined, nowMs: number) => void;

/** Returns a `follow` function that waits for the members to recover and records the new leader. */
export function createRecoveryFollower(updateMember: UpdateMemberEvidence): FaultHandler["follow"] {
  return (context, evidence, watch) => followRecovery(context, evidence, watch, updateMember);
}

async function followRecovery(
  context: FaultContext,
  evidence: MutableEvidence,
  watch: RoleWatch,
  updateMember: UpdateMemberEvidence,
): Promise<void> {
  // A member that starts late was already unresponsive before the injection.
  const silent = new Set(faultTraits[evidence.kind].startsLate ? evidence.members.map(({ pod }) => pod) : []);
  const actedAtMs = evidence.actedAtMs ?? context.now();
  let nextPodsAtMs = 0;
  while (!context.over.aborted) {
    const nowMs = context.now();
    for (const { pod, readyAtMs } of evidence.members) {
      if (!silent.has(pod) && (watch.lastSilentAtMs(pod) ?? 0) > (readyAtMs ?? actedAtMs)) {
        silent.add(pod);
        addObservation(evidence, context, `${pod} no longer answers`);
      }
    }
    // A process keeps responding until it is killed, so ignore a target's view of the leader until its pod is ready
    // again.
    const dying = evidence.members.filter(({ readyAtMs }) => readyAtMs === null).map(({ pod }) => pod);
    const leader = evidence.leaderAfterAtMs === null ? watch.leader(new Set(dying)) : undefined;
    if (leader !== undefined) await recordLeader(evidence, context, leader);
    if (nowMs >= nextPodsAtMs) {
      nextPodsAtMs = nowMs + podPollMs;
      await pollPods(context, evidence, updateMember);
    }
    const hasNoLeaders =
      evidence.leaderBefore === null && !watch.members().some(({ leader: known }) => known !== undefined);
    const leaderKnown = evidence.leaderAfterAtMs !== null || hasNoLeaders;
    if (leaderKnown && evidence.members.every((member) => member.readyAtMs !== null)) {
      return;
    }
    await sleep(pollMs);
  }
  addObservation(evidence, context, "the run ended before everything was seen");
}

function recordReplacement(member: Member, pod: Pod | undefined, nowMs: number): void {
  if (pod?.uid === member.uid) return;
  member.goneAtMs ??= nowMs;
  if (pod === undefined) return;
  member.replacementUid = pod.uid;
  member.readyAtMs = pod.ready ? nowMs : null;
}

async function pollPods(
  context: FaultContext,
  evidence: MutableEvidence,
  updateMember: UpdateMemberEvidence,
): Promise<void> {
  const before = JSON.stringify(evidence.members);
  for (const member of evidence.members.filter(({ readyAtMs }) => readyAtMs === null)) {
    let pod: Pod | undefined;
    try {
      pod = await latestPod(context, member.pod);
    } catch (error) {
      addObservation(evidence, context, `pod ${member.pod} could not be looked at: ${messageOf(error)}`);
      continue;
    }
    updateMember(member, pod && narrowToContainer(pod, evidence.container), context.now());
  }
  if (JSON.stringify(evidence.members) !== before) await context.save(evidence);
}
