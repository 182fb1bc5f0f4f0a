import { z } from "zod";

/**
 * A regular expression for log lines. Its syntax is checked separately, in problems.ts, so that past runs stay
 * readable.
 */
export const logPattern = z.string().min(1).max(1_000);

/** Returns the metric name of a `log` objective with the given pattern. */
export const logMetric = (pattern: string): string => `log /${pattern}/`;

/** One line of `logs.jsonl`, which holds the member logs of a run. Only the lines of each container are in order. */
export const logLineSchema = z.strictObject({
  /** Unix milliseconds on the clock of the member's node. */
  atMs: z.number(),
  pod: z.string(),
  container: z.string(),
  text: z.string(),
  /** For each log objective that the redaction of `text` affects: whether its pattern matched the original text. */
  originalMatches: z.record(z.string(), z.boolean()).optional(),
});
export type LogLine = z.output<typeof logLineSchema>;

/** Name of the file in a run's folder. */
export const logFile = "logs.jsonl";

/** The maximum size of the logs stored for one run, and for one container if the experiment did not ask for them. */
const limitBytes = 64 * 2 ** 20;
const containerLimitBytes = 4 * 2 ** 20;

/** The settings for logs in a run specification. */
export const logPlanSchema = z.strictObject({
  limitBytes: z.int().positive(),
  containerLimitBytes: z.int().positive().optional(),
  /** The patterns of the log objectives. Their lines are kept beyond the limits. */
  patterns: z.array(z.string()).optional(),
  /** The experiment did not ask for logs, so the run goes on without them. */
  isBestEffort: z.literal(true).optional(),
});

/** Returns true if an experiment asks for its member logs, or has an objective or a fault that needs them. */
export const needsLogs = ({ objectives, faults, observe }: Logging): boolean =>
  observe.logs === true ||
  objectives.some(({ log }) => log !== undefined) ||
  faults.some(({ when }) => when !== undefined && "log" in when);

/** Returns the settings for the logs of a run, or undefined if it keeps none. */
export function planLogs(experiment: Logging): z.output<typeof logPlanSchema> | undefined {
  if (needsLogs(experiment)) return { limitBytes, patterns: experiment.objectives.flatMap(({ log }) => log ?? []) };
  return experiment.observe.logs === false ? undefined : { limitBytes, containerLimitBytes, isBestEffort: true };
}

interface Logging {
  readonly objectives: readonly { readonly log?: string | undefined }[];
  readonly faults: readonly { readonly when?: object | undefined }[];
  readonly observe: { readonly logs?: boolean | undefined };
}
