/** Merges the members' log lines and the events of a run into one chronological list. */
import { visibleText } from "../../schema/logs/line-matcher.ts";
import { type LogLine, logFile } from "../../schema/logs/log-format.ts";
import type { CaptureRecord } from "../../schema/results/diagnostics.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { plural } from "../report/format.ts";
import { type LogSource, sourceNames } from "../results/log-lines.ts";
import { readDiagnostics, readOptional } from "../results/optional-files.ts";
import { type TimelineEvent, timelineEvents } from "./events.ts";
import { type Period, scanLines } from "./scan-lines.ts";

export type TimelineEntry = LogLine | TimelineEvent;

export interface TimelineFilter extends Period {
  /** @default all */
  readonly pods?: readonly string[] | undefined;
  /** @default all */
  readonly containers?: readonly string[] | undefined;
}

export interface Timeline {
  /** The lines in chronological order, or null if the run has no logs. */
  readonly lines: readonly LogLine[] | null;
  readonly events: readonly TimelineEvent[];
  /** All containers of the run, regardless of the filter. */
  readonly containers: readonly LogSource[];
  /** All captures of the run, regardless of the filter. */
  readonly captures: readonly CaptureRecord[];
  /** Sentences about files that could not be read completely. */
  readonly problems: readonly string[];
}

export const isEvent = (entry: TimelineEntry): entry is TimelineEvent => "event" in entry;

const byTime = (one: TimelineEntry, other: TimelineEntry): number => one.atMs - other.atMs;

const isSelected = (name: string | undefined, names: readonly string[] | undefined): boolean =>
  name === undefined || names === undefined || names.includes(name);

export async function readTimeline(
  folder: string,
  summary: Summary,
  measureFromMs: number,
  filter: TimelineFilter,
): Promise<Timeline> {
  const matches = ({ pod, container }: TimelineEntry): boolean =>
    isSelected(pod, filter.pods) && isSelected(container, filter.containers);
  const lines: LogLine[] = [];
  const keep = (line: LogLine): void => {
    if (matches(line)) lines.push(line);
  };
  const damaged = await readOptional(() => scanLines(folder, filter, keep), `${logFile} cannot be read.`);
  const index = await readDiagnostics(folder);
  const diagnostics = index === null || "reason" in index ? undefined : index;
  const events = timelineEvents(summary, measureFromMs, diagnostics).filter(
    (event) => matches(event) && event.atMs <= filter.toMs && (event.toMs ?? event.atMs) >= filter.fromMs,
  );
  const problems = [damaged, index].flatMap((result) => {
    if (typeof result === "number") return result === 0 ? [] : `${logFile} has ${plural(result, "damaged line")}.`;
    return result !== null && "reason" in result ? result.reason : [];
  });
  return {
    lines: damaged === null ? null : lines.sort(byTime),
    events,
    containers: (summary.members?.pods ?? []).flatMap(({ pod, containers }) =>
      containers.map(({ name }) => ({ pod, container: name })),
    ),
    captures: diagnostics?.captures ?? [],
    problems,
  };
}

/** Merges lines and events. An event precedes the lines that have the same time. */
export const entriesOf = ({ lines, events }: Pick<Timeline, "lines" | "events">): TimelineEntry[] =>
  [...events, ...(lines ?? [])].sort(byTime);

/** An entry as text without control characters. The first two columns are padded to the same width in all rows. */
export interface TimelineRow {
  readonly time: string;
  readonly source: string;
  readonly text: string;
  readonly isEvent: boolean;
}

/** Formats entries. No pod can have the name of an event's source, so a member cannot imitate an event. */
export function rowsOf(
  entries: readonly TimelineEntry[],
  measureFromMs: number,
  containers: Timeline["containers"] = [],
): TimelineRow[] {
  const nameOf = sourceNames([...containers, ...entries.filter((entry): entry is LogLine => !isEvent(entry))]);
  const sourceOf = (entry: TimelineEntry): string => (isEvent(entry) ? `[${entry.event}]` : nameOf(entry));
  const widest = entries.reduce((most, entry) => Math.max(most, sourceOf(entry).length), 0);
  return entries.map((entry) => ({
    time: `${((entry.atMs - measureFromMs) / 1000).toFixed(3).padStart(9)} s`,
    source: visibleText(sourceOf(entry)).padEnd(widest),
    text: visibleText(entry.text),
    isEvent: isEvent(entry),
  }));
}

export const formatRow = ({ time, source, text }: TimelineRow): string => `${time}  ${source}  ${text}`;
