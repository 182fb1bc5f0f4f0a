import { z } from "zod";
import type { Completed } from "../../workloads/core/load.ts";
import { fingerprint } from "./write-log.ts";

/** The number of recent writes whose key is remembered. */
const maxWrites = 100_000;
/** Shorter values may be equal by chance. */
const minValueLength = 8;

export const foreignValuesSchema = z.strictObject({
  /** The number of reads that may be stale and returned a value. */
  reads: z.int().min(0),
  /** The number of those whose value was written to another key. */
  foreign: z.int().min(0),
  example: z.strictObject({ key: z.string(), writtenTo: z.string(), endpoint: z.int(), atMs: z.number() }).optional(),
});

/** Finds reads that return the value of another key. A read that may be stale can return any other value. */
export class ForeignValues {
  readonly found: z.output<typeof foreignValuesSchema> = { reads: 0, foreign: 0 };
  /** The key of each value, oldest first, in two generations. The older one is dropped when the newer one is full. */
  #keys = [new Map<string | null, string>(), new Map<string | null, string>()] as const;
  #hasStaleReads = false;

  completed({ outcome: { write, staleRead, endpoint }, completedUs }: Completed): void {
    this.#hasStaleReads ||= staleRead !== undefined;
    const [older, newer] = this.#keys;
    if (this.#hasStaleReads && write?.value != null && write.value.length >= minValueLength) {
      newer.set(fingerprint(write.value), write.key);
      if (newer.size >= maxWrites / 2) this.#keys = [newer, new Map()];
    }
    if (staleRead?.value == null) return;
    const { key } = staleRead;
    const value = fingerprint(staleRead.value);
    const writtenTo = newer.get(value) ?? older.get(value) ?? key;
    this.found.reads += 1;
    if (writtenTo === key) return;
    this.found.foreign += 1;
    this.found.example ??= { key, writtenTo, endpoint, atMs: completedUs / 1000 };
  }
}
