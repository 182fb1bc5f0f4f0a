import { parseBytes, parseDuration, parseRate } from "../units.ts";
import type { Study } from "./study.ts";

/** The range of a search for the highest value that meets all objectives. */
export interface SearchRange {
  /** The path of the field to maximize. */
  readonly most: string;
  /** The bounds of the range, in the unit that they are written in. */
  readonly from: number;
  readonly to: number;
  /** The search ends when the remaining range is this narrow, as a fraction of its lower bound. */
  readonly precision: number;
  /** The maximum number of valid runs. */
  readonly runs: number;
  /** Formats a value with its unit and three significant digits: `1250/s`. */
  readonly text: (value: number) => string;
}

const quantityPattern = /^(\d+(?:\.\d+)?)(\D*)$/;

/** Parses the range of a search. Returns null unless both bounds are numbers in the same unit, in ascending order. */
export function searchRange(written: NonNullable<Study["find"]>): SearchRange | null {
  const [from, to] = [written.from, written.to].map((end) => quantityPattern.exec(String(end)));
  if (from == null || to == null || from[2] !== to[2]) return null;
  const low = Number(from[1]);
  const high = Number(to[1]);
  if (!(low > 0 && low < high)) return null;
  const isCount = from[2] === "" && Number.isInteger(low) && Number.isInteger(high);
  const text = (value: number): string => `${isCount ? Math.round(value) : Number(value.toPrecision(3))}${from[2]}`;
  return { ...written, from: low, to: high, text };
}

/** Converts the values of one parameter to numbers for a chart axis. Returns undefined if any value is not numeric. */
export function parseAxisValues(texts: readonly string[]): number[] | undefined {
  for (const parse of [parseDuration, parseRate, parseBytes]) {
    const numbers = texts.map((text) => parse(text) ?? Number.NaN);
    if (numbers.every(Number.isFinite)) return numbers;
  }
  return undefined;
}
