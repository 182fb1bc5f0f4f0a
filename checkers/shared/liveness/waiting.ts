import type { RecoveryState, Target } from "../../../workloads/core/recorder.ts";
import { limits } from "./limits.ts";
import type { Judged, Subject } from "./subject.ts";
import type { Timeline } from "./timeline.ts";

/** Tells the driver what to wait for. It does not wait for a waived property, or for a subject that gets no work. */
export function recoveryStateOf(
  outcomes: readonly Judged<Subject & { readonly target?: Target | undefined }>[],
  { loadToMs, faultsToMs, nowMs }: Timeline,
  waived: readonly string[],
): RecoveryState {
  const required = outcomes.filter(({ subject }) => !waived.includes(subject.property));
  const getsWork = ({ events, deadlineMs }: Subject): boolean =>
    nowMs < Math.max(loadToMs, faultsToMs, events.at(-1)?.dueMs ?? 0) + limits.repeats * deadlineMs;
  return {
    isViolated: required.some(({ state }) => state === "violated"),
    pending: required.flatMap(({ subject, ...outcome }) =>
      outcome.state === "pending" && (subject.target !== undefined || getsWork(subject))
        ? { name: subject.name, untilMs: outcome.untilMs, target: subject.target }
        : [],
    ),
  };
}
