/** The subjects of `service`: each operation as a whole, at each pod, and from each account that had a failure. */
import { faultTraits } from "../../../schema/faults/faults.ts";
import { isExempt } from "../../../schema/network/validators.ts";
import type { Target } from "../../../workloads/core/recorder.ts";
import { limits, never } from "../../shared/liveness/limits.ts";
import { bySeverity, judgeRecovery } from "../../shared/liveness/rule.ts";
import { type Judged, type Subject, totalOf, type WorkEvent } from "../../shared/liveness/subject.ts";
import { endOfStart, isUndisturbed, startOfEnd, type Timeline } from "../../shared/liveness/timeline.ts";
import { podNameOf } from "../../shared/pod-names.ts";
import type { OperationSeries, RecoveryObservations, Second } from "../observations.ts";
import type { ServiceContext } from "./context.ts";

export interface OperationSubject extends Subject {
  readonly series: OperationSeries;
  readonly codes: readonly string[];
  readonly target?: Target | undefined;
}

export function operationOutcomes(observed: RecoveryObservations, context: ServiceContext): Judged<OperationSubject>[] {
  const { series = [], targetsEndpoints = false } = observed;
  const { timeline } = context;
  const judge = (some: readonly OperationSeries[]) =>
    judgeRecovery(
      some.map((one) => subjectOf(one, context)),
      timeline,
    );
  const declining = decliningPods(series, timeline);
  return [...Map.groupBy(series, ({ operation }) => operation).values()].flatMap((own) => {
    const whole = own.find(({ pod, account }) => (pod ?? account) === undefined);
    if (whole === undefined || hasNeverWorked(whole, timeline)) return [];
    const pods = seriesOfPods(whole, own, targetsEndpoints, context);
    const needed = neededPods(pods, declining, timeline);
    const atPods = judge(pods).sort(bySeverity);
    // An earlier version did not steer its load, so a pod without a success proves nothing.
    if (!timeline.continuesLoad) return [...judge([whole]), ...atPods.filter(({ state }) => state === "held")];
    // Any pod may take over an operation that only some pods serve, so all are tried until enough of them work.
    const best = atPods.slice(pods.length - needed);
    const isOpen = best[0]?.state === "pending";
    const accounts = own.filter(({ account, seconds }) => account !== undefined && seconds.length > 0);
    return [
      ...judge([whole]),
      ...(isOpen ? atPods.filter(({ state }) => state !== "violated") : best),
      ...judge(accounts),
    ];
  });
}

function hasNeverWorked({ seconds }: OperationSeries, { faultsFromMs }: Timeline): boolean {
  const beforeFaults = totalOf(seconds.filter(({ lastDueMs }) => lastDueMs < faultsFromMs));
  return totalOf(seconds).good === 0 && beforeFaults.bad >= limits.repeats;
}

const eventsOf = ({ good, bad, dueMs, doneMs = never, lastDueMs, lastDoneMs = never }: Second): WorkEvent[] => [
  { dueMs, doneMs, good, bad },
  ...(good + bad > 1 ? [{ dueMs: lastDueMs, doneMs: lastDoneMs, good: 0, bad: 0 }] : []),
];

function subjectOf(series: OperationSeries, context: ServiceContext): OperationSubject {
  const { spec, settings, timeline } = context;
  const { operation, pod, account, seconds, errors } = series;
  const codes = Object.keys(errors).filter((code) => (errors[code] ?? 0) >= startOfEnd(timeline));
  const place = pod !== undefined ? ` at ${podNameOf(context, pod)}` : account === undefined ? "" : ` from ${account}`;
  const subject = {
    series,
    codes,
    property: "service",
    member: pod,
    name: `${operation}${place}`,
    absence: `no ${operation} succeeded${place}`,
    goodEvents: `${operation} operations succeeded${place}`,
    settings: { interruptions: "set `usualGap`", share: "accept the response with the operation's `ok`" },
    events: seconds.flatMap(eventsOf),
    deadlineMs: settings.outageMs,
    normalGapMs: settings.normal?.operationGapMs,
    boundsOneGap: settings.normal?.boundsOneGap,
    isStrict: true,
    // A transaction may wait for its block, and the chain's own pauses are judged from the blocks.
    ...(spec.chain?.operations.includes(operation) && ({ ignoredGaps: "ended" } as const)),
  };
  if (pod !== undefined) return { ...subject, peers: operation, target: { operation, context: { endpoint: pod } } };
  if (account !== undefined) {
    const mayBeIdle = seconds.at(-1)?.lastDoneMs !== undefined;
    return { ...subject, mayBeIdle, ignoredGaps: "ended", target: { operation, context: { account } } };
  }
  if (spec.chain === undefined) return { ...subject, recoverMs: settings.recoverMs, pace: { name: operation } };
  // On a chain, requests can succeed only after the first new block.
  return { ...subject, recoverMs: settings.recoverMs && settings.recoverMs + spec.timeoutMs };
}

