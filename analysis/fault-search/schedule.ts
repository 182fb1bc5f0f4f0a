import { yamlText } from "../../schema/advice/format-fix.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { FaultChoice, WrittenFault } from "../../schema/study/fault-choices.ts";
import type { Settings } from "../../schema/study/record.ts";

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
}

/** The faults of one run, and its load. */
export interface FaultSchedule {
  /** The faults in chronological order. */
  readonly faults: readonly TimedFault[];
  readonly measureMs: number;
  /** The load, as a fraction of the experiment's load. */
  readonly load: number;
  /** The member count. Present only if it is lower than in the experiment. */
  readonly members?: number;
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
  readonly smaller?: { readonly path: string; readonly members: number; readonly experiment: Experiment };
}

/** Formats a duration as in an experiment file, such as `4.2s`. */
export const toSecondsString = (ms: number): string => `${Math.round(ms / 100) / 10}s`;

/** Converts a fault into the form in which it is written in an experiment file. */
export function writtenFault({ choice, atMs, forMs }: TimedFault, repeat?: FaultSchedule["repeat"]): WrittenFault {
  const { kind, ...others } = choice.fault;
  return {
    at: toSecondsString(atMs),
    ...(forMs === undefined ? {} : { for: toSecondsString(forMs) }),
    ...(repeat && { repeat: { every: toSecondsString(repeat.everyMs), times: repeat.times } }),
    kind,
    ...others,
  };
}

/** Returns the experiment fields that implement a schedule, each with its value as YAML. */
export function scheduleSettings(
  { faults, measureMs, load, members, repeat }: FaultSchedule,
  base: BaseExperiment,
): Settings {
  const { path, amount, unit } = base.load ?? { path: "", amount: 0, unit: "" };
  return {
    ...base.settings,
    faults: faults.length === 0 ? "[]" : faults.map((fault) => `- ${yamlText(writtenFault(fault, repeat))}\n`).join(""),
    ...(base.waive && { waive: yamlText(base.waive(faults.map(({ choice }) => choice.fault))) }),
    "workload.phases.measure": `${Math.ceil(measureMs / 1000)}s`,
    ...(load === 1 || path === "" ? {} : { [path]: `${Math.max(1, Math.round(amount * load))}${unit}` }),
    ...(members !== undefined && base.smaller && { [base.smaller.path]: String(members) }),
  };
}

/** Returns a key that identifies a schedule. The duration of the run is omitted, because it follows from the faults. */
export const scheduleKey = ({ faults, load, members, repeat }: FaultSchedule): string =>
  JSON.stringify([faults.map((fault) => writtenFault(fault)), load, members, repeat?.times]);

/** Describes the faults of a schedule, such as `kill leader at 4s, pause leader at 9.2s for 6s; 3 times`. */
export function describeSchedule({ faults, repeat }: Pick<FaultSchedule, "faults" | "repeat">): string {
  const descriptions = faults.map(
    ({ choice, atMs, forMs }) =>
      `${choice.name} at ${toSecondsString(atMs)}${forMs === undefined ? "" : ` for ${toSecondsString(forMs)}`}`,
  );
  return `${descriptions.join(", ") || "no fault"}${repeat === undefined ? "" : `; ${repeat.times} times`}`;
}
