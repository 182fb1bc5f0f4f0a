import { type EventSources, EventWatch } from "../../workloads/conductor/event-watch.ts";

export const { signal } = new AbortController();
export const watch = (sources: Partial<EventSources>) =>
  new EventWatch({ now: () => 1_000, progress: () => [], prometheusUrl: undefined, ...sources });

/** Feeds these lines to a log trigger. Returns the reason if the trigger does not fire. */
export function afterLines(log: string, ...texts: string[]) {
  const events = watch({});
  const found = events.until({ log }, 1_000, 1_000, signal);
  for (const text of texts) events.notice({ atMs: 1_000, pod: "member-0", container: "member", text });
  return found;
}
