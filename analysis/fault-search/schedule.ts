import { yamlList, yamlText } from "../../schema/advice/format-fix.ts";
import type { PlannedFaultEvent } from "../../schema/faults/sequences.ts";
import type { FaultChoice, WrittenFault } from "../../schema/study/fault-choices.ts";
import { type Settings, settingsText } from "../../schema/study/record.ts";
import {
  describeVariation,
  newVersionSettings,
  shiftBlock,
  type UpgradeVariation,
  variedActions,
  type WrittenUpgrade,
} from "./upgrade-variation.ts";

/**
 * When a fault starts relative to the previous one: right after its recovery (`back`), while it is active (`during`),
 * or much later (`later`).
 */
export const faultTimings = ["back", "during", "later"] as const;
export type FaultTiming = (typeof faultTimings)[number];

/** The start time of the first fault, which leaves time to write data that could be lost. */
export const firstFaultAtMs = 3_000;
/** In a run with an upgrade, the first fault starts this far ahead of it. */
const upgradeLead = { ms: 2_000, blocks: 2 };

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
  /** Present if the run varies the experiment's upgrade. The times of its faults are then relative to that upgrade. */
  readonly upgrade?: UpgradeVariation;
  /** True if the run uses a control: `alone`, or else the study's. */
  readonly isControl?: true;
  /** The version that runs from start to end in place of the upgrade. */
  readonly alone?: "old" | "new";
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
  readonly upgrade?: WrittenUpgrade | undefined;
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
export function variantSettings(variant: Variant, base: BaseExperiment): Settings {
  const { members, settings, hasActions, isControl, alone } = variant;
  const { actions: _, ...withActions } = base.settings;
  return {
    ...(hasActions ? withActions : base.settings),
    ...settings,
    ...(members !== undefined && base.smaller && { [base.smaller.path]: String(members) }),
    ...upgradeSettings(variant, base),
    ...(isControl && alone === undefined && base.control),
  };
}

function upgradeSettings({ upgrade: variation, alone }: Variant, { upgrade }: BaseExperiment): Settings {
  if (variation === undefined || upgrade === undefined) return {};
  if (alone === undefined) return { actions: yamlList(variedActions(upgrade, variation)) };
  const actions = yamlList(upgrade.actions.filter((action) => action.upgrade === undefined));
  return { actions, ...(alone === "new" && newVersionSettings(upgrade)) };
}

/** Returns the faults of a schedule as they are written in an experiment file. */
function writtenFaults({ faults, repeat, upgrade }: FaultSchedule, base: BaseExperiment): WrittenFault[] {
  const boundary = upgrade && base.upgrade?.boundary;
  return faults.map((fault) => {
    if (boundary === undefined) return writtenFault(fault, repeat);
    const delayMs = fault.atMs - firstFaultAtMs;
    const at =
      typeof boundary === "number"
        ? toSecondsString(Math.max(firstFaultAtMs, boundary - upgradeLead.ms) + delayMs)
        : { ...shiftBlock(boundary, -upgradeLead.blocks), delay: toSecondsString(delayMs) };
    return { ...writtenFault(fault), at };
  });
}

/** Returns the experiment fields that implement a schedule. */
export function scheduleSettings(schedule: FaultSchedule, base: BaseExperiment): Settings {
  const { faults, measureMs, load } = schedule;
  const { path, amount, unit } = base.load ?? { path: "", amount: 0, unit: "" };
  return {
    // The load comes first, so that a drawn arrival replaces it.
    ...(load === 1 || path === "" ? {} : { [path]: `${Math.max(1, Math.round(amount * load))}${unit}` }),
    ...variantSettings(schedule, base),
    faults: yamlList(writtenFaults(schedule, base)),
    ...(base.waive && { waive: yamlText(base.waive(faults.map(({ choice }) => choice.fault))) }),
    "workload.phases.measure": `${Math.ceil(measureMs / 1000)}s`,
  };
}

/** Returns a key that is the same for variants that deploy the same network. */
export const networkKey = ({ members, settings, isControl, alone }: Variant): string =>
  JSON.stringify([members, settings, isControl, alone]);

const scheduleKeys = new WeakMap<FaultSchedule, string>();

/** Returns a key that identifies a schedule. The duration of the run is omitted, because it follows from the faults. */
export function scheduleKey(schedule: FaultSchedule): string {
  const known = scheduleKeys.get(schedule);
  if (known !== undefined) return known;
  const { faults, load, repeat, hasActions, upgrade, alone } = schedule;
  const written = faults.map((fault) => writtenFault(fault));
  // A version that runs alone is not upgraded, so the variation has no effect.
  const variation = alone === undefined ? upgrade : undefined;
  const key = JSON.stringify([written, load, repeat?.times, hasActions, variation, networkKey(schedule)]);
  scheduleKeys.set(schedule, key);
  return key;
}

function describeFault({ choice, atMs, forMs, anchors, ordinal }: TimedFault, isRelative: boolean): string {
  const name = ordinal === undefined ? choice.name : choice.name.replace(/^\S+ \S+/, `$& ${ordinal}`);
  const describe = ({ after, event, delayMs }: FaultAnchor) =>
    `${toSecondsString(delayMs)} after fault ${after + 1} ${event}`;
  const time = isRelative ? `+${toSecondsString(atMs - firstFaultAtMs)}` : toSecondsString(atMs);
  const start = anchors?.start ? describe(anchors.start) : `at ${time}`;
  if (anchors?.until) return `${name} ${start} until ${describe(anchors.until)}`;
  return `${name} ${start}${forMs === undefined ? "" : ` for ${toSecondsString(forMs)}`}`;
}

/** Describes a schedule, such as `kill leader at 4s, pause leader at 9.2s for 6s; 3 times`. */
export function describeSchedule(schedule: Pick<FaultSchedule, "faults" | "repeat"> & Variant): string {
  const { faults, repeat, settings, hasActions, isControl, upgrade, alone } = schedule;
  const actions = upgrade === undefined ? "with the experiment's actions" : describeVariation(upgrade);
  const parts = [
    faults.map((fault) => describeFault(fault, upgrade !== undefined)).join(", ") || "no fault",
    repeat && `${repeat.times} times`,
    settings && `with ${settingsText(settings)}`,
    alone === undefined ? hasActions && actions : undefined,
    isControl && (alone === undefined ? "on the control" : `on the ${alone} version alone`),
  ];
  return parts.filter((part) => part !== undefined).join("; ");
}
