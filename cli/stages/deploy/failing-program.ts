import type { CoreV1Api, CoreV1Event, V1Container, V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import type { PodCommand } from "../../../schema/run/spec.ts";
import { killedExitCode, lastingStatuses } from "../../../workloads/conductor/pod.ts";
import { listeningProblem, listSockets } from "./listening.ts";

/** Programs that wait for each other may end a few times before all of them run; Kubernetes waits longer each time. */
const mostCrashes = 5;
const tailLines = 15;
/** A program that has run for so long and is not ready may never be: its port, its address or its path is another one. */
const slowStartMs = 60_000;
/** One that is not ready by then is not going to be. Some read their data first; Pulumi gives them ten minutes altogether. */
const unreadyMs = 480_000;

/** Reasons that a program gives in its log, and the settings of `network` that remove them. */
const remedies: readonly (readonly [RegExp, string])[] = [
  [
    /read-only file ?system|EROFS/i,
    "It may write only to /tmp and its volume: set readOnlyRootFilesystem: false, or mount a volume at that path.",
  ],
  [
    /permission denied|operation not permitted|EACCES|EPERM/i,
    "It does not run as root: set runAsUser: 0 if it has to.",
  ],
  [
    /exec \S+: no such file or directory/i,
    "The image has no such program, or lacks the interpreter in the script's shebang line; check that line for a Windows line ending.",
  ],
  [/exec format error/i, "The image is for another CPU architecture: build it for the cluster's architecture."],
  [
    /no such file or directory|ENOENT|cannot find the file|not found/i,
    "If a file is missing, add it with `files` or to the image; otherwise fix the program's settings.",
  ],
];

/** Why the program of a container does not serve. */
export interface ProgramFailure {
  readonly container: V1ContainerStatus;
  /** In a word of Kubernetes. */
  readonly reason: string;
  /** Said of the program. */
  readonly found: string;
  /** What to do, where its log does not have to be asked. */
  readonly remedy?: string;
  /** The first word of the command, if the image has no such program. */
  readonly missing?: string | undefined;
  readonly state: "not started" | "ended" | "unready";
  /** No waiting will help. */
  readonly isFinal: boolean;
}

/** State of the cluster at one look during a deployment. */
export interface Seen {
  readonly pods: readonly V1Pod[];
  /** Events since the deployment began. */
  readonly warnings: readonly CoreV1Event[];
  readonly beganAtMs: number;
}

/** What Kubernetes tells of programs beyond their pods' status. */
export interface ProgramAccess {
  readonly log: CoreV1Api["readNamespacedPodLog"];
  /** Runs a command in a pod, and returns what it writes. */
  readonly run: (pod: string, command: PodCommand) => Promise<string>;
}

/**
 * Finds a program that no waiting will help: it ends again and again, or runs and does not get ready. Failures before the
 * deployment began do not count: it may have mended them, though its pods are not there yet.
 *
 * @param wanted Images of what is being deployed
 * @returns an error text with the last lines of its log; undefined when there is none
 */
export async function failingProgramText(
  access: ProgramAccess,
  { pods, warnings, beganAtMs }: Seen,
  wanted: ReadonlySet<string>,
  nowMs: number = Date.now(),
): Promise<string | undefined> {
  for (const pod of pods) {
    const failure = programFailures(pod, warnings, beganAtMs, nowMs).find(({ isFinal }) => isFinal);
    if (failure === undefined || !wanted.has(containerOf(pod, failure)?.image ?? "")) continue;
    return `${pod.metadata?.name} does not start: ${await explain(access, pod, failure)} Then run the command again.`;
  }
  return undefined;
}

/** Tells what a program has done, with its last lines and what to do. */
export async function explain(access: ProgramAccess, pod: V1Pod, failure: ProgramFailure): Promise<string> {
  const { found, state, container, remedy } = failure;
  const { metadata: { name = "", namespace = "" } = {} } = pod;
  const previous = state === "ended" && container.state?.waiting !== undefined;
  // A container that is gone has no log any more; what is known besides is told all the same.
  const log =
    state === "not started"
      ? undefined
      : await access.log({ name, namespace, container: container.name, previous, tailLines }).catch(() => undefined);
  const lines =
    log === undefined
      ? ""
      : log.trim() === ""
        ? "\n  Its log is empty."
        : log.trimEnd().replaceAll(/^/gm, "\n  | ").replaceAll("\n\n", "\n");
  const spec = containerOf(pod, failure);
  const advice =
    remedy ??
    (state === "unready"
      ? await unreadyRemedy(access, name, spec)
      : remedies.find(([reason]) => reason.test(log ?? ""))?.[1]) ??
    "Fix its settings.";
  return `its program (${spec?.image}) ${found}.${lines}\n  ${advice}`;
}

const containerOf = ({ spec }: V1Pod, { container }: ProgramFailure): V1Container | undefined =>
  [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].find(({ name }) => name === container.name);

async function unreadyRemedy(access: ProgramAccess, pod: string, container: V1Container | undefined): Promise<string> {
  const { tcpSocket, httpGet } = container?.readinessProbe ?? {};
  const written = tcpSocket?.port ?? httpGet?.port;
  const port = container?.ports?.find(({ name }) => name === written)?.containerPort ?? Number(written);
  // Not everybody may run commands in pods.
  const sockets = await access.run(pod, listSockets).catch(() => undefined);
  return sockets === undefined || Number.isNaN(port)
    ? "Fix `ready`, the experiment's ports, or the program's listen address."
    : listeningProblem(sockets, port);
}

/** What has gone wrong with the programs of a pod since an instant. */
export const programFailures = (
  pod: V1Pod,
  warnings: readonly CoreV1Event[],
  sinceMs: number,
  nowMs: number = Date.now(),
): ProgramFailure[] =>
  [...failedInitContainers(pod), ...lastingStatuses(pod)].flatMap(
    (status) => endOf(status, sinceMs) ?? unreadinessOf(status, pod, warnings, sinceMs, nowMs) ?? [],
  );

/** An init container that is not a sidecar is meant to end, but with exit code 0. */
const failedInitContainers = (pod: V1Pod): V1ContainerStatus[] =>
  (pod.status?.initContainerStatuses ?? []).filter(
    (status) => !lastingStatuses(pod).includes(status) && status.state?.terminated?.exitCode !== 0,
  );

/** Messages of runtimes about a program that is not in the image, or is none. */
const notThere =
  /executable file not found|no such file or directory|permission denied|exec format error|not a directory/i;

/** Messages of a runtime that gave up on the container, or on its sandbox, because the node was too slow. */
const timedOut = /context (deadline exceeded|canceled)|namespace path: /;

function startRemedy(missing: string | undefined): string {
  const field = "`command` (in `args` if there is neither a command nor an entrypoint)";
  if (missing === undefined) return `The first word in ${field} must be a program that the image's user can execute.`;
  if (/(^|\/)(ba)?sh$/.test(missing)) {
    return `The image does not contain the shell ${missing}. Use an image that has it, or start the program directly with \`command\`.`;
  }
  return `The image does not contain ${missing}. Add the program to the image, or write its full path in ${field}.`;
}

function endOf(container: V1ContainerStatus, sinceMs: number): ProgramFailure | undefined {
  const { state, lastState, restartCount } = container;
  const end = state?.running === undefined ? (state?.terminated ?? lastState?.terminated) : undefined;
  if (end === undefined || !(Number(end.finishedAt) >= sinceMs)) return undefined;
  const { reason = "Error", exitCode, message = "" } = end;
  const isFinal = restartCount >= mostCrashes;
  if (reason === "StartError" || reason === "ContainerCannotRun") {
    if (timedOut.test(message)) {
      const remedy =
        "The node is overloaded, and Kubernetes tries again. If this goes on, use fewer members or more nodes.";
      return { container, reason, state: "not started", isFinal, found: "timed out while starting", remedy };
    }
    const why = message.replace(/^.*?(?=exec: )/s, "").replace(/: unknown$/, "");
    const missing = /^exec: "(.+?)": (executable file not found|stat .*no such file)/.exec(why)?.[1];
    return {
      container,
      reason,
      state: "not started",
      isFinal: isFinal || notThere.test(message),
      found: `cannot be started: ${why.trim()}`,
      missing,
      remedy: startRemedy(missing),
    };
  }
  const times = isFinal ? ` ${restartCount} times` : "";
  const ended = { container, reason, state: "ended", isFinal } as const;
  if (reason === "OOMKilled") {
    const found = `was killed${times} because it exceeded its memory limit (exit code ${exitCode})`;
    return { ...ended, found, remedy: "Raise `memory` in the experiment." };
  }
  if (exitCode === killedExitCode) {
    const found = `was killed${times} by an external signal (exit code ${exitCode})`;
    return { ...ended, found, remedy: "Check whether the machine is out of memory or another process kills it." };
  }
  const found = `exited${times} with exit code ${exitCode}`;
  if (exitCode !== 0) return { ...ended, found };
  return { ...ended, found, remedy: "Keep it running in the foreground: the container stops when it exits." };
}

/**
 * A program that runs and is not ready, by the time for which it has not been: Kubernetes leaves most events out when there
 * are many. One that listens on 127.0.0.1 only is waited for as well, since some begin like that to prepare their data.
 */
function unreadinessOf(
  container: V1ContainerStatus,
  pod: V1Pod,
  warnings: readonly CoreV1Event[],
  sinceMs: number,
  nowMs: number,
): ProgramFailure | undefined {
  const { ready, state, name } = container;
  const startedAt = state?.running?.startedAt;
  const lastedMs = ready || startedAt === undefined ? 0 : nowMs - Math.max(Number(startedAt), sinceMs);
  if (lastedMs < slowStartMs) return undefined;
  const failure = warnings.findLast(
    ({ reason, involvedObject: { uid, fieldPath } }) =>
      reason === "Unhealthy" && uid === pod.metadata?.uid && fieldPath?.endsWith(`{${name}}`),
  );
  if (failure === undefined) return undefined;
  const isFinal = lastedMs >= unreadyMs;
  const minutes = (isFinal ? unreadyMs : slowStartMs) / 60_000;
  const found = `runs, but has not become ready in ${minutes === 1 ? "a minute" : `${minutes} minutes`}: ${failure.message?.trim()}`;
  return { container, reason: "Unhealthy", found, state: "unready", isFinal };
}
