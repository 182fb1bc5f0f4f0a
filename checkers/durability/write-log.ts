import { createHash } from "node:crypto";
import { mostKeys } from "../../schema/workload/key-sample.ts";
import type { WriteEffect } from "../../workloads/core/connector.ts";
import type { Completed } from "../../workloads/core/load.ts";
import { type Random, shuffled } from "../../workloads/core/random.ts";
import { Reservoir } from "./sampled-keys.ts";

/** A write that was tried; µs on one clock. */
export interface Write {
  /** Null for a delete. */
  readonly value: string | null;
  readonly startUs: number;
  /** When it was acknowledged; infinity when it never was. */
  readonly acknowledgedUs: number;
  /** When it can no longer take effect: as it was acknowledged, or never (see `WriteEffect.lingering`). */
  readonly settledUs: number;
}

const isAcknowledged = (write: Write): boolean => Number.isFinite(write.acknowledgedUs);

/**
 * The writes that may be the last one of their key: all but those that had settled before some acknowledged write
 * began. Overlapping writes may take effect in any order.
 */
export function possiblyFinal(writes: readonly Write[]): Write[] {
  const latestStartUs = writes.reduce(
    (latest, write) => (isAcknowledged(write) ? Math.max(latest, write.startUs) : latest),
    Number.NEGATIVE_INFINITY,
  );
  return writes.filter((write) => write.settledUs >= latestStartUs);
}

/** Allowed final values of a key; undefined if no write was acknowledged, because any earlier value may remain. */
export function possibleValues(writes: readonly Write[]): Set<string | null> | undefined {
  return writes.some(isAcknowledged) ? new Set(possiblyFinal(writes).map((write) => write.value)) : undefined;
}

/** Long values are kept as a digest, so that memory does not grow with their size. */
export function fingerprint(value: string | null): string | null {
  if (value === null || value.length <= 128) {
    return value;
  }
  const text = `${value.slice(0, 32)}… sha256:${createHash("sha256").update(value).digest("hex")}`;
  return Buffer.from(text).toString(); // a copy: the slice alone would keep the whole value in memory
}

/** A key that is to be read back. */
export interface ExpectedKey {
  readonly key: string;
  /** The values that it may have. */
  readonly possible: ReadonlySet<string | null>;
  /**
   * Acknowledged writes and deletes that it would show the loss of, as part of a fair sample of all. None where the key was
   * written again: then the earlier writes left no trace, and the last one came late in the run.
   */
  readonly shows: { readonly writes: number; readonly deletes: number };
}

type Traits = Pick<WriteEffect, "sampled" | "cumulative" | "isNearFault">;

interface WrittenKey extends Traits {
  /** Those that can still be the last. */
  readonly writes: readonly Write[];
  readonly tried: number;
  readonly acknowledged: number;
  /** It was given a value for certain, so that a delete has something to remove. */
  readonly hadValue: boolean;
}

const unwritten: WrittenKey = { writes: [], tried: 0, acknowledged: 0, hadValue: false };

/** Writes of one worker by key, less those that can no longer be the last; about one a key stays. */
export class WriteLog {
  readonly #keys = new Map<string, WrittenKey>();
  readonly #acknowledged = { writes: 0, deletes: 0 };

  /** Acknowledged writes, and how many of these were deletes. */
  get acknowledged(): { readonly acknowledged: number; readonly acknowledgedDeletes: number } {
    const { writes, deletes } = this.#acknowledged;
    return { acknowledged: writes + deletes, acknowledgedDeletes: deletes };
  }

  /** Takes the write of an operation that ended, if it was one. */
  completed({ outcome, sentUs, completedUs }: Completed): void {
    if (outcome.write === undefined) return;
    const { key, value, lingering, ...how } = outcome.write;
    const acknowledgedUs = outcome.ok ? completedUs : Number.POSITIVE_INFINITY;
    const settledUs = outcome.ok && !lingering ? completedUs : Number.POSITIVE_INFINITY;
    this.add(key, { value, startUs: sentUs, acknowledgedUs, settledUs }, how);
  }

  add(key: string, write: Write, { sampled, cumulative, isNearFault }: Traits = {}): void {
    const known = this.#keys.get(key) ?? unwritten;
    const counts = isAcknowledged(write);
    if (counts) this.#acknowledged[write.value === null ? "deletes" : "writes"] += 1;
    this.#keys.set(key, {
      ...(sampled !== undefined && { sampled }),
      ...(cumulative && { cumulative }),
      ...(isNearFault && { isNearFault }),
      writes: possiblyFinal([...known.writes, { ...write, value: fingerprint(write.value) }]),
      tried: known.tried + 1,
      acknowledged: known.acknowledged + (counts ? 1 : 0),
      hadValue: known.hadValue || (counts && write.value !== null),
    });
  }

  /** Keys with an acknowledged write, and the allowed final values of each. */
  *expected(): Generator<ExpectedKey> {
    for (const [key, written] of this.#keys) {
      const possible = possibleValues(written.writes);
      if (possible !== undefined) {
        yield { key, possible, shows: shownBy(written, possible) };
      }
    }
  }

  /** Keys to be read back, in random order: first all that were last written near a fault, then those of the fair sample. */
  chosen(random: Random): ExpectedKey[] {
    const fair = new Reservoir(mostKeys);
    const others = new Reservoir(mostKeys);
    const chosen: { fair: ExpectedKey[]; others: ExpectedKey[] } = { fair: [], others: [] };
    const nearFaults: ExpectedKey[] = [];
    for (const expected of this.expected()) {
      if (this.#keys.get(expected.key)?.isNearFault && nearFaults.length < 2 * mostKeys) {
        nearFaults.push(expected);
        continue;
      }
      const isFair = expected.shows.writes + expected.shows.deletes > 0;
      const place = (isFair ? fair : others).place(random);
      if (place !== undefined) chosen[isFair ? "fair" : "others"][place] = expected;
    }
    return [nearFaults, chosen.fair, chosen.others].flatMap((keys) => shuffled(keys, random));
  }
}

function shownBy(written: WrittenKey, possible: ReadonlySet<string | null>): ExpectedKey["shows"] {
  const { sampled, cumulative, tried, acknowledged, hadValue } = written;
  if (possible.size > 1) return { writes: 0, deletes: 0 }; // one of them may be lost unseen
  if (cumulative) return { writes: acknowledged, deletes: 0 };
  if (possible.has(null)) return { writes: 0, deletes: sampled && hadValue ? 1 : 0 };
  return { writes: (sampled ?? tried === 1) ? 1 : 0, deletes: 0 };
}
