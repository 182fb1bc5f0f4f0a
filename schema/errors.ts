import { z } from "zod";

/** An edit of a file: new field values by path. A null value removes the field. */
export type Edit = Readonly<Record<string, unknown>>;

/** One error in user input. */
export interface Problem {
  /** The location as `file:line`, or as much of it as is known. Absent for values that were defined in code. */
  readonly at?: string;
  /** Path inside the document, e.g. `workload.arrival.rate`. */
  readonly path: string;
  /** A description of the error, including the invalid value. */
  readonly rule: string;
  /** A sentence that explains how to fix the error. */
  readonly fix?: string;
  /** The fix as alternative edits of the experiment. Absent if no specific edit is known. */
  readonly edits?: readonly Edit[];
}

/** Formats a problem as one line: `examples/kv.yaml:9 workload.workers: 0 is less than 1. Write 1 to 100.` */
export function formatProblem(problem: Problem): string {
  const where = [problem.at, problem.path].filter((part) => part !== undefined && part !== "").join(" ");
  const fix = problem.fix === undefined ? "" : ` ${problem.fix}`;
  return `${where === "" ? "" : `${truncateMiddle(where)}: `}${truncateMiddle(problem.rule)}${fix}`;
}

/** Omits the middle of a text that quotes a very long input. */
const truncateMiddle = (text: string): string =>
  text.length > 2_000 ? `${text.slice(0, 200)}…${text.slice(-200)}` : text;

/** A user's file or option is invalid, and nothing was changed. The error lists every problem found. Exit code 3. */
export class InputError extends Error {
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super(problems.map(formatProblem).join("\n"));
    this.name = "InputError";
    this.problems = problems;
  }
}

/** Creates an `InputError` for a file or a line, rather than for a specific field. */
export const fileInputError = (at: string, rule: string, fix?: string): InputError =>
  new InputError([{ at, path: "", rule, ...(fix === undefined ? {} : { fix }) }]);

/** The machine, the cluster or an installed tool does not meet a requirement, and nothing was changed. Exit code 3. */
export class EnvironmentError extends Error {
  readonly what: string;
  readonly fix: string;
  /**
   * @param what The state that was found, and why it is insufficient.
   * @param fix How to fix it, with the exact command if there is one.
   */
  constructor(what: string, fix: string, options?: ErrorOptions) {
    super(`${what}\n  ${fix}`, options);
    this.name = "EnvironmentError";
    this.what = what;
    this.fix = fix;
  }
}

/** Infrastructure failed during a run. The state is kept for diagnosis. Exit code 4. */
export class RunFailure extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "RunFailure";
  }
}

/** Returns true for an error whose message is written for the user. Any other error is a defect. */
export const isExpectedError = (error: unknown): error is InputError | EnvironmentError | RunFailure =>
  error instanceof InputError || error instanceof EnvironmentError || error instanceof RunFailure;

/** Joins up to three names, followed by the number of remaining names. */
export const formatNameList = (names: readonly string[]): string =>
  names.length <= 3 ? names.join(", ") : `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`;

/** Returns the message of an error, including the messages of its causes. */
export function messageOf(error: unknown): string {
  if (error instanceof z.ZodError) return z.prettifyError(error);
  if (!(error instanceof Error)) {
    return String(error);
  }
  const own = error.message === "" && "code" in error ? String(error.code) : error.message;
  return error.cause === undefined ? own : `${own} (${messageOf(error.cause)})`;
}
