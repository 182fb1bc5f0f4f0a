import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { narrowToContainer, type Pod } from "../pod.ts";
import { isOnlyStopped, parseProcessCounts, pauseContainerCommand, reportsStop } from "./container-scripts.ts";
import {
  addObservation,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
  markEndedByCrash,
  readTargetPod,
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
 * A member may keep responding while one of its containers is paused, so the states of its processes verify such a pause.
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
  const { forMs, container } = evidence;
  if (member === undefined || forMs === undefined) {
    return;
  }
  member.paused = false;
  let isPausing = true;
  context.lasting?.set(pod.uid, async (current) => {
    const { restarts } = narrowToContainer(current, container);
    const isSilent =
      member.goneAtMs !== null && (container !== undefined || watch.members().every((one) => one.pod !== pod.name));
    if (!(isPausing || member.paused) || !isSilent || member.readyAtMs !== null || restarts !== pod.restarts) return;
    member.paused = true;
    markEndedByCrash(evidence, context, member);
  });
  try {
    const command = container === undefined ? timedPauseCommand(forMs) : pauseContainerCommand(pod, container, forMs);
    const end = await context.kubernetes.exec(namespace, pod.name, command, {
      limitMs: forMs + execGraceMs,
      onOutput: (text) => {
        if (container !== undefined && reportsStop(text)) member.goneAtMs ??= context.now();
      },
    });
    const after = await readTargetPod(context, evidence, pod.name);
    if (member.endedByCrash) return;
    addObservation(evidence, context, `processes of ${pod.name}: ${formatExecResult(end)}`);
    const restarted = after?.uid !== pod.uid || after.restarts !== pod.restarts;
    if (restarted) {
      evidence.reason = `the container of ${pod.name} was started again while it was paused; pause for a shorter time`;
      addObservation(evidence, context, evidence.reason);
    }
    if (container !== undefined) member.processes = parseProcessCounts(end.output);
    const wasStopped = container === undefined ? end.output !== "" : isOnlyStopped(container, member.processes);
    if (container !== undefined && !wasStopped) {
      evidence.reason = `${container} was not observed to be the only stopped container of ${pod.name}: ${formatExecResult(end)}`;
    }
    member.paused = end.failure === undefined && wasStopped && !restarted;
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
  const isWholePod = evidence.container === undefined;
  const hit = new Set(evidence.members.map((member) => member.pod));
  while (!context.over.aborted) {
    const nowMs = context.now();
    const answering = new Set(watch.members().map((member) => member.pod));
    for (const member of evidence.members) {
      if (isWholePod && member.goneAtMs === null && (watch.lastSilentAtMs(member.pod) ?? 0) > actedAtMs) {
        member.goneAtMs = nowMs;
        addObservation(evidence, context, `${member.pod} no longer answers`);
        await context.save(evidence);
      }
      const hasResumed = isWholePod ? nowMs >= resumesAtMs : member.paused === true;
      if (member.goneAtMs !== null && member.readyAtMs === null && answering.has(member.pod) && hasResumed) {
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
