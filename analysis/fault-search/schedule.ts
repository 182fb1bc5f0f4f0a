import { yamlText } from "../../schema/advice/format-fix.ts";
import type { PlannedFaultEvent } from "../../schema/faults/sequences.ts";
import type { FaultChoice, WrittenFault } from "../../schema/study/fault-choices.ts";
import { type Settings, settingsText } from "../../schema/study/record.ts";

/**
 * When a fault starts relative to the previous one: right after its recovery (`back`), while it is active (`during`),
 * or much later (`later`).
 */
export const faultTimings = ["back", "during", "later"] as const;
export type FaultTiming = (typeof faultTimings)[number];

/** A fault with its start time, in milliseconds since the start of the measure phase. */
export interface TimedFault {
  readonly choice: FaultChoice;
  readonly gap: FaultTiming;
  readonly atMs: number;
  /** The duration. Present only for faults that have one. */
  readonly forMs?: number;
  /** True if the fault stays active while the following faults start and end. */
  readonly spans?: true;
  /** The time for which a spanning fault outlasts the last fault within it. */
  readonly marginMs?: number;
  /** The member for a choice with `anyOf`. A run would select another one as soon as an earlier fault is removed. */
  readonly ordinal?: number;
  /** The fault's position in its schedule, and the events that replace its times. */
  readonly anchors?: {
    readonly index: number;
    readonly start: FaultAnchor | undefined;
    readonly until: FaultAnchor | undefined;
  };
}

/** An event of the fault at the position `after`. */
export type FaultAnchor = PlannedFaultEvent;

/** Returns the spanning fault that is active at a time, if there is one. */
export const openSpanOf = (faults: readonly TimedFault[], timeMs: number): TimedFault | undefined =>
  faults.find(({ spans, atMs, forMs = 0 }) => spans && atMs <= timeMs && timeMs < atMs + forMs);

/** The differences between a run and the experiment, other than its faults and its load. */
export interface Variant {
  /** The member count. Present only if it is lower than in the experiment. */
  readonly members?: number;
  /** The values that were drawn from `vary`. */
  readonly settings?: Settings;
  /** True if the run includes the experiment's actions. */
  readonly hasActions?: true;
  /** True if the run uses the control. */
  readonly isControl?: true;
}

/** The faults of one run, and its load. */
export interface FaultSchedule extends Variant {
  /** The faults in chronological order. */
  readonly faults: readonly TimedFault[];
  readonly measureMs: number;
  /** The load, as a fraction of the experiment's load. */
  readonly load: number;
  /** Repeats the entire sequence of faults. */
  readonly repeat?: { readonly everyMs: number; readonly times: number };
}

/** The parts of an experiment that a search changes, other than its faults. */
export interface BaseExperiment {
  /** The settings that are the same in every run. */
  readonly settings: Settings;
  /** Returns the properties that a run with these faults waives. Absent if the experiment's waivers always apply. */
  readonly waive?: (faults: readonly WrittenFault[]) => readonly string[];
  /** The path, amount and unit of the field that sets the load. Absent if the load is not a single number. */
  readonly load?: { readonly path: string; readonly amount: number; readonly unit: string };
  /**
   * The smallest network that the search may use, and the path of its member count field. Absent if the network cannot
   * be reduced.
   */
  readonly smaller?: { readonly path: string; readonly members: number };
  /** The settings that select the control. */
  readonly control?: Settings;
}

/** Rounds milliseconds to tenths of a second, as they are written in found experiments. */
export const toTenths = (ms: number): number => Math.round(ms / 100) * 100;

/** Formats a duration as in an experiment file, such as `4.2s`. */
export const toSecondsString = (ms: number): string => `${toTenths(ms) / 1000}s`;

const nameAt = (index: number): string => `fault-${index + 1}`;
const writtenAnchor = ({ after, event, delayMs }: FaultAnchor) => ({
  after: nameAt(after),
  event,
  delay: toSecondsString(delayMs),
});

