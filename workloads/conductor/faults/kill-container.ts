/**
 * Kills one container while the rest of its pod keeps running. For a downtime, the container is held: its image in the
 * pod spec is replaced by an invalid reference, which the kubelet can neither pull nor start. See docs/decisions/0028.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import { holdName } from "../../../schema/run/spec.ts";
import { killedExitCode, type Pod } from "../pod.ts";
import { crashContainerCommand, isOnlyStopped, parseProcessCounts, reportsStop } from "./container-scripts.ts";
import {
  addObservation,
  type FaultContext,
  type FaultHandler,
  type MutableEvidence,
  readTargetPod,
} from "./context.ts";
import { crashTimeoutMs, createRecoveryFollower } from "./kill.ts";
import { formatExecResult } from "./signal-scripts.ts";

const pollMs = 20;
const retryMs = 500;
/** The time after the planned end of a downtime for which the pod status may lag, and a failed release is retried. */
const releaseTimeoutMs = 30_000;
/** The prefix that makes an image reference invalid. The original reference follows it, so any conductor can restore it. */
const heldImagePrefix = `${holdName}!`;

type Member = MutableEvidence["members"][number];

const followRestart = createRecoveryFollower(recordContainerRestart);

/**
 * The fault is verified when the container's processes were the only stopped ones in the pod, and the pod status shows
 * that the container exited with SIGKILL and restarted.
 */
export const killContainerFault: FaultHandler = {
  act: async (context, evidence, pods, watch) => {
    const targets = evidence.members.flatMap((member) => {
      const pod = pods.find(({ uid }) => uid === member.uid);
      return pod === undefined ? [] : { member, pod };
    });
    for (const { member, pod } of targets) {
      member.restarts = pod.restarts;
      member.restartedAtMs = null;
      if (evidence.forMs !== undefined) member.down = { fromMs: null, untilMs: null };
    }
    await context.save(evidence); // A restarted conductor needs these fields to release and verify the containers.
    await Promise.all([
      ...targets.map(async ({ member, pod }) => {
        await crashContainer(context, evidence, member, pod);
        await releaseOnTime(context, evidence, member);
      }),
      followRestart(context, evidence, watch),
    ]);
  },
  follow: async (context, evidence, watch) => {
    // A restarted conductor also runs this for finished faults. A hold on a recovered member belongs to a later fault.
    const unready = evidence.members.filter(({ readyAtMs }) => readyAtMs === null);
    await Promise.all([
      ...unready.map((member) => releaseOnTime(context, evidence, member)),
      followRestart(context, evidence, watch),
    ]);
  },
  hit: ({ crashed, exitCode, restartedAtMs, down }) =>
    crashed === true && exitCode === killedExitCode && restartedAtMs != null && down?.untilMs !== null,
  unverifiedReason:
    "the pod status did not show that the container exited with SIGKILL and restarted; Kubernetes delays a repeated restart by 10 s to 5 min",
};

/** Updates a member's evidence from its pod, which is narrowed to the killed container. */
export function recordContainerRestart(member: Member, pod: Pod | undefined, nowMs: number): void {
  if (pod?.uid !== member.uid) return;
  const hasRestarted = pod.restarts > (member.restarts ?? 0);
  if (pod.selected?.isRunning && !hasRestarted) return; // The status still describes the container before the fault.
  if (member.goneAtMs === null) {
    member.goneAtMs = nowMs;
    if (pod.ended !== undefined) member.ended = pod.ended;
    if (pod.exitCode !== undefined) member.exitCode = pod.exitCode;
  }
  if (!hasRestarted) return;
  member.restartedAtMs ??= nowMs;
  if (pod.ready) member.readyAtMs = nowMs;
}

