import type { CoreV1Event, V1ContainerState, V1ContainerStatus, V1Pod } from "@kubernetes/client-node";
import { isReady } from "./pods.ts";

/** Returns the statuses of a pod's containers, in the order in which they start. */
export const containerStatusesOf = ({ status }: V1Pod): V1ContainerStatus[] => [
  ...(status?.initContainerStatuses ?? []),
  ...(status?.containerStatuses ?? []),
];

export function containerStateText({ running, terminated, waiting }: V1ContainerState = {}): string {
  if (running !== undefined) return "running";
  if (terminated !== undefined) return `exited with code ${terminated.exitCode} (${terminated.reason ?? "no reason"})`;
  return waiting?.reason === undefined ? "not started" : `waiting (${waiting.reason})`;
}

/** Returns the state of a pod, with everything that Kubernetes reports as wrong with it. */
export function describePod(pod: V1Pod, events: readonly CoreV1Event[]) {
  const { metadata, spec, status } = pod;
  const warnings = events.filter(
    ({ type, involvedObject }) => type === "Warning" && involvedObject.uid === metadata?.uid,
  );
  const finalizers = metadata?.deletionTimestamp === undefined ? [] : (metadata.finalizers ?? []);
  return {
    namespace: metadata?.namespace ?? "",
    pod: metadata?.name ?? "",
    node: spec?.nodeName ?? null,
    state: podStateText(pod),
    problems: [
      ...(status?.message === undefined ? [] : [status.message]),
      ...finalizers.map((name) => `the finalizer ${name} delays its deletion`),
      ...containerStatusesOf(pod).flatMap(containerProblems),
      ...new Set(warnings.map(({ reason, message }) => `${reason}: ${message}`)),
    ],
  };
}

function podStateText(pod: V1Pod): string {
  if (pod.metadata?.deletionTimestamp !== undefined) return "terminating";
  if (pod.status?.phase === "Running") return isReady(pod) ? "ready" : "not ready";
  return pod.status?.phase?.toLowerCase() ?? "unknown";
}

function containerProblems({ name, state, lastState, restartCount }: V1ContainerStatus): string[] {
  const isHealthy = state?.running !== undefined || state?.terminated?.exitCode === 0;
  if (isHealthy && restartCount === 0) return [];
  const before = lastState?.terminated === undefined ? "" : `; previously ${containerStateText(lastState)}`;
  return [`container ${name}: ${containerStateText(state)}, restarts ${restartCount}${before}`];
}

export function podLines({ namespace, pod, node, state, problems }: ReturnType<typeof describePod>): string[] {
  const place = node === null ? namespace : `${namespace}, node ${node}`;
  return [`${pod}: ${state} (${place})`, ...problems.map((problem) => `  ${problem}`)];
}