/** Converts a fault into the form in which it is written in an experiment file. */
export function writtenFault(
  { choice, atMs, forMs, anchors, ordinal }: TimedFault,
  repeat?: FaultSchedule["repeat"],
): WrittenFault {
  const { kind, ...others } = choice.fault;
  const member = { ordinals: [ordinal] };
  return {
    ...(anchors && { name: nameAt(anchors.index) }),
    at: anchors?.start ? writtenAnchor(anchors.start) : toSecondsString(atMs),
    ...(forMs === undefined ? {} : { for: toSecondsString(forMs) }),
    ...(anchors?.until && { until: writtenAnchor(anchors.until) }),
    ...(repeat && { repeat: { every: toSecondsString(repeat.everyMs), times: repeat.times } }),
    kind,
    ...others,
    ...(ordinal !== undefined && ("target" in others ? { target: member } : { links: { isolate: member } })),
  };
}

/** Returns the experiment fields that implement a variant, each with its value as YAML. */
export function variantSettings({ members, settings, hasActions, isControl }: Variant, base: BaseExperiment): Settings {
  const { actions: _, ...withActions } = base.settings;
  return {
    ...(hasActions ? withActions : base.settings),
    ...settings,
    ...(members !== undefined && base.smaller && { [base.smaller.path]: String(members) }),
    ...(isControl && base.control),
  };
}

/** Returns the experiment fields that implement a schedule. */
export function scheduleSettings(schedule: FaultSchedule, base: BaseExperiment): Settings {
  const { faults, measureMs, load, repeat } = schedule;
  const { path, amount, unit } = base.load ?? { path: "", amount: 0, unit: "" };
  return {
    // The load comes first, so that a drawn arrival replaces it.
    ...(load === 1 || path === "" ? {} : { [path]: `${Math.max(1, Math.round(amount * load))}${unit}` }),
    ...variantSettings(schedule, base),
    faults: faults.length === 0 ? "[]" : faults.map((fault) => `- ${yamlText(writtenFault(fault, repeat))}\n`).join(""),
    ...(base.waive && { waive: yamlText(base.waive(faults.map(({ choice }) => choice.fault))) }),
    "workload.phases.measure": `${Math.ceil(measureMs / 1000)}s`,
  };
}

/** Returns a key that is the same for variants that deploy the same network. */
export const networkKey = ({ members, settings, isControl }: Variant): string =>
  JSON.stringify([members, settings, isControl]);

/** Returns a key that identifies a schedule. The duration of the run is omitted, because it follows from the faults. */
export const scheduleKey = ({ faults, load, repeat, ...variant }: FaultSchedule): string =>
  JSON.stringify([
    faults.map((fault) => writtenFault(fault)),
    load,
    repeat?.times,
    variant.hasActions,
    networkKey(variant),
  ]);

function describeFault({ choice, atMs, forMs, anchors, ordinal }: TimedFault): string {
  const name = ordinal === undefined ? choice.name : choice.name.replace(/^\S+ \S+/, `$& ${ordinal}`);
  const describe = ({ after, event, delayMs }: FaultAnchor) =>
    `${toSecondsString(delayMs)} after fault ${after + 1} ${event}`;
  const start = anchors?.start ? describe(anchors.start) : `at ${toSecondsString(atMs)}`;
  if (anchors?.until) return `${name} ${start} until ${describe(anchors.until)}`;
  return `${name} ${start}${forMs === undefined ? "" : ` for ${toSecondsString(forMs)}`}`;
}

/** Describes a schedule, such as `kill leader at 4s, pause leader at 9.2s for 6s; 3 times`. */
export function describeSchedule(schedule: Pick<FaultSchedule, "faults" | "repeat"> & Variant): string {
  const { faults, repeat, settings, hasActions, isControl } = schedule;
  const parts = [
    faults.map(describeFault).join(", ") || "no fault",
    repeat && `${repeat.times} times`,
    settings && `with ${settingsText(settings)}`,
    hasActions && "with the experiment's actions",
    isControl && "on the control",
  ];
  return parts.filter((part) => part !== undefined).join("; ");
}
