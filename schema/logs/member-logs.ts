import { z } from "zod";

/** A regular expression for lines of a log. log-problems.ts checks its syntax, so that recorded runs stay readable. */
export const logPattern = z.string().min(1).max(1_000);

/** Name of an objective on lines that a pattern finds. */
export const logMetric = (pattern: string): string => `log /${pattern}/`;

/** A line of `logs.jsonl`, which has what the members wrote in a run as JSON, in the order in which it came. */
export const logLineSchema = z.strictObject({
  /** ms since 1970, on the clock of the member's node. */
  atMs: z.number(),
  pod: z.string(),
  container: z.string(),
  text: z.string(),
});
export type LogLine = z.output<typeof logLineSchema>;

/** Name of the file in a run's folder. */
export const logFile = "logs.jsonl";

/** The most that is kept of a run. */
export const logLimitBytes = 64 * 2 ** 20;

/** True for experiments whose members' lines are kept. */
export const keepsLogs = ({ objectives, faults, observe }: Logging): boolean =>
  observe.logs === true ||
  objectives.some(({ log }) => log !== undefined) ||
  faults.some(({ when }) => when !== undefined && "log" in when);

interface Logging {
  readonly objectives: readonly { readonly log?: string | undefined }[];
  readonly faults: readonly { readonly when?: object | undefined }[];
  readonly observe: { readonly logs?: boolean | undefined };
}
