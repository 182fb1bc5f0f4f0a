import { z } from "zod";
import { messageOf } from "../../../schema/errors.ts";
import { killedExitCode, type Pod } from "../pod.ts";
import { addObservation, type FaultContext, type FaultHandler, type MutableEvidence } from "./context.ts";
import { createRecoveryFollower } from "./kill.ts";
import { recordContainerRestart } from "./kill-container.ts";

/** The termination reason that the kubelet reports for a container that ran out of memory. */
const oomKilledReason = "OOMKilled";

const follow = createRecoveryFollower((member, pod, nowMs) => {
  if (pod?.selected !== undefined) return recordContainerRestart(member, pod, nowMs);
  const { restarts = 0 } = member;
  if (pod?.uid !== member.uid || !(pod.killed || pod.restarts > restarts)) return;
  member.goneAtMs ??= nowMs;
  if (pod.ended !== undefined) member.ended = pod.ended;
  if (pod.exitCode !== undefined) member.exitCode = pod.exitCode;
  if (pod.ready && pod.restarts > restarts) member.readyAtMs = nowMs;
});

/**
 * Causes an OOM kill of members: the node's agent lowers the memory limit of their containers, and Kubernetes restarts
 * the containers in the same pod. The fault is verified by the termination reason in the pod status. The container runtime
 * sometimes misses that reason. In that case, SIGKILL together with an OOM kill that the agent counted is the proof.
 */
export const memoryFault: FaultHandler = {
  act: async (context, evidence, pods, watch) => {
    for (const pod of pods) {
      const member = evidence.members.find(({ uid }) => uid === pod.uid);
      if (member === undefined) continue;
      member.restarts = pod.restarts;
      if (pod.selected !== undefined) member.restartedAtMs = null;
    }
    // Save the restart counts first, because verification needs them after a conductor restart.
    await context.save(evidence);
    await Promise.all([...pods.map((pod) => triggerOomKill(context, evidence, pod)), follow(context, evidence, watch)]);
  },
  follow,
  hit: ({ ended, exitCode, oomKills = 0, goneAtMs }) =>
    goneAtMs !== null && (ended === oomKilledReason || (exitCode === killedExitCode && oomKills > 0)),
  unverifiedReason: `the pods' status did not say ${oomKilledReason}`,
};

async function triggerOomKill(context: FaultContext, evidence: MutableEvidence, pod: Pod): Promise<void> {
  try {
    const hit = await context.byAgent(pod, "memory");
    const { killed, oomKills } = await hit.release(z.object({ killed: z.int(), oomKills: z.int().nullish() }));
    const member = evidence.members.find(({ uid }) => uid === pod.uid);
    if (member !== undefined && oomKills != null) member.oomKills = oomKills;
    addObservation(evidence, context, `the kernel killed ${killed} processes of ${pod.name}`);
  } catch (error) {
    evidence.reason = messageOf(error);
    addObservation(evidence, context, `${pod.name} was not killed for memory: ${evidence.reason}`);
  }
}
