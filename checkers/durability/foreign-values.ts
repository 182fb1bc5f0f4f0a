import { z } from "zod";
import type { Completed } from "../../workloads/core/load.ts";
import { writeIdOf } from "../../workloads/core/values.ts";
import { RecentEntries } from "../shared/recent-entries.ts";
import { fingerprint } from "./write-log.ts";

/** The number of recent writes whose key is remembered. */
const maxWrites = 100_000;
/** Shorter values may be equal by chance. */
const minValueLength = 8;

export const foreignValuesSchema = z.strictObject({
  /** The number of reads that may be stale and returned a value. */
  reads: z.int().min(0),
  /** The number of those whose value was written to another key, or was altered. */
  foreign: z.int().min(0),
  /** `writtenTo` is absent if the value is an altered copy of a written one. */
  example: z
    .strictObject({ key: z.string(), writtenTo: z.string().optional(), endpoint: z.int(), atMs: z.number() })
    .optional(),
});

/**
 * Finds reads that return the value of another key, or an altered value. A read that may be stale can return any other
 * value, such as one from an earlier run.
 */
export class ForeignValues {
  readonly found: z.output<typeof foreignValuesSchema> = { reads: 0, foreign: 0 };
  /** The key of each value's fingerprint, and the beginnings by which the values identify their writes. */
  readonly #keys = new RecentEntries<string | null, string>(maxWrites / 2);
  readonly #ids = new RecentEntries<string | undefined, true>(maxWrites / 2);
  #hasStaleReads = false;

  completed({ outcome: { write, staleRead, endpoint }, completedUs }: Completed): void {
    this.#hasStaleReads ||= staleRead !== undefined;
    if (this.#hasStaleReads && write?.value != null && write.value.length >= minValueLength) {
      this.#keys.set(fingerprint(write.value), write.key);
      this.#ids.set(writeIdOf(write.value), true);
    }
    if (staleRead?.value == null) return;
    const { key } = staleRead;
    const writtenTo = this.#keys.get(fingerprint(staleRead.value));
    const id = writeIdOf(staleRead.value);
    const isAltered = writtenTo === undefined && id !== undefined && this.#ids.get(id) === true;
    this.found.reads += 1;
    if ((writtenTo ?? key) === key && !isAltered) return;
    this.found.foreign += 1;
    this.found.example ??= { key, writtenTo, endpoint, atMs: completedUs / 1000 };
  }
}
