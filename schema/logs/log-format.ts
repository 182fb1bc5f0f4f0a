import { z } from "zod";

/**
 * A regular expression for log lines. Its syntax is checked separately, in problems.ts, so that past runs stay
 * readable.
 */
export const logPattern = z.string().min(1).max(1_000);

/** Returns the metric name of a `log` objective with the given pattern. */
export const logMetric = (pattern: string): string => `log /${pattern}/`;

/** One line of `logs.jsonl`, which holds the member logs of a run in the order received. */
export const logLineSchema = z.strictObject({
  /** Unix milliseconds on the clock of the member's node. */
  atMs: z.number(),
  pod: z.string(),
  container: z.string(),
  text: z.string(),
});
export type LogLine = z.output<typeof logLineSchema>;

/** Name of the file in a run's folder. */
export const logFile = "logs.jsonl";

/** The maximum size of the logs stored for one run. */
export const logLimitBytes = 64 * 2 ** 20;

/** Returns true if an experiment needs its member logs to be stored. */
export const keepsLogs = ({ objectives, faults, observe }: Logging): boolean =>
  observe.logs === true ||
  objectives.some(({ log }) => log !== undefined) ||
  faults.some(({ when }) => when !== undefined && "log" in when);

interface Logging {
  readonly objectives: readonly { readonly log?: string | undefined }[];
  readonly faults: readonly { readonly when?: object | undefined }[];
  readonly observe: { readonly logs?: boolean | undefined };
}
