/** The subjects of `freshness`: the reads at each pod. */
import { median } from "../../../workloads/core/median.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import { judgeRecovery } from "../../shared/liveness/rule.ts";
import { doneEvent, failedEvent, type Judged, type Lag, type Subject } from "../../shared/liveness/subject.ts";
import { endOfStart } from "../../shared/liveness/timeline.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { Reads } from "../observations.ts";
import type { ServiceContext } from "./context.ts";

export function freshnessOutcomes(reads: readonly Reads[], context: ServiceContext): Judged[] {
  const { spec, timeline } = context;
  const groupOf = (pod: number) => spec.endpoints.find(({ ordinal }) => ordinal === pod)?.group;
  const usualOf = (own: readonly Reads[]): number =>
    Math.max(0, ...own.filter(({ atMs }) => atMs < endOfStart(timeline)).map(({ staleMs }) => staleMs));
  const groups = Map.groupBy(
    Map.groupBy(reads, ({ pod }) => pod),
    ([pod]) => groupOf(pod),
  );
  const subjects = [...groups.values()].flatMap((peers) => {
    const usualMs = median(peers.map(([, own]) => usualOf(own)));
    return peers.map(([pod, own]) => subjectOf(podNameOf(context, pod), own, usualMs, context));
  });
  return judgeRecovery(subjects, timeline);
}

function subjectOf(
  pod: string,
  reads: readonly Reads[],
  usualMs: number,
  { settings, timeline }: ServiceContext,
): Subject {
  const toleratedMs = 2 * (usualMs + limits.lagSlackMs);
  // The read of a key that has not changed shows nothing. A pod is current if it returns a new value, or no stale one for long.
  let lags: Lag[] = [];
  for (const { atMs, staleMs, ageMs = never } of reads) {
    if (staleMs > toleratedMs) lags.push({ atMs, lagMs: staleMs });
    else if (ageMs <= toleratedMs || atMs - (lags.at(-1)?.atMs ?? atMs) > limits.windowMs) lags = [];
  }
  // The stale reads since the pod was last current count as its lag, which is sound if it is constant.
  const isBad = ({ atMs, staleMs }: Reads): boolean => staleMs > toleratedMs && atMs < (lags[0]?.atMs ?? never);
  return {
    property: "freshness",
    name: `the data at ${pod}`,
    absence: `no read at ${pod} was fresh`,
    goodEvents: `seconds with reads at ${pod} had only fresh ones`,
    events: [
      ...reads.map((second) => (isBad(second) ? failedEvent : doneEvent)(second.atMs)),
      { ...doneEvent(timeline.nowMs), good: 0 },
    ],
    lags: [{ atMs: timeline.loadFromMs, lagMs: usualMs }, ...lags.filter(({ atMs }) => atMs >= endOfStart(timeline))],
    deadlineMs: settings.outageMs,
    ignoredGaps: "all",
    expectedShare: limits.reliableShare,
  };
}
