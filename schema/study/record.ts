import { z } from "zod";
import { runRecordSchema } from "../results/comparison.ts";
import { objectiveResultSchema, verdicts } from "../results/summary.ts";
import { violationName } from "../results/violation-names.ts";
import { runFindingsSchema } from "./fault-search.ts";

/** The format version of study.json. Changes to the format only add fields. */
export const studyRecordVersion = "orrery/study-record/v1";

/** The values of the varied experiment fields in one run, by path. */
const settingsSchema = z.record(z.string(), z.string());
export type Settings = z.output<typeof settingsSchema>;

/** Reads `tells`, the former name of `conclusive`. */
function withoutFormerName(stored: unknown): unknown {
  if (typeof stored !== "object" || stored === null || !("tells" in stored)) return stored;
  const { tells, ...others } = stored;
  return { conclusive: tells, ...others };
}

const scenarioDetailsSchema = z.strictObject({
  /** The sources or the reference of each image that the network ran, with its digest. */
  programs: z.array(z.string()),
  /** The abbreviated commit of the project, if it is a Git repository. */
  commit: z.string().optional(),
  size: z.string(),
  /** The time at which the network that the run started from was saved. */
  savedAt: z.string().optional(),
  load: z.string(),
  /** The time for which each fault lasted during the load, or null if its start or end was not observed. */
  faultsMs: z.array(z.number().nullable()),
  /** The checkers' clauses about damage that is no violation. */
  notes: z.array(z.string()),
  /** The checkers that decided no property, so that their counts prove nothing. */
  unprovedCheckers: z.array(z.string()),
});
export type ScenarioDetails = z.output<typeof scenarioDetailsSchema>;

/** The fields of a run that its study sets before it starts. */
const runMarksSchema = z.strictObject({
  /** True for a run of a finding against the control. It is not part of what the search tried or found. */
  isControl: z.literal(true).optional(),
  /** The ways in which the search varied the upgrade. Absent if the run had no upgrade. */
  upgradeVariations: z.array(z.string()).optional(),
  /** The schedule of a run of a fault search, in an internal format from which the search resumes. */
  proposal: z.string().optional(),
});
export type RunMarks = z.output<typeof runMarksSchema>;

const currentRunSchema = z.strictObject({ run: z.string(), settings: settingsSchema, begun: z.iso.datetime() });
const startedRunSchema = currentRunSchema.extend({ slot: z.int(), marks: runMarksSchema.optional() });
export type StartedRun = z.output<typeof startedRunSchema>;

const studyRunSchema = z.strictObject({
  run: z.string(),
  settings: settingsSchema,
  verdict: z.enum(verdicts),
  /** The validity checks that the run failed. Empty if the run is valid. */
  against: z.array(z.string()),
  objectives: z.array(objectiveResultSchema),
  /** The time from the run's first step to its verdict. Null if the command died during the run. */
  tookMs: z.number().nullable(),
  /** True if the network was deployed or updated for this run. */
  deployed: z.boolean(),
  /** The kinds of violations that no objective allowed, if there were any. */
  violations: z.array(z.string()).optional(),
  /** The number of twins and their share of the voting weight, if the network had any. */
  twins: z.strictObject({ count: z.int(), share: z.number() }).optional(),
  /** The reason for the verdict, and what the run cannot see. Present for the runs of scenarios. */
  conclusion: z.string().optional(),
  blindSpots: z.array(z.string()).optional(),
  /** Present for the runs of scenarios, except in older records. */
  details: scenarioDetailsSchema.optional(),
  /** Present for the runs of a fault search and of standard scenarios. */
  seen: z.preprocess(withoutFormerName, runFindingsSchema).optional(),
  ...runMarksSchema.shape,
  /** The parallel slot of the run. Absent for the first slot. */
  slot: z.int().optional(),
  /** The highest number of the study's other networks during the run. Absent if there were none. */
  networksBeside: z.int().optional(),
  /** True if the drivers or their nodes were short of CPU for a notable part of the run. */
  lackedCpu: z.literal(true).optional(),
  /** True for an invalid run that was repeated with fewer slots. It does not count as an attempt. */
  isDiscounted: z.literal(true).optional(),
  /** The ID of the earlier report card that executed the run, if this card took it over. */
  keptFrom: z.string().optional(),
  /** Everything that comparisons need, so that run folders can be deleted. */
  record: runRecordSchema,
});
export type StudyRun = z.output<typeof studyRunSchema>;

/** Returns the reasons why a valid run failed: its unmet objectives and the kinds of its violations. */
export function failuresOf({ objectives, violations = [] }: Pick<StudyRun, "objectives" | "violations">): string[] {
  const unmet = objectives.filter(({ met }) => !met).map(({ metric }) => metric);
  // The kind lost-writes, for example, only repeats the metric lost_writes.
  return [...unmet, ...violations.map(violationName).filter((kind) => !unmet.includes(kind.replaceAll("-", "_")))];
}

const controlCountSchema = z.strictObject({ broke: z.int(), of: z.int() });

