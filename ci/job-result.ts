import type { JunitSuite } from "../analysis/report/junit.ts";
import type { Summary } from "../schema/results/summary.ts";

/** The first of these verdicts that any file has is the verdict of the job. `error` means that there is no result. */
const precedence = ["fail", "error", "invalid", "inconclusive", "pass"] as const;

export type JobVerdict = (typeof precedence)[number];

/** The result of one experiment file or study file in a CI job. */
export interface FileResult {
  readonly file: string;
  readonly verdict: JobVerdict;
  /** Explains the verdict, in plain text. */
  readonly reason: string;
  /** Invalid runs that were repeated. */
  readonly repeated: readonly Summary[];
  /** The last run of an experiment. */
  readonly run?: Summary | undefined;
  /** The rows of a report card. */
  readonly scenarios?: JunitSuite | undefined;
  /** Reports in Markdown. */
  readonly details: readonly string[];
  /** The exception behind the verdict `error`. */
  readonly error?: unknown;
}

/** Combines verdicts. An empty list is an error, because nothing was tested. */
export const worstVerdict = (results: readonly Pick<FileResult, "verdict">[]): JobVerdict =>
  precedence.find((wanted) => results.some(({ verdict }) => verdict === wanted)) ?? "error";

/** Returns the result of a file that has no verdict. */
export const noResult = (file: string, reason: string): FileResult => ({
  file,
  verdict: "error",
  reason,
  repeated: [],
  details: [],
});
