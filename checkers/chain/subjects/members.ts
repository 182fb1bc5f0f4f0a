/** The subjects of `catch-up`: the head and the final height of each member. */
import { comparedPods } from "../../../schema/network/groups.ts";
import type { Endpoint } from "../../../schema/run/spec.ts";
import { never } from "../../shared/liveness/limits.ts";
import { doneEvent, type Subject, type WorkEvent, waitingEvent } from "../../shared/liveness/subject.ts";
import { isFollowedInDetail } from "../../shared/liveness/timeline.ts";
import { type HeightSample, type HeightStep, HeightTimeline } from "../heights.ts";
import { pollIntervalMs } from "../poll-timing.ts";
import { type ChainContext, reportsFinality } from "./context.ts";

export type HeightKind = "head" | "final";

export interface MemberSubject extends Subject {
  readonly endpoint: Endpoint;
  readonly kind: HeightKind;
}

export function memberSubjects(context: ChainContext): MemberSubject[] {
  const { spec, observed, timeline, terms, settings, deadlineMs } = context;
  const timelineOf = HeightTimeline.of(observed.chain_heads);
  const pods = comparedPods(spec.endpoints).map((endpoint) => ({
    endpoint,
    samples: [...timelineOf(endpoint.ordinal)],
  }));
  const kinds: HeightKind[] = reportsFinality(context) ? ["head", "final"] : ["head"];
  const pollMs = pollIntervalMs(pods.length);
  return kinds.flatMap((kind) => {
    // Nobody is behind blocks that all members have lost.
    const top = Math.max(...pods.map(({ samples }) => samples.at(-1)?.[kind] ?? -1));
    const { steps } = kind === "head" ? context.heads : context.finals;
    const due = steps.filter(
      ({ atMs, height }) =>
        height >= (observed.startHeight ?? 0) && height <= top && isFollowedInDetail(timeline, atMs),
    );
    // A member that serves only final blocks has no head of its own.
    const judged =
      kind === kinds.at(-1)
        ? pods
        : pods.filter(({ samples }) => 2 * samples.filter(({ head, final }) => head > final).length > samples.length);
    return judged.map(({ endpoint, samples }) => {
      const events = arrivalsOf(due, samples, kind);
      const last = samples.at(-1);
      const isAtTop = (last?.[kind] ?? -1) >= top;
      const answers = last?.state === "ok" || last?.state === "no-final";
      const now = isAtTop ? (answers ? [doneEvent(timeline.nowMs)] : []) : [waitingEvent(timeline.nowMs)];
      return {
        endpoint,
        kind,
        property: "catch-up",
        name: kind === "head" ? endpoint.pod : `the ${terms.finalHeight} of ${endpoint.pod}`,
        absence: `${endpoint.pod} ${answers ? `stayed behind in ${kind === "head" ? terms.height : terms.finalHeight}` : "did not report its height"}`,
        task: kind === "head" ? `to get each new ${terms.block} from the others` : "to follow that of the others",
        settings: { interruptions: "add an objective on `catch_up_time`", gap: "increase `recover` or `chain.settle`" },
        events: [...syncOfHistory(due[0], samples, kind), ...events, ...now],
        lags: events.flatMap(({ dueMs, doneMs }) => (doneMs === never ? [] : { atMs: doneMs, lagMs: doneMs - dueMs })),
        lagStepMs: pollMs,
        deadlineMs,
        normalGapMs: settings.normal?.catchUpMs,
        peers: `${kind} ${endpoint.group}`,
      };
    });
  });
}

/** A member with an empty disk makes progress long before it reaches the first height of the run. */
function syncOfHistory(first: HeightStep | undefined, samples: readonly HeightSample[], kind: HeightKind): WorkEvent[] {
  const events: WorkEvent[] = [];
  let lowest = first?.height ?? 0;
  for (const { atMs, [kind]: height } of samples.toReversed()) {
    if (first === undefined || height >= first.height || height > lowest || height <= 0) continue;
    if (height === lowest) events.pop();
    events.push(doneEvent(first.atMs, Math.max(first.atMs, atMs)));
    lowest = height;
  }
  return events.reverse();
}

/**
 * A height is due when the first member has it. A member has it from the time after which it never reports less,
 * because the height of a load balancer steps back and forth.
 */
function arrivalsOf(due: readonly HeightStep[], samples: readonly HeightSample[], kind: HeightKind): WorkEvent[] {
  let first = samples.length;
  return due
    .toReversed()
    .map(({ atMs, height }) => {
      while (first > 0 && (samples[first - 1]?.[kind] ?? -1) >= height) first -= 1;
      const sample = samples[first];
      return sample === undefined ? waitingEvent(atMs) : doneEvent(atMs, Math.max(atMs, sample.atMs));
    })
    .reverse();
}