const atStart = ({ seconds }: OperationSeries, timeline: Timeline): Second[] =>
  seconds.filter(({ lastDueMs }) => lastDueMs < endOfStart(timeline));

/** Returns a series for each pod that receives the operation, including the pods that the load has not reached. */
function seriesOfPods(
  whole: OperationSeries,
  all: readonly OperationSeries[],
  targetsEndpoints: boolean,
  { spec: { endpoints, members = never }, timeline, faults }: ServiceContext,
): OperationSeries[] {
  const byPod = new Map(all.map((series) => [series.pod, series]));
  const hasServed = (ordinal: number) => byPod.get(ordinal)?.seconds.some(({ good }) => good > 0);
  const groups = new Set(endpoints.flatMap(({ ordinal, group }) => (hasServed(ordinal) ? group : [])));
  const receivers = endpoints.filter((pod) => groups.has(pod.group) && !isExempt(pod) && pod.ordinal < members);
  const late = faults.flatMap((fault) => (faultTraits[fault.kind].startsLate ? fault.members : []));
  const isSparse = totalOf(atStart(whole, timeline)).good < limits.repeats * receivers.length;
  return receivers.flatMap(({ ordinal: pod }) => {
    const isExpected = targetsEndpoints && (isSparse || late.some(({ ordinal }) => ordinal === pod));
    return byPod.get(pod) ?? (isExpected ? { operation: whole.operation, pod, seconds: [], errors: {} } : []);
  });
}

/** Returns the pods that were asked for some operation early in the start, and did not serve it in the start. */
function decliningPods(all: readonly OperationSeries[], timeline: Timeline): number[] {
  const middleMs = timeline.loadFromMs + limits.windowMs / 2;
  const isDeclined = (start: Second[]) => totalOf(start).good === 0 && (start[0]?.dueMs ?? never) < middleMs;
  return all.filter((series) => isDeclined(atStart(series, timeline))).flatMap(({ pod }) => pod ?? []);
}

/** Returns the number of pods that must serve an operation. Some may decline it by their role, as followers do. */
function neededPods(pods: readonly OperationSeries[], declining: readonly number[], timeline: Timeline): number {
  const starts = pods.map((series) => atStart(series, timeline));
  const serving = starts.map(totalOf).filter(({ good }) => good > 0);
  const middleMs = timeline.loadFromMs + limits.windowMs / 2;
  // A rare operation may first reach such a pod after the start.
  const isDeclined = pods.some(({ pod = -1, seconds }) => declining.includes(pod) && seconds[0]?.good === 0);
  const prefersOnePod = serving.length === 1 && totalOf(serving).good >= limits.repeats;
  const early = totalOf(starts.flat().filter(({ dueMs }) => dueMs < middleMs));
  const isOftenDeclined = early.bad >= Math.max(limits.repeats, (1 - limits.keptShare) * (early.good + early.bad));
  if (!isDeclined && !prefersOnePod && !isOftenDeclined && serving.length > 0) return pods.length;
  // A pod counts in a window if it also served in the next, because a change of the leader adds a pod to only one.
  const counts = new Map<number, number>();
  for (const { seconds } of pods) {
    const served = seconds.filter(({ good, dueMs }) => good > 0 && isUndisturbed(timeline, dueMs));
    const windows = new Set(
      served.map(({ dueMs }) => Math.floor((2 * (dueMs - timeline.loadFromMs)) / limits.windowMs)),
    );
    for (const window of windows) if (windows.has(window + 1)) counts.set(window, (counts.get(window) ?? 0) + 1);
  }
  return Math.min(pods.length, Math.max(1, ...counts.values()));
}
