import { z } from "zod";

/** A change of a file: new values of fields by their paths; null takes a field out. */
export type Edit = Readonly<Record<string, unknown>>;

/** One thing wrong with something a user wrote. */
export interface Problem {
  /** Place, `file:line`, as precise as is known; absent for values that came from code. */
  readonly at?: string;
  /** Path inside the document, e.g. `workload.arrival.rate`. */
  readonly path: string;
  /** The fault, with the value that was found. */
  readonly rule: string;
  /** The remedy. */
  readonly fix?: string;
  /** The same as edits of the experiment, of which any one helps; absent where none can be named. */
  readonly edits?: readonly Edit[];
}

/** One line for a problem: `examples/kv.yaml:9 workload.workers: 0 is less than 1. Write 1 to 100.` */
export function formatProblem(problem: Problem): string {
  const where = [problem.at, problem.path].filter((part) => part !== undefined && part !== "").join(" ");
  const fix = problem.fix === undefined ? "" : ` ${problem.fix}`;
  return `${where === "" ? "" : `${shorten(where)}: `}${shorten(problem.rule)}${fix}`;
}

/** Omits the middle of a text that quotes a very long input. */
const shorten = (text: string): string => (text.length > 2_000 ? `${text.slice(0, 200)}…${text.slice(-200)}` : text);

/** A file or option of the user cannot be used; nothing was changed. Lists every problem found. Exit code 3. */
export class InputError extends Error {
  readonly problems: readonly Problem[];
  constructor(problems: readonly Problem[]) {
    super(problems.map(formatProblem).join("\n"));
    this.name = "InputError";
    this.problems = problems;
  }
}

/** An error about a file as a whole, or from a line on. */
export const refusal = (at: string, rule: string, fix?: string): InputError =>
  new InputError([{ at, path: "", rule, ...(fix === undefined ? {} : { fix }) }]);

/** The machine, cluster or an installed tool is not as needed; nothing was changed. Exit code 3. */
export class EnvironmentError extends Error {
  readonly what: string;
  readonly fix: string;
  /**
   * @param what The state that was found, and why it does not do.
   * @param fix The remedy, with the exact command where there is one.
   */
  constructor(what: string, fix: string, options?: ErrorOptions) {
    super(`${what}\n  ${fix}`, options);
    this.name = "EnvironmentError";
    this.what = what;
    this.fix = fix;
  }
}

/** Infrastructure failed while a run was under way; state is kept for diagnosis. Exit code 4. */
export class RunFailure extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = "RunFailure";
  }
}

/** Exit codes of the `orrery` command; the driver uses `pass`, `badInput` and `infrastructure`. */
export const exitCodes = {
  pass: 0,
  fail: 1,
  invalid: 2,
  badInput: 3,
  infrastructure: 4,
  inconclusive: 5,
  interrupted: 130,
} as const;

/** Names in a text: three at most, and how many more there are. */
export const nameSome = (names: readonly string[]): string =>
  names.length <= 3 ? names.join(", ") : `${names.slice(0, 3).join(", ")} and ${names.length - 3} more`;

/** The message of an error and of its causes. */
export function messageOf(error: unknown): string {
  if (error instanceof z.ZodError) return z.prettifyError(error);
  if (!(error instanceof Error)) {
    return String(error);
  }
  const own = error.message === "" && "code" in error ? String(error.code) : error.message;
  return error.cause === undefined ? own : `${own} (${messageOf(error.cause)})`;
}
