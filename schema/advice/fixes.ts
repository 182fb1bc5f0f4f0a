import type { Edit, Problem } from "../errors.ts";

/** One way to fix a problem: an edit of the file, or a description if no specific edit is known. */
export type Remedy = Edit | string;

/** A problem as a validation check returns it. `fix` is an edit, a list of alternatives or a complete sentence. */
export type ValidationFinding = Omit<Problem, "fix"> & {
  readonly fix?: string | Edit | readonly Remedy[];
  /** The path as segments, for paths whose keys contain dots. */
  readonly segments?: readonly PropertyKey[];
};

/** Returns the findings of the checks that failed. Write each check as `isWrong && {path, rule, fix}`. */
export const collectFindings = (...checks: readonly (ValidationFinding | false)[]): ValidationFinding[] =>
  checks.filter((check) => check !== false);

/** A suggested value in an edit, with custom display text such as `5s or more`. */
export class SuggestedValue {
  readonly value: unknown;
  readonly text: string;
  constructor(value: unknown, text: string) {
    this.value = value;
    this.text = text;
  }
}

export const orMore = (value: string | number) => new SuggestedValue(value, `${value} or more`);
export const orLess = (value: string | number) =>
  new SuggestedValue(value, `${value} or ${typeof value === "number" ? "fewer" : "less"}`);
export const valueRange = (min: number, max: number) =>
  new SuggestedValue(min, min === max ? `${min}` : `${min} to ${max}`);

/** Returns an edit that extends the measure phase, so that some load follows the given time. */
export const measureBeyond = (endMs: number): Edit => ({ "workload.phases.measure": orMore(`${endMs + 5_000}ms`) });
