/** The part of the timeline that the reports of a run show if it did not pass. */

import { visibleText } from "../../schema/logs/line-matcher.ts";
import type { LogLine } from "../../schema/logs/log-format.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { type Anchor, anchorsOf, defaultWindowMs, measureStartOf } from "./anchors.ts";
import { entriesOf, readTimeline, rowsOf, type Timeline, type TimelineEntry, type TimelineRow } from "./timeline.ts";

export interface Excerpt extends Timeline {
  readonly anchor: Anchor;
  readonly measureFromMs: number;
  /** The pods that the first damage names. */
  readonly suspects: readonly string[];
  /** The lines of the anchor's pod that follow its last start. `lines` includes them. */
  readonly startup: readonly LogLine[];
  /** The line that the first damage quotes. */
  readonly quoted: TimelineEntry | undefined;
}

/** The size of an excerpt. The numbers of lines and events apply to each side of the anchor. */
export interface ExcerptLimits {
  readonly containers: number;
  readonly linesOfSuspect: number;
  readonly linesOfOther: number;
  readonly events: number;
  readonly lineLength: number;
}

/** The times in a summary are rounded, and its quotes are shortened. */
const roundingMs = 2;
const comparedLength = 100;
/** The first lines of a restarted container come within this time, even if Kubernetes delays the restart. */
const startupMs = 60_000;

/** Returns null, without reading a file, for a run that passed or never started. */
export async function readExcerpt(folder: string, summary: Summary): Promise<Excerpt | null> {
  const [anchor] = summary.verdict === "pass" ? [] : anchorsOf(summary);
  if (anchor === undefined) return null;
  const measureFromMs = measureStartOf(summary);
  const atMs = measureFromMs + anchor.atMs;
  const period = { fromMs: atMs - defaultWindowMs, toMs: atMs + defaultWindowMs };
  const damage = summary.damage?.[0]?.text ?? "";
  const words = damage.split(/[^\w-]+/);
  const named = (summary.members?.pods ?? []).map(({ pod }) => pod).filter((pod) => words.includes(pod));
  const suspects = anchor.pod === undefined ? named : [anchor.pod];
  const timeline = await readTimeline(folder, summary, measureFromMs, period);
  const quoted = timeline.lines?.find((line) => {
    if (line.pod !== anchor.pod || Math.abs(line.atMs - atMs) > roundingMs) return false;
    const start = visibleText(line.text).trim().slice(0, comparedLength);
    return start !== "" && damage.includes(`"${start}`);
  });
  const startAtMs = measureFromMs + (anchor.startMs ?? Infinity);
  const earlier = { fromMs: startAtMs, toMs: Math.min(startAtMs + startupMs, period.fromMs - 1), pods: suspects };
  const before = earlier.fromMs > earlier.toMs ? null : await readTimeline(folder, summary, measureFromMs, earlier);
  const lines = timeline.lines && [...(before?.lines ?? []), ...timeline.lines];
  const startup = (lines ?? []).filter((line) => line.pod === anchor.pod && line.atMs >= startAtMs);
  return { ...timeline, lines, anchor, measureFromMs, suspects, startup, quoted };
}

/** Selects the entries next to the anchor, and the first lines after the last start of its pod. Each container has its own limit, so a verbose one hides no other. */
export function excerptRows(excerpt: Excerpt, limits: ExcerptLimits): TimelineRow[] {
  const { anchor, measureFromMs, suspects, startup, quoted } = excerpt;
  const splitMs = measureFromMs + anchor.atMs - roundingMs;
  const nearest = <Entry extends TimelineEntry>(entries: readonly Entry[], count: number): Entry[] => {
    // Thousands of lines can have the same time as a panic, so the time alone does not locate it.
    const position = (entries as readonly unknown[]).indexOf(quoted);
    const split = position >= 0 ? position : entries.findLastIndex(({ atMs }) => atMs < splitMs) + 1;
    return entries.slice(Math.max(0, split - count), split + count);
  };
  const sinceStart = new Set(startup);
  const lines = [...Map.groupBy(excerpt.lines ?? [], ({ pod, container }) => `${pod}/${container}`).values()]
    .map((own) => ({ own, isSuspect: suspects.length === 0 || suspects.includes(own[0]?.pod ?? "") }))
    .sort((one, other) => Number(other.isSuspect) - Number(one.isSuspect))
    .slice(0, limits.containers)
    .flatMap(({ own, isSuspect }) => {
      const first = own.filter((line) => sinceStart.has(line)).slice(0, limits.linesOfSuspect);
      const shown = new Set([...first, ...nearest(own, isSuspect ? limits.linesOfSuspect : limits.linesOfOther)]);
      return own.filter((line) => shown.has(line));
    });
  const entries = entriesOf({ lines, events: nearest(excerpt.events, limits.events) });
  return rowsOf(entries, measureFromMs, excerpt.containers).map((row) =>
    row.text.length > limits.lineLength ? { ...row, text: `${row.text.slice(0, limits.lineLength)}…` } : row,
  );
}
