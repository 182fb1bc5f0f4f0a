import { expect, test } from "vitest";
import { isFullLength, testSeed } from "../support/level.ts";
import { type ReaderName, readers } from "./readers.ts";
import { failuresOf, heapMiB } from "./run-cases.ts";

const hourMs = 3_600_000;
const cases = isFullLength ? 10_000 : 300;
/** The seed of the first case. Each day tests a different range of seeds, and all seeds fit in 32 bits. */
const first = (testSeed % 100_000) * 10_000;

test.each(Object.keys(readers) as ReaderName[])(
  `${cases} malformed inputs for %s are accepted or rejected cleanly, within ${heapMiB} MiB of heap`,
  async (reader) => expect(await failuresOf(reader, cases, first)).toEqual([]),
  hourMs, // Some readers take ten minutes on a busy machine.
);
