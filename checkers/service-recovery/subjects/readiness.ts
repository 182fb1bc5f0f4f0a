/** The subjects of `readiness`: the pods of the network. */
import { isReadyPod, type PodRecord } from "../../../schema/network/member-pods.ts";
import { exemptPods, type RunSpec } from "../../../schema/run/spec.ts";
import { holdMsAfter, limits } from "../../shared/liveness/limits.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import { doneEvent, type Judged, type Subject, waitingEvent } from "../../shared/liveness/subject.ts";
import type { ServiceContext } from "./context.ts";

/** Returns the pods that exist and should be ready. */
export function judgedPods(spec: RunSpec, records: readonly PodRecord[]): PodRecord[] {
  const exempt = exemptPods(spec);
  return records.filter(({ pod, goneAtMs }) => goneAtMs === null && !exempt.includes(pod));
}

export function readinessOutcomes(records: readonly PodRecord[], context: ServiceContext): Judged[] {
  const troubled = judgedPods(context.spec, records).filter((pod) => !isReadyPod(pod) || pod.unreadyPeriods);
  return judgeRecovery(
    troubled.map((record) => subjectOf(record, context)),
    context.timeline,
  );
}

function subjectOf(record: PodRecord, { settings, timeline: { nowMs } }: ServiceContext): Subject {
  const { pod, containers, seenAtMs, unreadyPeriods = [], ends } = record;
  const unready = containers.filter(({ unreadySinceMs }) => unreadySinceMs !== undefined);
  const sinceMs = unready.length === 0 ? seenAtMs : Math.min(...unready.map((one) => one.unreadySinceMs ?? seenAtMs));
  const names = unready.map(({ name }) => name).join(", ");
  const who =
    unready.length > 1 ? `containers ${names} of ${pod} were` : `${names && `container ${names} of `}${pod} was`;
  // Several probes fail before a pod becomes unready, so even a short period is an interruption.
  const periods = unreadyPeriods
    .filter(({ fromMs }) => fromMs < nowMs)
    .map(({ fromMs, toMs }) => doneEvent(Math.min(fromMs, toMs - limits.minInterruptionMs - 1), toMs));
  const mayRestart = ends.length > 0 && (settings.normal?.restarts ?? 0) > 0;
  return {
    property: "readiness",
    name: pod,
    absence: `${who} not ready`,
    settings: { interruptions: "allow exits with an objective on `restarts`, or waive `readiness`" },
    events: [
      ...periods.sort((one, other) => one.dueMs - other.dueMs),
      ...(isReadyPod(record) ? [doneEvent(nowMs)] : [waitingEvent(Math.min(sinceMs, nowMs)), waitingEvent(nowMs)]),
    ],
    deadlineMs: settings.unreadyMs,
    hasNoUsualGaps: true,
    isStrict: true,
    ...(mayRestart && { ignoredGaps: "ended" }),
  };
}

/** A fault ends only when its pods are ready, so a slow start is an interruption that no subject sees. */
export function endOfStartupHold({ faults }: ServiceContext): number {
  const endsMs = faults.flatMap(({ members, forMs = 0 }) =>
    members.flatMap(({ goneAtMs, readyAtMs, restartedAtMs, down }) => {
      if (readyAtMs === null || goneAtMs === null) return [];
      const startupMs = readyAtMs - (restartedAtMs ?? down?.untilMs ?? goneAtMs + forMs);
      return startupMs > limits.minInterruptionMs ? readyAtMs + Math.min(limits.maxHoldMs, holdMsAfter(startupMs)) : [];
    }),
  );
  return Math.max(...endsMs);
}