/** Stops the container's processes, holds the container if the fault has a downtime, and kills the processes. */
async function crashContainer(
  context: FaultContext,
  evidence: MutableEvidence,
  member: Member,
  pod: Pod,
): Promise<void> {
  const { kubernetes, spec, now } = context;
  const { name = "", image = "" } = pod.selected ?? {};
  const { down } = member;
  let failure: string | undefined;
  const fail = (error: unknown) => {
    failure ??= messageOf(error);
  };
  let holding: Promise<void> | undefined;
  const hold = (output: string) => {
    if (down === undefined || !reportsStop(output)) return;
    down.fromMs ??= now();
    holding ??= kubernetes.setImage(spec.pods.namespace, pod, name, `${heldImagePrefix}${image}`).catch(fail);
  };
  try {
    const command = crashContainerCommand(pod, name, down !== undefined);
    const options = { onOutput: hold, limitMs: crashTimeoutMs(context.hit.size) };
    const end = await kubernetes.exec(spec.pods.namespace, pod.name, command, options);
    addObservation(evidence, context, `processes of ${pod.name}: ${formatExecResult(end)}`);
    member.processes = parseProcessCounts(end.output);
    member.crashed = isOnlyStopped(name, member.processes);
    if (!member.crashed) fail(formatExecResult(end));
  } catch (error) {
    fail(error);
  }
  await holding;
  if (failure !== undefined) {
    evidence.reason = `container ${name} of ${pod.name} could not be killed as requested: ${failure}`;
    addObservation(evidence, context, evidence.reason);
  }
  await context.save(evidence);
}

/** Releases a held container after it has been down for the requested time, or when the run ends. */
async function releaseOnTime(context: FaultContext, evidence: MutableEvidence, member: Member): Promise<void> {
  const { down } = member;
  if (down?.untilMs !== null) return;
  const { container, actedAtMs, forMs = 0 } = evidence;
  const name = `container ${container} of ${member.pod}`;
  const endsAtMs = (down.fromMs ?? actedAtMs ?? 0) + forMs;
  // The hold stays until the kubelet has reported the exit, because only then is the container known to be down.
  const isDue = () => context.now() >= endsAtMs + (member.goneAtMs === null ? releaseTimeoutMs : 0);
  while (!isDue() && !context.over.aborted && member.restartedAtMs === null) await sleep(pollMs);
  const giveUpAtMs = context.now() + releaseTimeoutMs;
  for (;;) {
    try {
      const downAtMs = await releaseContainer(context, evidence, member);
      if (down.fromMs !== null && downAtMs !== null && downAtMs >= endsAtMs) {
        down.untilMs = downAtMs;
        addObservation(evidence, context, `${name} may start after ${Math.round(downAtMs - down.fromMs)} ms`);
      } else if (evidence.reason === killContainerFault.unverifiedReason) {
        evidence.reason = `${name} was not observed to stay down for ${forMs} ms`;
      }
      break;
    } catch (error) {
      addObservation(evidence, context, `${name} could not be released: ${messageOf(error)}`);
      if (context.now() >= giveUpAtMs) {
        evidence.reason = `${name} stays down until you delete the pod, because it could not be released: ${messageOf(error)}`;
        break;
      }
      await sleep(retryMs);
    }
  }
  await context.save(evidence);
}

/**
 * Restores the image of a held container. A container that has exited cannot start while it is held, so the state of
 * the pod before the release proves the downtime.
 *
 * @returns the last time at which the container was known to be down, or null if it was not down
 */
async function releaseContainer(
  context: FaultContext,
  evidence: MutableEvidence,
  member: Member,
): Promise<number | null> {
  const pod = await readTargetPod(context, evidence, member.pod);
  if (pod?.uid !== member.uid || !pod.selected?.image.startsWith(heldImagePrefix)) return null;
  const { name, image, isRunning, restarts } = pod.selected;
  const atMs = context.now();
  await context.kubernetes.setImage(context.spec.pods.namespace, pod, name, image.slice(heldImagePrefix.length));
  return !isRunning && restarts === member.restarts ? atMs : null;
}
