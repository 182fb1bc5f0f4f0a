/** Runs commands in pods, and waits for pods. */

import { Readable, Writable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import { RunFailure } from "../schema/errors.ts";
import type { PodCommand } from "../schema/run/spec.ts";
import { podShell } from "../schema/run/spec.ts";
import { coreApi, ifFound } from "./kube-client.ts";
import { attachToPod } from "./pod-session.ts";
import { createSchedulingCheck } from "./unschedulable-pods.ts";

export interface PodPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly pod: string;
}

interface CommandStreams {
  readonly stdin?: Readable;
  /** It is ended if the command succeeds. */
  readonly stdout?: Writable;
  readonly signal?: AbortSignal;
}

/** Returns the command that runs a script in a container of the shell image. */
export const shellScript = (text: string, container = podShell.container): PodCommand => ({
  container,
  command: [...podShell.command, "-c", text],
});

/**
 * @returns the output that did not go to `stdout`
 * @throws RunFailure with the command's last messages if it fails, or the error of `stdin`
 */
export async function runInPod(
  place: PodPlace,
  command: PodCommand,
  { stdin, stdout, signal }: CommandStreams = {},
): Promise<string> {
  let messages = "";
  const collect = () =>
    new Writable({
      write(chunk, _, done) {
        messages += chunk;
        done();
      },
    });
  const inputFailure = new AbortController();
  stdin?.on("error", (error) => inputFailure.abort(error));
  const streams = {
    stdin: stdin ?? Readable.from([]),
    stdout: stdout ?? collect(),
    stderr: collect(),
    tty: false,
    needsEndOfInput: stdin !== undefined,
    signal: AbortSignal.any([inputFailure.signal, signal ?? []].flat()),
  };
  const code = await attachToPod(place.config, place, command, streams).finally(() => stdin?.destroy());
  if (code !== 0)
    throw new RunFailure(`${place.pod}: ${messages.trim().slice(-1_000) || `a command exited with code ${code}`}`);
  stdout?.end();
  return messages;
}

interface PodCondition {
  /** Completes "the pod has not". */
  readonly goal: string;
  /** Receives undefined while the pod does not exist. */
  readonly isMet: (pod: V1Pod | undefined) => boolean;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

/** @throws RunFailure if the pod does not meet the condition in time, or cannot be scheduled */
export async function waitForPod(
  { config, namespace, pod: name }: PodPlace,
  { goal, isMet, limitMs, signal }: PodCondition,
): Promise<V1Pod | undefined> {
  const startMs = performance.now();
  const checkScheduling = createSchedulingCheck(coreApi(config), namespace);
  for (;;) {
    const pod = await ifFound(coreApi(config).readNamespacedPod({ namespace, name }));
    if (isMet(pod)) return pod;
    const unschedulable = await checkScheduling(pod === undefined ? [] : [pod]);
    if (unschedulable !== undefined) throw unschedulable;
    const waitedMs = performance.now() - startMs;
    if (waitedMs > limitMs)
      throw new RunFailure(
        `${name} in ${namespace} has not ${goal} after ${limitMs / 1_000} s; \`orrery pods ${name}\` prints its events and logs`,
      );
    await delay(Math.min(2_000, 200 + waitedMs / 20), undefined, { signal });
  }
}
