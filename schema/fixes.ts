import type { Edit, Problem } from "./errors.ts";

/** One remedy: an edit of the file, or words where none can be named. */
export type Remedy = Edit | string;

/** A problem as a check finds it: its remedy is data, one or several alternatives, unless it is a whole sentence. */
export type Finding = Omit<Problem, "fix"> & {
  readonly fix?: string | Edit | readonly Remedy[];
  /** The path, where keys in it hold dots. */
  readonly segments?: readonly PropertyKey[];
};

/** The findings of checks, each of them written as `isWrong && {path, rule, fix}`. */
export const found = (...checks: readonly (Finding | false)[]): Finding[] => checks.filter((check) => check !== false);

/** A value in an edit that is shown in words of its own, such as `5s or more`. */
export class Sample {
  readonly value: unknown;
  readonly text: string;
  constructor(value: unknown, text: string) {
    this.value = value;
    this.text = text;
  }
}

export const orMore = (value: string | number) => new Sample(value, `${value} or more`);
export const orLess = (value: string | number) =>
  new Sample(value, `${value} or ${typeof value === "number" ? "fewer" : "less"}`);
export const upTo = (least: number, most: number) =>
  new Sample(least, least === most ? `${least}` : `${least} to ${most}`);
