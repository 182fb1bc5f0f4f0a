import { parseBytes, parseDuration, parseRate } from "../units.ts";
import type { Study } from "./study.ts";

/** A range that is searched for the highest value with which all objectives are met. */
export interface SearchRange {
  /** Path of the field. */
  readonly most: string;
  /** Ends in the unit they are written in. */
  readonly from: number;
  readonly to: number;
  /** The search ends when the answer is this narrow, as a share of its lower end. */
  readonly precision: number;
  /** Most valid runs. */
  readonly runs: number;
  /** A value as it is written, with three significant digits: `1250/s`. */
  readonly text: (value: number) => string;
}

const pattern = /^(\d+(?:\.\d+)?)(\D*)$/;

/** The range of a search; null where its ends are no numbers in the same unit, the lower one first. */
export function searchRange(written: NonNullable<Study["find"]>): SearchRange | null {
  const [from, to] = [written.from, written.to].map((end) => pattern.exec(String(end)));
  if (from == null || to == null || from[2] !== to[2]) return null;
  const low = Number(from[1]);
  const high = Number(to[1]);
  if (!(low > 0 && low < high)) return null;
  const isCount = from[2] === "" && Number.isInteger(low) && Number.isInteger(high);
  const text = (value: number): string => `${isCount ? Math.round(value) : Number(value.toPrecision(3))}${from[2]}`;
  return { ...written, from: low, to: high, text };
}

/** Numbers that the values of one parameter stand for, to place them on an axis; undefined where one is no number. */
export function numbersOf(texts: readonly string[]): number[] | undefined {
  for (const parse of [parseDuration, parseRate, parseBytes]) {
    const numbers = texts.map((text) => parse(text) ?? Number.NaN);
    if (numbers.every(Number.isFinite)) return numbers;
  }
  return undefined;
}
