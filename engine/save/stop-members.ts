/** The two ways to keep members from writing while their volumes are read. Both end by themselves if this process is killed. */

import { once } from "node:events";
import { PassThrough } from "node:stream";
import type { V1Pod } from "@kubernetes/client-node";
import { allFinished } from "../../analysis/all-finished.ts";
import { formatNameList, messageOf } from "../../schema/errors.ts";
import { saveLeaseMs, stoppedImagePrefix } from "../../schema/saved/api.ts";
import { coreApi, ifFound } from "../../targets/kube-client.ts";
import { runInPod, shellScript, waitForPod } from "../../targets/pod-script.ts";
import { pidsFunction } from "../../workloads/conductor/faults/container-scripts.ts";
import { killedExitCode } from "../../workloads/conductor/pod.ts";
import { isReady } from "../network/cluster/pods.ts";
import type { Session } from "../session.ts";
import { programsOf, type SavedPod, strategicMerge, type VolumeReader } from "./volume-reader.ts";

/**
 * Runs `body` after the kubelet has stopped all programs, and then replaces the pods.
 *
 * @param body Receives true if no program had to be killed
 */
export async function whileStopped<Result>(
  pods: readonly SavedPod[],
  renewLease: () => Promise<unknown>,
  { reporter, signals }: Session,
  body: (isClean: boolean) => Promise<Result>,
): Promise<Result> {
  await renewLease();
  const warn = (error: unknown) => reporter.warn(`the conductor may restart the members early: ${messageOf(error)}`);
  const renewal = setInterval(() => void renewLease().catch(warn), saveLeaseMs / 5);
  try {
    reporter.info(`stopping ${formatNameList(pods.map(({ pod }) => pod))}`);
    const killed = (await allFinished(pods.map((pod) => stop(pod, signals.command)))).flat();
    if (killed.length > 0)
      reporter.warn(`${formatNameList(killed)} did not exit on SIGTERM, so the file holds the data of a crash`);
    return await body(killed.length === 0);
  } finally {
    clearInterval(renewal);
    await allFinished(
      pods.map(({ config, namespace, pod: name }) => ifFound(coreApi(config).deleteNamespacedPod({ namespace, name }))),
    ).catch((error: unknown) =>
      reporter.warn(`cannot restart the members, so the conductor does: ${messageOf(error)}`),
    );
  }
}

/** @returns the pod's name if one of its programs was killed */
async function stop(pod: SavedPod, signal: AbortSignal): Promise<string[]> {
  const { config, namespace, pod: name, object } = pod;
  const containers = programsOf(pod).map((one) => ({ name: one.name, image: `${stoppedImagePrefix}${one.image}` }));
  await coreApi(config).patchNamespacedPod({ namespace, name, body: { spec: { containers } } }, strategicMerge);
  const statusesOf = (now: V1Pod | undefined) =>
    containers.map((one) => now?.status?.containerStatuses?.find((status) => status.name === one.name));
  // A container that has merely exited could be restarted by a kubelet that has not seen the new image yet.
  const isMet = (now: V1Pod | undefined) => statusesOf(now).every((status) => status?.state?.waiting !== undefined);
  const limitMs = 1_000 * (60 + containers.length * (object.spec?.terminationGracePeriodSeconds ?? 30));
  const stopped = await waitForPod(pod, { goal: "stopped", isMet, limitMs, signal });
  return statusesOf(stopped).some((status) => status?.lastState?.terminated?.exitCode === killedExitCode) ? [name] : [];
}

/** Waits until the pods that {@link whileStopped} has replaced are ready. */
export async function waitForRestart(pods: readonly SavedPod[], signal: AbortSignal): Promise<void> {
  for (const pod of pods) {
    const isMet = (now: V1Pod | undefined) =>
      now !== undefined && now.metadata?.uid !== pod.object.metadata?.uid && isReady(now);
    await waitForPod(pod, { goal: "become ready again", isMet, limitMs: 300_000, signal });
  }
}

/** Runs `body` while all programs are suspended with SIGSTOP. Their files are then as a crash would leave them. */
export async function whilePaused<Result>(
  readers: readonly VolumeReader[],
  signal: AbortSignal,
  body: () => Promise<Result>,
): Promise<Result> {
  const pauses = readers.map((reader) => {
    const [stdin, stdout] = [new PassThrough(), new PassThrough()];
    const ended = runInPod(reader, shellScript(pauseScript(reader), reader.container), { stdin, stdout, signal });
    return { stdin, ended, begun: Promise.race([once(stdout, "data"), ended]) };
  });
  const heartbeat = setInterval(() => {
    for (const { stdin } of pauses) stdin.write("pause\n");
  }, 200);
  try {
    await Promise.all(pauses.map(({ begun }) => begun));
    return await body();
  } finally {
    clearInterval(heartbeat);
    for (const { stdin } of pauses) stdin.end("resume\n");
    await allFinished(pauses.map(({ ended }) => ended));
  }
}

/** The signal is repeated, because the kubelet may restart a program that has crashed. */
function pauseScript(reader: VolumeReader): string {
  const { metadata, spec } = reader.object;
  const pids = [...programsOf(reader), ...(spec?.initContainers ?? [])].map(({ name }) => `$(pids ${name})`).join(" ");
  return `trap "" TERM HUP INT PIPE
${pidsFunction(metadata?.uid ?? "")}
while read -r -t ${saveLeaseMs / 1_000} order && [ "$order" = pause ]; do
  kill -STOP ${pids} 2> /dev/null
  echo paused
done
kill -CONT ${pids} 2> /dev/null
[ "$order" = resume ] || { echo "the member resumed while its volume was read" >&2; exit 1; }`;
}
