/** Runs shell scripts that move data into and out of pods. */
import { Readable, Writable } from "node:stream";
import { setTimeout as delay } from "node:timers/promises";
import type { KubeConfig, V1Pod } from "@kubernetes/client-node";
import { RunFailure } from "../schema/errors.ts";
import { podShell } from "../schema/run/spec.ts";
import { coreApi, ifFound } from "./kube-client.ts";
import { attachToPod } from "./pod-session.ts";

export interface PodPlace {
  readonly config: KubeConfig;
  readonly namespace: string;
  readonly pod: string;
}

interface Script {
  /** A container of the shell image. */
  readonly container: string;
  readonly text: string;
  readonly stdin?: Readable;
  readonly stdout?: Writable;
  readonly signal: AbortSignal;
}

/** @throws RunFailure with the script's messages if it fails, or the error of `stdin` */
export async function runScript(place: PodPlace, { container, text, stdin, stdout, signal }: Script): Promise<void> {
  let messages = "";
  const collect = () =>
    new Writable({
      write(chunk, _, done) {
        messages = `${messages}${chunk}`.slice(-1_000);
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
    signal: AbortSignal.any([signal, inputFailure.signal]),
  };
  const command = { container, command: [...podShell.command, "-c", text] };
  const code = await attachToPod(place.config, place, command, streams).finally(() => stdin?.destroy());
  if (code !== 0) throw new RunFailure(`${place.pod}: ${messages.trim() || `a command exited with code ${code}`}`);
}

interface PodCondition {
  /** Completes "the pod has not". */
  readonly goal: string;
  /** Receives undefined while the pod does not exist. */
  readonly isMet: (pod: V1Pod | undefined) => boolean;
  readonly limitMs: number;
  readonly signal: AbortSignal;
}

/** @throws RunFailure if the pod does not meet the condition in time */
export async function waitForPod(
  { config, namespace, pod: name }: PodPlace,
  { goal, isMet, limitMs, signal }: PodCondition,
): Promise<V1Pod | undefined> {
  const startMs = performance.now();
  for (;;) {
    const pod = await ifFound(coreApi(config).readNamespacedPod({ namespace, name }));
    if (isMet(pod)) return pod;
    const waitedMs = performance.now() - startMs;
    if (waitedMs > limitMs)
      throw new RunFailure(
        `${name} in ${namespace} has not ${goal} after ${limitMs / 1_000} s; \`orrery pods ${name}\` prints its events and logs`,
      );
    await delay(Math.min(2_000, 200 + waitedMs / 20), undefined, { signal });
  }
}
