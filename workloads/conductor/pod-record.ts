/** Derives the record of a pod from the states that the API server reports. */
import { isReadyPod, orderedLabel, type PodRecord } from "../../schema/network/member-pods.ts";
import {
  hasStopHook,
  isMemberContainer,
  isReady,
  longRunningContainers,
  longRunningStatuses,
  type PodObject,
  type Probe,
  revisionOf,
} from "./pod.ts";

/** @param isFirst Whether the pod already existed when the watch started */
export function newRecord(pod: PodObject, isFirst: boolean, nowMs: number): PodRecord {
  const restarts = new Map(longRunningStatuses(pod).map(({ name, restartCount = 0 }) => [name, restartCount]));
  return {
    pod: pod.metadata.name,
    uid: pod.metadata.uid,
    node: null,
    revision: revisionOf(pod),
    ...(orderedLabel in Object(pod.metadata.labels) && { isOrdered: true as const }),
    containers: longRunningContainers(pod.spec)
      .filter(isMemberContainer)
      .map(({ name, image = "", livenessProbe, startupProbe }) => {
        const probes = {
          ...(livenessProbe && { liveness: probeText(livenessProbe) }),
          ...(startupProbe && { startup: probeText(startupProbe) }),
        };
        const endedBefore = isFirst ? (restarts.get(name) ?? 0) : 0;
        return { name, image, digest: null, endedBefore, ...((livenessProbe ?? startupProbe) && { probes }) };
      }),
    seenAtMs: nowMs,
    readyAtMs: null,
    goneAtMs: null,
    goneBecause: null,
    ends: [],
  };
}

const maxCommandLength = 80;

function probeText({ exec, httpGet, tcpSocket, grpc }: Probe): string {
  if (httpGet !== undefined) return `GET ${httpGet.path}`;
  if (exec === undefined) return tcpSocket === undefined ? `gRPC port ${grpc?.port}` : `TCP port ${tcpSocket.port}`;
  const command = exec.command.join(" ").replaceAll(/\s+/g, " ").trim();
  return command.length > maxCommandLength ? `${command.slice(0, maxCommandLength)}…` : command;
}

const maxUnreadyPeriods = 8;

/** Updates the record of a pod from its current state. */
export function updatePodRecord(record: PodRecord, pod: PodObject, isDeleted: boolean, nowMs: number): void {
  const { metadata, spec, status = {} } = pod;
  const statuses = longRunningStatuses(pod).filter(isMemberContainer);
  record.node ??= spec.nodeName ?? null;
  if (record.unschedulable !== undefined && record.node !== null) record.unschedulable.untilMs ??= nowMs;
  const wasReady = record.readyAtMs !== null;
  const unreadySinceMs = Math.min(...record.containers.flatMap((container) => container.unreadySinceMs ?? []));
  if (isReady(pod)) record.readyAtMs ??= nowMs;
  if (isDeleted || metadata.deletionTimestamp !== undefined || status.phase === "Failed") {
    record.goneAtMs ??= nowMs;
    record.goneBecause ??= removalReasonOf(pod);
    recordShutdown(record, pod, nowMs);
    return; // Containers that exit with their pod do not count as crashes.
  }
  for (const { name, imageID = "", restartCount = 0, ready, state, lastState } of statuses) {
    const container = record.containers.find((one) => one.name === name);
    if (container === undefined) continue;
    container.digest ??= /sha256:[0-9a-f]{64}/.exec(imageID)?.[0] ?? null;
    if (ready === false) container.unreadySinceMs ??= nowMs;
    else delete container.unreadySinceMs;
    const end = state?.terminated ?? lastState?.terminated;
    const isDown = end !== undefined && state?.running === undefined;
    const known = container.endedBefore + record.ends.filter((one) => one.container === name).length;
    const { exitCode = -1, reason = "Unknown" } = end ?? {};
    for (let missed = restartCount + (isDown ? 1 : 0) - known; missed > 0; missed -= 1) {
      record.ends.push({ container: name, atMs: nowMs, exitCode, reason });
    }
  }
  if (wasReady && unreadySinceMs <= nowMs && isReadyPod(record)) {
    const period = { fromMs: unreadySinceMs, toMs: nowMs };
    record.unreadyPeriods = [...(record.unreadyPeriods ?? []), period].slice(-maxUnreadyPeriods);
  }
}

/** The kubelet sets the grace period to 0 when it removes the pod, so only the first value is the pod's own. */
function recordShutdown(record: PodRecord, pod: PodObject, nowMs: number): void {
  const { deletionGracePeriodSeconds } = pod.metadata;
  if (deletionGracePeriodSeconds === undefined) return;
  const hook = hasStopHook(pod.spec) && { hasHook: true as const };
  record.shutdown ??= { graceMs: 1000 * deletionGracePeriodSeconds, ...hook, endedAtMs: null, exits: [] };
  const statuses = longRunningStatuses(pod).filter(isMemberContainer);
  if (record.shutdown.endedAtMs !== null || statuses.some(({ state }) => state?.running !== undefined)) return;
  record.shutdown.endedAtMs = nowMs;
  record.shutdown.exits = statuses.flatMap(({ name: container, state }) => {
    const { exitCode, reason = "Unknown" } = state?.terminated ?? {};
    return exitCode === undefined ? [] : { container, exitCode, reason };
  });
}

/**
 * Returns why a pod was removed. Evictions and node drains appear in a condition, and kubelet evictions also in the
 * status itself.
 */
function removalReasonOf({ status }: PodObject): string | null {
  const disruption = status?.conditions?.find(({ type }) => type === "DisruptionTarget");
  const words = [status?.reason ?? disruption?.reason, status?.message ?? disruption?.message];
  return words.filter((word) => word !== undefined && word !== "").join(": ") || null;
}
