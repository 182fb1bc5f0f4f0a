import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { faultTraits } from "../../../schema/faults/faults.ts";
import type { Pod } from "../pod.ts";
import { type Evidence, type FaultContext, type FaultProgram, noteLeader, observe } from "./context.ts";
import { crash, wordsOf } from "./processes.ts";
import type { RoleWatch } from "./role-watch.ts";

const pollMs = 20;
const podPollMs = 100;
/**
 * If a fault has more members than this, their pods are read from the run's pod watch instead of polling the API
 * server.
 */
const mostPolled = 5;
/**
 * Returns the timeout for the crash command. It grows with the number of members, because a node starts many exec
 * sessions slowly.
 */
const execLimitMs = (members: number): number => 10_000 + 2_000 * Math.max(0, members - 1);

/**
 * Crashes members and deletes their pods. The fault is verified when every target pod has crashed and been replaced. It
 * ends when the replacements are ready and a leader is known.
 */
export const kill: FaultProgram = {
  act: killBy(async ({ kubernetes, spec, hit }, _, { name }, onStopped) =>
    wordsOf(
      await kubernetes.exec(spec.pods.namespace, name, crash, { onOutput: onStopped, limitMs: execLimitMs(hit.size) }),
    ),
  ),
  follow: followBy(noteReplacement),
  hit: ({ goneAtMs, replacementUid, crashed }) => goneAtMs !== null && replacementUid !== null && crashed !== false,
  unproved: "the pods were not seen gone and replaced",
};

type Member = Evidence["members"][number];

/**
 * Crashes a member: stops its processes, calls `onStopped`, and kills them once the kubelet starts to terminate the
 * pod.
 *
 * @returns a description of the result
 */
type Crash = (context: FaultContext, member: Member, pod: Pod, onStopped: () => void) => Promise<string>;

/** Returns an `act` function that crashes members with the given method and deletes their pods. */
export function killBy(crashBy: Crash): FaultProgram["act"] {
  return async (context, evidence, pods, watch) => {
    await Promise.all([
      ...pods.map((pod) => end(context, evidence, pod, crashBy)),
      // The other members elect a leader while the kubelet is still terminating the pod.
      kill.follow(context, evidence, watch),
    ]);
  };
}

async function remove(context: FaultContext, evidence: Evidence, pod: Pod): Promise<void> {
  try {
    const deleted = await context.kubernetes.delete(context.spec.pods.namespace, pod);
    observe(evidence, context, `pod ${pod.name} ${deleted ? "is being deleted" : "was already replaced or gone"}`);
  } catch (error) {
    evidence.reason = messageOf(error);
    observe(evidence, context, `pod ${pod.name} could not be deleted: ${evidence.reason}`);
  }
}

/**
 * Kills a member's processes with SIGKILL and deletes its pod. Neither step is enough alone. The kubelet sends SIGTERM
 * to a deleted pod and waits two seconds even if the grace period is 0, and it restarts killed processes if the pod is
 * not deleted. The processes are therefore stopped first, and killed once the kubelet starts to terminate the pod.
 */
async function end(context: FaultContext, evidence: Evidence, pod: Pod, crashBy: Crash): Promise<void> {
  const { namespace } = context.spec.pods;
  const member = evidence.members.find(({ uid }) => uid === pod.uid);
  if (member === undefined) return;
  const ended = context.kubernetes.lastState(namespace, pod, context.over).catch((error: unknown) => {
    observe(evidence, context, `the end of ${pod.name} could not be watched: ${messageOf(error)}`);
    return undefined;
  });
  let removal: Promise<void> | undefined;
  const begin = () => {
    removal ??= remove(context, evidence, pod);
  };
  const dead = Promise.withResolvers<void>();
  await context.lasting?.get(pod.uid)?.(pod, dead.promise);
  const said = await crashBy(context, member, pod, () => {
    if (member.down !== undefined) member.down.fromMs ??= context.now();
    begin();
  }).finally(dead.resolve);
  if (removal === undefined) evidence.reason = `${pod.name} could not be made to crash: ${said}`;
  begin();
  await removal;
  observe(evidence, context, `processes of ${pod.name}: ${said}`);
  member.crashed = (await ended)?.killed === true;
  observe(
    evidence,
    context,
    `${pod.name} ${member.crashed ? "was" : "was not"} ended by SIGKILL, as the kubelet tells`,
  );
}

/** Updates a member's evidence from the state of its pod. `pod` is undefined if the pod does not exist. */
type Look = (member: Member, pod: Pod | undefined, nowMs: number) => void;

/** Returns a `follow` function that waits for the members to recover and records the new leader. */
export function followBy(look: Look): FaultProgram["follow"] {
  return (context, evidence, watch) => follow(context, evidence, watch, look);
}

async function follow(context: FaultContext, evidence: Evidence, watch: RoleWatch, look: Look): Promise<void> {
  // A member that starts late was already unresponsive before the injection.
  const silent = new Set(faultTraits[evidence.kind].startsLate ? evidence.members.map(({ pod }) => pod) : []);
  const actedAtMs = evidence.actedAtMs ?? context.now();
  let nextPodsAtMs = 0;
  while (!context.over.aborted) {
    const nowMs = context.now();
    for (const { pod, readyAtMs } of evidence.members) {
      if (!silent.has(pod) && (watch.lastSilentAtMs(pod) ?? 0) > (readyAtMs ?? actedAtMs)) {
        silent.add(pod);
        observe(evidence, context, `${pod} no longer answers`);
      }
    }
    // A process keeps responding until it is killed, so ignore a target's view of the leader until its pod is ready
    // again.
    const dying = evidence.members.filter(({ readyAtMs }) => readyAtMs === null).map(({ pod }) => pod);
    const leader = evidence.leaderAfterAtMs === null ? watch.leader(new Set(dying)) : undefined;
    if (leader !== undefined) await noteLeader(evidence, context, leader);
    if (nowMs >= nextPodsAtMs) {
      nextPodsAtMs = nowMs + podPollMs;
      await lookAtPods(context, evidence, look);
    }
    const hasNoLeaders =
      evidence.leaderBefore === null && !watch.members().some(({ leader: known }) => known !== undefined);
    const leaderKnown = evidence.leaderAfterAtMs !== null || hasNoLeaders;
    if (leaderKnown && evidence.members.every((member) => member.readyAtMs !== null)) {
      return;
    }
    await sleep(pollMs);
  }
  observe(evidence, context, "the run ended before everything was seen");
}

function noteReplacement(member: Member, pod: Pod | undefined, nowMs: number): void {
  if (pod?.uid === member.uid) return;
  member.goneAtMs ??= nowMs;
  if (pod === undefined) return;
  member.replacementUid = pod.uid;
  member.readyAtMs = pod.ready ? nowMs : null;
}

async function lookAtPods(context: FaultContext, evidence: Evidence, look: Look): Promise<void> {
  const { namespace } = context.spec.pods;
  const watched = evidence.members.length > mostPolled && context.watchedPod;
  const before = JSON.stringify(evidence.members);
  for (const member of evidence.members.filter(({ readyAtMs }) => readyAtMs === null)) {
    let pod: Pod | undefined;
    try {
      pod = await (watched ? watched(member.pod) : context.kubernetes.pod(namespace, member.pod));
    } catch (error) {
      observe(evidence, context, `pod ${member.pod} could not be looked at: ${messageOf(error)}`);
      continue;
    }
    look(member, pod, context.now());
  }
  if (JSON.stringify(evidence.members) !== before) await context.save(evidence);
}
