import { z } from "zod";
import { runRecordSchema } from "../results/comparison.ts";
import { objectiveResultSchema, verdicts } from "../results/summary.ts";
import { violationName } from "../results/violation-names.ts";
import { seenSchema } from "./fault-search.ts";

/** Version of study.json; fields are only ever added to it. */
export const studyRecordVersion = "orrery/study-record/v1";

/** Fields of the experiment that vary, by path, with the value that one run has there. */
const settingsSchema = z.record(z.string(), z.string());
export type Settings = z.output<typeof settingsSchema>;

/** Reads `tells`, the former name of `conclusive`. */
function withoutFormerName(stored: unknown): unknown {
  if (typeof stored !== "object" || stored === null || !("tells" in stored)) return stored;
  const { tells, ...others } = stored;
  return { conclusive: tells, ...others };
}

const studyRunSchema = z.strictObject({
  run: z.string(),
  settings: settingsSchema,
  verdict: z.enum(verdicts),
  /** Checks that speak against it; empty when it is valid. */
  against: z.array(z.string()),
  objectives: z.array(objectiveResultSchema),
  /** From the first step until its verdict; null when its command died meanwhile. */
  tookMs: z.number().nullable(),
  /** The network was deployed or changed for it. */
  deployed: z.boolean(),
  /** The kinds of violations that no objective allowed, if there were any. */
  violations: z.array(z.string()).optional(),
  /** The number of twins and their share of the voting weight, if the network had any. */
  twins: z.strictObject({ count: z.int(), share: z.number() }).optional(),
  /** There for runs of a search for faults. */
  seen: z.preprocess(withoutFormerName, seenSchema).optional(),
  /** All that comparisons need, so that run folders may go. */
  record: runRecordSchema,
});
export type StudyRun = z.output<typeof studyRunSchema>;

/** Names why a valid run failed: its unmet objectives, and the kinds of its violations. */
export function failuresOf({ objectives, violations = [] }: Pick<StudyRun, "objectives" | "violations">): string[] {
  const unmet = objectives.filter(({ met }) => !met).map(({ metric }) => metric);
  // The kind lost-writes, for example, only repeats the metric lost_writes.
  return [...unmet, ...violations.map(violationName).filter((kind) => !unmet.includes(kind.replaceAll("-", "_")))];
}

const foundSchema = z.strictObject({
  what: z.string(),
  /** The finding in the words of the run that shows it best. */
  text: z.string(),
  run: z.string(),
  /** Faults in words. */
  faults: z.string(),
  /** Runs of the experiment in `file`, and in how many of them it broke. */
  broke: z.int(),
  of: z.int(),
  file: z.string(),
});
/** Something that a search for faults has found. */
export type Found = z.output<typeof foundSchema>;

/** `study.json`: the study and its runs so far. With it the same command goes on. */
export const studyRecordSchema = z.strictObject({
  schema: z.literal(studyRecordVersion),
  study: z.string(),
  /** Sorts by time, as run ids do. */
  id: z.string(),
  experiment: z.string(),
  /** Digest of everything that runs must share to belong together. */
  digest: z.string(),
  vary: z.record(z.string(), z.array(z.string())),
  repeat: z.int(),
  find: z
    .strictObject({ most: z.string(), from: z.string(), to: z.string(), precision: z.number(), runs: z.int() })
    .optional(),
  /** Findings so far; there for searches for faults alone. */
  found: z.array(foundSchema).optional(),
  /** Default fault kinds that a search left out because the cluster does not support them. */
  omittedFaults: z.array(z.string()).optional(),
  runs: z.array(studyRunSchema),
  /** The network was there before the first run, so that the study does not destroy it; absent until the first run. */
  wasDeployed: z.boolean().optional(),
  /** The run under way; a command that finds one takes up what became of it. */
  current: z.strictObject({ run: z.string(), settings: settingsSchema, begun: z.iso.datetime() }).nullable(),
});
export type StudyRecord = z.output<typeof studyRecordSchema>;

/** Returns a record as `study.json` and `--json` contain it. Existing scripts read `conclusive` under the name `tells`. */
export const studyJson = (record: StudyRecord) => ({
  ...record,
  runs: record.runs.map((run) => (run.seen ? { ...run, seen: { ...run.seen, tells: run.seen.conclusive } } : run)),
});

/** Every combination of values, the last field changing fastest; one without settings where nothing varies. */
export const combinationsOf = (vary: Readonly<Record<string, readonly string[]>>): Settings[] =>
  Object.entries(vary).reduce<Settings[]>(
    (all, [path, values]) => all.flatMap((settings) => values.map((value) => ({ ...settings, [path]: value }))),
    [{}],
  );

/** Tells runs that were made with these settings. */
export const isAt =
  (settings: Settings) =>
  (run: { readonly settings: Settings }): boolean =>
    Object.entries(settings).every(([path, value]) => run.settings[path] === value);

/** `network.replicas 3, workload.arrival.rate 100/s`. */
export const settingsText = (settings: Settings): string =>
  Object.entries(settings)
    .map(([path, value]) => `${path} ${value}`)
    .join(", ");
