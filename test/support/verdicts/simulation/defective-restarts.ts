/** The effect of a restart defect on the steps of a planned restart. */
import { graceMs } from "../planned-restarts.ts";
import { defectiveStepOf, endLater, type Outage, type Timeline } from "../timeline.ts";

/** Returns the timeline as it happens with its restart defect. A step that is never taken has no members. */
export function applyRestartDefect(timeline: Timeline): Timeline {
  const hit = defectiveStepOf(timeline);
  if (hit === undefined) return timeline;
  const kind = timeline.plannedRestarts.defect?.kind;
  const lateMs = graceMs - (hit.shutdownMs ?? 0);
  const actualOf = (step: Outage): Outage => {
    const isLater = step.fromMs > hit.fromMs;
    if (kind === "forbidden eviction" || (kind === "endless rollout" && isLater)) return { ...step, members: [] };
    if (kind === "ignored SIGTERM" && isLater) return { ...endLater(step, lateMs), fromMs: step.fromMs + lateMs };
    if (step !== hit) return step;
    if (kind === "endless rollout") return { ...step, readyAtMs: Infinity, syncedAtMs: Infinity };
    if (kind === "unhandled SIGTERM") return { ...step, exitCode: 143 };
    if (kind !== "ignored SIGTERM") return step;
    return { ...endLater(step, lateMs), shutdownMs: graceMs, worksUntilExit: true, exitCode: 137 };
  };
  return { ...timeline, outages: timeline.outages.map(actualOf) };
}
