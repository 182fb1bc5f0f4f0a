import { yamlText } from "../../schema/advice/fixes.ts";
import type { Experiment } from "../../schema/experiment.ts";
import type { FaultChoice, WrittenFault } from "../../schema/study/fault-choices.ts";
import type { Settings } from "../../schema/study/record.ts";

/** A fault's place in time by the one before it: as soon as that was over, while it lasted, or long after. */
export const gaps = ["back", "during", "later"] as const;
export type Gap = (typeof gaps)[number];

/** A fault with its time; ms, after the measure phase began. */
export interface TimedFault {
  readonly choice: FaultChoice;
  readonly gap: Gap;
  readonly atMs: number;
  /** There for faults that last. */
  readonly forMs?: number;
}

/** The faults of one run, and its load. */
export interface Schedule {
  /** In order of time. */
  readonly faults: readonly TimedFault[];
  readonly measureMs: number;
  /** Share of the experiment's load. */
  readonly load: number;
  /** There where the network has fewer members than the experiment says. */
  readonly members?: number;
  /** All faults happen so often. */
  readonly repeat?: { readonly everyMs: number; readonly times: number };
}

/** The parts of an experiment that a search changes, beside its faults. */
export interface Frame {
  /** The same in every run. */
  readonly settings: Settings;
  /** Returns the properties that a run with these faults waives; absent if it is always those of the experiment. */
  readonly waive?: (faults: readonly WrittenFault[]) => readonly string[];
  /** Path of the field that says how much load there is, its number and its unit; absent where it is no single number. */
  readonly load?: { readonly path: string; readonly amount: number; readonly unit: string };
  /** The experiment with the fewest members that can be tried, and the path of the field for it; absent where it has no more. */
  readonly smaller?: { readonly path: string; readonly members: number; readonly experiment: Experiment };
}

/** `4.2s`, as experiments have it. */
export const seconds = (ms: number): string => `${Math.round(ms / 100) / 10}s`;

/** A fault as an experiment has it. */
export function writtenFault({ choice, atMs, forMs }: TimedFault, repeat?: Schedule["repeat"]): WrittenFault {
  const { kind, ...others } = choice.fault;
  return {
    at: seconds(atMs),
    ...(forMs === undefined ? {} : { for: seconds(forMs) }),
    ...(repeat && { repeat: { every: seconds(repeat.everyMs), times: repeat.times } }),
    kind,
    ...others,
  };
}

/** The fields of the experiment for a schedule, each with its value in YAML. */
export function settingsOf({ faults, measureMs, load, members, repeat }: Schedule, frame: Frame): Settings {
  const { path, amount, unit } = frame.load ?? { path: "", amount: 0, unit: "" };
  return {
    ...frame.settings,
    faults: faults.length === 0 ? "[]" : faults.map((fault) => `- ${yamlText(writtenFault(fault, repeat))}\n`).join(""),
    ...(frame.waive && { waive: yamlText(frame.waive(faults.map(({ choice }) => choice.fault))) }),
    "workload.phases.measure": `${Math.ceil(measureMs / 1000)}s`,
    ...(load === 1 || path === "" ? {} : { [path]: `${Math.max(1, Math.round(amount * load))}${unit}` }),
    ...(members !== undefined && frame.smaller && { [frame.smaller.path]: String(members) }),
  };
}

/** Tells schedules from each other; how long the run goes on after them follows from the faults. */
export const scheduleText = ({ faults, load, members, repeat }: Schedule): string =>
  JSON.stringify([faults.map((fault) => writtenFault(fault)), load, members, repeat?.times]);

/** `kill leader at 4 s, pause leader at 9.2 s for 6 s; 3 times` */
export function faultsText({ faults, repeat }: Pick<Schedule, "faults" | "repeat">): string {
  const told = faults.map(
    ({ choice, atMs, forMs }) =>
      `${choice.name} at ${seconds(atMs)}${forMs === undefined ? "" : ` for ${seconds(forMs)}`}`,
  );
  return `${told.join(", ") || "no fault"}${repeat === undefined ? "" : `; ${repeat.times} times`}`;
}
