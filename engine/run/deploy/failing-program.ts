import type { CoreV1Api, CoreV1Event, V1Container, V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import { releasePodLabel } from "../../../schema/network/member-pods.ts";
import { ownContainerName } from "../../../schema/network/setup.ts";
import type { PodCommand } from "../../../schema/run/spec.ts";
import { listSockets } from "../../../schema/run/spec.ts";
import { killedExitCode, longRunningStatuses } from "../../../workloads/conductor/pod.ts";
import { listeningProblem } from "./listening.ts";
import { examinedLines, logExcerpt } from "./log-excerpt.ts";

/**
 * The restart count at which a crash loop is considered permanent. Programs that depend on each other may crash a few
 * times before all of them are running, and Kubernetes backs off longer each time.
 */
const maxCrashes = 5;
/**
 * A program that is still not ready after this long is reported, because its port, address or readiness path may be
 * wrong.
 */
const slowStartMs = 60_000;
/**
 * A program that is still not ready after this long has failed. Some programs load their data first, and Pulumi's
 * overall timeout is ten minutes.
 */
const readinessTimeoutMs = 480_000;

/** Error patterns in a program's log, each with the suggested fix. */
const logErrorFixes: readonly (readonly [RegExp, string])[] = [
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

const failedLookupPattern = /no such host|name or service not known|(failed|unable) to resolve|ENOTFOUND|UnknownHost/i;
const failedLookupFix =
  "Its log has a failed lookup: if it resolves the names of its peers only once, set network.waitForPeers: true.";

/** Describes why a container's program is not serving. */
export interface ProgramFailure {
  readonly container: V1ContainerStatus;
  /** The Kubernetes reason code, such as `OOMKilled`. */
  readonly reason: string;
  /** What happened, phrased to follow "its program", e.g. "exited with exit code 1". */
  readonly found: string;
  /** The suggested fix, if it is known without reading the log. */
  readonly remedy?: string;
  /** The first word of the command, if the image has no such program. */
  readonly missing?: string | undefined;
  readonly state: "not started" | "ended" | "unready";
  /** True if the failure is permanent, so that waiting longer will not help. */
  readonly isFinal: boolean;
}

/** The state of the cluster at one poll during a deployment. */
export interface DeploymentSnapshot {
  readonly pods: readonly V1Pod[];
  /** The warning events since the deployment started. */
  readonly warnings: readonly CoreV1Event[];
  readonly beganAtMs: number;
}

/** Reads container logs and runs commands in pods, to diagnose failures. */
export interface ProgramAccess {
  readonly log: CoreV1Api["readNamespacedPodLog"];
  /** Runs a command in a pod and returns its output. */
  readonly run: (pod: string, command: PodCommand) => Promise<string>;
}

/**
 * Finds a program that has failed permanently: it crashes repeatedly, or runs but never becomes ready. Failures from
 * before the deployment are ignored, because the deployment may fix them once its pods are created.
 *
 * @param wanted The images being deployed
 * @returns an error message with the program's last log lines, or undefined if no program has failed
 */
export async function failingProgramText(
  access: ProgramAccess,
  { pods, warnings, beganAtMs }: DeploymentSnapshot,
  wanted: ReadonlySet<string>,
  nowMs: number = Date.now(),
): Promise<string | undefined> {
  for (const pod of pods) {
    const failure = programFailures(pod, warnings, beganAtMs, nowMs).find(({ isFinal }) => isFinal);
    if (failure === undefined || !wanted.has(containerOf(pod, failure)?.image ?? "")) continue;
    return `${pod.metadata?.name} does not start: ${await describeProgramFailure(access, pod, failure)} Then run the command again.`;
  }
  return undefined;
}

/** Describes a program's failure, with its last log lines and a suggested fix. */
export async function describeProgramFailure(
  access: ProgramAccess,
  pod: V1Pod,
  failure: ProgramFailure,
): Promise<string> {
  const { found, state, container, remedy } = failure;
  const { metadata: { name = "", namespace = "" } = {} } = pod;
  const previous = state === "ended" && container.state?.waiting !== undefined;
  // The log of a removed container is unavailable. The rest of the description is still returned.
  const request = { name, namespace, container: container.name, previous, tailLines: examinedLines };
  const excerpt = state === "not started" ? undefined : await access.log(request).then(logExcerpt, () => undefined);
  const log = excerpt?.map((line) => `\n  | ${line}`).join("");
  const lines = log === "" ? "\n  Its log is empty." : (log ?? "");
  const spec = containerOf(pod, failure);
  const isFirst = container.name === pod.spec?.containers[0]?.name;
  const what = `its program (${spec?.image}${isFirst ? "" : ` in container ${container.name}`}) ${found}.${lines}`;
  if (releasePodLabel in Object(pod.metadata?.labels)) return `${what}\n  ${releaseAdvice(failure, log ?? "")}`;
  const advice =
    remedy ??
    (state === "unready"
      ? await unreadyRemedy(access, name, spec)
      : logErrorFixes.find(([reason]) => reason.test(log ?? ""))?.[1]) ??
    "Fix its settings.";
  const lookup = failedLookupPattern.test(log ?? "") && !waitsForPeers(pod) ? ` ${failedLookupFix}` : "";
  return `${what}\n  ${advice}${lookup}`;
}

/** The settings that the other advice names do not exist for the pods of releases. */
function releaseAdvice({ state, reason }: ProgramFailure, log: string): string {
  if (reason === "OOMKilled") return "Raise the memory limit in the release.";
  const isOfImage =
    state === "not started" || (state === "ended" && /permission denied|not found|no such file/i.test(log));
  const ofImage =
    " An image from `network.images` needs the programs, the `user` and the `entrypoint` of the one that it replaces.";
  return `Correct the values or the templates of the release.${isOfImage ? ofImage : ""}`;
}

const waitsForPeers = ({ spec }: V1Pod): boolean =>
  spec?.initContainers?.some(({ name }) => name === ownContainerName("start")) ?? false;

const containerOf = ({ spec }: V1Pod, { container }: ProgramFailure): V1Container | undefined =>
  [...(spec?.containers ?? []), ...(spec?.initContainers ?? [])].find(({ name }) => name === container.name);

async function unreadyRemedy(access: ProgramAccess, pod: string, container: V1Container | undefined): Promise<string> {
  const { tcpSocket, httpGet } = container?.readinessProbe ?? {};
  const written = tcpSocket?.port ?? httpGet?.port;
  const port = container?.ports?.find(({ name }) => name === written)?.containerPort ?? Number(written);
  // The user may not have permission to run commands in pods.
  const sockets = await access.run(pod, listSockets).catch(() => undefined);
  return sockets === undefined || Number.isNaN(port)
    ? "Fix `ready`, the experiment's ports, or the program's listen address."
    : listeningProblem(sockets, port);
}

/** Returns the failures of a pod's programs since `sinceMs`. */
export const programFailures = (
  pod: V1Pod,
  warnings: readonly CoreV1Event[],
  sinceMs: number,
  nowMs: number = Date.now(),
): ProgramFailure[] =>
  [...failedInitContainers(pod), ...longRunningStatuses(pod)].flatMap(
    (status) => exitFailureOf(status, sinceMs) ?? readinessFailureOf(status, pod, warnings, sinceMs, nowMs) ?? [],
  );

/** Returns the init containers, other than sidecars, that have not exited with code 0. */
const failedInitContainers = (pod: V1Pod): V1ContainerStatus[] =>
  (pod.status?.initContainerStatuses ?? []).filter(
    (status) => !longRunningStatuses(pod).includes(status) && status.state?.terminated?.exitCode !== 0,
  );

/** Container runtime errors for a program that is missing from the image or is not executable. */
const notExecutablePattern =
  /executable file not found|no such file or directory|permission denied|exec format error|not a directory/i;

/** Container runtime errors for a container or sandbox that timed out because the node was too slow. */
const runtimeTimeoutPattern = /context (deadline exceeded|canceled)|namespace path: /;

function startRemedy(missing: string | undefined): string {
  const field = "`command` (in `args` if there is neither a command nor an entrypoint)";
  if (missing === undefined) return `The first word in ${field} must be a program that the image's user can execute.`;
  if (/(^|\/)(ba)?sh$/.test(missing)) {
    return `The image does not contain the shell ${missing}. Use an image that has it, or start the program directly with \`command\`.`;
  }
  return `The image does not contain ${missing}. Add the program to the image, or write its full path in ${field}.`;
}

function exitFailureOf(container: V1ContainerStatus, sinceMs: number): ProgramFailure | undefined {
  const { state, lastState, restartCount } = container;
  const end = state?.running === undefined ? (state?.terminated ?? lastState?.terminated) : undefined;
  if (end === undefined || !(Number(end.finishedAt) >= sinceMs)) return undefined;
  const { reason = "Error", exitCode, message = "" } = end;
  const isFinal = restartCount >= maxCrashes;
  if (reason === "StartError" || reason === "ContainerCannotRun") {
    if (runtimeTimeoutPattern.test(message)) {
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
      isFinal: isFinal || notExecutablePattern.test(message),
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
 * Returns a failure for a program that has been running for too long without becoming ready. It uses elapsed time
 * rather than event counts, because Kubernetes drops most events when there are many. A program that listens only on
 * 127.0.0.1 does not fail earlier, because some programs do that while they initialize their data.
 */
function readinessFailureOf(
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
  const isFinal = lastedMs >= readinessTimeoutMs;
  const limit = `${readinessTimeoutMs / 60_000} minutes`;
  const waited = isFinal ? limit : `a minute (the limit is ${limit}; Ctrl-C stops the wait)`;
  const found = `runs, but has not become ready in ${waited}: ${failure.message?.trim()}`;
  return { container, reason: "Unhealthy", found, state: "unready", isFinal };
}
