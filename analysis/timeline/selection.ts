/** Validates the options of `orrery logs` against a run, and turns them into a filter. */
import { fileInputError, formatNameList } from "../../schema/errors.ts";
import type { Summary } from "../../schema/results/summary.ts";
import { parseDuration } from "../../schema/units.ts";
import { readOptional } from "../results/optional-files.ts";
import { anchorsOf, defaultWindowMs } from "./anchors.ts";
import { type Period, scanLines, wholeRun } from "./scan-lines.ts";
import type { TimelineFilter } from "./timeline.ts";

/** Times are milliseconds into the measure phase. */
export interface TimelineSelection {
  readonly member?: readonly string[];
  readonly container?: readonly string[];
  readonly from?: number;
  readonly to?: number;
  readonly around?: string;
  readonly window?: number;
}

/** Parses a duration that may be negative, such as `-5s`. */
export function parseOffset(text: string): number | undefined {
  const ms = text === "0" ? 0 : parseDuration(text.replace(/^-/, ""));
  return ms !== undefined && text.startsWith("-") ? -ms : ms;
}

/** @throws InputError if the period is empty, or the run has no such moment, pod or container */
export async function filterOf(
  selection: TimelineSelection,
  folder: string,
  summary: Summary,
  measureFromMs: number,
): Promise<TimelineFilter> {
  const { member, container } = selection;
  const { fromMs, toMs } = periodOf(selection, summary);
  const records = summary.members?.pods ?? [];
  const pods = new Set(records.map(({ pod }) => pod));
  const containers = new Set(records.flatMap((record) => record.containers.map(({ name }) => name)));
  const podsNamed = (name: string) =>
    [...pods].filter((pod) => pod === name || (/^\d+$/.test(name) && pod.endsWith(`-${name}`)));
  const unknownPod = () => member?.find((name) => podsNamed(name).length === 0);
  const unknownContainer = () => container?.find((name) => !containers.has(name));
  if ((unknownPod() ?? unknownContainer()) !== undefined) {
    // The summary does not list every source of lines, such as init containers.
    const scan = () =>
      scanLines(folder, wholeRun, (line) => {
        pods.add(line.pod);
        containers.add(line.container);
      });
    await readOptional(scan, "The logs cannot be read.");
    rejectUnknown("member", unknownPod(), pods);
    rejectUnknown("container", unknownContainer(), containers);
  }
  return {
    fromMs: measureFromMs + fromMs,
    toMs: measureFromMs + toMs,
    pods: member?.flatMap(podsNamed),
    containers: container,
  };
}

function rejectUnknown(option: string, name: string | undefined, known: ReadonlySet<string>): void {
  if (name === undefined) return;
  const fix = `It has ${formatNameList([...known].sort()) || "none"}.`;
  throw fileInputError(`--${option}`, `the run has no ${option} "${name}".`, fix);
}

function periodOf({ from = -Infinity, to = Infinity, around, window }: TimelineSelection, summary: Summary): Period {
  if (around === undefined) {
    if (window !== undefined)
      throw fileInputError("--window", "it needs --around.", "Add --around, or use --from and --to.");
    if (from > to) throw fileInputError("--from", "it is later than --to.", "Swap the two times.");
    return { fromMs: from, toMs: to };
  }
  const windowMs = window ?? defaultWindowMs;
  if (windowMs <= 0) throw fileInputError("--window", "it must be positive.", "Give a duration such as 30s.");
  const anchors = anchorsOf(summary);
  const wanted = around === "fault" ? "fault:1" : around;
  const atMs = anchors.find(({ name }) => name === wanted)?.atMs ?? parseOffset(around);
  if (atMs === undefined) {
    const choices = [...new Set(anchors.map(({ name }) => name)), "a time such as 30s"].join(", ");
    throw fileInputError("--around", `the run has no "${around}" with a known time.`, `Choose from: ${choices}.`);
  }
  return { fromMs: atMs - windowMs, toMs: atMs + windowMs };
}
