import { setTimeout as sleep } from "node:timers/promises";
import { messageOf } from "../../../schema/errors.ts";
import type { CrashPoint } from "../../../schema/faults/crash-points.ts";
import type { Pod } from "../pod.ts";
import type { FaultContext, MutableEvidence } from "./context.ts";
import { crashAtPoint } from "./crash-point.ts";
import { formatExecResult, shellCommand } from "./signal-scripts.ts";

type Member = MutableEvidence["members"][number];

/** Tracing must begin before the kubelet has started the new pod, which takes several hundred milliseconds. */
const pollMs = 50;
const shellTimeoutMs = 30_000;

/**
 * Crashes the pod that replaces a member's pod when it reaches a crash point.
 *
 * @param crash Crashes a pod and records the result in the given evidence
 */
export async function crashReplacement(
  context: FaultContext,
  evidence: MutableEvidence,
  { member, point }: { readonly member: Member; readonly point: CrashPoint },
  crash: (member: Member, pod: Pod) => Promise<void>,
): Promise<void> {
  const pod = await awaitReplacement(context, member);
  if (pod === undefined) return;
  await crashAtPoint(context, evidence, { point, pods: [pod], isRecovery: true }, async ([path]) => {
    await awaitShell(context, pod);
    const record = { uid: pod.uid, path: path ?? "", atMs: context.now(), crashed: false };
    member.secondCrash = record;
    await context.save(evidence); // The pod watch must be able to attribute the deletion to this fault.
    const result: Member = { ...member, uid: pod.uid };
    await crash(result, pod);
    record.crashed = result.crashed === true && (result.volumes ?? []).every(({ isCut }) => isCut);
  });
}

async function awaitReplacement({ kubernetes, spec, over }: FaultContext, member: Member): Promise<Pod | undefined> {
  for (; !over.aborted; await sleep(pollMs)) {
    const pod = await kubernetes.pod(spec.pods.namespace, member.pod);
    if (pod?.node !== undefined && pod.uid !== member.uid) return pod;
  }
  return undefined;
}

/** A member can reach its crash point before the kubelet has started the container that sends the signals. */
async function awaitShell({ kubernetes, spec, now, over }: FaultContext, { name }: Pod): Promise<void> {
  const limitMs = now() + shellTimeoutMs;
  let result = "the run has ended";
  for (; now() < limitMs && !over.aborted; await sleep(4 * pollMs)) {
    result = await kubernetes
      .exec(spec.pods.namespace, name, shellCommand("echo ready"))
      .then(formatExecResult, messageOf);
    if (result === "ready") return;
  }
  throw new Error(`${name} reached its crash point, but its other containers did not start: ${result}`);
}
