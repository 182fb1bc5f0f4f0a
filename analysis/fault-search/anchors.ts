import type { SearchHistory } from "./history.ts";
import { type FaultAnchor, type FaultSchedule, type TimedFault, toTenths } from "./schedule.ts";
import { startsLate } from "./schedule-builder.ts";

/** An anchored schedule still fits its run if every restart takes this many times as long as in the search. */
const toleratedSlowdown = 3;
/** The additional time for each fault to be injected and observed. */
const observationMs = 2_000;

/**
 * Replaces the times of a schedule with events, so that its faults keep their order on a slower machine. Each fault waits
 * for the latest start or end of an earlier fault, and a spanning fault lasts until the last fault within it has ended.
 */
export function anchorSchedule(schedule: FaultSchedule, history: SearchHistory): FaultSchedule {
  const { faults, measureMs } = schedule;
  const restartMs = (fault: TimedFault): number => history.endOf(fault) - fault.atMs - (fault.forMs ?? 0);
  const slackMs = toTenths(
    faults.reduce((sum, fault) => sum + (toleratedSlowdown - 1) * restartMs(fault) + observationMs, 0),
  );
  const eventsOf = (fault: TimedFault, after: number) =>
    [
      { after, event: "started", atMs: fault.atMs },
      { after, event: "ended", atMs: history.endOf(fault) },
    ] as const;
  const latestBefore = (
    timeMs: number,
    events: readonly ReturnType<typeof eventsOf>[number][],
  ): FaultAnchor | undefined => {
    const [latest] = events.filter(({ atMs }) => atMs <= timeMs).sort((one, other) => other.atMs - one.atMs);
    return latest && { after: latest.after, event: latest.event, delayMs: toTenths(timeMs - latest.atMs) };
  };
  const events = faults.flatMap(eventsOf);
  const anchored = faults.map((fault, index): TimedFault => {
    const { fault: written, mayLast } = fault.choice;
    const { atMs, forMs = 0 } = fault;
    // A member that starts late is down from the beginning, so its start is no event to wait for.
    const earlier = events.filter(
      ({ after, event }) => after < index && !(event === "started" && startsLate((faults[after] as TimedFault).choice)),
    );
    const canEndEarly = fault.spans && (mayLast || "links" in written);
    const until = canEndEarly
      ? latestBefore(
          atMs + forMs,
          events.filter(({ after }) => after > index),
        )
      : undefined;
    return {
      ...fault,
      anchors: { index, start: latestBefore(atMs, earlier), until },
      ...(until && { forMs: forMs + slackMs }),
    };
  });
  // A fault with `until` must fit even if it starts late and lasts for its entire limit.
  const hasLateSpan = anchored.some(({ anchors }) => anchors?.start && anchors.until);
  return { ...schedule, faults: anchored, measureMs: measureMs + slackMs * (hasLateSpan ? 2 : 1) };
}
