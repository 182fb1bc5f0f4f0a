import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import type { Pod } from "../pod.ts";
import {
  addObservation,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
  markEndedByCrash,
  recordLeader,
} from "./context.ts";
import type { RoleWatch } from "./role-watch.ts";
import { formatExecResult, timedPauseCommand } from "./signal-scripts.ts";

const pollMs = 20;
/** The time allowed to open and close the exec session, in addition to the pause itself. */
const execGraceMs = 10_000;

/**
 * Stops the members' processes with SIGSTOP and resumes them with SIGCONT. Like a hung machine, they keep their
 * connections and memory but do not respond. One script in the pod does both, so nothing stays frozen if the conductor
 * dies. The fault is verified when a member stops responding and then responds again from the same container.
 */
export const pauseFault: FaultHandler = {
  act: async (context, evidence, pods, watch) => {
    await Promise.all([
      ...pods.map(async (pod) => await freeze(context, evidence, pod, watch)),
      // Observe concurrently, because members are unresponsive only while the script runs.
      followPause(context, evidence, watch),
    ]);
  },
  follow: followPause,
  hit: ({ goneAtMs, readyAtMs, paused }) => paused === true && goneAtMs !== null && readyAtMs !== null,
  unverifiedReason: "the members were not seen silent and answering again",
};

async function freeze(context: FaultContext, evidence: MutableEvidence, pod: Pod, watch: RoleWatch): Promise<void> {
  const { namespace } = context.spec.pods;
  const member = evidence.members.find(({ uid }) => uid === pod.uid);
  const { forMs } = evidence;
  if (member === undefined || forMs === undefined) {
    return;
  }
  member.paused = false;
  let isPausing = true;
  context.lasting?.set(pod.uid, async ({ restarts }) => {
    const isSilent = member.goneAtMs !== null && watch.members().every((one) => one.pod !== pod.name);
    if (!(isPausing || member.paused) || !isSilent || member.readyAtMs !== null || restarts !== pod.restarts) return;
    member.paused = true;
    markEndedByCrash(evidence, context, member);
  });
  try {
    const end = await context.kubernetes.exec(namespace, pod.name, timedPauseCommand(forMs), {
      limitMs: forMs + execGraceMs,
    });
    const after = await context.kubernetes.pod(namespace, pod.name);
    if (member.endedByCrash) return;
    addObservation(evidence, context, `processes of ${pod.name}: ${formatExecResult(end)}`);
    const restarted = after?.uid !== pod.uid || after.restarts !== pod.restarts;
    if (restarted) {
      evidence.reason = `the container of ${pod.name} was started again while it was paused; pause for a shorter time`;
      addObservation(evidence, context, evidence.reason);
    }
    member.paused = end.failure === undefined && end.output !== "" && !restarted;
  } catch (error) {
    evidence.reason = messageOf(error);
    addObservation(evidence, context, `${pod.name} could not be paused: ${evidence.reason}`);
  } finally {
    isPausing = false;
  }
}

async function followPause(context: FaultContext, evidence: MutableEvidence, watch: RoleWatch): Promise<void> {
  const actedAtMs = evidence.actedAtMs ?? context.now();
  const resumesAtMs = actedAtMs + (evidence.forMs ?? 0);
  const hit = new Set(evidence.members.map((member) => member.pod));
  while (!context.over.aborted) {
    const nowMs = context.now();
    const answering = new Set(watch.members().map((member) => member.pod));
    for (const member of evidence.members) {
      if (member.goneAtMs === null && (watch.lastSilentAtMs(member.pod) ?? 0) > actedAtMs) {
        member.goneAtMs = nowMs;
        addObservation(evidence, context, `${member.pod} no longer answers`);
        await context.save(evidence);
      }
      if (member.goneAtMs !== null && member.readyAtMs === null && answering.has(member.pod) && nowMs >= resumesAtMs) {
        member.readyAtMs = nowMs;
        addObservation(evidence, context, `${member.pod} answers again`);
        await context.save(evidence);
      }
    }
    if (evidence.leaderAfterAtMs === null && evidence.members.every(({ goneAtMs }) => goneAtMs !== null)) {
      // Ignore the paused members' view of the leader until they respond again.
      const isBack = evidence.members.every(({ readyAtMs }) => readyAtMs !== null);
      const leader = watch.leader(isBack ? new Set() : hit);
      if (leader !== undefined) await recordLeader(evidence, context, leader);
    }
    const over = nowMs > resumesAtMs + execGraceMs;
    if (over || evidence.members.every((member) => member.readyAtMs !== null)) {
      return;
    }
    await sleep(pollMs);
  }
  addObservation(evidence, context, "the run ended before everything was seen");
}
