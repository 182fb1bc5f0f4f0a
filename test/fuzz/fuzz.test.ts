import { expect, test } from "vitest";
import { isFullLength, testSeed } from "../support/level.ts";
import { type ReaderName, readers } from "./readers.ts";
import { failuresOf, heapMiB } from "./run-cases.ts";

const hourMs = 3_600_000;
const cases = isFullLength ? 10_000 : 300;
/** Each daily seed has its own range of cases, which fits the 32 bits of the random generator. */
const first = (testSeed % 100_000) * 10_000;

test.each(Object.keys(readers) as ReaderName[])(
  `${cases} malformed inputs for %s are accepted or rejected cleanly, within ${heapMiB} MiB of heap`,
  async (reader) => expect(await failuresOf(reader, cases, first)).toEqual([]),
  hourMs, // Some readers take ten minutes on a busy machine.
);