const searchFindingSchema = z.strictObject({
  what: z.string(),
  /** The description of the finding, from the run that demonstrates it best. */
  text: z.string(),
  run: z.string(),
  /** A description of the faults. */
  faults: z.string(),
  /** The experiment in `file` failed in `broke` out of `of` runs. */
  broke: z.int(),
  of: z.int(),
  file: z.string(),
  /** The `what` of an earlier finding with the same schedule. Reports show the two as one finding. */
  sameScheduleAs: z.string().optional(),
  /** The control failed in `broke` out of `of` conclusive runs of the same faults. Present if the study has a control. */
  control: controlCountSchema.optional(),
  /**
   * Present if the experiment has an upgrade. `alone` has the runs of the same faults on each version alone, and is absent
   * if the experiment in `file` has no upgrade.
   */
  upgrade: z
    .strictObject({
      isCoordinated: z.boolean(),
      alone: z.strictObject({ old: controlCountSchema, new: controlCountSchema }).optional(),
    })
    .optional(),
});
/** A failure that a fault search has found. */
export type Found = z.output<typeof searchFindingSchema>;

/** `study.json`: the study and its runs so far. Running the same command again resumes from this record. */
export const studyRecordSchema = z.strictObject({
  schema: z.literal(studyRecordVersion),
  study: z.string(),
  /** The study ID, which sorts chronologically like run IDs. */
  id: z.string(),
  experiment: z.string(),
  /** A digest of the experiment and the settings that the runs of this study must share. */
  digest: z.string(),
  /** Fingerprints of the experiment's fields and the study's settings, by name. Absent in records of earlier versions. */
  inputs: z.record(z.string(), z.string()).optional(),
  /** The cluster target of a report card. Absent in records of earlier versions. */
  cluster: z.string().optional(),
  /** The digests of the images and the project code that its runs have used. Absent in records of earlier versions. */
  programs: z.record(z.string(), z.string()).optional(),
  vary: z.record(z.string(), z.array(z.string())),
  repeat: z.int(),
  find: z
    .strictObject({ most: z.string(), from: z.string(), to: z.string(), precision: z.number(), runs: z.int() })
    .optional(),
  /** The findings so far. Present only for fault searches. */
  found: z.array(searchFindingSchema).optional(),
  /** Default fault kinds that a search left out because the cluster does not support them. */
  omittedFaults: z.array(z.string()).optional(),
  /** The names in `break.without`. */
  excludedFaults: z.array(z.string()).optional(),
  /** The ways in which the search may vary the upgrade. Absent if the experiment has none. */
  upgradeVariations: z.array(z.string()).optional(),
  /** The rows of a report card. Present only for studies with scenarios. `skipped` is the reason why one does not run. */
  scenarios: z
    .array(
      z.strictObject({
        name: z.string(),
        description: z.string(),
        skipped: z.string().optional(),
        /** Two cards can share the runs of a scenario only if it has the same digest in both. */
        digest: z.string().optional(),
      }),
    )
    .optional(),
  /** The metric in which a report card states the longest halt. */
  haltMetric: z.string().optional(),
  runs: z.array(studyRunSchema),
  /**
   * True if the network existed before the first run, in which case the study does not destroy it. Absent until the
   * first run, and after the study has destroyed its network or left it to the user.
   */
  wasDeployed: z.boolean().optional(),
  /** The oldest run in progress. */
  current: currentRunSchema.nullable(),
  /** All runs in progress, whose outcomes a resumed study recovers. Absent in records of earlier versions. */
  running: z.array(startedRunSchema).optional(),
});
export type StudyRecord = z.output<typeof studyRecordSchema>;

/** Returns the runs in progress, also for the record of an earlier version. */
export const startedRunsOf = ({ current, running }: StudyRecord): readonly StartedRun[] =>
  current === null ? [] : running?.length ? running : [{ ...current, slot: 1 }];

/** Returns the runs that count as attempts. */
export const attemptsIn = <Run extends Pick<StudyRun, "isDiscounted">>(runs: readonly Run[]): Run[] =>
  runs.filter(({ isDiscounted }) => !isDiscounted);

/** Returns a record as `study.json` and `--json` contain it. Existing scripts read `conclusive` under the name `tells`. */
export const studyJson = (record: StudyRecord) => ({
  ...record,
  runs: record.runs.map((run) => (run.seen ? { ...run, seen: { ...run.seen, tells: run.seen.conclusive } } : run)),
});

/** Returns every combination of values, with the last field changing fastest. If nothing varies, returns one empty combination. */
export const combinationsOf = (vary: Readonly<Record<string, readonly string[]>>): Settings[] =>
  Object.entries(vary).reduce<Settings[]>(
    (all, [path, values]) => all.flatMap((settings) => values.map((value) => ({ ...settings, [path]: value }))),
    [{}],
  );

/** Returns the runs of a fault search without those against its control. */
export const searchRunsOf = ({ runs }: Pick<StudyRecord, "runs">): StudyRun[] =>
  runs.filter(({ isControl }) => !isControl);

/** Returns a predicate that matches the runs with the given settings. */
export const matchesSettings =
  (settings: Settings) =>
  (run: { readonly settings: Settings }): boolean =>
    Object.entries(settings).every(([path, value]) => run.settings[path] === value);

/** Formats settings, for example as `network.replicas 3, workload.arrival.rate 100/s`. */
export const settingsText = (settings: Settings): string =>
  Object.entries(settings)
    .map(([path, value]) => `${path} ${value}`)
    .join(", ");

/** Returns true for a run that only lacked CPU. A repetition must not hide a violation, so a run that found one always counts. */
export const wasStarved = ({ verdict, lackedCpu, violations }: StudyRun): boolean =>
  verdict === "invalid" && lackedCpu === true && violations === undefined;
